#include "storage/files/file_blocks.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

Status CopyFromBlock(std::string_view value, size_t block_bytes, size_t skipped_bytes,
                     std::span<char> out) {
  if (out.size() == block_bytes) return DecodeBlock(value, out);
  char block[kPageBytes];
  RETURN_IF_ERROR(DecodeBlock(value, std::span(block, block_bytes)));
  std::copy_n(block + skipped_bytes, out.size(), out.begin());
  return OkStatus();
}

bool HasWholePages(const FileInfo& file) {
  return (file.kind == FileKind::kPages || file.kind == FileKind::kTable) &&
         !SIM_BROKEN(kTornPageCommitted);
}

}  // namespace

Status BlockRead::Finish(VolumeReader& reader) const {
  if (keys_.empty()) return OkStatus();
  const auto view = reader.OpenView(reader.Progress().applied);
  const Status copied = view.ok() ? CopyFrom(**view) : view.status();
  if (copied.ok() || absl::IsDataLoss(copied)) return copied;
  return Unavailable("{}", MessageOf(copied));
}

Status BlockRead::CopyFrom(ReadView& view) const {
  if (keys_.size() > 1) view.Prefetch(keys_);
  for (size_t i = 0; i < keys_.size(); ++i) {
    RowView row;
    ASSIGN_OR_RETURN(const bool exists, view.Get(keys_[i], &row));
    RETURN_IF_ERROR(CopyFromBlock(exists ? row.value : std::string_view(), block_bytes_,
                                  parts_[i].skipped_bytes, parts_[i].out));
  }
  return view.Verify();
}

BlockRead FileBlocks::BeginRead(const FileNode& file, uint64_t offset, std::span<char> out) const {
  BlockRead rest;
  const size_t block_bytes = rest.block_bytes_ = file.info.block_bytes();
  for (uint64_t block = offset / block_bytes; !out.empty(); ++block) {
    const size_t skipped = block == offset / block_bytes ? offset % block_bytes : 0;
    const std::span<char> part = out.first(std::min(out.size(), block_bytes - skipped));
    out = out.subspan(part.size());
    std::string key = BlockKey(file.info, block);
    if (const auto page = file.partial_pages.find(block); page != file.partial_pages.end()) {
      page->second.copy(part.data(), part.size(), skipped);
    } else if (block >= file.info.BlocksFor(file.info.size)) {
      std::ranges::fill(part, '\0');
    } else if (const std::string* const value = commits_.Find(key)) {
      CHECK(CopyFromBlock(*value, block_bytes, skipped, part).ok());
    } else {
      rest.keys_.push_back(std::move(key));
      rest.parts_.push_back({skipped, part});
    }
  }
  return rest;
}

StatusOr<std::string> FileBlocks::ReadBlock(const FileNode& file, uint64_t block) const {
  std::string bytes(file.info.block_bytes(), '\0');
  RETURN_IF_ERROR(BeginRead(file, block * bytes.size(), bytes).Finish(reader_));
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
  std::string key = BlockKey(file.info, block);
  if (file.info.kind == FileKind::kLog && IsUnchanged(key, bytes)) return;
  if (std::string value = EncodeBlock(bytes); !value.empty() || !is_new)
    commits_.Put(std::move(key), std::move(value));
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
    commits_.Put(BlockKey(info, kept_blocks - 1),
                 EncodeBlock(last.substr(0, kept).append(last.size() - kept, '\0')));
    file.partial_pages.erase(kept_blocks - 1);
  }
  for (uint64_t block = kept_blocks; block < info.BlocksFor(info.size); ++block)
    commits_.Put(BlockKey(info, block), "");
  file.partial_pages.erase(file.partial_pages.lower_bound(kept_blocks), file.partial_pages.end());
  file.partial_end = std::min(file.partial_end, size);
  if (info.kind == FileKind::kLog)
    for (auto& [key, bytes] : log_page_) key.clear();
  info.size = size;
  return OkStatus();
}

}  // namespace sixfold::storage::files
