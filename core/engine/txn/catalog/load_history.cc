#include "core/engine/txn/catalog/load_history.h"

#include <vector>

#include "core/base/bytes.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr uint8_t kLoadHistoryVersion = 1;
constexpr size_t kLoadHistoryRowsPerClear = 10'000;

std::string EncodeLoadedObject(const LoadedObject& object) {
  std::string out(1, static_cast<char>(kLoadHistoryVersion));
  PutVarint(&out, static_cast<uint64_t>(object.time_us));
  PutVarint(&out, object.bytes);
  for (const std::string* text : {&object.load_uri, &object.key, &object.version})
    PutLengthPrefixed(&out, *text);
  return out;
}

LoadedObject DecodeLoadedObject(std::string_view value) {
  ByteReader in(value);
  const bool known = in.Fixed<uint8_t>() == kLoadHistoryVersion;
  LoadedObject object;
  object.time_us = static_cast<int64_t>(in.Varint());
  object.bytes = in.Varint();
  for (std::string* text : {&object.load_uri, &object.key, &object.version})
    *text = in.LengthPrefixed();
  if (known && in.ok()) return object;
  throw SqlError(ErrorCode::kUnknownError, "HY000",
                 "catalog: cannot decode a row of the S3 load history; it is corrupt or was "
                 "written by a newer version of Sixfold");
}

/// Deletes the oldest rows of the history, and returns their number.
size_t ClearOldestLoads(TransactionManager& manager) {
  VolumeTransaction transaction(manager, {});
  transaction.BeginStatement();
  const TransactionParts& parts = transaction.parts();
  parts.context.RequireWritable();
  const std::string prefix = LoadHistoryPrefix();
  size_t rows = 0;
  {
    MergedCursor cursor(parts.views.NewestView(), nullptr, 0, prefix, PrefixEnd(prefix));
    for (cursor.SeekForward(prefix); cursor.Valid() && rows < kLoadHistoryRowsPerClear; ++rows) {
      parts.changes.Delete(cursor.key());
      cursor.Next();
    }
  }
  transaction.EndStatement();
  const CommitResult result = CommitAndWaitFor(transaction);
  if (result == CommitResult::kRefused) throw CommitRefusedError(manager.writer());
  if (result == CommitResult::kUnknown)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
  return rows;
}

}  // namespace

void RecordLoad(Transaction& transaction, std::span<const LoadedObject> objects) {
  const TransactionParts& parts = PartsOf(transaction);
  parts.context.RequireWritable();
  std::string prefix = LoadHistoryPrefix();
  AppendOrderedVarint(&prefix, transaction.id().value());
  AppendOrderedVarint(&prefix, parts.statements.number());
  for (size_t position = 0; position < objects.size(); ++position) {
    std::string key = prefix;
    AppendOrderedVarint(&key, position);
    parts.changes.Put(key, EncodeLoadedObject(objects[position]));
  }
}

void ReadLoadHistory(Transaction& transaction,
                     const std::function<void(const LoadedObject&)>& visit) {
  const TransactionParts& parts = PartsOf(transaction);
  const std::string prefix = LoadHistoryPrefix();
  // `visit` could release the view, so it runs after the scan.
  std::vector<LoadedObject> objects;
  {
    MergedCursor cursor(parts.views.Snapshot().Use(), &parts.changes.permanent(),
                        parts.statements.number(), prefix, PrefixEnd(prefix));
    for (cursor.SeekForward(prefix); cursor.Valid(); cursor.Next())
      objects.push_back(DecodeLoadedObject(cursor.value()));
  }
  for (const LoadedObject& object : objects) visit(object);
}

void ClearLoadHistory(TransactionManager& manager) {
  while (ClearOldestLoads(manager) == kLoadHistoryRowsPerClear) {
  }
}

}  // namespace sixfold::txn
