#include "storage/copy/format/small_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/checksum.h"
#include "core/base/unique_fd.h"

namespace sixfold::storage {

std::string BeginSmallFile(const SmallFileKind& kind) {
  std::string bytes;
  PutFixed(&bytes, kind.magic);
  PutFixed(&bytes, kind.version);
  return bytes;
}

void EndSmallFile(std::string* bytes) { PutFixed(bytes, Checksum64(*bytes)); }

StatusOr<SmallFile> OpenSmallFile(const SmallFileKind& kind, std::string_view bytes) {
  constexpr size_t kFrameBytes = 4 + 4 + 8;
  if (bytes.size() < kFrameBytes)
    return Corrupt("{}: file is too short ({} bytes)", kind.name, bytes.size());
  const std::string_view body = bytes.substr(0, bytes.size() - 8);
  if (LoadFixed<uint64_t>(body.data() + body.size()) != Checksum64(body))
    return Corrupt("{}: checksum mismatch", kind.name);
  ByteReader reader(body);
  if (reader.Fixed<uint32_t>() != kind.magic) return Corrupt("{}: wrong magic number", kind.name);
  const auto version = reader.Fixed<uint32_t>();
  if (version == 0 || version > kind.version)
    return FailedPrecondition("{}: format version {} is not supported", kind.name, version);
  return SmallFile{version, reader};
}

StatusOr<std::string> ReadSmallFile(const std::string& path) {
  UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  std::string bytes;
  char block[65536];
  while (true) {
    ssize_t got = ::read(file.get(), block, sizeof(block));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return ErrnoStatus(errno, "read " + path);
    if (got == 0) return bytes;
    bytes.append(block, static_cast<size_t>(got));
  }
}

}  // namespace sixfold::storage
