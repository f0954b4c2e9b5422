// Describes where a replicated transaction was first committed, and how a session is logged.
#pragma once

#include <cstdint>
#include <optional>

#include "core/engine/binlog/gtid_set.h"

namespace sixfold::binlog {

/// The identity that a transaction of another server keeps in this cluster's binary log.
struct Origin {
  /// If the source gave the transaction no MySQL GTID, it gets one of this cluster.
  std::optional<Gtid> gtid;
  uint32_t server_id = 0;      // 0 stands for this cluster.
  int64_t commit_time_us = 0;  // The time of the original commit since 1970, or 0 if unknown.
};

/// The settings with which a MySQL replica computes the generated columns of logged rows.
struct RowSettings {
  uint64_t sql_mode = 0;
  std::string time_zone;  // Empty if it is not logged.
  uint16_t locale = 0;    // The number of lc_time_names.

  bool operator==(const RowSettings&) const = default;
};

/// The state of a session that determines whether and how its changes are logged.
struct SessionLogging {
  bool enabled = true;  // The value of sql_log_bin.
  /// True while a statement runs that is logged as text, so that its row changes are left out.
  bool omits_rows = false;
  std::optional<Origin> origin;  // Set while the session applies a transaction of another server.
  RowSettings settings;
};

}  // namespace sixfold::binlog
