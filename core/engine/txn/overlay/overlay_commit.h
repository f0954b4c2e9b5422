// OverlayCommit is the copy of one commit's changes that the CommitOverlay keeps. Its rows never
// change, so a view can point into them for as long as it shares ownership of the commit.
//
// States: added -> submitted -> durable or abandoned. A fast outcome skips "submitted".
//
// Threads: the public members are thread-safe. The CommitOverlay's mutex guards the others.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "storage/client/commit_chain.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// A CommitChain that also records which of its submitted commits was the first to be abandoned.
class OverlayChain final : public storage::CommitChain {
 public:
  /// Returns true if a commit with a submission number of at most `number` was abandoned.
  bool AbandonedUpTo(uint64_t number) const { return first_abandoned_.load() <= number; }

 private:
  friend class CommitOverlay;

  std::atomic<uint64_t> first_abandoned_{UINT64_MAX};
};

class OverlayCommit : public std::enable_shared_from_this<OverlayCommit> {
 public:
  /// Copies `changes`, which must be puts and deletes.
  explicit OverlayCommit(std::span<const storage::Mutation> changes);

  /// Records the commit's place in the log. That does not mean that the commit is durable.
  void set_lsn(Lsn lsn) { lsn_.store(lsn.value()); }
  /// Returns the commit's LSN, or 0 if it is not known.
  Lsn lsn() const { return Lsn(lsn_.load()); }
  /// Returns true if the commit was refused, or was left for the next epoch to decide.
  bool abandoned() const { return state_.load() == State::kAbandoned; }
  const std::shared_ptr<OverlayChain>& chain() const { return chain_; }

 private:
  friend class CommitOverlay;
  enum class State : uint8_t { kUndecided, kDurable, kAbandoned };

  struct Row;
  /// Holds the rows of all commits by key. The rows of one key are in the order of their commits.
  using Index = std::multimap<std::string_view, const Row*>;
  struct Row {
    storage::Mutation change;
    const OverlayCommit* commit;
    Index::iterator in_index;
  };

  std::string bytes_;
  std::vector<Row> rows_;
  std::shared_ptr<OverlayChain> chain_;
  std::atomic<uint64_t> lsn_{0};
  std::atomic<State> state_{State::kUndecided};
  uint64_t number_ = 0;  // The submission number, or 0 if the commit has none.
};

}  // namespace sixfold::txn
