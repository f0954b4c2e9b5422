// The logs in a cluster's log directory, as the API lists and reads them: those of its processes on
// this host, the query and audit logs, and older ones that were renamed there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"

namespace sixfold::control {

struct LogFileInfo {
  std::string name;
  uint64_t bytes = 0;
  int64_t written_s = 0;  // last, since 1970
};
/// By name.
std::vector<LogFileInfo> ListLogFiles(const std::string& directory);

/// At most `most` bytes from that place on; from none, the end of the log, beginning with a line.
/// NotFound for what is no log of this directory.
StatusOr<std::string> ReadLogFile(const std::string& directory, const std::string& name,
                                  std::optional<uint64_t> from, size_t most);

}  // namespace sixfold::control
