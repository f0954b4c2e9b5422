// EpochLease tells a writer until when it may assume that no other writer has replaced it.
//
// Commits need no lease, because the copies refuse those of an older epoch. Reads involve no copy,
// so a writer that a partition has cut off would otherwise return stale rows until it is fenced.
//
// The writer keeps asking each storage daemon for a lease. If a read quorum grants the requests
// that were sent at time T or later, the lease runs from T. A daemon grants nothing to a new epoch
// while an earlier grant is still valid. A new writer therefore waits for the grants of a write
// quorum, which overlaps every read quorum, before it commits (Gray and Cheriton, "Leases", SOSP
// 1989).
//
// All times are in milliseconds of the writer's monotonic clock.
#pragma once

#include <atomic>
#include <vector>

#include "storage/client/writer/confirmations.h"

namespace sixfold::storage {

class EpochLease {
 public:
  /// With a duration of 0, the lease is disabled and never ends.
  explicit EpochLease(uint64_t duration_ms)
      : duration_ms_(duration_ms), end_ms_(duration_ms == 0 ? UINT64_MAX : 0) {}

  bool enabled() const { return duration_ms_ != 0; }
  /// Returns the end of the lease, which never decreases. Any thread.
  uint64_t end_ms() const { return end_ms_.load(std::memory_order_acquire); }

  /// Returns true once the leases of all former writers have ended.
  bool exclusive() const { return exclusive_; }

  /// Records that `copies` have granted the request that was sent at `sent_ms`.
  void OnGranted(const Membership& membership, uint64_t sent_ms, const std::vector<CopyId>& copies);

 private:
  const uint64_t duration_ms_;
  Confirmations grants_;
  bool exclusive_ = !enabled();
  std::atomic<uint64_t> end_ms_;
};

}  // namespace sixfold::storage
