// Lists and reads the files in a cluster's log directory for the API: the logs of the processes on
// this host, the query and audit logs, and rotated logs.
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
  int64_t written_s = 0;  // The last modification time, in Unix seconds.
};
/// Returns the regular files in the directory, sorted by name. Errors are ignored.
std::vector<LogFileInfo> ListLogFiles(const std::string& directory);

/// Returns up to `max_bytes` of a log, starting at offset `from`. Without `from`, returns the end
/// of the log, starting at a line boundary. Returns NotFound unless `name` is a readable regular
/// file in the directory.
StatusOr<std::string> ReadLogFile(const std::string& directory, const std::string& name,
                                  std::optional<uint64_t> from, size_t max_bytes);

}  // namespace sixfold::control
