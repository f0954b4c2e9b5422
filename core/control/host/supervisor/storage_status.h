// The status that the storage daemons report, and StorageMonitor, which polls it. Each request has
// a short timeout. The monitor stores each AZ's latest status and whether its daemon is still
// reachable. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/storage_status.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

using messages::CopyStatus;
using messages::DiskStatus;
using messages::PlacedNodeStatus;
using messages::PlacementStatus;
using messages::StorageStatus;

/// Parses a daemon's reply to `status`. Returns Unavailable if the reply is an error, and
/// InvalidArgument if it is malformed.
StatusOr<StorageStatus> ParseStorageStatus(const StatusOr<std::string>& reply);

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
