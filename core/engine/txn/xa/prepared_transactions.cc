#include "core/engine/txn/xa/prepared_transactions.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/txn/xa/prepared_record.h"

namespace sixfold::txn {
namespace {

/// The maximum size of one row of a prepared record. Rows of the volume are kept small, as with the
/// chunks of out-of-row values.
constexpr size_t kPieceBytes = 64 * 1024;

/// Calls visit(key, piece) for the pieces of all branches, each branch's in order.
template <typename Visit>
void ForEachPiece(TransactionManager& manager, Lsn lsn, Visit visit) {
  manager.WaitApplied(lsn, nullptr);
  auto view = manager.reader().OpenView(lsn);
  if (!view.ok()) ThrowStorageError(view.status());
  const std::string begin = PreparedPrefix();
  MergedCursor cursor(**view, nullptr, kSeeAllStatements, begin, PrefixEnd(begin));
  for (cursor.SeekForward(begin); cursor.Valid(); cursor.Next()) {
    visit(cursor.key(), cursor.value());
  }
}

bool IsFirstPiece(std::string_view key) { return PieceOfPreparedKey(key) == 0; }

}  // namespace

PreparedTransactions::PreparedTransactions(TransactionManager& manager) : manager_(manager) {}

PreparedTransactions::~PreparedTransactions() {
  for (auto& [xid, branch] : branches_) Forget(&branch);
}

/// Releases the branch's locks and memory in this process. Its rows remain on the volume.
void PreparedTransactions::Forget(Branch* branch) {
  if (branch->transaction == nullptr) return;
  manager_.locks().ReleaseAll(branch->transaction->parts().context.lock_owner());
  branch->transaction.reset();
}

bool PreparedTransactions::Begin(const Xid& xid) {
  MutexLock lock(mutex_);
  return branches_.try_emplace(xid).second;
}

void PreparedTransactions::End(const Xid& xid) {
  MutexLock lock(mutex_);
  branches_.erase(xid);
}

CommitResult PreparedTransactions::Prepare(std::unique_ptr<Transaction> transaction,
                                           const Xid& xid) {
  // TransactionManager::Begin() always returns a VolumeTransaction.
  std::unique_ptr<VolumeTransaction> own(static_cast<VolumeTransaction*>(transaction.release()));
  storage::VolumeWriter* writer = manager_.writer();
  if (writer == nullptr) {
    End(xid);
    return CommitResult::kRefused;
  }
  own->Detach();
  std::string text = EncodePrepared(xid, own->parts().changes.permanent(),
                                    *own->parts().context.core(), manager_.locks());
  text += own->parts().changes.binlog().Save();
  Branch branch;
  storage::CommitRequest request;
  request.txn = manager_.NewTransactionId();
  for (size_t at = 0; at < text.size(); at += kPieceBytes) {
    branch.keys.push_back(PreparedKey(own->id(), branch.keys.size()));
  }
  for (size_t i = 0; i < branch.keys.size(); ++i) {
    request.mutations.push_back({storage::MutationKind::kPut, branch.keys[i],
                                 std::string_view(text).substr(i * kPieceBytes, kPieceBytes)});
  }
  // Log the sequence numbers that the branch took, so that no later writer issues them again.
  std::vector<std::string> bytes;
  own->CollectSequences(&request, &bytes);
  const CommitDecision decided = CommitAndWaitFor(*writer, request);
  branch.transaction = std::move(own);
  if (decided.outcome == storage::CommitOutcome::kRefused) {
    Forget(&branch);
    End(xid);
    return CommitResult::kRefused;
  }
  branch.in_doubt = decided.outcome == storage::CommitOutcome::kUnknown;
  if (!branch.in_doubt) manager_.RecordCommit(decided.lsn);
  const bool in_doubt = branch.in_doubt;
  StoreBranch(xid, std::move(branch));
  return in_doubt ? CommitResult::kUnknown : CommitResult::kOk;
}

/// Stores the branch under `xid`, unless Load() for a new writer has replaced or removed its entry
/// in the meantime.
void PreparedTransactions::StoreBranch(const Xid& xid, Branch branch) {
  MutexLock lock(mutex_);
  const auto found = branches_.find(xid);
  if (found == branches_.end() || found->second.transaction != nullptr) return Forget(&branch);
  found->second = std::move(branch);
}

bool PreparedTransactions::IsOnVolume(const Branch& branch) {
  const Lsn newest = manager_.SnapshotLsn();
  manager_.WaitApplied(newest, nullptr);
  auto view = manager_.reader().OpenView(newest);
  if (!view.ok()) ThrowStorageError(view.status());
  std::string_view value;
  return MergedGet(**view, nullptr, kSeeAllStatements, branch.keys[0], &value);
}

std::optional<CommitResult> PreparedTransactions::Decide(const Xid& xid, bool commit) {
  storage::VolumeWriter* writer = manager_.writer();
  Branch branch;
  {
    MutexLock lock(mutex_);
    const auto found = branches_.find(xid);
    if (found == branches_.end() || found->second.transaction == nullptr) return std::nullopt;
    if (found->first.format_id != xid.format_id) return std::nullopt;
    if (writer == nullptr) return CommitResult::kRefused;
    branch = std::exchange(found->second, {});  // The XID stays reserved.
  }
  // The branch keeps its locks until it is decided, even if an exception is thrown.
  absl::Cleanup keep_prepared = [&] { StoreBranch(xid, std::move(branch)); };
  CHECK(!branch.keys.empty(), "a prepared branch has rows for its decision to delete");
  CHECK(branch.transaction->parts().context.closed());
  if (branch.in_doubt && !IsOnVolume(branch)) return std::nullopt;
  VolumeTransaction& own = *branch.transaction;
  storage::CommitRequest request;
  std::vector<std::string> bytes;
  request.txn = own.id();
  if (commit) own.Collect(&request, &bytes);
  for (const std::string& key : branch.keys) {
    request.mutations.push_back({storage::MutationKind::kDelete, key, {}});
  }
  const CommitDecision decided = CommitAndWaitFor(*writer, request);
  if (decided.outcome == storage::CommitOutcome::kRefused) return CommitResult::kRefused;
  std::move(keep_prepared).Cancel();
  if (!commit) own.parts().context.core()->row_deltas.clear();
  manager_.Finish(own.parts().context.core(), decided.outcome, decided.lsn);
  End(xid);
  return decided.outcome == storage::CommitOutcome::kDurable ? CommitResult::kOk
                                                             : CommitResult::kUnknown;
}

std::vector<Xid> PreparedTransactions::List() {
  std::vector<Xid> out;
  ForEachPiece(manager_, manager_.SnapshotLsn(), [&](std::string_view key, std::string_view text) {
    if (IsFirstPiece(key)) out.push_back(DecodePreparedXid(text));
  });
  return out;
}

void PreparedTransactions::Load(storage::VolumeWriter& writer) {
  MutexLock lock(mutex_);
  for (auto& [xid, branch] : branches_) Forget(&branch);
  branches_.clear();
  std::string text;
  Branch branch;
  const auto finish = [&] {
    mutex_.AssertHeld();
    if (branch.keys.empty()) return;
    branch.transaction = std::make_unique<VolumeTransaction>(manager_, TransactionOptions{});
    RestorePrepared(text, branch.transaction->parts());
    branch.transaction->Detach();
    branches_[DecodePreparedXid(text)] = std::move(branch);
    branch = {};
    text.clear();
  };
  ForEachPiece(manager_, writer.durable(), [&](std::string_view key, std::string_view piece) {
    if (IsFirstPiece(key)) finish();
    branch.keys.emplace_back(key);
    text.append(piece);
  });
  finish();
}

}  // namespace sixfold::txn
