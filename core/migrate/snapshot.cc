#include "core/migrate/snapshot.h"

#include <absl/synchronization/notification.h>
#include <absl/time/clock.h>
#include <fmt/ranges.h>

#include <thread>

namespace sixfold::migrate {
namespace {

constexpr int kSnapshotAttempts = 5;
/// The seconds after which the source ends a silent session that blocks writes.
constexpr int kLockHolderTimeoutS = 30;
// The application's writes queue up behind a waiting lock, so the wait must be short.
constexpr char kShortLockTimeouts[] = "SET lock_wait_timeout = 3, innodb_lock_wait_timeout = 3";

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

ServerAddress WithLockHolderTimeout(ServerAddress address) {
  address.read_timeout_s = kLockHolderTimeoutS;
  return address;
}

}  // namespace

/// Holds locks on tables of the source for as long as this process and the cluster respond. If
/// either hangs, the source ends the locking session, and the application's writes continue.
class SourceSnapshot::TableLock {
 public:
  TableLock(const Request& request, const std::string& lock_tables)
      : source_(request.source, Side::kSource),
        target_(WithLockHolderTimeout(request.target), Side::kTarget) {
    source_.Execute(kShortLockTimeouts);
    source_.Execute(fmt::format("SET wait_timeout = {}", kLockHolderTimeoutS));
    source_.Execute(lock_tables);
    renewer_ = std::thread([this] { Renew(); });
  }
  ~TableLock() { StopRenewing(); }

  /// Unlocks the tables. Throws if the locks can have been lost meanwhile.
  void Release() {
    StopRenewing();
    if (error_) throw MigrationError(*error_);
    source_.Execute("UNLOCK TABLES");
  }

 private:
  void Renew() try {
    while (!stopping_.WaitForNotificationWithTimeout(absl::Seconds(kLockHolderTimeoutS) / 10)) {
      target_.Execute("DO 0");
      source_.Execute("DO 0");
    }
  } catch (const MigrationError& error) {
    error_ = error;
  }

  void StopRenewing() {
    if (!renewer_.joinable()) return;
    stopping_.Notify();
    renewer_.join();
  }

  // Only `renewer_` uses these three members while it runs.
  Connection source_;
  Connection target_;
  std::optional<MigrationError> error_;
  absl::Notification stopping_;
  std::thread renewer_;
};

SourceSnapshot::SourceSnapshot(const Request& request, const Definitions& definitions,
                               Workers& workers, const std::function<void()>& before_lock,
                               const std::function<bool(const BinlogPosition&)>& while_locked)
    : workers_(workers), global_lock_(request.source, Side::kSource) {
  for (const Table& table : definitions.tables)
    if (table.has_own_rows())
      (table.is_transactional() ? transactional_ : others_).push_back(&table);
  global_lock_.Execute(kShortLockTimeouts);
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

SourceSnapshot::~SourceSnapshot() = default;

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
  if (!others_.empty())
    table_lock_ = std::make_unique<TableLock>(request, LockTablesStatement({&others_}));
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
