#include "core/base/os/process_stat.h"

#include <cerrno>
#include <fstream>
#include <sstream>

namespace sixfold {

StatusOr<ProcessStat> ReadProcessStat(uint64_t pid) {
  constexpr int kStateField = 3, kStartTimeField = 22;
  // QEMU's user mode replaces a process's own /proc/PID/stat, and reports a different start time
  // to each thread. The file of the main thread always comes from the kernel.
  const std::string path = fmt::format("/proc/{0}/task/{0}/stat", pid);
  std::ifstream file(path);
  if (!file) return ErrnoStatus(errno, "open " + path);
  std::string text;
  std::getline(file, text, '\0');
  // The command name, which precedes the state in parentheses, may contain any character.
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  ProcessStat stat;
  fields >> stat.state;
  std::string skipped;
  for (int field = kStateField + 1; field < kStartTimeField; ++field) fields >> skipped;
  if (fields >> stat.start_time) return stat;
  return Unavailable("{} is incomplete", path);
}

}  // namespace sixfold
