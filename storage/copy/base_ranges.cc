// Implements the methods of BaseStore that change the ranges which it holds.
#include <algorithm>

#include "core/base/check.h"
#include "storage/copy/base_store.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

/// A split, merge or move may have copied rows that are about to change, so it starts over.
Status BaseStore::InterruptGroupCopies() {
  RETURN_IF_ERROR(PrepareChange());
  AbortSplit();
  mover_.Abort();
  return OkStatus();
}

Status BaseStore::StoreHeldRanges(const HeldRanges& held) {
  RETURN_IF_ERROR(InterruptGroupCopies());
  Manifest next = manifest();
  next.map = map_.Holding(held);
  RETURN_IF_ERROR(groups_->Store(&next, /*new_layout=*/true));
  next_manifest_ = std::move(next);
  return OkStatus();
}

Status BaseStore::ImportRange(const KeySpan& span, std::string_view chunk,
                              const RangeHistory& history) {
  CHECK(map_.held().keys().Intersect(KeySet(span)).empty());
  if (!AllGroupsApplied(applied_lsn()))
    return Unavailable("cannot import rows before the interrupted checkpoint is repeated");
  ASSIGN_OR_RETURN(auto rows, RowsOfChunk(chunk));
  rows.insert(rows.end(), history.versions.begin(), history.versions.end());
  const auto order = [](const BaseGroup::ImportedRow& row) { return std::pair(row.key, row.lsn); };
  std::ranges::sort(rows, {}, order);
  const auto same = [&](const auto& a, const auto& b) { return order(a) == order(b); };
  rows.erase(std::unique(rows.begin(), rows.end(), same), rows.end());
  for (const BaseGroup::ImportedRow& row : rows) {
    if (!span.Contains(row.key) || row.lsn > applied_lsn())
      return Corrupt("a chunk has a row outside {} or above LSN {}", span.ToString(),
                     applied_lsn());
  }
  RETURN_IF_ERROR(InterruptGroupCopies());
  RETURN_IF_ERROR(WriteRows(span, rows, &history.window));
  return StoreHeldRanges(map_.held().With(span, applied_lsn()));
}

Status BaseStore::SetLocalRow(std::string_view key, std::string_view value) {
  CHECK(IsLocalKey(key) && AllGroupsApplied(applied_lsn()));
  RETURN_IF_ERROR(InterruptGroupCopies());
  const BaseGroup::ImportedWindow whole_window{.floor = Lsn(0)};
  RETURN_IF_ERROR(WriteRows({std::string(key), std::string(key) + '\0'},
                            {{key, value, applied_lsn()}}, &whole_window));
  return RecordCheckpoint(applied_lsn());
}

StatusOr<std::optional<std::string>> BaseStore::DeleteLeftovers(std::string_view from,
                                                                size_t bytes) {
  constexpr size_t kGroupsPerStep = 64;
  const KeySet gaps = map_.held().keys().Complement();
  std::string position(from);
  for (size_t visited = 0; visited < kGroupsPerStep; ++visited) {
    const KeySpan* const gap = gaps.AtOrAfter(position);
    if (gap == nullptr) return std::nullopt;
    position = std::max(position, gap->begin);
    const size_t index = map_.IndexOf(position);
    const KeySpan part = gap->Intersect({position, map_.group(index).end});
    ASSIGN_OR_RETURN(const bool found, DeleteLeftoversOfGroup(index, part, bytes));
    if (found) break;
    if (part.end.empty()) return std::nullopt;
    position = part.end;
  }
  return position;
}

StatusOr<bool> BaseStore::DeleteLeftoversOfGroup(size_t index, const KeySpan& span, size_t bytes) {
  CHECK(map_.held().keys().Intersect(KeySet(span)).empty(), "held rows must not be deleted");
  ASSIGN_OR_RETURN(const auto group, OpenGroup(index));
  ASSIGN_OR_RETURN(const bool found, group->HasRows(span.begin, span.end));
  if (!found) return false;
  RETURN_IF_ERROR(InterruptGroupCopies());
  RETURN_IF_ERROR(ChangeGroup(index, [&](BaseGroup& open) {
    return open.DeleteRows(span.begin, span.end, bytes).status();
  }));
  return true;
}

Status BaseStore::AddLocalGroupChanges(std::vector<GroupChange> changes) {
  CHECK(map_.placed());
  Manifest next = manifest();
  if (!next.changes.empty()) return OkStatus();
  constexpr size_t kChangesMax = 256;  // The others are found again when these are done.
  GroupMap planned = map_;
  for (GroupChange& change : changes) {
    if (next.changes.size() == kChangesMax || !planned.Allows(change)) continue;
    // Each change advances the change count, so no id is used twice.
    change.lsn = kFirstLocalGroupChange + planned.changes();
    planned = planned.After(change);
    next.changes.push_back(std::move(change));
  }
  return groups_->Commit(std::move(next));
}

}  // namespace sixfold::storage
