// LogFile is an append-only text log with optional rotation by size.
//
// Callers never wait for the disk (see LogQueue). If the queue overflows, entries are dropped and a
// line in the file reports how many. If a write fails, its entries are lost, and one warning is
// logged until writes succeed again. The public methods are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/unique_fd.h"
#include "core/server/logs/log_queue.h"

namespace sixfold::server {

class LogFile {
 public:
  /// The rotation policy. When the file reaches `max_bytes`, it is renamed to "<path>.1", the
  /// previous "<path>.1" to "<path>.2", and so on. At most `files` files exist, including the
  /// current one. A `max_bytes` of 0 disables rotation.
  struct Rotation {
    uint64_t max_bytes = 0;
    int files = 1;
  };

  /// Opens or creates the file immediately. `header` is written at the start of each new file.
  LogFile(std::string path, std::string header, Rotation rotation);
  LogFile(std::string path, std::string header) : LogFile(std::move(path), std::move(header), {}) {}

  /// Queues `text`, which must include its line terminator, to be written to the file.
  void Append(std::string_view text) { queue_.Append(text); }
  /// Reopens path() before the next write. Call it after the file has been renamed.
  void Reopen() { reopen_.store(true); }
  const std::string& path() const { return path_; }

 private:
  void WriteEntries(std::string_view text, uint64_t dropped);
  bool Write(std::string_view text);
  bool Open();
  void Rotate();

  const std::string path_, header_;
  const Rotation rotation_;
  std::atomic<bool> reopen_{false};
  /// After construction, only the queue's thread uses these three members.
  UniqueFd file_;
  uint64_t file_bytes_ = 0;
  bool error_logged_ = false;
  /// Declared last, because its destructor writes the remaining entries using the other members.
  LogQueue queue_;
};

}  // namespace sixfold::server
