#include "storage/copy/manifest/group_cache.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage {

GroupRead::~GroupRead() {
  if (history != nullptr) mdb_cursor_close(history);
}

Status GroupRead::Renew() {
  if (txn == nullptr) {
    ASSIGN_OR_RETURN(txn, LmdbReadTxn::Begin(group.env));
  } else {
    RETURN_IF_ERROR(txn->Renew().status());
  }
  if (state_of_txn == txn->id()) return OkStatus();
  ASSIGN_OR_RETURN(state, ReadGroupState(txn->get(), group.tables));
  ASSIGN_OR_RETURN(runs, ReadRuns(txn->get(), group.tables, state));
  state_of_txn = txn->id();
  return OkStatus();
}

void GroupRead::End() {
  if (txn != nullptr) txn->Release();
  active = false;
  renewal = history_renewal = 0;
}

StatusOr<GroupCache::Entry*> GroupCache::Use(const Manifest& manifest, size_t index) {
  CHECK_LT(index, manifest.groups.size());
  const GroupId id = manifest.map.group(index).id;
  const uint32_t incarnation = manifest.groups[index].incarnation;
  const auto known = entries_.find(id.value());
  if (known != entries_.end() && known->second.incarnation == incarnation) [[likely]] {
    known->second.last_use = ++uses_;
    return &known->second;
  }
  ReadableGroup group;
  ASSIGN_OR_RETURN(group.env, LmdbEnv::Open(manifest.DirectoryOf(base_directory_, index), {}));
  ASSIGN_OR_RETURN(group.tables, GroupTables::Open(*group.env));
  if (known != entries_.end()) Evict(known);
  // A search for the least recently used group costs much less than opening one has.
  if (entries_.size() >= open_groups_max_) {
    Evict(std::min_element(entries_.begin(), entries_.end(), [](const auto& a, const auto& b) {
      return a.second.last_use < b.second.last_use;
    }));
  }
  return &(entries_[id.value()] = {incarnation, std::move(group), {}, ++uses_});
}

void GroupCache::Evict(Entries::iterator entry) {
  std::erase_if(evicted_, [](const auto& env) { return env.expired(); });
  evicted_.push_back(entry->second.group.env);
  evicted_faulted_ |= entry->second.group.env->faulted();
  entries_.erase(entry);
}

StatusOr<ReadableGroup> GroupCache::Open(const Manifest& manifest, size_t index) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const Entry* const entry, Use(manifest, index));
  return entry->group;
}

StatusOr<std::unique_ptr<GroupRead>> GroupCache::Take(const Manifest& manifest, size_t index) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(Entry* const entry, Use(manifest, index));
  if (entry->idle.empty())
    return std::unique_ptr<GroupRead>(new GroupRead{manifest.map.group(index).id, entry->group});
  std::unique_ptr<GroupRead> read = std::move(entry->idle.back());
  entry->idle.pop_back();
  return read;
}

void GroupCache::Return(std::unique_ptr<GroupRead> read) {
  DCHECK(!read->active);
  MutexLock lock(mutex_);
  const auto known = entries_.find(read->id.value());
  if (known != entries_.end() && known->second.group.env == read->group.env) {
    known->second.idle.push_back(std::move(read));
  } else {
    evicted_faulted_ |= read->group.env->faulted();
  }
}

bool GroupCache::faulted() const {
  if (!AnyRangeHasFaulted()) [[likely]]
    return false;
  MutexLock lock(mutex_);
  const auto open_and_faulted = [](const std::weak_ptr<LmdbEnv>& weak) {
    const auto env = weak.lock();
    return env != nullptr && env->faulted();
  };
  return evicted_faulted_ || std::ranges::any_of(evicted_, open_and_faulted) ||
         std::ranges::any_of(entries_,
                             [](const auto& each) { return each.second.group.env->faulted(); });
}

}  // namespace sixfold::storage
