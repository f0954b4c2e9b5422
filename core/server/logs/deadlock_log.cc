#include "core/server/logs/deadlock_log.h"

#include <fmt/format.h>

#include <map>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/server/connection_registry.h"
#include "core/server/monitor/monitor_text.h"
#include "core/server/mysql/connection.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

void DeadlockLog::Record(const txn::Deadlock& deadlock) {
  std::string text = Describe(deadlock);
  if (globals_.Get(vars::InnodbPrintAllDeadlocks()).integer != 0)
    log::Info("transactions deadlock detected, dumping detailed information.\n{}", text);
  MutexLock lock(mutex_);
  latest_ = std::move(text);
}

std::string DeadlockLog::latest() const {
  MutexLock lock(mutex_);
  return latest_;
}

std::string DeadlockLog::Describe(const txn::Deadlock& deadlock) const {
  std::map<uint64_t, MonitoredTransaction> transactions;
  for (const auto& member : deadlock.members) {
    const uint64_t id = member.wanted.connection.value();
    // The session may no longer exist, as for a detached XA transaction.
    transactions[id].connection = id;
  }
  connections_.ForEachConnection([&transactions](Connection& connection) {
    const auto found = transactions.find(connection.session().connection_id().value());
    if (found != transactions.end()) found->second = MonitoredTransaction::Of(connection.session());
  });

  const int64_t now_us = clock_.WallMicros();
  std::string text = MonitorTime(now_us) + " 0x0\n";
  size_t number = 0, victim = 0;
  for (const auto& member : deadlock.members) {
    ++number;
    if (member.is_victim) victim = number;
    const uint64_t id = member.wanted.connection.value();
    MonitoredTransaction& transaction = transactions[id];
    transaction.waits = true;
    transaction.locks = member.locks;
    text += fmt::format("*** ({}) TRANSACTION:\n{}", number, transaction.Text(now_us));
    if (!member.held.index.empty())
      text += fmt::format("*** ({}) HOLDS THE LOCK(S):\n{}\n", number,
                          LockText(instance_, member.held, id, false));
    text += fmt::format("*** ({}) WAITING FOR THIS LOCK TO BE GRANTED:\n{} waiting\n", number,
                        LockText(instance_, member.wanted.lock, id, member.wanted.inserts));
  }
  return text + fmt::format("*** WE ROLL BACK TRANSACTION ({})\n", victim);
}

}  // namespace sixfold::server
