#include "core/control/host/supervisor/process_usage.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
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

std::string ThreadStatesOf(uint64_t pid) {
  std::string states;
  std::error_code error;
  for (std::filesystem::directory_iterator task(fmt::format("/proc/{}/task", pid), error), end;
       task != end; task.increment(error)) {
    const std::string text = ReadTextFile(task->path() / "stat").value_or("");
    if (const size_t name_end = text.rfind(") "); name_end != std::string::npos)
      states += text.substr(name_end + 2, 1);
  }
  return states;
}

uint64_t DiskBytesReadBy(uint64_t pid) {
  std::istringstream lines(ReadTextFile(fmt::format("/proc/{}/io", pid)).value_or(""));
  std::string name;
  for (uint64_t value = 0; lines >> name >> value;)
    if (name == "read_bytes:") return value;
  return 0;
}

}  // namespace sixfold::control
