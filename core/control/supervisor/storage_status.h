// What the storage daemons say of themselves, asked over and over on fresh connections with a short
// limit: the last answer of each AZ, and whether it still answers.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/config/cluster_config.h"
#include "core/control/supervisor/call.h"

namespace sixfold::control {

struct CopyStatus {
  uint64_t id = 0;
  std::string az;
  std::string path;
  std::string state;
  std::string reason;     // of a state that is not well
  bool member = true;     // it belongs to the volume's membership
  bool log_full = false;  // writes wait for space in its log
  uint64_t durable_lsn = 0;
  uint64_t applied_lsn = 0;
  uint64_t corruptions_found = 0;  // since its daemon started
  uint64_t corruptions_repaired = 0;
};

struct StorageStatus {
  std::string az;
  std::string volume_id;
  uint64_t epoch = 0;
  uint64_t vdl = 0;
  uint64_t bytes = 0;
  uint64_t groups = 0;
  uint64_t group_changes = 0;  // splits and merges that led to them
  bool readable = true;        // a base is served to the instances
  uint64_t apply_lag_ms = 0;   // this and the next three: see storage/node/apply/apply_monitor.h
  uint64_t apply_stalled_ms = 0;
  uint64_t backpressure_ms = 0;
  std::string apply_error;
  uint64_t membership_epoch = 0;  // of the newest membership record that the AZ knows
  uint64_t membership_version = 0;
  uint64_t write_quorum = 4;  // under that record; 3 if all other copies were declared lost
  std::vector<std::string> warnings;
  std::vector<CopyStatus> copies;
};
StatusOr<StorageStatus> ParseStorageStatus(std::string_view json);

/// Whose bytes and groups are those of the volume: of two answers the one that is further with
/// splits and merges, then with the log.
bool IsNewer(const StorageStatus& status, const StorageStatus& other);

class StorageMonitor {
 public:
  /// One request to the daemon of an AZ, wherever it is.
  using AskAz = std::function<Call(const AzConfig& az, const std::string& request,
                                   uint64_t timeout_ms, Call::Done done)>;
  /// Receives the result of every status request.
  using Observer = std::function<void(size_t az_index, const StatusOr<StorageStatus>& answer)>;

  StorageMonitor(EventLoop& loop, const Clock& clock, const ClusterConfig& config, AskAz ask,
                 Observer observer);

  /// Asks every AZ that is not being asked right now: often while one does not answer, else seldom.
  void Poll();
  /// Asks all now; `done` runs once all answered or failed, or after a short while.
  void Refresh(std::function<void()> done);
  /// The AZ's process ended: what it said is past.
  void Forget(size_t az_index);
  bool answers(size_t az_index) const { return azs_[az_index].answers; }
  bool AllAnswer() const;
  /// The last answer, also of one that answers no more.
  const std::optional<StorageStatus>& last(size_t az_index) const { return azs_[az_index].last; }
  /// The answer whose bytes and groups are those of the volume; null before the first.
  const StorageStatus* Newest() const;

 private:
  void Ask(size_t az_index);
  void SettleRefresh();
  void EndRefresh();

  struct Az {
    Call call;
    uint64_t asked_ms = 0;
    bool answers = false;
    std::optional<StorageStatus> last;
  };

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const AskAz ask_;
  const Observer observer_;
  std::vector<Az> azs_;
  std::vector<std::function<void()>> refreshed_;
  EventLoop::Watch refresh_limit_;
};

}  // namespace sixfold::control
