// FrozenReader wraps a VolumeReader to implement ALTER SYSTEM SIMULATE ... READ REPLICA FAILURE.
//
// During the simulated failure, the reader's view of the volume is frozen, as if the writer's
// updates did not reach it: statements see old data and the replica lag grows. If the failure
// percentage is below 100, each update is missed with that probability. Afterward the view follows
// the AZ again. The writer's view is never frozen.
//
// The frozen LSN is registered as a snapshot, so that it stays readable. The class is thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/random.h"
#include "storage/client/volume.h"

namespace sixfold::instance {

class FrozenReader final : public storage::VolumeReader {
 public:
  FrozenReader(std::unique_ptr<storage::VolumeReader> reader, const std::string& instance,
               const Clock& clock, Random& random);

  storage::VolumeProgress Progress() const override;
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    return reader_->WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override {
    return reader_->OpenView(lsn);
  }
  StatusOr<storage::VolumeSize> Size() override { return reader_->Size(); }
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override {
    return reader_->Hold(lsn, owner);
  }
  storage::VolumeHistory* history() override { return reader_->history(); }
  /// Records that this instance has been promoted, after which simulated failures do not apply.
  void BecomeWriter() { is_writer_.store(true); }

 private:
  bool IsFailureActive(const storage::VolumeProgress& progress) const;
  storage::VolumeProgress FrozenProgress(const storage::VolumeProgress& now) const;

  std::unique_ptr<storage::VolumeReader> reader_;
  /// The hash of this instance's ID, by which a simulated failure names its target.
  const uint64_t instance_;
  const Clock& clock_;
  Random& random_;
  std::atomic<bool> is_writer_{false};
  mutable std::atomic<bool> frozen_{false};
  mutable Mutex mutex_;
  mutable std::optional<storage::VolumeProgress> frozen_at_ ABSL_GUARDED_BY(mutex_);
  mutable Lsn last_seen_lsn_ ABSL_GUARDED_BY(mutex_);
  mutable std::unique_ptr<storage::SnapshotHold> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::instance
