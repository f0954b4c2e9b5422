#include "core/server/admin/standing_reader.h"

#include <utility>

#include "core/base/log.h"
#include "storage/client/volume_fault.h"

namespace sixfold::server {

namespace {

constexpr uint64_t kAllPercentMillis = 100'000;

}  // namespace

StandingReader::StandingReader(std::unique_ptr<storage::VolumeReader> reader,
                               const std::string& instance, const Clock& clock, Random& random)
    : reader_(std::move(reader)),
      instance_(storage::InstanceHash(instance)),
      clock_(clock),
      random_(random) {}

/// Returns true if a simulated failure is in progress and applies to this reader.
bool StandingReader::IsFor(const storage::VolumeProgress& progress) const {
  if (of_writer_.load() || progress.fault_until_ns <= clock_.MonotonicNanos()) return false;
  return progress.fault_reader == 0 || progress.fault_reader == instance_;
}

storage::VolumeProgress StandingReader::Progress() const {
  const storage::VolumeProgress now = reader_->Progress();
  if (now.fault_until_ns == 0) [[likely]]
    return now;
  if (IsFor(now)) return Stand(now);
  if (stands_.load()) {
    MutexLock lock(mutex_);
    stands_.store(false);
    stood_at_.reset();
    held_.reset();
    log::Info("simulated failure of this reader has ended");
  }
  return now;
}

storage::VolumeProgress StandingReader::Stand(const storage::VolumeProgress& now) const {
  MutexLock lock(mutex_);
  if (!stands_.exchange(true))
    log::Warning("simulated failure of this reader: its view of the volume is frozen");
  const bool news = looked_at_ < now.durable;
  looked_at_ = now.durable;
  const bool missed = random_.Uniform(kAllPercentMillis) < now.fault_percent_millis;
  if (!stood_at_.has_value() || (news && !missed)) {
    // If the snapshot cannot be retained, report the current progress instead of freezing.
    auto held = reader_->Hold(now.durable, ConnectionId(0));
    if (!held.ok()) return now;
    held_ = std::move(*held);
    stood_at_ = now;
  }
  return *stood_at_;
}

}  // namespace sixfold::server
