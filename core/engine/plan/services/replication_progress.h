// Defines the interface through which SQL functions wait for replication from an external source.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace sixfold::plan {

class SessionContext;

/// Both functions block the session, and throw ER_QUERY_INTERRUPTED (1317) if it is killed. A
/// `timeout_ms` of 0 means no limit.
class ReplicationProgress {
 public:
  virtual ~ReplicationProgress() = default;

  /// Waits until the cluster has committed all transactions of the GTID set `gtids`. Returns false
  /// on timeout. Throws ER_MALFORMED_GTID_SET_SPECIFICATION (1772) if the set is invalid, and
  /// ER_GTID_MODE_OFF (3062) if the cluster does not use GTIDs.
  virtual bool WaitForGtids(SessionContext& session, std::string_view gtids,
                            uint64_t timeout_ms) = 0;

  /// Waits until the source's binary log is applied up to the given position. Returns the number of
  /// transactions that it waited for, -1 on timeout, or nullopt if the applier is not running.
  virtual std::optional<int64_t> WaitForPosition(SessionContext& session, std::string_view file,
                                                 uint64_t offset, uint64_t timeout_ms) = 0;
};

}  // namespace sixfold::plan
