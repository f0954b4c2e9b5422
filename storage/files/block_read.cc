#include "storage/files/block_read.h"

#include <algorithm>

namespace sixfold::storage::files {

Status BlockPart::CopyFrom(std::string_view value, size_t block_bytes) const {
  if (out.size() == block_bytes) return DecodeBlock(value, out);
  char bytes[kPageBytes];
  RETURN_IF_ERROR(DecodeBlock(value, std::span(bytes, block_bytes)));
  std::copy_n(bytes + skipped_bytes, out.size(), out.begin());
  return OkStatus();
}

std::vector<BlockPart> SplitRead(size_t block_bytes, uint64_t offset, std::span<char> out) {
  std::vector<BlockPart> parts;
  while (!out.empty()) {
    const size_t skipped = offset % block_bytes, size = std::min(out.size(), block_bytes - skipped);
    parts.push_back({offset / block_bytes, skipped, out.first(size)});
    out = out.subspan(size);
    offset += size;
  }
  return parts;
}

void BlockRead::Add(const BlockPart& part) {
  keys_.push_back(BlockKey(file_, part.block));
  parts_.push_back(part);
}

Status BlockRead::Finish() const {
  if (keys_.empty()) return OkStatus();
  const auto view = reader_->OpenView(snapshot_ ? snapshot_->lsn() : reader_->Progress().applied);
  const Status copied = view.ok() ? CopyFrom(**view) : view.status();
  if (copied.ok() || absl::IsDataLoss(copied)) return copied;
  return Unavailable("{}", MessageOf(copied));
}

Status BlockRead::CopyFrom(ReadView& view) const {
  if (keys_.size() > 1) view.Prefetch(keys_);
  for (size_t i = 0; i < keys_.size(); ++i) {
    RowView row;
    ASSIGN_OR_RETURN(const bool exists, view.Get(keys_[i], &row));
    RETURN_IF_ERROR(
        parts_[i].CopyFrom(exists ? row.value : std::string_view(), file_.block_bytes()));
  }
  return view.Verify();
}

}  // namespace sixfold::storage::files
