#include "core/engine/txn/write_set.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/work_monitor.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

WriteSet::WriteSet(uint64_t limit_bytes) : limit_bytes_(limit_bytes) {}

WriteSet::Entry* WriteSet::NewEntry(std::string_view key) {
  RequireStorableKey(key);
  bytes_ += sizeof(Entry) + key.size();
  Entry* entry = new (arena_.Allocate(sizeof(Entry), alignof(Entry))) Entry;
  entry->key = arena_.Copy(key);
  return entry;
}

void WriteSet::Link(const KeyTree::Position& position, Entry* entry) {
  entry->next = static_cast<Entry*>(position.lower_bound);
  if (position.before != nullptr) static_cast<Entry*>(position.before)->next = entry;
  tree_.Insert(position, entry);
}

WriteSet::Entry* WriteSet::FindOrInsert(std::string_view key) {
  if (deferred_.HasIndexOf(key)) InsertDeferred();
  const KeyTree::Position position = tree_.Find(key);
  if (position.found) return static_cast<Entry*>(position.lower_bound);
  Entry* const entry = NewEntry(key);
  Link(position, entry);
  return entry;
}

void WriteSet::ChangeDeferred(const storage::Mutation& change, uint32_t statement) {
  constexpr size_t kCachedTreeKeys = 4096;  // Inserts into a tree of this size are cheap.
  if (tree_.size() < kCachedTreeKeys || !deferred_.Accepts(change.key))
    return Push(FindOrInsert(change.key), change.kind, change.value, statement);
  if (deferred_.full()) InsertDeferred();
  Entry* const entry = NewEntry(change.key);
  deferred_.Add(entry, undo_.size());
  Push(entry, change.kind, change.value, statement);
}

void WriteSet::InsertDeferred() const {
  constexpr size_t kPrefetchDistance = 8;
  if (deferred_.empty()) return;
  const UninterruptibleScope keeps_set_consistent;
  WriteSet& self = const_cast<WriteSet&>(*this);
  const std::vector<DeferredKeys::Slot> slots = self.deferred_.TakeSorted();
  for (size_t i = 0; i < slots.size(); ++i) {
    const auto* ahead =
        static_cast<const Entry*>(slots[std::min(i + kPrefetchDistance, slots.size() - 1)].item);
    __builtin_prefetch(ahead);
    __builtin_prefetch(ahead + 1);  // The key follows its entry.
    self.InsertOrMerge(slots[i]);
  }
}

void WriteSet::InsertOrMerge(const DeferredKeys::Slot& slot) {
  auto* const entry = static_cast<Entry*>(slot.item);
  if (entry->newest == nullptr) return;  // Push() has thrown.
  const KeyTree::Position position = tree_.Find(entry->key);
  if (!position.found) return Link(position, entry);
  auto* const existing = static_cast<Entry*>(position.lower_bound);
  entry->newest->older = std::exchange(existing->newest, entry->newest);
  undo_[slot.change].entry = existing;
}

void WriteSet::Push(Entry* entry, storage::MutationKind kind, std::string_view value,
                    uint32_t statement) {
  CountWork();
  if (bytes_ + value.size() > limit_bytes_) throw MakeError(ErrorCode::kTransCacheFull);
  bytes_ += sizeof(Version) + value.size();
  Version* version = new (arena_.Allocate(sizeof(Version), alignof(Version))) Version;
  version->older = entry->newest;
  version->statement = statement;
  version->kind = kind;
  version->value = arena_.Copy(value);
  if (deleted_run_ && kind != storage::MutationKind::kDelete && entry->key >= deleted_run_->begin &&
      entry->key < deleted_run_->end) {
    deleted_run_.reset();
  }
  undo_.push_back({entry});
  entry->newest = version;
}

void WriteSet::Put(std::string_view key, std::string_view value, uint32_t statement) {
  Push(FindOrInsert(key), storage::MutationKind::kPut, value, statement);
}

void WriteSet::Delete(std::string_view key, uint32_t statement) {
  Push(FindOrInsert(key), storage::MutationKind::kDelete, {}, statement);
}

void WriteSet::Max(std::string_view key, std::string_view value, uint32_t statement) {
  Entry* entry = FindOrInsert(key);
  if (entry->newest != nullptr && entry->newest->kind == storage::MutationKind::kMax &&
      entry->newest->value >= value) {
    return;
  }
  Push(entry, storage::MutationKind::kMax, value, statement);
}

void WriteSet::DropPrefix(std::string_view prefix) {
  dropped_.emplace_back(prefix);
  undo_.push_back({nullptr});
}

void WriteSet::Undo(size_t mark) {
  CHECK_LE(mark, undo_.size());
  if (mark < undo_.size()) deleted_run_.reset();
  deferred_.RemoveFrom(mark);
  while (undo_.size() > mark) {
    if (Entry* entry = undo_.back().entry; entry != nullptr) {
      CHECK(entry->newest != nullptr);
      entry->newest = entry->newest->older;
    } else {
      dropped_.pop_back();
    }
    undo_.pop_back();
  }
}

const WriteSet::Entry* WriteSet::LowerBound(std::string_view target, std::string_view end) const {
  if (!deferred_.empty() && deferred_.Overlaps(target, end)) InsertDeferred();
  return static_cast<const Entry*>(tree_.Find(target).lower_bound);
}

const WriteSet::Entry* WriteSet::Find(std::string_view key) const {
  if (deferred_.HasIndexOf(key)) InsertDeferred();
  const KeyTree::Position position = tree_.Find(key);
  return position.found ? static_cast<const Entry*>(position.lower_bound) : nullptr;
}

const WriteSet::Entry* WriteSet::Before(std::string_view target) const {
  if (!deferred_.empty() && deferred_.Overlaps({}, target)) InsertDeferred();
  return static_cast<const Entry*>(target.empty() ? tree_.Last() : tree_.Find(target).before);
}

void WriteSet::Collect(storage::CommitRequest* request) const {
  InsertDeferred();
  // The caller adds a few mutations, which should not make a large vector grow.
  constexpr size_t kSpareMutations = 8;
  const size_t count = request->mutations.size() + tree_.size();
  request->mutations.reserve(count + kSpareMutations + count / 64);
  tree_.AnyFrom({}, [request](const KeyTree::Item& item) {
    if (const Version* newest = static_cast<const Entry&>(item).newest; newest != nullptr)
      request->mutations.push_back({newest->kind, item.key, newest->value});
    return false;
  });
  request->dropped_prefixes = dropped_;
}

void WriteSet::Clear() {
  tree_.Clear();
  deferred_ = {};
  bytes_ = 0;
  undo_.clear();
  dropped_.clear();
  deleted_run_.reset();
  arena_.Reset();
}

}  // namespace sixfold::txn
