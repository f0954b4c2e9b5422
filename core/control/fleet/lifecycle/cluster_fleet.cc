#include "core/control/fleet/lifecycle/cluster_fleet.h"

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr uint64_t kReconcileIntervalUs = 20'000;
constexpr uint64_t kSettledIntervalUs = 1'000'000;  // A change in the store causes a poll at once.

}  // namespace

ClusterFleet::ClusterFleet(TaskLoop& loop, const Clock& clock, StoreReplica& store,
                           std::string host)
    : loop_(loop), clock_(clock), store_(store), host_(std::move(host)) {
  store_.Watch(kSpecPrefix, [this] { SchedulePoll(0); });
  SchedulePoll(0);
}

void ClusterFleet::SchedulePoll(uint64_t delay_us) {
  poll_ = loop_.After(delay_us, [this] { Poll(); });
}

void ClusterFleet::Poll() {
  RetireReconcilers();
  for (const auto& [id, record] : catalog_.records()) {
    if (stopping_) break;
    if (ClusterReconciler* const reconciler = ReconcilerOf(record)) reconciler->Poll(record);
  }
  const bool settled =
      std::ranges::all_of(reconcilers_, [](const auto& entry) { return entry.second->settled(); });
  if (!reconcilers_.empty())
    return SchedulePoll(settled ? kSettledIntervalUs : kReconcileIntervalUs);
  if (stopped_) std::exchange(stopped_, nullptr)();
}

ClusterReconciler* ClusterFleet::ReconcilerOf(const ClusterRecord& record) {
  if (const auto found = reconcilers_.find(record.id); found != reconcilers_.end())
    return found->second->volume() == record.volume ? found->second.get() : nullptr;
  for (const auto& [former_id, reconciler] : reconcilers_)
    if (reconciler->volume() == record.volume) return nullptr;
  auto reconciler = std::make_unique<ClusterReconciler>(*this, record, OpenLocal(record));
  return (reconcilers_[record.id] = std::move(reconciler)).get();
}

LocalCluster* ClusterFleet::AddFirstCluster(const ClusterConfig& first) {
  catalog_.AddFirstCluster(first);
  if (first.id == kDefaultsId) return nullptr;
  // If the store has another ID by now, the next poll stops the cluster under this one.
  return &ReconcilerOf({.id = first.id, .storage_id = first.storage_id()})->local();
}

void ClusterFleet::RetireReconcilers() {
  std::erase_if(reconcilers_, [this](const auto& entry) {
    const auto& [id, reconciler] = entry;
    if (!stopping_ && catalog_.Find(id, reconciler->volume()) != nullptr) return false;
    return reconciler->PollShutdown();
  });
}

void ClusterFleet::Stop(std::function<void()> done) {
  stopping_ = true;
  stopped_ = std::move(done);
  SchedulePoll(0);
}

void ClusterFleet::KillAll() {
  for (const auto& [id, reconciler] : reconcilers_) reconciler->local().KillAll();
}

OperationProgress ClusterFleet::ProgressOf(const std::string& id) const {
  const auto found = reconcilers_.find(id);
  return found == reconcilers_.end() ? OperationProgress() : found->second->progress();
}

LocalCluster* ClusterFleet::FindLocal(const std::string& id) const {
  const auto found = reconcilers_.find(id);
  if (found == reconcilers_.end() || catalog_.Find(id, found->second->volume()) == nullptr)
    return nullptr;
  return &found->second->local();
}

}  // namespace sixfold::control
