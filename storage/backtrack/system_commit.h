// Provides the commits that the writer makes on its own behalf, to keep the window and to
// backtrack. At most one of them is undecided at a time, so each is computed from a state of the
// volume that includes all earlier ones.
//
// Not thread-safe. Nothing here blocks.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/client/volume.h"

namespace sixfold::storage {

/// Returns the lowest key that is greater than all keys with this prefix, or an empty string if
/// there is none.
std::string KeyAfterPrefix(std::string_view prefix);

/// The changes of one commit. Unlike CommitRequest, it owns their bytes.
class SystemCommit {
 public:
  /// Each key may be passed to only one call of Put() or Delete().
  void Put(std::string_view key, std::string_view value) { Add(MutationKind::kPut, key, value); }
  void Delete(std::string_view key) { Add(MutationKind::kDelete, key, {}); }
  void DropPrefix(std::string prefix) { dropped_prefixes_.push_back(std::move(prefix)); }
  void MarkCatalogChanged() { changes_catalog_ = true; }

  bool empty() const { return changes_.empty() && dropped_prefixes_.empty(); }
  size_t mutations() const { return changes_.size(); }
  /// Returns the total size of the keys and values.
  size_t bytes() const { return bytes_.size(); }
  /// Returns the request, which is valid until this object is changed or destroyed.
  CommitRequest ToRequest(TxnId txn) const;

 private:
  struct Change {
    MutationKind kind;
    size_t key_bytes;
    size_t value_bytes;
  };

  void Add(MutationKind kind, std::string_view key, std::string_view value);

  std::vector<Change> changes_;
  std::string bytes_;  // The key and the value of each change, in order.
  std::vector<std::string> dropped_prefixes_;
  bool changes_catalog_ = false;
};

/// Submits one SystemCommit at a time, and finds out whether it became durable.
class SystemCommitter {
 public:
  /// `writer` must outlive this object.
  explicit SystemCommitter(VolumeWriter& writer);

  /// Submits a commit. Requires that Poll() has returned true since the previous call.
  void Submit(const SystemCommit& commit);
  /// Returns true if the last commit is decided. One whose outcome is unknown stays undecided until
  /// it is durable, which never happens if the writer is fenced.
  bool Poll();
  /// Returns true if the last decided commit was refused.
  bool refused() const { return refused_; }
  /// Returns an LSN whose view includes all decided commits, and those of earlier epochs.
  Lsn decided() const { return decided_; }

 private:
  struct Result {
    std::atomic<bool> known{false};  // Publishes the other members.
    CommitOutcome outcome = CommitOutcome::kRefused;
    Lsn lsn;
  };

  VolumeWriter& writer_;
  TxnId next_txn_;
  std::shared_ptr<Result> result_;  // Null unless a commit is undecided.
  bool in_doubt_ = false;           // An outcome was unknown, and nothing has become durable since.
  bool refused_ = false;
  Lsn decided_;
};

}  // namespace sixfold::storage
