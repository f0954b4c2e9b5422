#include "storage/files/file_blocks.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

bool HasWholePages(const FileInfo& file) {
  return (file.kind == FileKind::kPages || file.kind == FileKind::kTable) &&
         !SIM_BROKEN(kTornPageCommitted);
}

}  // namespace

BlockRead FileBlocks::BeginRead(const FileNode& file, uint64_t offset, std::span<char> out) const {
  BlockRead rest(reader_, nullptr, file.info);
  for (const BlockPart& part : SplitRead(file.info.block_bytes(), offset, out)) {
    if (const auto page = file.partial_pages.find(part.block); page != file.partial_pages.end())
      page->second.copy(part.out.data(), part.out.size(), part.skipped_bytes);
    else if (part.block >= file.info.BlocksFor(file.info.size))
      std::ranges::fill(part.out, '\0');
    else if (const std::string* const value = commits_.Find(BlockKey(file.info, part.block)))
      CHECK(part.CopyFrom(*value, file.info.block_bytes()).ok());
    else
      rest.Add(part);
  }
  return rest;
}

StatusOr<std::string> FileBlocks::ReadBlock(const FileNode& file, uint64_t block) const {
  std::string bytes(file.info.block_bytes(), '\0');
  RETURN_IF_ERROR(BeginRead(file, block * bytes.size(), bytes).Finish());
  return bytes;
}

Status FileBlocks::Write(FileNode& file, uint64_t offset, std::string_view bytes) {
  if (bytes.empty()) return OkStatus();
  const size_t block_bytes = file.info.block_bytes();
  const uint64_t end = offset + bytes.size(), first = offset / block_bytes;
  std::string widened;
  if (offset % block_bytes != 0 || end % block_bytes != 0) {
    ASSIGN_OR_RETURN(widened, ReadBlock(file, first));
    if (const uint64_t last = (end - 1) / block_bytes; last != first) {
      ASSIGN_OR_RETURN(const std::string last_bytes, ReadBlock(file, last));
      widened.append((last - first - 1) * block_bytes, '\0').append(last_bytes);
    }
    bytes = widened.replace(offset % block_bytes, bytes.size(), bytes);
  }
  for (uint64_t block = first; !bytes.empty(); ++block, bytes.remove_prefix(block_bytes))
    WriteBlock(file, block, bytes.substr(0, block_bytes), std::min(end, (block + 1) * block_bytes));
  return OkStatus();
}

void FileBlocks::WriteBlock(FileNode& file, uint64_t block, std::string_view bytes, uint64_t end) {
  if (HasWholePages(file.info) && end % kPageBytes != 0) {
    file.partial_end = file.partial_pages.empty() ? end : std::max(file.partial_end, end);
    file.partial_pages[block] = bytes;
    return;
  }
  file.partial_pages.erase(block);
  const bool is_new = block >= file.info.BlocksFor(file.info.size);
  file.info.size = std::max(file.info.size, end);
  if (file.info.kind == FileKind::kLog && IsUnchanged(BlockKey(file.info, block), bytes)) return;
  if (std::string value = EncodeBlock(bytes); !value.empty() || !is_new)
    PutBlock(file.info, block, std::move(value));
}

void FileBlocks::PutBlock(const FileInfo& file, uint64_t block, std::string value) {
  commits_.Put(BlockKey(file, block), std::move(value));
  changes_.Add(file, block);
}

bool FileBlocks::IsUnchanged(const std::string& key, std::string_view bytes) {
  auto& [last_key, last_bytes] = log_page_[static_cast<uint8_t>(key.back()) % std::size(log_page_)];
  if (last_key == key && last_bytes == bytes) return true;
  last_key = key;
  last_bytes = bytes;
  return false;
}

Status FileBlocks::Resize(FileNode& file, uint64_t size) {
  FileInfo& info = file.info;
  const uint64_t kept_blocks = info.BlocksFor(size);
  if (const size_t kept = size % info.block_bytes(); kept != 0 && size < file.Visible().size) {
    ASSIGN_OR_RETURN(const std::string last, ReadBlock(file, kept_blocks - 1));
    PutBlock(info, kept_blocks - 1,
             EncodeBlock(last.substr(0, kept).append(last.size() - kept, '\0')));
    file.partial_pages.erase(kept_blocks - 1);
  }
  for (uint64_t block = kept_blocks; block < info.BlocksFor(info.size); ++block)
    PutBlock(info, block, "");
  file.partial_pages.erase(file.partial_pages.lower_bound(kept_blocks), file.partial_pages.end());
  file.partial_end = std::min(file.partial_end, size);
  if (info.kind == FileKind::kLog)
    for (auto& [key, bytes] : log_page_) key.clear();
  info.size = size;
  return OkStatus();
}

}  // namespace sixfold::storage::files
