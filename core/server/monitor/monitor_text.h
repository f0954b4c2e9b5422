// Formats transactions and locks like the InnoDB monitor, whose output is parsed by tools that look
// for deadlocks.
//
// A transaction's id is its connection id, as in INNODB_TRX. Sixfold has no InnoDB pages, lock
// heaps or per-session OS threads, so those numbers are 0.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::txn {
struct HeldLock;
}

namespace sixfold::server {

class Instance;
class Server;
class Session;

/// A snapshot of a transaction for the monitor output.
struct MonitoredTransaction {
  uint64_t connection = 0;
  /// The start time, in microseconds since the Unix epoch.
  int64_t since_us = 0;
  uint64_t rows = 0;   // The number of rows changed.
  uint64_t locks = 0;  // The number of row and gap locks held.
  /// True if the transaction is waiting for a lock.
  bool waits = false;
  std::string user, host, statement;

  /// Returns a snapshot of the session's transaction. The caller fills in `locks` and `waits`.
  /// Thread-safe.
  static MonitoredTransaction Of(const Session& session);
  /// Returns the lines that describe the transaction. The first begins with "TRANSACTION".
  std::string Text(int64_t now_us) const;
};

/// Returns a description of `lock` as one line without a terminator. `inserts` marks an insert
/// intention lock.
std::string LockText(Instance& instance, const txn::HeldLock& lock, uint64_t connection,
                     bool inserts);

/// Formats `us` (microseconds since the Unix epoch) as "YYYY-MM-DD hh:mm:ss" in the system time
/// zone.
std::string MonitorTime(int64_t us);

/// Returns the Status column of SHOW ENGINE INNODB STATUS.
std::string MonitorOutput(Server& server);

}  // namespace sixfold::server
