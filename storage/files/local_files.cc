#include "storage/files/local_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/disk/private_files.h"

namespace sixfold::storage::files {

std::string LocalFiles::PathOf(FileId id) const {
  return fmt::format("{}/{}", directory_, id.value());
}

StatusOr<UniqueFd> LocalFiles::Open(FileId id, int flags) const {
  const std::string path = PathOf(id);
  UniqueFd file(::open(path.c_str(), flags | O_CLOEXEC, kPrivateFileMode));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  return file;
}

Status LocalFiles::Create(FileId id) const {
  return Open(id, O_WRONLY | O_CREAT | O_TRUNC).status();
}

void LocalFiles::Remove(FileId id) const { ::unlink(PathOf(id).c_str()); }

Status LocalFiles::Resize(FileId id, uint64_t size) const {
  if (::truncate(PathOf(id).c_str(), static_cast<off_t>(size)) == 0) return OkStatus();
  return ErrnoStatus(errno, "resize a temporary file");
}

void LocalFiles::Discard(FileId id, uint64_t offset, uint64_t size) const {
  if (const auto file = Open(id, O_WRONLY); file.ok())
    (void)::fallocate(file->get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                      static_cast<off_t>(offset), static_cast<off_t>(size));
}

StatusOr<size_t> LocalFiles::Read(FileId id, uint64_t offset, std::span<char> out) const {
  ASSIGN_OR_RETURN(const UniqueFd file, Open(id, O_RDONLY));
  const ssize_t count = ::pread(file.get(), out.data(), out.size(), static_cast<off_t>(offset));
  if (count < 0) return ErrnoStatus(errno, "read a temporary file");
  return static_cast<size_t>(count);
}

StatusOr<size_t> LocalFiles::Write(FileId id, uint64_t offset, std::string_view bytes) const {
  ASSIGN_OR_RETURN(const UniqueFd file, Open(id, O_WRONLY));
  const ssize_t count =
      ::pwrite(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  if (count < 0) return ErrnoStatus(errno, "write a temporary file");
  return static_cast<size_t>(count);
}

}  // namespace sixfold::storage::files
