#include "storage/recent/env/mapped_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <cerrno>

#include "core/base/sim_hooks.h"

namespace sixfold::storage {

StatusOr<std::unique_ptr<MappedFile>> MappedFile::Open(const std::string& path, bool writable) {
  std::unique_ptr<MappedFile> mapped(new MappedFile(path));
  mapped->file_.Reset(
      ::open(path.c_str(), O_CLOEXEC | (writable ? O_RDWR | O_CREAT : O_RDONLY), 0600));
  struct stat info;
  if (!mapped->file_.valid() || ::fstat(mapped->file_.get(), &info) != 0)
    return ErrnoStatus(errno, "open " + path);
  mapped->size_ = static_cast<size_t>(info.st_size);
  if (mapped->size_ > kMapBytes) return Corrupt("{} is too large ({} bytes)", path, mapped->size_);
  void* const map = ::mmap(nullptr, kMapBytes, writable ? PROT_READ | PROT_WRITE : PROT_READ,
                           MAP_SHARED, mapped->file_.get(), 0);
  if (map == MAP_FAILED) return ErrnoStatus(errno, "map " + path);
  mapped->map_ = static_cast<char*>(map);
  if (!writable) mapped->range_.Set(map, kMapBytes);
  return mapped;
}

MappedFile::~MappedFile() {
  range_.Clear();
  if (map_ != nullptr) ::munmap(map_, kMapBytes);
}

Status MappedFile::Read(uint64_t offset, uint32_t bytes, std::string_view* value) const {
  if (offset > kMapBytes - bytes) return Corrupt("a value is located beyond the end of {}", path_);
  *value = {map_ + offset, bytes};
  if (range_.begin() == nullptr) return OkStatus();
  const int error = GuardedMapCall([value] {
    TouchPages(value->data(), value->size());
    return 0;
  });
  return error == 0 ? OkStatus() : ErrnoStatus(error, "read " + path_);
}

/// Allocates the memory now, so that a full /dev/shm causes an error here and not a signal later.
Status MappedFile::Grow(size_t bytes) {
  if (bytes > kMapBytes - size_)
    return ResourceExhausted("cannot extend {}: the maximum map size would be exceeded", path_);
  // The simulator runs many short-lived daemons, which touch few of the pages.
  const size_t taken = sim::kSimulated ? 1 : bytes;
  const size_t from = size_ + bytes - taken;
  if (const int error =
          ::posix_fallocate(file_.get(), static_cast<off_t>(from), static_cast<off_t>(taken))) {
    return ErrnoStatus(error, "grow " + path_);
  }
  if (!sim::kSimulated) PrefaultPages({map_ + size_, bytes});
  size_ += bytes;
  return OkStatus();
}

}  // namespace sixfold::storage
