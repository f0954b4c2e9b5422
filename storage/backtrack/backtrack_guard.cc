#include "storage/backtrack/backtrack_guard.h"

#include "core/base/sim_hooks.h"
#include "storage/backtrack/backtrack_record.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

/// Applies the guard's check whenever the view moves to another LSN.
class BacktrackGuard::GuardedView final : public ReadView {
 public:
  GuardedView(BacktrackGuard& guard, std::unique_ptr<ReadView> view)
      : guard_(guard), view_(std::move(view)) {}

  Lsn lsn() const override { return view_->lsn(); }
  StatusOr<bool> Get(std::string_view key, RowView* row) override { return view_->Get(key, row); }
  bool WantsPrefetch() const override { return view_->WantsPrefetch(); }
  void Prefetch(std::span<const std::string> keys) override { view_->Prefetch(keys); }
  std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) override {
    return view_->NewCursor(begin, end);
  }
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                KeySample* sample) override {
    return view_->Sample(begin, end, keys, sample);
  }
  Status Renew(Lsn lsn) override {
    RETURN_IF_ERROR(view_->Renew(lsn));
    Status admitted = guard_.Admit(*view_);
    if (!admitted.ok()) view_->Release();
    return admitted;
  }
  Status Verify() const override { return view_->Verify(); }
  void Release() override { view_->Release(); }

 private:
  BacktrackGuard& guard_;
  const std::unique_ptr<ReadView> view_;
};

StatusOr<std::unique_ptr<ReadView>> BacktrackGuard::OpenView(Lsn lsn) {
  ASSIGN_OR_RETURN(std::unique_ptr<ReadView> view, reader_->OpenView(lsn));
  RETURN_IF_ERROR(Admit(*view));
  return std::make_unique<GuardedView>(*this, std::move(view));
}

Status BacktrackGuard::Admit(ReadView& view) {
  const uint64_t lsn = view.lsn().value();
  if (lsn >= admitted_from_.load()) [[likely]] {
    const uint64_t admitted_to = admitted_to_.load();
    if (lsn <= admitted_to) return OkStatus();
    // The view is open, so the catalog LSN accounts for every commit that the view includes.
    if (reader_->Progress().catalog.value() <= admitted_to) {
      ExtendAdmitted(view.lsn());
      return OkStatus();
    }
  }
  ASSIGN_OR_RETURN(const Observation seen, Observe(view));
  if (!seen.refuses_views() || SIM_BROKEN(kPartlyRewoundServed)) return OkStatus();
  if (seen.seeding)
    return Unavailable("the cluster is being seeded; connect again when that has finished");
  return Unavailable("the cluster is being backtracked; connect again when that has finished");
}

void BacktrackGuard::ExtendAdmitted(Lsn lsn) {
  uint64_t highest = admitted_to_.load();
  while (highest < lsn.value() && !admitted_to_.compare_exchange_weak(highest, lsn.value())) {
  }
}

StatusOr<BacktrackGuard::Observation> BacktrackGuard::Observe(ReadView& view) {
  ASSIGN_OR_RETURN(const auto marker, ReadBacktrackMarker(view));
  ASSIGN_OR_RETURN(const BacktrackHistory history, ReadBacktrackHistory(view));
  RowView row;
  ASSIGN_OR_RETURN(const bool seeding, view.Get(kSeedingMarkerKey, &row));
  ASSIGN_OR_RETURN(const bool seeded, view.Get(kLastSeedingKey, &row));
  const State state{history.count, marker.has_value() || seeding, seeded ? row.lsn : Lsn()};
  MutexLock lock(mutex_);
  if (!first_.has_value()) first_ = state;
  const Observation seen{state.in_progress, state != *first_, seeding};
  if (view.lsn() >= examined_) {
    examined_ = view.lsn();
    observation_ = seen;
  }
  if (seen.refuses_views()) return seen;
  // The state never returns to an earlier one, so it is the same between two admissible LSNs.
  ExtendAdmitted(view.lsn());
  if (view.lsn().value() < admitted_from_.load()) admitted_from_.store(view.lsn().value());
  return seen;
}

StatusOr<BacktrackGuard::Observation> BacktrackGuard::Examine(Lsn lsn) {
  ASSIGN_OR_RETURN(const std::unique_ptr<ReadView> view, reader_->OpenView(lsn));
  RETURN_IF_ERROR(Observe(*view).status());
  return observation();
}

BacktrackGuard::Observation BacktrackGuard::Poll() {
  const VolumeProgress progress = reader_->Progress();
  {
    MutexLock lock(mutex_);
    if (first_.has_value() && progress.catalog <= examined_) return observation_;
  }
  // If the volume is unreadable, statements fail too. The next call tries again.
  Examine(progress.applied).IgnoreError();
  return observation();
}

BacktrackGuard::Observation BacktrackGuard::observation() const {
  MutexLock lock(mutex_);
  return observation_;
}

}  // namespace sixfold::storage
