// The tables that describe this instance's transactions and their locks:
// information_schema.INNODB_TRX, performance_schema.data_locks and data_lock_waits (row and gap
// locks), and performance_schema.metadata_locks. Reading them requires the PROCESS privilege.
#include <map>
#include <optional>

#include "core/base/checksum.h"
#include "core/base/clock.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;
using txn::LockInfo;
using txn::LockMode;

constexpr std::string_view kLockSchema = "performance_schema";

constexpr Column kDataLocks[] = {{"ENGINE", Type::kText, 32, false},
                                 {"ENGINE_LOCK_ID", Type::kText, 128, false},
                                 {"ENGINE_TRANSACTION_ID", Type::kUint},
                                 {"THREAD_ID", Type::kUint},
                                 {"EVENT_ID", Type::kUint},
                                 {"OBJECT_SCHEMA", Type::kText, 64},
                                 {"OBJECT_NAME", Type::kText, 64},
                                 {"PARTITION_NAME", Type::kText, 64},
                                 {"SUBPARTITION_NAME", Type::kText, 64},
                                 {"INDEX_NAME", Type::kText, 64},
                                 {"OBJECT_INSTANCE_BEGIN", Type::kUint, 0, false},
                                 {"LOCK_TYPE", Type::kText, 32, false},
                                 {"LOCK_MODE", Type::kText, 32, false},
                                 {"LOCK_STATUS", Type::kText, 32, false},
                                 {"LOCK_DATA", Type::kText, 8192}};

constexpr Column kDataLockWaits[] = {{"ENGINE", Type::kText, 32, false},
                                     {"REQUESTING_ENGINE_LOCK_ID", Type::kText, 128, false},
                                     {"REQUESTING_ENGINE_TRANSACTION_ID", Type::kUint},
                                     {"REQUESTING_THREAD_ID", Type::kUint},
                                     {"REQUESTING_EVENT_ID", Type::kUint},
                                     {"REQUESTING_OBJECT_INSTANCE_BEGIN", Type::kUint, 0, false},
                                     {"BLOCKING_ENGINE_LOCK_ID", Type::kText, 128, false},
                                     {"BLOCKING_ENGINE_TRANSACTION_ID", Type::kUint},
                                     {"BLOCKING_THREAD_ID", Type::kUint},
                                     {"BLOCKING_EVENT_ID", Type::kUint},
                                     {"BLOCKING_OBJECT_INSTANCE_BEGIN", Type::kUint, 0, false}};

/// Returns the row and gap locks on user tables. This excludes metadata locks, which use table id
/// 0. Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) without the PROCESS privilege.
std::vector<LockInfo> RowLocks(Session& session) {
  session.server().accounts().RequireGlobal(session, catalog::Privilege::kProcess);
  std::vector<LockInfo> locks = MonitoredLocks(session.server());
  std::erase_if(locks, [](const LockInfo& shown) {
    std::string_view prefix = shown.lock.index;
    uint64_t table = 0;
    return !txn::TakeOrderedVarint(&prefix, &table) || table < txn::kFirstUserTable.value();
  });
  return locks;
}

/// Returns the ENGINE_LOCK_ID. It is derived from the lock's contents, so that it is the same in
/// every query.
std::string LockId(const LockInfo& shown) {
  const std::string text = shown.lock.low + '\0' + shown.lock.high +
                           (shown.lock.range ? 'r' : 'k') + (shown.waiting ? 'w' : 'h');
  return fmt::format("{}:{:x}", shown.owner.value(), Checksum64(shown.lock.index + text));
}

std::string ModeText(const LockInfo& shown) {
  std::string text = shown.lock.mode == LockMode::kShared ? "S" : "X";
  if (shown.inserts) return text + ",INSERT_INTENTION";
  if (!shown.lock.range) return text + ",REC_NOT_GAP";
  return shown.lock.mode == LockMode::kNone ? text + ",GAP" : text;
}

/// The names of the objects that an index's key prefix refers to.
struct LockedIndex {
  std::string schema, table, partition, index;
};

std::map<std::string, LockedIndex> LockedIndexes(Session& session) {
  std::map<std::string, LockedIndex> names;
  ForEachTable(session, {}, {}, [&](const catalog::TableDef& table, bool is_virtual) {
    if (is_virtual) return;
    const auto add = [&](TableId id, const std::string& partition) {
      for (const catalog::IndexDef& index : table.indexes) {
        const bool implicit = table.implicit_row_id && &index == &table.indexes[0];
        names[txn::IndexPrefix(id, index.id)] = {table.schema, table.name, partition,
                                                 implicit ? "GEN_CLUST_INDEX" : index.name};
      }
    };
    if (!table.partitioning.active()) return add(table.id, "");
    for (uint32_t i = 0; i < table.partitioning.store_count(); ++i)
      add(table.partitioning.store(i).id, table.partitioning.store(i).name);
  });
  return names;
}

