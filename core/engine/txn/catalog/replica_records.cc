#include "core/engine/txn/catalog/replica_records.h"

#include <vector>

#include "core/base/bytes.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr TableId kReplicaRecordsTable{45};
constexpr size_t kReplicaPieceBytes = 32 * 1024;

std::string ReplicaNamePrefix(std::string_view name) {
  return IndexPrefix(kReplicaRecordsTable, IndexId(1)).append(name);
}

std::string ReplicaPieceKey(std::string_view name, uint64_t piece) {
  std::string key = ReplicaNamePrefix(name) + '\0';
  AppendOrderedVarint(&key, piece);
  return key;
}

}  // namespace

void LockReplicaRecords(Transaction& transaction) {
  const TransactionParts& parts = PartsOf(transaction);
  parts.context.RequireWritable();
  const LockOutcome outcome =
      parts.row_locks.LockRecord(ReplicaPieceKey("", 0), LockMode::kExclusive, LockWait::kWait);
  parts.row_locks.RequireGranted(outcome, LockWait::kWait);
}

std::optional<std::string> ReadReplicaRecord(Transaction& transaction, std::string_view name) {
  return ReadReplicaRecord(PartsOf(transaction).views.Snapshot().Use(), name);
}

// A record ends with its first piece that is not full.
std::optional<std::string> ReadReplicaRecord(storage::ReadView& view, std::string_view name) {
  std::string record;
  for (uint64_t number = 0;; ++number) {
    std::string_view piece;
    if (!MergedGet(view, nullptr, 0, ReplicaPieceKey(name, number), &piece)) {
      if (number == 0) return std::nullopt;
      throw MakeError(ErrorCode::kReplicaFatalError, "a replication record is incomplete");
    }
    record.append(piece);
    if (piece.size() < kReplicaPieceBytes) return record;
  }
}

void WriteReplicaRecord(Transaction& transaction, std::string_view name, std::string_view value) {
  PendingChanges& changes = PartsOf(transaction).changes;
  for (uint64_t number = 0; number <= value.size() / kReplicaPieceBytes; ++number) {
    changes.Put(ReplicaPieceKey(name, number),
                value.substr(number * kReplicaPieceBytes, kReplicaPieceBytes));
  }
}

void DeleteReplicaRecords(Transaction& transaction, std::string_view prefix) {
  const TransactionParts& parts = PartsOf(transaction);
  const std::string begin = ReplicaNamePrefix(prefix);
  MergedCursor cursor(parts.views.NewestView(), nullptr, 0, begin, PrefixEnd(begin));
  for (cursor.SeekForward(begin); cursor.Valid(); cursor.Next()) parts.changes.Delete(cursor.key());
}

}  // namespace sixfold::txn
