#include "core/server/monitor/monitor_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <optional>
#include <vector>

#include "core/base/clock.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/logs/deadlock_log.h"
#include "core/server/logs/logged_text.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxShownBytes = 3000;  // InnoDB has the same limit.

std::string ShownStatement(std::string_view text) {
  return LoggedTextInUnknownMode(text).substr(0, kMaxShownBytes);
}

std::string_view ModeName(txn::LockMode mode) {
  switch (mode) {
    case txn::LockMode::kIntendShared:
      return "IS";
    case txn::LockMode::kIntendExclusive:
      return "IX";
    case txn::LockMode::kShared:
      return "S";
    default:
      return "X";
  }
}

/// Describes the index with the key prefix `prefix`, as in "index PRIMARY of table
/// `shop`.`orders`", and stores the id of its table in `table_id`.
std::string IndexText(Instance& instance, std::string_view prefix, uint64_t* table_id) {
  uint64_t index_id = 0;
  txn::TakeOrderedVarint(&prefix, table_id);
  txn::TakeOrderedVarint(&prefix, &index_id);
  const catalog::TablePtr table =
      instance.transactions()->catalog().FindCachedTable(TableId(*table_id));
  if (table == nullptr) return fmt::format("index {} of table `?`.`?`", index_id);
  const auto index = std::find_if(table->indexes.begin(), table->indexes.end(),
                                  [&](const auto& one) { return one.id == IndexId(index_id); });
  const bool unnamed = table->implicit_row_id && index == table->indexes.begin();
  return fmt::format("index {} of table `{}`.`{}`",
                     unnamed                         ? "GEN_CLUST_INDEX"
                     : index == table->indexes.end() ? "?"
                                                     : index->name,
                     table->schema, table->name);
}

/// Returns the open transactions, keyed by connection id.
std::map<uint64_t, MonitoredTransaction> OpenTransactions(Server& server) {
  std::map<uint64_t, MonitoredTransaction> all;
  server.connections().ForEachConnection([&all](Connection& connection) {
    MonitoredTransaction one = MonitoredTransaction::Of(connection.session());
    if (one.since_us != 0) all.emplace(one.connection, std::move(one));
  });
  for (const txn::LockInfo& shown : MonitoredLocks(server)) {
    const auto found = all.find(shown.connection.value());
    if (found == all.end() || txn::NameOfLock(shown.lock.low)) continue;
    found->second.waits |= shown.waiting;
    found->second.locks += shown.waiting ? 0 : 1;
  }
  return all;
}

std::string Heading(std::string_view title) {
  const std::string line(title.size(), '-');
  return fmt::format("{}\n{}\n{}\n", line, title, line);
}

}  // namespace

MonitoredTransaction MonitoredTransaction::Of(const Session& session) {
  const ProcessInfo process = session.activity().Describe();
  return {process.id,
          session.activity().transaction_since_us(),
          session.activity().transaction_rows(),
          0,
          false,
          process.user,
          process.host,
          process.has_info ? ShownStatement(process.info) : std::string()};
}

std::string MonitoredTransaction::Text(int64_t now_us) const {
  std::string text = fmt::format("TRANSACTION {}, ACTIVE {} sec\n", connection,
                                 std::max<int64_t>(now_us - since_us, 0) / 1'000'000);
  text += fmt::format("{}{} lock struct(s), heap size 0, {} row lock(s)", waits ? "LOCK WAIT " : "",
                      locks, locks);
  if (rows != 0) text += fmt::format(", undo log entries {}", rows);
  text += fmt::format("\nMySQL thread id {}, OS thread handle 0, query id 0 {} {}\n", connection,
                      host, user);
  if (!statement.empty()) text += statement + "\n";
  return text;
}

std::string LockText(Instance& instance, const txn::HeldLock& lock, uint64_t connection,
                     bool inserts) {
  if (const std::optional<txn::LockedName> name = txn::NameOfLock(lock.low)) {
    return fmt::format("TABLE LOCK table `{}`.`{}` trx id {} lock mode {}", name->schema,
                       name->name, connection, ModeName(lock.mode));
  }
  uint64_t table = 0;
  const std::string index = IndexText(instance, lock.index, &table);
  const bool gap = inserts || (lock.range && lock.mode == txn::LockMode::kNone);
  return fmt::format("RECORD LOCKS space id {} page no 0 n bits 0 {} trx id {} lock_mode {}{}{}",
                     table, index, connection, ModeName(lock.mode),
                     gap           ? " locks gap before rec"
                     : !lock.range ? " locks rec but not gap"
                                   : "",
                     inserts ? " insert intention" : "");
}

std::string MonitorTime(int64_t us) {
  const std::time_t seconds = us / 1'000'000;
  std::tm local{};
  ::localtime_r(&seconds, &local);
  char text[32];
  return {text, std::strftime(text, sizeof(text), "%Y-%m-%d %H:%M:%S", &local)};
}

std::string MonitorOutput(Server& server) {
  const int64_t now_us = server.clock().WallMicros();
  const std::string frame(37, '=');
  std::string text =
      fmt::format("\n{}\n{} 0x0 INNODB MONITOR OUTPUT\n{}\n", frame, MonitorTime(now_us), frame);
  if (const std::string deadlock = server.monitoring().deadlock_log().latest(); !deadlock.empty())
    text += Heading("LATEST DETECTED DEADLOCK") + deadlock;
  text += Heading("TRANSACTIONS") + "LIST OF TRANSACTIONS FOR EACH SESSION:\n";
  size_t running = 0;
  for (const auto& [id, transaction] : OpenTransactions(server)) {
    running += transaction.statement.empty() ? 0 : 1;
    text += "---" + transaction.Text(now_us);
  }
  const storage::VolumeProgress progress = server.instance().Progress();
  text += Heading("LOG");
  text += fmt::format("Log sequence number {}\nLog flushed up to   {}\nApplied up to       {}\n",
                      progress.durable, progress.durable, progress.applied);
  text += fmt::format("Epoch {}\n", progress.epoch);
  const StatusCounters& counters = server.monitoring().counters();
  text += Heading("ROW OPERATIONS");
  text += fmt::format("{} queries inside InnoDB, 0 queries in queue\n", running);
  text += fmt::format("Number of rows inserted {}, updated {}, deleted {}, read {}\n",
                      counters.Get(Counted::kRowsInserted), counters.Get(Counted::kRowsUpdated),
                      counters.Get(Counted::kRowsDeleted), counters.Get(Counted::kRowsRead));
  return text + "----------------------------\nEND OF INNODB MONITOR OUTPUT\n" +
         "============================\n";
}

}  // namespace sixfold::server
