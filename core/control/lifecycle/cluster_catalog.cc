#include "core/control/lifecycle/cluster_catalog.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr char kClusterRecordsKey[] = "clusters";

}  // namespace

const ClusterRecord* ClusterCatalog::Find(const std::string& id, const std::string& volume) const {
  const auto found = records_.find(id);
  return found != records_.end() && found->second.volume == volume ? &found->second : nullptr;
}

void ClusterCatalog::Update(Change change, StatusCallback done) {
  queue_.push_back({std::move(change), std::move(done)});
  Wake();
}

void ClusterCatalog::Refresh(StatusCallback done) {
  Update([](ClusterRecords&) { return OkStatus(); }, std::move(done));
}

void ClusterCatalog::SetRecords(ClusterRecords records) {
  known_ = true;
  records_ = std::move(records);
  if (on_change_) on_change_();
}

void ClusterCatalog::CompleteFirst(const Status& status) {
  const StatusCallback done = std::move(queue_.front().done);
  queue_.pop_front();
  done(status);
}

LocalCatalog::LocalCatalog(EventLoop& loop, ControlState& state) : loop_(loop), state_(state) {
  loaded_ = Load();
  if (!loaded_.ok()) log::Error("no run-time cluster is started: {}", MessageOf(loaded_));
}

Status LocalCatalog::Load() {
  ASSIGN_OR_RETURN(const auto text, state_.Get(kClusterRecordsKey));
  ASSIGN_OR_RETURN(ClusterRecords records, ParseClusterRecords(text.value_or("{}")));
  SetRecords(std::move(records));
  return OkStatus();
}

void LocalCatalog::Wake() {
  wake_ = loop_.After(0, [this] {
    for (size_t left = queue_.size(); left > 0; --left) CompleteFirst(Apply(queue_.front().change));
  });
}

Status LocalCatalog::Apply(const Change& change) {
  RETURN_IF_ERROR(loaded_);
  ClusterRecords changed = records();
  RETURN_IF_ERROR(change(changed));
  if (changed == records()) return OkStatus();
  const Status stored = state_.Put(kClusterRecordsKey, EncodeClusterRecords(changed));
  if (!stored.ok()) return Unavailable("{}", MessageOf(stored));
  SetRecords(std::move(changed));
  return OkStatus();
}

void CatalogUpdater::Update(ClusterCatalog::Change change, StatusCallback done) {
  CHECK(!busy());
  *busy_ = true;
  catalog_.Update(std::move(change),
                  [weak = std::weak_ptr(busy_), done = std::move(done)](const Status& status) {
                    const auto busy = weak.lock();
                    if (busy == nullptr) return;
                    *busy = false;
                    if (done) done(status);
                  });
}

ClusterCatalog::Change ChangeRecord(const std::string& id, const std::string& volume,
                                    std::function<Status(ClusterRecord& record)> modify) {
  return [id, volume, modify = std::move(modify)](ClusterRecords& records) {
    const auto found = records.find(id);
    if (found == records.end() || found->second.volume != volume)
      return NotFound("cluster {} has been deleted", id);
    return modify(found->second);
  };
}

}  // namespace sixfold::control
