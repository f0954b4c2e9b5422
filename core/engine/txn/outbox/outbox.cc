#include "core/engine/txn/outbox/outbox.h"

#include <algorithm>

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

constexpr char kMessageVersion = 1;
/// The part of a payload that one row holds. Rows of the volume are kept small.
constexpr size_t kPayloadPieceBytes = 64 * 1024;
constexpr size_t kMaxOutboxReadBytes = 4 << 20;

[[noreturn]] void ThrowCorruptMessage(std::string_view key) {
  throw SqlError(ErrorCode::kUnknownError, "HY000",
                 "cannot decode the outbox row with key " + ToHex(key) +
                     "; it is corrupt or was written by a newer version of Sixfold");
}

std::string QueuePrefix(std::string_view queue) { return OutboxPrefix().append(queue) + '\0'; }

std::string MessageKey(std::string_view queue, uint64_t sequence, uint64_t piece) {
  std::string key = QueuePrefix(queue);
  AppendOrderedVarint(&key, sequence);
  AppendOrderedVarint(&key, piece);
  return key;
}

uint64_t PieceCount(const OutboxMessage& message) {
  return std::max<uint64_t>(1,
                            (message.payload_bytes + kPayloadPieceBytes - 1) / kPayloadPieceBytes);
}

std::string EncodeMessageHeader(const OutboxMessage& message) {
  std::string header(1, kMessageVersion);
  header.append(message.id.view());
  PutVarint(&header, static_cast<uint64_t>(message.created_us));
  PutLengthPrefixed(&header, message.account);
  PutVarint(&header, message.payload_bytes);
  return header;
}

/// Decodes the message whose first row is under the cursor, and moves the cursor past its rows.
OutboxMessage TakeMessage(MergedCursor& cursor, std::string_view queue, Outbox::Payloads payloads) {
  OutboxMessage message;
  message.queue = queue;
  const std::string key(cursor.key());
  std::string_view numbers = std::string_view(key).substr(QueuePrefix(queue).size());
  ByteReader header(cursor.value());
  if (!TakeOrderedVarint(&numbers, &message.sequence) || header.Fixed<char>() != kMessageVersion)
    ThrowCorruptMessage(key);
  std::ranges::copy(header.Bytes(message.id.bytes.size()), message.id.bytes.begin());
  message.created_us = static_cast<int64_t>(header.Varint());
  message.account = header.LengthPrefixed();
  message.payload_bytes = header.Varint();
  if (!header.ok()) ThrowCorruptMessage(key);
  uint64_t bytes = 0;
  for (uint64_t piece = 0; piece < PieceCount(message); ++piece, cursor.Next()) {
    if (!cursor.Valid() || cursor.key() != MessageKey(queue, message.sequence, piece))
      ThrowCorruptMessage(key);
    const std::string_view part = piece == 0 ? header.rest() : cursor.value();
    bytes += part.size();
    if (payloads == Outbox::Payloads::kInclude) message.payload.append(part);
  }
  if (bytes != message.payload_bytes) ThrowCorruptMessage(key);
  return message;
}

void DeleteMessage(PendingChanges& changes, const OutboxMessage& message) {
  for (uint64_t piece = 0; piece < PieceCount(message); ++piece)
    changes.Delete(MessageKey(message.queue, message.sequence, piece));
}

/// Checks that the statement may change shared data, and returns the parts of its transaction.
const TransactionParts& BeginOutboxChange(Transaction& transaction) {
  const TransactionParts& parts = PartsOf(transaction);
  parts.context.RequireWritable();
  transaction.LockChangeIntention();
  return parts;
}

void RecordQueueChange(TransactionCore& core, const OutboxMessage& message) {
  uint64_t& lowest = core.outbox_changes.try_emplace(message.queue, message.sequence).first->second;
  lowest = std::min(lowest, message.sequence);
}

