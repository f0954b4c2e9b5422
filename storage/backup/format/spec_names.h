// Names the objects with the spec of the cluster, relative to TimelineId::prefix(). A restore does
// not depend on them, and backups of older releases have none.
#pragma once

#include <fmt/format.h>

#include <string>

#include "storage/backup/format/backup_objects.h"

namespace sixfold::storage::backup {

/// Names the latest spec of a timeline.
inline constexpr char kSpecName[] = "spec";

/// Returns the name of the spec of a snapshot and of its copies.
inline std::string SpecNameOf(const RecoveryPoint& point) {
  return fmt::format("{}-{:020}", kSpecName, point.time_us);
}

}  // namespace sixfold::storage::backup
