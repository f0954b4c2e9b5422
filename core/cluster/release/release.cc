#include "core/cluster/release/release.h"

#include <elf.h>
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>
#include <sstream>

#include "core/base/unique_fd.h"

namespace sixfold {
namespace {

constexpr char kReleaseSection[] = ".sixfold_release";
constexpr size_t kMaxReleaseBytes = 256;

bool ReadExactly(int file, uint64_t offset, void* to, size_t bytes) {
  return ::pread(file, to, bytes, static_cast<off_t>(offset)) == static_cast<ssize_t>(bytes);
}

/// Returns the header of the release section, or nullopt if the file has no such section.
std::optional<Elf64_Shdr> FindReleaseSection(int file) {
  Elf64_Ehdr header;
  if (!ReadExactly(file, 0, &header, sizeof(header)) ||
      std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0)
    return std::nullopt;
  const auto read_section = [&](size_t index, Elf64_Shdr* to) {
    return ReadExactly(file, header.e_shoff + index * sizeof(*to), to, sizeof(*to));
  };
  Elf64_Shdr names, section;
  if (!read_section(header.e_shstrndx, &names)) return std::nullopt;
  for (size_t i = 0; i < header.e_shnum && read_section(i, &section); ++i) {
    char name[sizeof(kReleaseSection)];
    if (ReadExactly(file, names.sh_offset + section.sh_name, name, sizeof(name)) &&
        std::memcmp(name, kReleaseSection, sizeof(name)) == 0)
      return section;
  }
  return std::nullopt;
}

}  // namespace

std::string Release::ToString() const {
  if (min_level == max_level) return fmt::format("{} (feature level {})", version, min_level);
  return fmt::format("{} (feature levels {} to {})", version, min_level, max_level);
}

StatusOr<Release> ParseRelease(std::string_view text) {
  std::istringstream fields{std::string(text.substr(0, text.find('\0')))};
  Release release;
  if (!(fields >> release.version >> release.min_level >> release.max_level) ||
      release.min_level == 0 || release.min_level > release.max_level)
    return InvalidArgument("expected a version and a range of feature levels");
  return release;
}

StatusOr<Release> ReadRelease(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  const auto section = FindReleaseSection(file.get());
  std::string text(section && section->sh_size <= kMaxReleaseBytes ? section->sh_size : 0, '\0');
  if (text.empty() || !ReadExactly(file.get(), section->sh_offset, text.data(), text.size()))
    return FailedPrecondition("{} is incomplete or is not a Sixfold program", path);
  auto release = ParseRelease(text);
  return release.ok() ? release : WithContext(release.status(), "the release of " + path);
}

}  // namespace sixfold
