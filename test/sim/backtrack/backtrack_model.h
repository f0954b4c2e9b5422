// The model against which the simulator checks backtracks. Its keys start with "~", and lie outside
// the lanes of the Oracle:
//
//   ~c/<name>        the catalog: the id of the table with this name
//   ~s               the sequence of table ids, which a backtrack must not rewind
//   ~t/<id>/<row>    the rows of a table
//
// The *state* of a view consists of the catalog and the rows of the tables that it lists. The model
// records the state after each commit, and checks these invariants:
// 1. Every view that an instance may serve has a recorded state, never a partly rewound one.
// 2. A new writer finds the state of the last commit, or that of the backtrack's target if a
//    backtrack has completed. A canceled backtrack changes nothing.
// 3. The rows of a table that is not in the catalog have a deferred drop, or have been purged.
// 4. The sequence never goes back.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "storage/backtrack/deferring_writer.h"
#include "storage/backtrack/rewinder.h"
#include "test/sim/oracle.h"

namespace sixfold::sim {

/// All keys of the model are at or above this one.
inline constexpr std::string_view kBacktrackModelKeys = "~";

/// Tells the Rewinder what the model's keys mean.
class ModelRewindRules final : public storage::RewindRules {
 public:
  StatusOr<std::vector<std::string>> Load(storage::ReadView& destination) override;
  bool IsPreserved(std::string_view key) const override;
  std::string_view PrefixCreatedLater(std::string_view key) const override;

 private:
  uint64_t highest_id_ = 0;
};

class BacktrackModel {
 public:
  /// A state, and a time at which the volume had it.
  struct Point {
    int64_t time_us = 0;
    Rows state;
  };

  explicit BacktrackModel(Oracle& oracle) : oracle_(oracle) {}

  /// Returns a transaction that changes rows, or creates, truncates or drops a table. The previous
  /// one must have been decided.
  storage::SystemCommit NextTransaction(Random& random);
  /// Records that the transaction is durable, or that it was refused.
  void OnCommitted(int64_t now_us);
  void OnRefused() { undecided_.reset(); }
  /// Records a request for a backtrack to `points()[point]`.
  void OnBacktrackRequested(std::string id, size_t point);
  /// Records prefixes that a commit may have purged.
  void OnPurge(const std::vector<std::string>& prefixes);

  /// Checks invariant 1. Returns the error if the view cannot be read.
  Status CheckServedView(const std::string& reader, storage::ReadView& view);
  /// Checks the other invariants in the first view of a new writer, and continues from its state.
  Status Recover(storage::ReadView& view);

  const std::vector<Point>& points() const { return points_; }
  uint64_t completed_backtracks() const { return completed_; }
  uint64_t canceled_backtracks() const { return canceled_; }
  /// Returns the number of completed backtracks that have restored a dropped table.
  uint64_t undone_drops() const { return undone_drops_; }
  bool has_purged() const { return !purged_.empty(); }

 private:
  struct Requested {
    std::string id;
    size_t point = 0;
  };

  /// Applies the outcome of the requested backtrack, if it has ended.
  void ApplyBacktrack(const storage::BacktrackHistory& history);
  void CheckDroppedTables(const Rows& all, const std::vector<storage::DeferredDrop>& drops);

  Oracle& oracle_;
  Rows state_;
  std::optional<Rows> undecided_;  // The state after the transaction that is in flight.
  uint64_t sequence_ = 0;          // The highest id that is known to be durable.
  uint64_t undecided_sequence_ = 0;
  std::vector<Point> points_;
  std::set<Rows> possible_states_ = {{}};
  std::optional<Requested> requested_;
  std::set<std::string> purged_;
  uint64_t completed_ = 0;
  uint64_t canceled_ = 0;
  uint64_t undone_drops_ = 0;
};

}  // namespace sixfold::sim
