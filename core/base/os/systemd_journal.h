// Writes to systemd's journal with its native protocol. Each entry is one datagram of named fields,
// whose values may contain any bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/unique_fd.h"

namespace sixfold {

/// Builds the datagram of one journal entry.
class JournalEntry {
 public:
  /// Starts an entry with a syslog priority: 3 for an error, 4 for a warning, 6 for information.
  explicit JournalEntry(int priority);
  /// Appends a field. Its name may contain uppercase letters, digits and underscores. journalctl
  /// displays the field MESSAGE.
  JournalEntry& Add(std::string_view field, std::string_view value);
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

/// Sends entries to the journal's socket.
class Journal {
 public:
  /// Sets how long Send() may block while the journal is busy. With 0 it never blocks.
  explicit Journal(uint32_t timeout_ms);
  /// Sends the bytes of a JournalEntry. Returns false and sets errno on failure. Thread-safe.
  bool Send(std::string_view entry) const;

 private:
  const UniqueFd socket_;
  const int flags_;
};

}  // namespace sixfold
