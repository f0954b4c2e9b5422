// systemd's journal by its native protocol: an entry is one datagram of named fields, whose values
// may be any bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/disk/unique_fd.h"

namespace sixfold {

class JournalEntry {
 public:
  /// As syslog's: 3 an error, 4 a warning, 6 information.
  explicit JournalEntry(int priority);
  /// Capitals, digits and underscores; MESSAGE is what journalctl shows.
  JournalEntry& Add(std::string_view field, std::string_view value);
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

class Journal {
 public:
  /// An entry waits so long for a journal that is busy; 0: not at all.
  explicit Journal(uint32_t patience_ms);
  /// Thread-safe. False: it did not get there, errno says why.
  bool Send(std::string_view entry) const;

 private:
  const UniqueFd socket_;
  const int flags_;
};

}  // namespace sixfold
