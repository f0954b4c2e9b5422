#include "core/base/os/process_memory.h"

#include <fmt/format.h>
#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace sixfold {
namespace {

/// Returns the lowest number in the files `name` of `group` and its ancestors. Some directories do
/// not exist in a container, and a file without a limit contains "max".
uint64_t LowestGroupLimit(const std::string& root, std::filesystem::path group, const char* name) {
  uint64_t lowest = UINT64_MAX;
  for (;; group = group.parent_path()) {
    std::ifstream file(fmt::format("{}/{}/{}", root, group.string(), name));
    if (uint64_t limit = 0; file >> limit) lowest = std::min(lowest, limit);
    if (!group.has_relative_path()) return lowest;
  }
}

}  // namespace

uint64_t ControlGroupMemoryBytes(std::string_view membership, const std::string& root) {
  constexpr std::string_view kVersion1 = ":memory:", kVersion2 = "0::";
  uint64_t lowest = UINT64_MAX;
  std::istringstream lines{std::string(membership)};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(kVersion2)) {
      for (const char* name : {"memory.max", "memory.high"})
        lowest = std::min(lowest, LowestGroupLimit(root, line.substr(kVersion2.size()), name));
    } else if (const size_t at = line.find(kVersion1); at != std::string::npos) {
      const std::string group = line.substr(at + kVersion1.size());
      lowest = std::min(lowest, LowestGroupLimit(root + "/memory", group, "memory.limit_in_bytes"));
    }
  }
  return lowest;
}

uint64_t UsableMemoryBytes() {
  std::ostringstream membership;
  membership << std::ifstream("/proc/self/cgroup").rdbuf();
  const uint64_t physical =
      static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * static_cast<uint64_t>(::getpagesize());
  return std::min(physical, ControlGroupMemoryBytes(membership.str(), "/sys/fs/cgroup"));
}

void MapLargeBuffersSeparately() { (void)::mallopt(M_MMAP_THRESHOLD, 1 << 20); }

uint64_t PrivateMemoryBytes(uint64_t pid) {
  std::ifstream statm(fmt::format("/proc/{}/statm", pid));
  uint64_t virtual_pages = 0, resident_pages = 0, shared_pages = 0;
  if (!(statm >> virtual_pages >> resident_pages >> shared_pages)) return 0;
  if (resident_pages < shared_pages) return 0;
  return (resident_pages - shared_pages) * static_cast<uint64_t>(::getpagesize());
}

}  // namespace sixfold
