// JournalLog sends the general, slow query and audit logs to the systemd journal. Every log entry
// has the fields SIXFOLD_INSTANCE and SIXFOLD_LOG ("general", "slow" or "audit").
//
// Callers never wait for the journal (see LogQueue). Entries that cannot be delivered are dropped
// and counted. When the journal accepts entries again, an extra entry reports how many were
// dropped.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/os/systemd_journal.h"
#include "core/server/logs/log_queue.h"

namespace sixfold::server {

class JournalLog {
 public:
  using Field = std::pair<std::string_view, std::string_view>;

  explicit JournalLog(std::string instance);

  /// Queues an entry for the log named `log`, with the additional `fields`. The message is
  /// truncated to 64 KiB. Thread-safe.
  void Append(std::string_view log, std::initializer_list<Field> fields, std::string_view message);

 private:
  void WriteEntries(std::string_view entries, uint64_t dropped);
  bool ReportDroppedEntries();

  const std::string instance_;
  const Journal journal_;
  /// Only the queue's thread uses these two members.
  uint64_t dropped_ = 0;
  bool error_logged_ = false;
  /// Declared last, because its destructor sends the remaining entries using the other members.
  LogQueue queue_;
};

}  // namespace sixfold::server
