// How InnoDB's monitor tells of transactions and their locks: tools that look for deadlocks read
// this. A transaction has the number of its connection, as in INNODB_TRX; there are no pages, heaps
// and system threads, so their numbers are 0.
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

struct MonitoredTransaction {
  uint64_t connection = 0;
  int64_t since_us = 0;
  uint64_t rows = 0;   // changed
  uint64_t locks = 0;  // on rows and gaps
  bool waits = false;
  std::string user, host, statement;

  /// What the session tells of itself; thread-safe.
  static MonitoredTransaction Of(const Session& session);
  /// Lines, beginning with "TRANSACTION".
  std::string Text(int64_t now_us) const;
};

/// One line. `inserts`: it is asked for to insert a row there.
std::string LockText(Instance& instance, const txn::HeldLock& lock, uint64_t connection,
                     bool inserts);

/// In the machine's time zone.
std::string MonitorTime(int64_t us);

/// The status of SHOW ENGINE INNODB STATUS.
std::string MonitorOutput(Server& server);

}  // namespace sixfold::server
