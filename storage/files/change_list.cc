#include "storage/files/change_list.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

constexpr std::string_view kChangeKeysBegin = "~c", kChangeKeysEnd = "~d";
constexpr uint64_t kAnnouncedLogBlocks = 256;
constexpr uint64_t kMaxDeletedChangeRows = 10'000;  // For each call.

std::string ChangeKey(uint64_t number) {
  std::string key(kChangeKeysBegin);
  PutBigEndian64(&key, number);
  return key;
}

StatusOr<ChangeListEnd> DecodeChangeRow(const RowView& row) {
  ChangeListEnd decoded;
  if (row.key.size() == ChangeKey(0).size())
    decoded.number = LoadBigEndian64(row.key.data() + kChangeKeysBegin.size());
  ByteReader in(row.value);
  while (in.ok() && !in.rest().empty())
    decoded.ranges.push_back({FileId(in.Varint()), in.Varint(), in.Varint()});
  if (in.ok() && decoded.number != 0) return decoded;
  return Corrupt("the row {} of the change list is malformed", ToHex(row.key));
}

void AddRanges(const std::vector<BlockRange>& ranges, ChangedBlocks& changed) {
  for (const BlockRange& range : ranges) {
    std::vector<BlockRange>& known = changed[range.file];
    if (known.empty() || known.back() != range) known.push_back(range);
  }
}

}  // namespace

StatusOr<ChangeListEnd> ReadChangeListEnd(ReadView& view) {
  const auto cursor = view.NewCursor(kChangeKeysBegin, kChangeKeysEnd);
  RETURN_IF_ERROR(cursor->SeekBackward(""));
  return cursor->Valid() ? DecodeChangeRow(cursor->row()) : ChangeListEnd();
}

StatusOr<ChangedBlocks> ReadChangesSince(const ChangeListEnd& earlier, ReadView& view) {
  ChangedBlocks changed;
  if (!SIM_BROKEN(kAnnouncedChangesMissed)) AddRanges(earlier.ranges, changed);
  const auto cursor = view.NewCursor(kChangeKeysBegin, kChangeKeysEnd);
  RETURN_IF_ERROR(cursor->SeekForward(ChangeKey(earlier.number + 1)));
  for (uint64_t number = earlier.number + 1; cursor->Valid(); ++number) {
    ASSIGN_OR_RETURN(const ChangeListEnd row, DecodeChangeRow(cursor->row()));
    if (row.number != number)
      return Status(StatusCode::kOutOfRange, "the list of the changed blocks has expired");
    AddRanges(row.ranges, changed);
    RETURN_IF_ERROR(cursor->Next());
  }
  RETURN_IF_ERROR(view.Verify());
  return changed;
}

StatusOr<ChangeListWriter> ChangeListWriter::Load(ReadView& view) {
  ChangeListWriter writer;
  ASSIGN_OR_RETURN(const ChangeListEnd last, ReadChangeListEnd(view));
  writer.last_number_ = last.number;
  const auto cursor = view.NewCursor(kChangeKeysBegin, kChangeKeysEnd);
  RETURN_IF_ERROR(cursor->SeekForward(kChangeKeysBegin));
  if (!cursor->Valid()) return writer;
  ASSIGN_OR_RETURN(const ChangeListEnd first, DecodeChangeRow(cursor->row()));
  writer.first_number_ = first.number;
  return writer;
}

void ChangeListWriter::Add(const FileInfo& file, uint64_t block) {
  if (file.parent == kNoParent) return;
  if (file.kind == FileKind::kLog) {
    const BlockRange range{file.id, block - block % kAnnouncedLogBlocks, kAnnouncedLogBlocks};
    if (std::exchange(announced_, range) != range) open_ranges_.push_back(range);
    return;
  }
  BlockRange* const last = open_ranges_.empty() ? nullptr : &open_ranges_.back();
  if (last != nullptr && last->file == file.id && last->first + last->count == block)
    ++last->count;
  else
    open_ranges_.push_back({file.id, block, 1});
}

void ChangeListWriter::AddRow(CommitQueue& commits) {
  if (open_ranges_.empty()) return;
  if (announced_.count != 0 && open_ranges_.back() != announced_)
    open_ranges_.push_back(announced_);
  std::string value;
  for (const BlockRange& range : std::exchange(open_ranges_, {}))
    for (const uint64_t number : {range.file.value(), range.first, range.count})
      PutVarint(&value, number);
  commits.Put(ChangeKey(++last_number_), std::move(value));
}

void ChangeListWriter::DeleteOldRows(CommitQueue& commits, uint64_t now_ms) {
  if (marks_.empty() || marks_.back().last_number != last_number_)
    marks_.push_back({now_ms, last_number_});
  const uint64_t limit = first_number_ + kMaxDeletedChangeRows;
  while (!marks_.empty() && now_ms >= marks_.front().time_ms + kChangeListRetentionMs) {
    while (first_number_ < std::min(limit, marks_.front().last_number))
      commits.Put(ChangeKey(first_number_++), "");
    if (first_number_ == limit) return;
    marks_.pop_front();
  }
}

}  // namespace sixfold::storage::files
