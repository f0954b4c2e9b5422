// One log that grows at its end. Nobody waits for the disk: see LogQueue. How many entries were
// left out stands in the file.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/disk/unique_fd.h"
#include "core/server/logs/log_queue.h"

namespace sixfold::server {

class LogFile {
 public:
  /// A file that has grown to `most_bytes` is renamed to "<path>.1", the one of that name to
  /// "<path>.2" and so on: `files` there are at most. 0: never.
  struct Rotation {
    uint64_t most_bytes = 0;
    int files = 1;
  };

  /// `header` begins each new file. The first one is there at once.
  LogFile(std::string path, std::string header, Rotation rotation);
  LogFile(std::string path, std::string header) : LogFile(std::move(path), std::move(header), {}) {}

  /// Thread-safe, as all that follows.
  void Append(std::string_view text) { queue_.Append(text); }
  /// After the file was renamed: what comes next goes to a new one of the old name.
  void Reopen() { reopen_.store(true); }
  const std::string& path() const { return path_; }

 private:
  void Take(std::string_view text, uint64_t left_out);
  bool Write(std::string_view text);
  bool Open();
  void Rotate();

  const std::string path_, header_;
  const Rotation rotation_;
  std::atomic<bool> reopen_{false};
  UniqueFd file_;  // the queue's thread's, as what follows
  uint64_t file_bytes_ = 0;
  bool complained_ = false;
  LogQueue queue_;  // last: it uses the others, and writes what is left before they go
};

}  // namespace sixfold::server
