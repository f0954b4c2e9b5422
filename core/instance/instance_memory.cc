#include "core/instance/instance_memory.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/os/process_memory.h"

namespace sixfold::instance {
namespace {

constexpr uint64_t kMaxDefaultMemoryBytes = 16ull << 30;
constexpr uint64_t kMaxMemoryBytes = 1ull << 60;

uint64_t DefaultMemoryBytes() {
  const auto machine_bytes =
      static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * static_cast<uint64_t>(::getpagesize());
  // A container sees its control group as the root. The instance's own group follows its class.
  static const uint64_t container_bytes =
      ControlGroupMemoryBytes("0::/\n1:memory:/", "/sys/fs/cgroup");
  return std::min({machine_bytes, container_bytes, kMaxDefaultMemoryBytes});
}

}  // namespace

uint64_t EffectiveMemoryBytes(uint64_t memory_bytes) {
  return memory_bytes == 0 ? DefaultMemoryBytes() : std::min(memory_bytes, kMaxMemoryBytes);
}

}  // namespace sixfold::instance