void FillDataLocks(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::vector<LockInfo> locks = RowLocks(session);
  const std::map<std::string, LockedIndex> names = LockedIndexes(session);
  for (const LockInfo& shown : locks) {
    const auto name = names.find(shown.lock.index);
    if (name == names.end()) continue;
    row.Text("INNODB").Text(LockId(shown)).Uint(shown.connection.value());
    row.Uint(shown.connection.value()).Null();
    row.Text(name->second.schema).Text(name->second.table).TextOrNull(name->second.partition);
    row.Null().Text(name->second.index).Uint(0).Text("RECORD").Text(ModeText(shown));
    row.Text(shown.waiting ? "WAITING" : "GRANTED");
    shown.lock.range&& shown.lock.high.empty() ? row.Text("supremum pseudo-record") : row.Null();
    row.Send();
  }
}

/// Returns true if the two locks cover overlapping keys of the same index.
bool Overlaps(const txn::HeldLock& a, const txn::HeldLock& b) {
  if (a.index != b.index) return false;
  if (!a.range && !b.range) return a.low == b.low;
  const auto ends_before = [](const txn::HeldLock& x, const txn::HeldLock& y) {
    const std::string& end = x.range ? x.high : x.low;
    return !end.empty() && (y.range ? end <= y.low : end < y.low);  // A range excludes its start.
  };
  return !ends_before(a, b) && !ends_before(b, a);
}

void FillDataLockWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::vector<LockInfo> locks = RowLocks(session);
  for (const LockInfo& waiting : locks) {
    for (const TxnId blocker : waiting.blocked_by) {
      for (const LockInfo& other : locks) {
        if (other.owner != blocker || !Overlaps(other.lock, waiting.lock)) continue;
        row.Text("INNODB").Text(LockId(waiting)).Uint(waiting.connection.value());
        row.Uint(waiting.connection.value()).Null().Uint(0);
        row.Text(LockId(other)).Uint(other.connection.value());
        row.Uint(other.connection.value()).Null().Uint(0).Send();
        break;  // The blocker's gap and next-key intervals may overlap, but there is only one wait.
      }
    }
  }
}

constexpr Column kTransactions[] = {{"trx_id", Type::kUint, 0, false},
                                    {"trx_state", Type::kText, 13, false},
                                    {"trx_started", Type::kDatetime, 0, false},
                                    {"trx_requested_lock_id", Type::kText, 126},
                                    {"trx_wait_started", Type::kDatetime},
                                    {"trx_weight", Type::kUint, 0, false},
                                    {"trx_mysql_thread_id", Type::kUint, 0, false},
                                    {"trx_query", Type::kText, 1024},
                                    {"trx_operation_state", Type::kText, 64},
                                    {"trx_tables_in_use", Type::kUint, 0, false},
                                    {"trx_tables_locked", Type::kUint, 0, false},
                                    {"trx_lock_structs", Type::kUint, 0, false},
                                    {"trx_lock_memory_bytes", Type::kUint, 0, false},
                                    {"trx_rows_locked", Type::kUint, 0, false},
                                    {"trx_rows_modified", Type::kUint, 0, false},
                                    {"trx_concurrency_tickets", Type::kUint, 0, false},
                                    {"trx_isolation_level", Type::kText, 16, false},
                                    {"trx_unique_checks", Type::kInt32, 0, false},
                                    {"trx_foreign_key_checks", Type::kInt32, 0, false},
                                    {"trx_last_foreign_key_error", Type::kText, 256},
                                    {"trx_adaptive_hash_latched", Type::kInt32, 0, false},
                                    {"trx_adaptive_hash_timeout", Type::kUint, 0, false},
                                    {"trx_is_read_only", Type::kInt32, 0, false},
                                    {"trx_autocommit_non_locking", Type::kInt32, 0, false},
                                    {"trx_schedule_weight", Type::kUint}};

struct TransactionLocks {
  uint64_t all = 0, records = 0;
  std::string requested;  // The id of the lock that the transaction is waiting for.
};

