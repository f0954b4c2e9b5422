// The status that the storage daemons report, and StorageMonitor, which polls it. Each request has
// a short timeout. The monitor stores each AZ's latest status and whether its daemon is still
// reachable. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/placement_status.h"

namespace sixfold::control {

/// Holds the status of one copy.
struct CopyStatus {
  uint64_t id = 0;
  std::string az;
  std::string path;
  std::string state;
  std::string reason;     // Explains an unhealthy state.
  bool member = true;     // True if it is one of the copies that count toward a quorum.
  bool log_full = false;  // Writes are waiting for space in its log.
  uint64_t durable_lsn = 0;
  uint64_t applied_lsn = 0;
  uint64_t corruptions_found = 0;  // Counted since its daemon started.
  uint64_t corruptions_repaired = 0;
  uint64_t shared_bytes = 0;   // The part of its base store that a clone or its parent uses too.
  uint64_t private_bytes = 0;  // The rest of its base store.
  uint64_t base_lsn = 0;       // The LSN of its last checkpoint.
  bool log_only = false;       // True if it has no base store.
};

/// Holds the status of one mount.
struct DiskStatus {
  std::string path;
  std::string state;   // "ok", "empty", "missing", "draining" or "drained".
  std::string reason;  // Explains a problem.
  bool holds_log = false;
  std::vector<uint32_t> copies;  // The numbers, 0 or 1, of the AZ's copies that use it.
  bool settled = true;           // Those copies have no protection group to move.
  uint64_t groups = 0;
  uint64_t bytes = 0;  // The size of those groups.
  uint64_t available_bytes = 0;
  uint64_t total_bytes = 0;

  /// Returns true if no protection group is on the mount or on its way there.
  bool IsUnused() const { return state != "missing" && settled && groups == 0; }
};

/// Holds the status of one AZ's storage daemon.
struct StorageStatus {
  std::string az;
  std::string volume_id;
  uint64_t epoch = 0;
  /// The volume durable LSN, up to which a write quorum has stored the log.
  uint64_t vdl = 0;
  /// The size of the volume, or for an additional storage node, of its part.
  uint64_t bytes = 0;
  /// The number of protection groups (key ranges) of the volume.
  uint64_t groups = 0;
  uint64_t group_changes = 0;  // The number of protection group splits and merges so far.
  /// True if the instances can read the checkpointed rows of one of its copies.
  bool readable = true;
  /// The age of the oldest durable log that is not yet readable in this AZ.
  uint64_t apply_lag_ms = 0;
  /// The part of that lag that has passed without any progress.
  uint64_t apply_stalled_ms = 0;
  /// The time for which a lack of shared memory has been delaying commits.
  uint64_t backpressure_ms = 0;
  /// The error of the last attempt to apply the log, or empty.
  std::string apply_error;
  /// With the next field, identifies the AZ's newest record of which copies belong to the volume.
  uint64_t membership_epoch = 0;
  uint64_t membership_version = 0;
  uint64_t write_quorum = 4;  // Under that record; 3 if all other copies were declared lost.
  std::vector<std::string> warnings;
  std::vector<CopyStatus> copies;
  std::vector<DiskStatus> disks;
  uint64_t moved_bytes = 0;  // Copied or verified by moves since the daemon started.
  uint64_t moved_groups = 0;
  PlacementStatus placement;

  /// Returns the mount at `path`, or null.
  const DiskStatus* FindDisk(const std::string& path) const;
};
/// Parses a daemon's reply to `status`. Returns Unavailable if the reply is an error, and
/// InvalidArgument if it is malformed.
StatusOr<StorageStatus> ParseStorageStatus(std::string_view json);

/// Returns true if `status` describes a later state of the volume than `other`. Compares the number
/// of protection group splits and merges first, and then the VDL.
bool IsNewer(const StorageStatus& status, const StorageStatus& other);

class StorageMonitor {
 public:
  /// Sends a request to the storage daemon of an AZ, on any host.
  using Sender = std::function<Call(const AzConfig& az, const std::string& request,
                                    uint64_t timeout_ms, Call::Done done)>;
  /// Receives the result of every status request.
  using Observer = std::function<void(size_t az_index, const StatusOr<StorageStatus>& answer)>;

  StorageMonitor(EventLoop& loop, const Clock& clock, const ClusterConfig& config, Sender sender,
                 Observer observer);

  /// Sends the status requests that are due: every 50 ms while any daemon is unreachable, and once
  /// a second otherwise.
  void Poll();
  /// Requests the status of all AZs now. `done` runs when all requests have finished, or after 300
  /// ms.
  void Refresh(std::function<void()> done);
  /// Marks the AZ as unreachable and cancels its pending request. Call it when its daemon exits.
  void Forget(size_t az_index);
  /// Records whether the daemons are stopped because the cluster is paused. The last status of each
  /// AZ remains valid meanwhile.
  void set_paused(bool paused) { paused_ = paused; }
  bool paused() const { return paused_; }
  /// Returns the latest reply of each AZ, which is empty if there is none.
  std::vector<std::string> SaveReplies() const;
  /// Sets last() from the result of SaveReplies(), for a cluster whose daemons are not running.
  void RestoreReplies(const std::vector<std::string>& replies);
  /// Returns true if the last status request to the AZ succeeded.
  bool answers(size_t az_index) const { return azs_[az_index].answers; }
  bool AllAnswer() const;
  /// Returns the AZ's latest status, even if it is now unreachable, or nullopt if there is none.
  const std::optional<StorageStatus>& last(size_t az_index) const { return azs_[az_index].last; }
  /// Returns the newest status according to IsNewer(), or null if no AZ has replied yet. Use it for
  /// the size of the volume and the number of protection groups.
  const StorageStatus* Newest() const;

 private:
  void RequestStatus(size_t az_index);
  /// Calls EndRefresh() if no status request is pending.
  void EndRefreshIfComplete();
  /// Runs the callbacks that were passed to Refresh().
  void EndRefresh();

  struct Az {
    Call call;
    uint64_t sent_ms = 0;
    bool answers = false;
    std::optional<StorageStatus> last;
    std::string last_reply;  // The text from which `last` was parsed.
  };

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const Sender sender_;
  const Observer observer_;
  std::vector<Az> azs_;
  bool paused_ = false;
  std::vector<std::function<void()>> refresh_callbacks_;
  EventLoop::Watch refresh_timeout_;
};

}  // namespace sixfold::control
