#include "core/base/os/process_memory.h"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>

namespace sixfold {

uint64_t PrivateMemoryBytes(uint64_t pid) {
  std::ifstream statm(fmt::format("/proc/{}/statm", pid));
  uint64_t virtual_pages = 0, resident_pages = 0, shared_pages = 0;
  if (!(statm >> virtual_pages >> resident_pages >> shared_pages)) return 0;
  if (resident_pages < shared_pages) return 0;
  return (resident_pages - shared_pages) * static_cast<uint64_t>(::getpagesize());
}

}  // namespace sixfold
