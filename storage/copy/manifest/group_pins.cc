#include "storage/copy/manifest/group_pins.h"

#include "storage/lmdb/lmdb_metas.h"

namespace sixfold::storage {

GroupPins::Snapshot GroupPins::Read(const BaseGroup& group) const {
  auto snapshot = std::make_shared<GroupSnapshot>();
  ASSIGN_OR_RETURN(snapshot->txn, group.BeginRead());
  snapshot->tables = group.tables();
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(snapshot->txn->get(), group.tables()));
  if (Lsn(state.applied) > lsn_)
    return Unavailable("cannot export the base store: a checkpoint is in progress");
  if (with_metas_) {
    ASSIGN_OR_RETURN(snapshot->metas, ReadLmdbMetasAsOf(snapshot->txn->env(), snapshot->txn->id()));
  }
  return snapshot;
}

Status GroupPins::Pin(const BaseGroup& group) {
  MutexLock lock(mutex_);
  const GroupId id = group.id();
  if (complete_ || overflowed_ || pinned_.contains(id) || released_.contains(id)) return OkStatus();
  if (pinned_.size() < pins_max_) return pinned_.emplace(id, Read(group)).first->second.status();
  overflowed_ = true;
  pinned_.clear();
  return OkStatus();
}

void GroupPins::MarkComplete() {
  MutexLock lock(mutex_);
  complete_ = true;
}

std::optional<GroupPins::Snapshot> GroupPins::Find(GroupId id) const {
  MutexLock lock(mutex_);
  if (overflowed_) {
    return Snapshot(Unavailable(
        "more than {} protection groups (open_groups_max) have changed since the export at LSN {}",
        pins_max_, lsn_));
  }
  if (released_.contains(id)) return Snapshot(Internal("the export has released group {}", id));
  const auto pin = pinned_.find(id);
  return pin == pinned_.end() ? std::nullopt : std::optional(pin->second);
}

void GroupPins::Release(GroupId id) {
  MutexLock lock(mutex_);
  pinned_.erase(id);
  released_.insert(id);
}

}  // namespace sixfold::storage
