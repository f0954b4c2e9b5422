#include "core/control/lifecycle/cluster_catalog.h"

#include "core/base/check.h"

namespace sixfold::control {

ClusterCatalog::ClusterCatalog(EventLoop& loop, const ClusterConfig& owner, ControlState& state)
    : document_(StoredDocument::Open(loop, owner, state,
                                     {"clusters", "the records of the run-time clusters",
                                      [this](const std::string& text) { return Load(text); }})) {}

const ClusterRecord* ClusterCatalog::Find(const std::string& id, const std::string& volume) const {
  const auto found = records_.find(id);
  return found != records_.end() && found->second.volume == volume ? &found->second : nullptr;
}

void ClusterCatalog::Update(Change change, StatusCallback done) {
  document_->Update(
      [this, change = std::move(change)]() -> StatusOr<std::optional<StoredDocument::Write>> {
        ClusterRecords changed = records_;
        RETURN_IF_ERROR(change(changed));
        return changed == records_ ? std::nullopt : std::optional(WriteOf(changed));
      },
      std::move(done));
}

void ClusterCatalog::Refresh(StatusCallback done) {
  Update([](ClusterRecords&) { return OkStatus(); }, std::move(done));
}

void ClusterCatalog::SetRecords(ClusterRecords records) {
  known_ = true;
  records_ = std::move(records);
  if (on_change_) on_change_();
}

Status ClusterCatalog::Load(const std::string& text) {
  ASSIGN_OR_RETURN(ClusterRecords records, ParseClusterRecords(text));
  SetRecords(std::move(records));
  return OkStatus();
}

StoredDocument::Write ClusterCatalog::WriteOf(const ClusterRecords& changed) {
  StoredDocument::Write write{EncodeClusterRecords(changed),
                              [this, changed] { SetRecords(changed); }};
  for (const auto& [id, record] : changed)
    if (!records_.contains(id)) write.claimed_clusters[id] = record.volume;
  for (const auto& [id, record] : records_)
    if (!changed.contains(id)) write.released_clusters.push_back(id);
  return write;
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
