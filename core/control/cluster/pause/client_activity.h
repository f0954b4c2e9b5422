// ClientActivity follows the instances' status pages to tell when clients last used a cluster. The
// pages count the work done, so even a connection that opens and closes between two polls is seen.
#pragma once

#include <cstdint>

namespace sixfold::control {

class InstanceList;

class ClientActivity {
 public:
  /// The cluster counts as used at `now_ms`. `instances` must outlive the object.
  ClientActivity(const InstanceList& instances, uint64_t now_ms)
      : instances_(instances), worked_ms_(now_ms), used_ms_(now_ms) {}

  /// Examines the pages that the instances were last polled for. Returns true if there is a
  /// connection now, or has been one since the previous call.
  bool Observe(uint64_t now_ms);
  /// Restarts the idle time.
  void RecordUse(uint64_t now_ms) { used_ms_ = now_ms; }

  /// Returns the monotonic time at which the cluster last had a connection or another use.
  uint64_t used_ms() const { return used_ms_; }
  /// Returns true if an instance worked for a client shortly before the last Observe().
  bool working() const { return working_; }
  uint64_t sessions() const { return sessions_; }

 private:
  const InstanceList& instances_;
  uint64_t work_ = 0;  // The sum of the pages' counters.
  uint64_t sessions_ = 0;
  uint64_t worked_ms_;
  uint64_t used_ms_;
  bool working_ = true;
};

}  // namespace sixfold::control
