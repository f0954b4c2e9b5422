// Resolves the tables that a maintenance statement names, and collects its result rows.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/engine/sql/ast/admin.h"

namespace sixfold::server {

class Session;

/// One table of CHECK, ANALYZE, OPTIMIZE or REPAIR TABLE, or of their ALTER TABLE ... PARTITION
/// forms.
struct MaintenanceTarget {
  enum class Kind : uint8_t { kMissing, kTable, kView, kInvalidView, kSystemTable };

  std::string schema, name;
  Kind kind = Kind::kMissing;
  bool is_myisam = false;  // Declared as MyISAM, for which MySQL gives different results.
  bool is_partitioned = false;
  /// The partitions and subpartitions that the statement names. Empty means the whole table.
  std::vector<std::string> partitions;
};

/// Looks up `name`. Throws ER_NO_DB_ERROR (1046) if it needs a current database and there is none,
/// and an access error if the session lacks the privileges for `operation`.
MaintenanceTarget FindMaintenanceTarget(Session& session, const sql::TableName& name,
                                        sql::MaintainKind operation);

/// Throws SqlError if the target does not exist, is of a kind that `operation` does not apply to,
/// or is not among the tables that the session has locked with LOCK TABLES.
void RequireMaintainable(Session& session, const MaintenanceTarget& target,
                         sql::MaintainKind operation);

/// The Msg_type and Msg_text columns of one result row.
struct MaintenanceMessage {
  std::string type, text;
};
using MaintenanceMessages = std::vector<MaintenanceMessage>;

}  // namespace sixfold::server
