#include "core/control/host/supervisor/process_usage.h"

#include <fmt/format.h>
#include <unistd.h>

#include <sstream>
#include <string>

#include "core/base/disk/text_file.h"

namespace sixfold::control {

std::optional<ProcessUsage> UsageOf(uint64_t pid) {
  const std::string text = ReadTextFile(fmt::format("/proc/{}/stat", pid)).value_or("");
  // The line starts with "pid (name) state parent", and the name may contain any character. Fields
  // 14 and 15 are the user and system time, 23 is the virtual size in bytes, and 24 is the number
  // of resident pages.
  const size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return std::nullopt;
  std::istringstream fields(text.substr(name_end + 1));
  std::string skipped;
  ProcessUsage usage;
  fields >> skipped >> usage.parent;
  for (int field = 5; field < 14; ++field) fields >> skipped;
  uint64_t user = 0, system = 0, pages = 0;
  fields >> user >> system;
  for (int field = 16; field < 23; ++field) fields >> skipped;
  fields >> usage.virtual_bytes >> pages;
  usage.cpu_ms = (user + system) * 1000 / static_cast<uint64_t>(::sysconf(_SC_CLK_TCK));
  usage.resident_bytes = pages * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
  return usage;
}

}  // namespace sixfold::control
