#include "storage/backtrack/system_commit.h"

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

/// A transaction id has to be unique among the commits of an epoch that are in flight. SQL
/// transactions have the epoch in the upper bits of their ids, and never reach this range.
constexpr uint64_t kFirstSystemTxn = UINT64_MAX - (uint64_t{1} << 39);

}  // namespace

std::string KeyAfterPrefix(std::string_view prefix) {
  std::string key(prefix);
  while (!key.empty() && key.back() == '\xff') key.pop_back();
  if (!key.empty()) key.back() = static_cast<char>(static_cast<uint8_t>(key.back()) + 1);
  return key;
}

void SystemCommit::Add(MutationKind kind, std::string_view key, std::string_view value) {
  changes_.push_back({kind, key.size(), value.size()});
  bytes_.append(key).append(value);
}

CommitRequest SystemCommit::ToRequest(TxnId txn) const {
  CommitRequest request;
  request.txn = txn;
  request.changes_catalog = changes_catalog_;
  request.dropped_prefixes = dropped_prefixes_;
  request.mutations.reserve(changes_.size());
  std::string_view rest = bytes_;
  for (const Change& change : changes_) {
    request.mutations.push_back({change.kind, rest.substr(0, change.key_bytes),
                                 rest.substr(change.key_bytes, change.value_bytes)});
    rest.remove_prefix(change.key_bytes + change.value_bytes);
  }
  return request;
}

SystemCommitter::SystemCommitter(VolumeWriter& writer)
    : writer_(writer), next_txn_(kFirstSystemTxn), decided_(writer.durable()) {}

void SystemCommitter::Submit(const SystemCommit& commit) {
  CHECK(result_ == nullptr, "only one system commit may be undecided");
  result_ = std::make_shared<Result>();
  next_txn_ = TxnId(next_txn_.value() + 1);
  writer_.Commit(commit.ToRequest(next_txn_), [result = result_](CommitOutcome outcome, Lsn lsn) {
    result->outcome = outcome;
    result->lsn = lsn;
    result->known.store(true, std::memory_order_release);
  });
}

bool SystemCommitter::Poll() {
  if (result_ == nullptr) return true;
  if (!result_->known.load(std::memory_order_acquire)) return false;
  const std::shared_ptr<Result> result = std::move(result_);
  in_doubt_ = result->outcome == CommitOutcome::kUnknown ||
              (in_doubt_ && result->outcome == CommitOutcome::kRefused);
  if (in_doubt_) {
    // The log is durable in order, so a later commit decides the one that is in doubt.
    Submit(SystemCommit());
    return false;
  }
  refused_ = result->outcome == CommitOutcome::kRefused;
  if (!refused_) decided_ = result->lsn;
  return true;
}

}  // namespace sixfold::storage
