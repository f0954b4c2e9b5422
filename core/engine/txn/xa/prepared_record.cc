#include "core/engine/txn/xa/prepared_record.h"

#include "core/base/bytes.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/write_set.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr char kPreparedVersion = 1;
constexpr uint8_t kRange = 1;
constexpr uint8_t kClosed = 2;

[[noreturn]] void ThrowCorruptRecord() {
  throw SqlError(ErrorCode::kUnknownError, "HY000",
                 "cannot decode the record of a prepared XA transaction; it is corrupt or was "
                 "written by a newer version of Sixfold");
}

void AppendChanges(const WriteSet& changes, std::string* out) {
  storage::CommitRequest request;
  changes.Collect(&request);
  PutVarint(out, request.mutations.size());
  for (const storage::Mutation& mutation : request.mutations) {
    out->push_back(static_cast<char>(mutation.kind));
    PutLengthPrefixed(out, mutation.key);
    PutLengthPrefixed(out, mutation.value);
  }
}

void AppendLocks(const std::vector<HeldLock>& held, std::string* out) {
  PutVarint(out, held.size());
  for (const HeldLock& lock : held) {
    out->push_back(static_cast<char>((lock.range ? kRange : 0) | (lock.closed ? kClosed : 0)));
    out->push_back(static_cast<char>(lock.mode));
    PutLengthPrefixed(out, lock.index);
    PutLengthPrefixed(out, lock.low);
    PutLengthPrefixed(out, lock.high);
  }
}

Xid ReadXid(ByteReader* in) {
  if (in->Fixed<char>() != kPreparedVersion) ThrowCorruptRecord();
  Xid xid;
  xid.format_id = in->Varint();
  xid.gtrid = in->LengthPrefixed();
  xid.bqual = in->LengthPrefixed();
  if (!in->ok()) ThrowCorruptRecord();
  return xid;
}

void RestoreChange(ByteReader* in, WriteSet* changes) {
  const auto kind = static_cast<storage::MutationKind>(in->Fixed<uint8_t>());
  const std::string_view key = in->LengthPrefixed();
  const std::string_view value = in->LengthPrefixed();
  if (!in->ok()) ThrowCorruptRecord();
  switch (kind) {
    case storage::MutationKind::kPut:
      return changes->Put(key, value, 0);
    case storage::MutationKind::kDelete:
      return changes->Delete(key, 0);
    case storage::MutationKind::kMax:
      return changes->Max(key, value, 0);
  }
  ThrowCorruptRecord();
}

HeldLock ReadLock(ByteReader* in) {
  HeldLock lock;
  const auto flags = in->Fixed<uint8_t>();
  const auto mode = in->Fixed<uint8_t>();
  if (mode > static_cast<uint8_t>(LockMode::kExclusive)) ThrowCorruptRecord();
  lock.range = (flags & kRange) != 0;
  lock.closed = (flags & kClosed) != 0;
  lock.mode = static_cast<LockMode>(mode);
  lock.index = in->LengthPrefixed();
  lock.low = in->LengthPrefixed();
  lock.high = in->LengthPrefixed();
  if (!in->ok()) ThrowCorruptRecord();
  return lock;
}

}  // namespace

std::string EncodePrepared(const Xid& xid, const WriteSet& changes, const TransactionCore& core,
                           const LockTable& locks) {
  std::string out(1, kPreparedVersion);
  PutVarint(&out, xid.format_id);
  PutLengthPrefixed(&out, xid.gtrid);
  PutLengthPrefixed(&out, xid.bqual);
  AppendChanges(changes, &out);
  PutVarint(&out, core.row_deltas.size());
  for (const auto& [table, delta] : core.row_deltas) {
    PutVarint(&out, table.value());
    PutFixed(&out, delta);
  }
  AppendLocks(locks.HeldBy(core.owner), &out);
  return out;
}

Xid DecodePreparedXid(std::string_view text) {
  ByteReader in(text);
  return ReadXid(&in);
}

void RestorePrepared(std::string_view text, const TransactionParts& transaction) {
  ByteReader in(text);
  ReadXid(&in);
  for (uint64_t left = in.Varint(); left > 0; --left)
    RestoreChange(&in, &transaction.changes.permanent());
  TransactionCore& core = *transaction.context.core();
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    const TableId table(in.Varint());
    core.row_deltas.emplace_back(table, in.Fixed<int64_t>());
  }
  LockTable& locks = transaction.context.manager().locks();
  for (uint64_t left = in.Varint(); left > 0; --left) locks.Restore(core.owner, ReadLock(&in));
  if (!in.ok()) ThrowCorruptRecord();
  transaction.changes.binlog().Restore(in.rest());
  core.everything_changed = true;  // The record does not list the changed Freshness slots.
  core.recovered = true;
}

}  // namespace sixfold::txn
