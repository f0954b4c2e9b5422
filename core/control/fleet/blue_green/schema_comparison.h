// Compares the tables of production with those of the standby, before a switchover.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/blue_green.h"

namespace sixfold::control {

/// Lists the differences as sentences without a final period. Each list is limited to a few.
struct SchemaComparison {
  /// The differences because of which the standby cannot hold production's data.
  std::vector<std::string> blocking;
  /// The differences because of which production may be unable to follow the standby after a
  /// switchover. Indexes that are not unique, defaults and triggers are not among them.
  std::vector<std::string> irreversible;
};
JSON_STRUCT(SchemaComparison) { JSON_REQUIRED(blocking, irreversible); }

SchemaComparison CompareSchemas(const std::vector<messages::TableLayout>& production,
                                const std::vector<messages::TableLayout>& standby);

}  // namespace sixfold::control
