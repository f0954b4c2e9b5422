#include "storage/copy/group/change_index.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/check.h"
#include "storage/copy/format/row_value.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

constexpr size_t kChangeBlockBytes = 3'900;  // A block normally fills one overflow page.
// This bounds the unchanged rows that are read because one key of their block has changed.
constexpr size_t kChangeBlockKeys = 4'096;

/// Returns the last key of the block under `cursor`.
StatusOr<std::string> LastKeyOfBlock(const PrefixCursor& cursor) {
  ChangeBlock block;
  RETURN_IF_ERROR(block.Load(cursor));
  for (bool more = true; more;) {
    ASSIGN_OR_RETURN(more, block.NextRange());
  }
  return block.last();
}

}  // namespace

Status ChangeIndexWriter::Add(std::string_view stored, Lsn lsn, bool adjacent) {
  DCHECK(stored >= last_);
  if (keys_ == 0 || stored != last_) {
    if (block_.size() >= kChangeBlockBytes || keys_ == kChangeBlockKeys) RETURN_IF_ERROR(Flush());
    if (keys_ == 0) first_ = stored;
    if (keys_ == 0 || !adjacent) {
      CloseRange();
      Encode(stored, false);
    }
    last_ = stored;
    ++keys_;
  }
  newest_ = std::max(newest_, lsn);
  return OkStatus();
}

void ChangeIndexWriter::Encode(std::string_view stored, bool ends_range) {
  const auto shared =
      static_cast<size_t>(std::ranges::mismatch(stored, encoded_).in1 - stored.begin());
  PutVarint(&block_, 2 * shared + (ends_range ? 1 : 0));
  PutLengthPrefixed(&block_, stored.substr(shared));
  encoded_ = stored;
}

void ChangeIndexWriter::CloseRange() {
  if (keys_ > 0 && last_ != encoded_) Encode(last_, true);
}

Status ChangeIndexWriter::Flush() {
  if (keys_ == 0) return OkStatus();
  CloseRange();
  if (run_.empty()) {
    ASSIGN_OR_RETURN(run_, ChooseRun());
  }
  const std::string name = std::string(kChangeIndexPrefix) + run_ + first_;
  const std::string bytes = EncodeRowValue(name, {.value = block_, .lsn = newest_});
  MDB_val key = ValOf(name), value = ValOf(bytes);
  if (int code = GuardedPut(txn_, table_, &key, &value, 0))
    return LmdbStatus(code, "write the change index");
  block_.clear();
  encoded_.clear();
  keys_ = 0;
  newest_ = Lsn();
  return OkStatus();
}

/// A split or merge adds blocks under a checkpoint LSN that may have some already.
StatusOr<std::string> ChangeIndexWriter::ChooseRun() const {
  std::string run;
  PutBigEndian64(&run, checkpoint_.value());
  PrefixCursor cursor(txn_, table_, std::string(kChangeIndexPrefix) + run);
  RETURN_IF_ERROR(cursor.SeekBackward(""));
  uint32_t number = 0;
  if (cursor.valid() && cursor.key().size() > sizeof(number)) {
    const auto last = LastKeyOfBlock(cursor);
    number = LoadBigEndian32(cursor.key().data()) + (last.ok() && *last < first_ ? 0 : 1);
  }
  PutBigEndian32(&run, number);
  return run;
}

Status ChangeBlock::Load(const PrefixCursor& cursor) {
  ASSIGN_OR_RETURN(const StoredVersion block,
                   DecodeRowValue(cursor.key_with_prefix(), cursor.value()));
  rest_ = ByteReader(block.value);
  newest_ = block.lsn;
  last_.clear();
  return OkStatus();
}

Status ChangeBlock::ReadKey() {
  const uint64_t shared = rest_.Varint() / 2;
  const std::string_view suffix = rest_.LengthPrefixed();
  if (!rest_.ok() || shared > last_.size())
    return Corrupt("a block of the change index is malformed");
  last_.resize(shared);
  last_.append(suffix);
  return OkStatus();
}

StatusOr<bool> ChangeBlock::NextRange() {
  if (rest_.empty()) return false;
  RETURN_IF_ERROR(ReadKey());
  first_ = last_;
  if (!rest_.empty() && ByteReader(rest_.rest()).Varint() % 2 == 1) RETURN_IF_ERROR(ReadKey());
  return true;
}

}  // namespace sixfold::storage