/// Sends the rows of INNODB_TRX. A session has one transaction at a time, so the connection id
/// serves as the transaction id.
void FillTransactions(Session& session, const VirtualHints&, VirtualRow& row) {
  struct Open {
    ProcessInfo process;
    int64_t since_us;
    int64_t waits_since_us;  // 0 if the transaction is not waiting.
    uint64_t rows;
    TransactionTraits traits;
  };
  std::map<uint64_t, TransactionLocks> locks;
  for (const LockInfo& shown : RowLocks(session)) {
    TransactionLocks& own = locks[shown.connection.value()];
    if (shown.waiting) {
      own.requested = LockId(shown);
      continue;
    }
    ++own.all;
    if (!shown.lock.range) ++own.records;
  }
  std::vector<Open> all;
  const int64_t now_us = session.server().clock().WallMicros();
  session.server().connections().ForEachSession([&](Session& other, bool /*logged_in*/) {
    const int64_t since_us = other.activity().transaction_since_us();
    if (since_us == 0) return;
    const auto waited_us = static_cast<int64_t>(other.activity().waits().last().duration_ns / 1000);
    all.push_back({other.activity().Describe(), since_us,
                   other.activity().waiting() ? now_us - waited_us : 0,
                   other.activity().transaction_rows(), other.activity().transaction_traits()});
  });
  const auto time = [&session](int64_t us) { return LocalDatetime(session, us / 1'000'000); };
  for (const Open& open : all) {
    const TransactionLocks& held = locks[open.process.id];
    const bool waits = open.waits_since_us != 0;
    row.Uint(open.process.id).Text(waits ? "LOCK WAIT" : "RUNNING");
    row.Datetime(time(open.since_us)).TextOrNull(held.requested);
    waits ? row.Datetime(time(open.waits_since_us)) : row.Null();
    row.Uint(held.all + open.rows).Uint(open.process.id);
    open.process.has_info ? row.Text(open.process.info.substr(0, 1024)) : row.Null();
    row.Null().Uint(0).Uint(0).Uint(held.all).Uint(0).Uint(held.records).Uint(open.rows).Uint(0);
    const bool locks_nothing = held.all == 0 && held.requested.empty();
    row.Text(IsolationName(open.traits.isolation)).Int(open.traits.unique_checks ? 1 : 0);
    row.Int(open.traits.foreign_key_checks ? 1 : 0).Null().Int(0).Uint(0);
    row.Int(open.traits.read_only ? 1 : 0);
    row.Int(open.traits.autocommit && locks_nothing ? 1 : 0).Null().Send();
  }
}

constexpr Column kMetadataLocks[] = {{"OBJECT_TYPE", Type::kText, 64, false},
                                     {"OBJECT_SCHEMA"},
                                     {"OBJECT_NAME"},
                                     {"COLUMN_NAME"},
                                     {"OBJECT_INSTANCE_BEGIN", Type::kUint, 0, false},
                                     {"LOCK_TYPE", Type::kText, 32, false},
                                     {"LOCK_DURATION", Type::kText, 32, false},
                                     {"LOCK_STATUS", Type::kText, 32, false},
                                     {"SOURCE"},
                                     {"OWNER_THREAD_ID", Type::kUint},
                                     {"OWNER_EVENT_ID", Type::kUint}};

/// Returns the name of the MySQL metadata lock type that is closest to `mode`.
std::string_view MetadataLockType(LockMode mode, bool of_table) {
  switch (mode) {
    case LockMode::kIntendShared:
      return "SHARED_READ";
    case LockMode::kIntendExclusive:
      return of_table ? "SHARED_WRITE" : "INTENTION_EXCLUSIVE";
    case LockMode::kShared:
      return of_table ? "SHARED_READ_ONLY" : "SHARED";
    default:
      return "EXCLUSIVE";
  }
}

void FillMetadataLocks(Session& session, const VirtualHints&, VirtualRow& row) {
  session.server().accounts().RequireGlobal(session, catalog::Privilege::kProcess);
  for (const LockInfo& shown : MonitoredLocks(session.server())) {
    const std::optional<txn::LockedName> name = txn::NameOfLock(shown.lock.low);
    if (!name) continue;
    const bool of_table = name->type == "TABLE";
    row.Text(name->type).TextOrNull(name->schema).TextOrNull(name->name).Null().Uint(0);
    row.Text(MetadataLockType(shown.lock.mode, of_table)).Text("TRANSACTION");
    row.Text(shown.waiting ? "PENDING" : "GRANTED").Null();
    shown.connection.value() == 0 ? row.Null() : row.Uint(shown.connection.value());
    row.Null().Send();
  }
}

constexpr VirtualTableSpec kLockSpecs[] = {
    {kInformationSchema, "INNODB_TRX", kTransactions, FillTransactions},
    {kLockSchema, "metadata_locks", kMetadataLocks, FillMetadataLocks},
    {kLockSchema, "data_locks", kDataLocks, FillDataLocks},
    {kLockSchema, "data_lock_waits", kDataLockWaits, FillDataLockWaits},
};

}  // namespace

std::span<const VirtualTableSpec> LockInformation() { return kLockSpecs; }

}  // namespace sixfold::server
