#include "core/base/os/process_usage.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

namespace sixfold {
namespace {

/// Returns an empty string if the process has ended.
std::string ReadProcFile(const std::string& path) {
  std::ifstream file(path);
  std::string text;
  std::getline(file, text, '\0');
  return text;
}

}  // namespace

std::optional<ProcessUsage> UsageOf(uint64_t pid) {
  const std::string text = ReadProcFile(fmt::format("/proc/{}/stat", pid));
  // The line starts with "pid (name) state parent", and the name may contain any character. Fields
  // 14 and 15 are the user and system time, 16 and 17 those of ended children, 23 is the virtual
  // size in bytes, and 24 is the number of resident pages.
  const size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return std::nullopt;
  std::istringstream fields(text.substr(name_end + 1));
  std::string skipped;
  ProcessUsage usage;
  fields >> skipped >> usage.parent;
  for (int field = 5; field < 14; ++field) fields >> skipped;
  uint64_t user = 0, system = 0, children_user = 0, children_system = 0, pages = 0;
  fields >> user >> system >> children_user >> children_system;
  for (int field = 18; field < 23; ++field) fields >> skipped;
  fields >> usage.virtual_bytes >> pages;
  const auto ticks_per_second = static_cast<uint64_t>(::sysconf(_SC_CLK_TCK));
  usage.cpu_ms = (user + system) * 1000 / ticks_per_second;
  usage.ended_children_cpu_ms = (children_user + children_system) * 1000 / ticks_per_second;
  usage.resident_bytes = pages * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
  return usage;
}

std::vector<uint64_t> ProcessTreeOf(uint64_t pid) {
  std::vector<uint64_t> tree = {pid};
  for (size_t i = 0; i < tree.size(); ++i) {
    std::error_code error;
    for (std::filesystem::directory_iterator task(fmt::format("/proc/{}/task", tree[i]), error),
         end;
         task != end; task.increment(error)) {
      std::istringstream children(ReadProcFile(task->path() / "children"));
      for (uint64_t child = 0; children >> child;) tree.push_back(child);
    }
  }
  return tree;
}

uint64_t TreeCpuMs(uint64_t pid) {
  uint64_t total_ms = 0;
  for (const uint64_t each : ProcessTreeOf(pid))
    if (const auto usage = UsageOf(each)) total_ms += usage->cpu_ms + usage->ended_children_cpu_ms;
  return total_ms;
}

std::string ThreadStatesOf(uint64_t pid) {
  std::string states;
  std::error_code error;
  for (std::filesystem::directory_iterator task(fmt::format("/proc/{}/task", pid), error), end;
       task != end; task.increment(error)) {
    const std::string text = ReadProcFile(task->path() / "stat");
    if (const size_t name_end = text.rfind(") "); name_end != std::string::npos)
      states += text.substr(name_end + 2, 1);
  }
  return states;
}

uint64_t DiskBytesReadBy(uint64_t pid) {
  std::istringstream lines(ReadProcFile(fmt::format("/proc/{}/io", pid)));
  std::string name;
  for (uint64_t value = 0; lines >> name >> value;)
    if (name == "read_bytes:") return value;
  return 0;
}

}  // namespace sixfold
