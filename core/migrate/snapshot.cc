#include "core/migrate/snapshot.h"

#include <absl/time/clock.h>
#include <fmt/ranges.h>

namespace sixfold::migrate {
namespace {

constexpr int kSnapshotAttempts = 5;

std::string LockTablesStatement(std::initializer_list<const TableList*> lists) {
  std::vector<std::string> items;
  for (const TableList* tables : lists)
    for (const Table* table : *tables) items.push_back(table->name.Quoted() + " READ");
  return items.empty() ? "DO 0" : fmt::format("LOCK TABLES {}", fmt::join(items, ", "));
}

bool HasLongStatement(Connection& source) {
  return !source
              .Query(
                  "SELECT 1 FROM information_schema.PROCESSLIST WHERE COMMAND IN ('Query', "
                  "'Execute', 'Connect') AND INFO IS NOT NULL AND TIME > 0 AND ID <> "
                  "CONNECTION_ID()")
              .empty();
}

bool IsAccessDenied(const MigrationError& error) {
  return error.number() == 1044 || error.number() == 1045 || error.number() == 1227;
}

}  // namespace

SourceSnapshot::SourceSnapshot(const Request& request, const Definitions& definitions,
                               Workers& workers, const std::function<void()>& before_lock,
                               const std::function<bool(const BinlogPosition&)>& while_locked)
    : workers_(workers), global_lock_(request.source, Side::kSource) {
  for (const Table& table : definitions.tables)
    if (table.has_own_rows())
      (table.is_transactional() ? transactional_ : others_).push_back(&table);
  UseShortLockTimeouts(global_lock_);
  global_lock_.Execute("SET autocommit = 0");  // Otherwise InnoDB takes no table locks.
  for (int attempt = 1;; ++attempt) {
    if (before_lock) before_lock();
    // If this process or the cluster hangs, the source ends the session and so releases the lock.
    global_lock_.Execute(fmt::format("SET wait_timeout = {}", kLockHolderTimeoutS));
    std::string obstacle = BlockWrites();
    if (obstacle.empty()) Start(request);
    if (obstacle.empty() && while_locked && !while_locked(position_))
      obstacle = "the cluster did not catch up while the source's writes were paused";
    global_lock_.Execute("UNLOCK TABLES");  // Throws if the lock was lost.
    global_lock_.Execute("SET wait_timeout = 2147483");
    if (obstacle.empty()) return;
    table_lock_.reset();
    if (attempt == kSnapshotAttempts)
      throw MigrationError("cannot take a snapshot of the source: " + obstacle);
    absl::SleepFor(absl::Seconds(attempt));
  }
}

std::string SourceSnapshot::BlockWrites() {
  // A flush that meets a long statement blocks its tables until that ends, even after a timeout.
  const bool flushes = !HasLongStatement(global_lock_);
  auto error = flushes ? global_lock_.TryExecute("FLUSH TABLES WITH READ LOCK") : std::nullopt;
  if (!flushes || (error && IsAccessDenied(*error)))
    error = global_lock_.TryExecute(LockTablesStatement({&transactional_, &others_}));
  if (flushes && error && IsAccessDenied(*error))
    throw MigrationError(
        "cannot take a snapshot: the source account needs the RELOAD or LOCK TABLES privilege");
  if (error) return fmt::format("{}. Try again when no long statement is running", error->what());
  // Their rows would be neither in the snapshot nor after its position in the binary log.
  if (!global_lock_.TryQuery("XA RECOVER").value_or(Rows()).empty())
    return "it has prepared XA transactions. Commit them or roll them back";
  return "";
}

void SourceSnapshot::Start(const Request& request) {
  for (const auto& worker : workers_.all()) {
    worker->source.Execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    worker->source.Execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
    worker->source.Execute("SAVEPOINT snapshot");
  }
  if (global_lock_.TryQuery(BinlogStatusStatement(global_lock_)))
    position_ = BinlogPosition::Current(global_lock_);
  if (!others_.empty()) table_lock_.emplace(request, LockTablesStatement({&others_}));
}

void SourceSnapshot::ReadTables(const std::function<void(const TableList&)>& read) {
  const auto execute_on_source = [this](const std::string& statement) {
    for (const auto& worker : workers_.all()) worker->source.Execute(statement);
  };
  if (table_lock_) {
    // A query blocks the writes to such a table until its result has been read.
    execute_on_source(fmt::format("SET @usual = @@net_write_timeout, net_write_timeout = {}",
                                  kLockHolderTimeoutS));
    read(others_);
    table_lock_->Release();
    table_lock_.reset();
    execute_on_source("SET net_write_timeout = @usual");
  }
  read(transactional_);
}

}  // namespace sixfold::migrate
