#include "storage/recent/value_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <cerrno>

#include "core/base/sim_hooks.h"

namespace sixfold::storage {

StatusOr<std::unique_ptr<ValueFile>> ValueFile::Open(const std::string& directory, bool writable) {
  std::unique_ptr<ValueFile> values(new ValueFile(PathIn(directory)));
  const std::string& path = values->path_;
  values->file_.Reset(
      ::open(path.c_str(), O_CLOEXEC | (writable ? O_RDWR | O_CREAT : O_RDONLY), 0600));
  struct stat info;
  if (!values->file_.valid() || ::fstat(values->file_.get(), &info) != 0)
    return ErrnoStatus(errno, "open " + path);
  values->size_ = static_cast<size_t>(info.st_size);
  if (values->size_ > kMapBytes) return Corrupt("{} is too large ({} bytes)", path, values->size_);
  void* const map = ::mmap(nullptr, kMapBytes, writable ? PROT_READ | PROT_WRITE : PROT_READ,
                           MAP_SHARED, values->file_.get(), 0);
  if (map == MAP_FAILED) return ErrnoStatus(errno, "map " + path);
  values->map_ = static_cast<char*>(map);
  if (!writable) values->range_.Set(map, kMapBytes);
  return values;
}

ValueFile::~ValueFile() {
  range_.Clear();
  if (map_ != nullptr) ::munmap(map_, kMapBytes);
}

Status ValueFile::Read(ValueLocation place, std::string_view* value) const {
  if (place.offset > kMapBytes - place.bytes)
    return Corrupt("a value is located beyond the end of {}", path_);
  *value = {map_ + place.offset, place.bytes};
  if (range_.begin() == nullptr) return OkStatus();
  const int error = GuardedMapCall([value] {
    TouchPages(value->data(), value->size());
    return 0;
  });
  return error == 0 ? OkStatus() : ErrnoStatus(error, "read " + path_);
}

/// Allocates the memory now, so that a full /dev/shm causes an error here and not a signal later.
Status ValueFile::Grow(size_t bytes) {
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
