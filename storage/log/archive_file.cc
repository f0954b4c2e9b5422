#include "storage/log/archive_file.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>

#include "core/base/check.h"
#include "core/base/disk/replace_file.h"

namespace sixfold::storage {
namespace {

constexpr size_t kLsnDigits = 20;

std::string ArchiveName(Lsn from, Lsn to) {
  return fmt::format("{:020}-{:020}.log", from.value(), to.value());
}

Lsn LsnInName(std::string_view name, size_t at) {
  uint64_t value = 0;
  if (at < name.size()) std::from_chars(name.data() + at, name.data() + name.size(), value);
  return Lsn(value);
}

}  // namespace

StatusOr<std::vector<ArchiveFile>> ListArchive(const std::string& directory) {
  std::vector<ArchiveFile> files;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename();
    ArchiveFile file{LsnInName(name, 0), LsnInName(name, kLsnDigits + 1), entry->path()};
    if (name == ArchiveName(file.from, file.to)) files.push_back(std::move(file));
  }
  if (error && error.value() != ENOENT) return ErrnoStatus(error.value(), "list " + directory);
  std::ranges::sort(files, {}, &ArchiveFile::to);
  return files;
}

Status WriteArchiveFile(const std::string& directory, const LogPiece& piece) {
  CHECK(!piece.batches.empty());
  if (::mkdir(directory.c_str(), 0700) == 0) {
    RETURN_IF_ERROR(SyncDirectory(directory + "/.."));
  } else if (errno != EEXIST) {
    return ErrnoStatus(errno, "create " + directory);
  }
  std::string bytes;
  WindowReader reader(*piece.file);
  for (const BatchEntry& entry : piece.batches) {
    const auto batch = BatchAt(reader, kBlockBytes + (entry.first - piece.segment_start));
    if (!batch.ok() || batch->header().checksum != entry.checksum)
      return Corrupt("cannot archive the log batch at LSN {}: it is corrupt", entry.first);
    bytes += batch->bytes();
  }
  const std::string name = ArchiveName(piece.batches.front().prev_end, piece.batches.back().end);
  return ReplaceFile(directory + "/" + name, bytes);
}

}  // namespace sixfold::storage
