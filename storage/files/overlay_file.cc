#include "storage/files/overlay_file.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage::files {

BlockRead BeginBaseRead(const BaseFile& base, FileKind kind) {
  return base.snapshot ? base.snapshot->BeginRead({.id = base.id, .kind = kind}) : BlockRead();
}

StatusOr<BlockRead> OverlayFile::BeginRead(uint64_t offset, std::span<char> out) const {
  BlockRead rest = BeginBaseRead(base_, file_.kind);
  for (const BlockPart& part : SplitRead(file_.block_bytes(), offset, out)) {
    if (private_.contains(part.block)) {
      const uint64_t position = part.block * file_.block_bytes() + part.skipped_bytes;
      ASSIGN_OR_RETURN(const size_t count, local_.Read(file_.id, position, part.out));
      if (count != part.out.size()) return Corrupt("a temporary file has been truncated");
    } else if (part.block < base_.limit) {
      rest.Add(part);
    } else {
      std::ranges::fill(part.out, '\0');
    }
  }
  return rest;
}

StatusOr<std::string> OverlayFile::ReadBlock(uint64_t block) const {
  std::string bytes(file_.block_bytes(), '\0');
  ASSIGN_OR_RETURN(const BlockRead rest, BeginRead(block * bytes.size(), bytes));
  RETURN_IF_ERROR(rest.Finish());
  return bytes;
}

Status OverlayFile::WriteLocal(uint64_t offset, std::string_view bytes) {
  if (!has_local_file_) RETURN_IF_ERROR(local_.Create(file_.id));
  has_local_file_ = true;
  ASSIGN_OR_RETURN(const size_t written, local_.Write(file_.id, offset, bytes));
  if (written == bytes.size()) return OkStatus();
  return ResourceExhausted("the disk for temporary files is full");
}

Status OverlayFile::Keep(uint64_t block, std::string_view bytes) {
  CHECK_EQ(bytes.size(), file_.block_bytes());
  RETURN_IF_ERROR(WriteLocal(block * bytes.size(), bytes));
  private_.insert(block);
  return OkStatus();
}

Status OverlayFile::MakePrivate(uint64_t block) {
  if (private_.contains(block)) return OkStatus();
  ASSIGN_OR_RETURN(const std::string bytes, ReadBlock(block));
  return Keep(block, bytes);
}

Status OverlayFile::Write(uint64_t offset, std::string_view bytes) {
  if (bytes.empty()) return OkStatus();
  const size_t block_bytes = file_.block_bytes();
  const uint64_t end = offset + bytes.size();
  for (const uint64_t edge : {offset, end})
    if (edge % block_bytes != 0) RETURN_IF_ERROR(MakePrivate(edge / block_bytes));
  RETURN_IF_ERROR(WriteLocal(offset, bytes));
  for (uint64_t block = offset / block_bytes; block < file_.BlocksFor(end); ++block)
    private_.insert(block);
  file_.size = std::max(file_.size, end);
  return OkStatus();
}

Status OverlayFile::Resize(uint64_t size) {
  const uint64_t blocks = file_.BlocksFor(size), end = blocks * file_.block_bytes();
  if (size < file_.size) RETURN_IF_ERROR(Write(size, std::string(end - size, '\0')));
  if (const auto cut = private_.lower_bound(blocks); cut != private_.end()) {
    RETURN_IF_ERROR(local_.Resize(file_.id, end));
    private_.erase(cut, private_.end());
  }
  for (BaseFile* const base : {&base_, &next_}) base->limit = std::min(base->limit, blocks);
  file_.size = size;
  return OkStatus();
}

void OverlayFile::BeginRebase(BaseFile next) {
  next_ = std::move(next);
  next_.limit = std::min(next_.limit, file_.BlocksFor(file_.size));
}

void OverlayFile::Drop(std::span<const uint64_t> blocks) {
  for (const uint64_t block : blocks) CHECK(block < base_.limit && private_.erase(block) == 1);
  // Each whole gap is discarded, because a block of the disk can be larger than one of the file.
  for (auto block = blocks.begin(); block != blocks.end();) {
    const auto after = private_.lower_bound(*block);
    const uint64_t first = after == private_.begin() ? 0 : *std::prev(after) + 1;
    const uint64_t end = after == private_.end() ? file_.BlocksFor(kMaxFileBytes) : *after;
    local_.Discard(file_.id, first * file_.block_bytes(), (end - first) * file_.block_bytes());
    block = std::lower_bound(block, blocks.end(), end);
  }
}

}  // namespace sixfold::storage::files