/// Calls `read` with a cursor on the first of the newest rows in the key range [begin, end).
template <typename Read>
void ReadNewestRows(TransactionManager& manager, const std::string& begin, const std::string& end,
                    Read read) {
  const Lsn newest = manager.SnapshotLsn();
  manager.WaitApplied(newest, nullptr);
  const auto view = manager.reader().OpenView(newest);
  if (!view.ok()) ThrowStorageError(view.status());
  MergedCursor cursor(**view, nullptr, kSeeAllStatements, begin, end);
  cursor.SeekForward(begin);
  read(cursor);
  if (const Status intact = (*view)->Verify(); !intact.ok()) ThrowStorageError(intact);
}

}  // namespace

void Outbox::Add(Transaction& transaction, OutboxMessage message) {
  const TransactionParts& parts = BeginOutboxChange(transaction);
  message.sequence = parts.context.manager().NewStoredId();
  message.payload_bytes = message.payload.size();
  RecordQueueChange(*parts.context.core(), message);
  for (uint64_t piece = 0; piece < PieceCount(message); ++piece) {
    std::string value = piece == 0 ? EncodeMessageHeader(message) : "";
    value.append(message.payload, piece * kPayloadPieceBytes, kPayloadPieceBytes);
    parts.changes.Put(MessageKey(message.queue, message.sequence, piece), value);
  }
}

void Outbox::Discard(Transaction& transaction, const OutboxMessage& message) {
  const TransactionParts& parts = BeginOutboxChange(transaction);
  RecordQueueChange(*parts.context.core(), message);
  DeleteMessage(parts.changes, message);
}

void Outbox::RemoveSent(const std::vector<OutboxMessage>& messages) {
  VolumeTransaction transaction(manager_, {});
  transaction.BeginStatement();
  transaction.parts().context.RequireWritable();
  for (const OutboxMessage& message : messages) DeleteMessage(transaction.parts().changes, message);
  transaction.EndStatement();
  const CommitResult result = CommitAndWaitFor(transaction);
  if (result == CommitResult::kRefused) throw CommitRefusedError(manager_.writer());
  if (result == CommitResult::kUnknown)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
}

std::vector<std::string> Outbox::ListQueues() {
  std::vector<std::string> queues;
  const std::string prefix = OutboxPrefix();
  ReadNewestRows(manager_, prefix, PrefixEnd(prefix), [&](MergedCursor& cursor) {
    while (cursor.Valid()) {
      const std::string_view rest = cursor.key().substr(prefix.size());
      if (rest.find('\0') == rest.npos) ThrowCorruptMessage(cursor.key());
      queues.emplace_back(rest.substr(0, rest.find('\0')));
      cursor.SeekForward(PrefixEnd(QueuePrefix(queues.back())));
    }
  });
  return queues;
}

std::vector<OutboxMessage> Outbox::Read(std::string_view queue, uint64_t from, size_t max_messages,
                                        Payloads payloads) {
  std::vector<OutboxMessage> messages;
  const std::string end = PrefixEnd(QueuePrefix(queue));
  ReadNewestRows(manager_, MessageKey(queue, from, 0), end, [&](MergedCursor& cursor) {
    size_t bytes = 0;
    while (cursor.Valid() && messages.size() < max_messages && bytes < kMaxOutboxReadBytes)
      bytes += messages.emplace_back(TakeMessage(cursor, queue, payloads)).payload.size();
  });
  return messages;
}

void Outbox::SetListener(OutboxListener* listener) {
  MutexLock lock(mutex_);
  listener_ = listener;
}

void Outbox::AnnounceCommit(const TransactionCore& core) {
  if (core.outbox_changes.empty() && !core.recovered) return;
  MutexLock lock(mutex_);
  if (listener_ == nullptr) return;
  if (core.recovered) listener_->AnyQueueChanged();
  for (const auto& [queue, sequence] : core.outbox_changes)
    listener_->QueueChanged(queue, sequence);
}

void Outbox::AnnouncePromotion() {
  MutexLock lock(mutex_);
  if (listener_ != nullptr) listener_->AnyQueueChanged();
}

}  // namespace sixfold::txn
