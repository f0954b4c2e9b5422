// The oracle is the simulator's model of what the volume must contain. It records every submitted
// transaction and its outcome, and checks each view that a reader sees against that record.
//
// The keyspace is divided into lanes. A transaction makes one step in each of one or two lanes. The
// steps of a lane form a chain, in which each step is computed from the rows that the previous step
// left. Each lane stores the id of its last transaction in a row, so that id determines all other
// rows of the lane.
//
// The oracle checks these invariants:
// 1. An acknowledged step is in every view at or above its LSN, and in the state from which each
//    later epoch continues. A refused step is in no view.
// 2. A view contains whole transactions: either all steps of a transaction, with exactly their
//    rows, or none.
// 3. Two views at the same LSN are equal, regardless of the reader, the host and the time. Rows of
//    dropped tables are ignored, because they may or may not have been removed yet.
// 4. An epoch has one writer, and begins above every LSN that was used before it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "storage/client/volume.h"

namespace sixfold::sim {

/// Rows as a map from key to value.
using Rows = std::map<std::string, std::string>;

struct SimTxn;

/// The change that one transaction makes to one lane.
struct LaneStep {
  SimTxn* txn = nullptr;
  size_t lane = 0;
  uint64_t number = 0;  // The position in the lane, from 1; 0 is the empty initial state.
  /// The previous step of the lane.
  const LaneStep* before = nullptr;
  Rows rows;          // All rows of the lane after this step.
  std::string table;  // The key prefix of the lane's current table. Earlier tables were dropped.
};

/// A transaction that the workload has submitted.
struct SimTxn {
  enum class State { kSubmitted, kDurable, kRefused, kUnknown };
  uint64_t id = 0;
  State state = State::kSubmitted;
  Lsn lsn;
  uint64_t highest_id = 0;  // The highest id among this transaction and its predecessors.
  std::vector<LaneStep> steps;
};

/// All rows that a reader saw in one view.
struct ViewRows {
  Rows rows;
  std::map<std::string, Lsn> lsns;  // The LSNs of the rows that name a lane's last transaction.

  /// Adds a row, which is fastest in ascending key order. Returns false if the key already exists.
  bool Add(std::string_view key, std::string_view value, Lsn lsn);
};

/// Checks the invariants above, and remembers the first violation.
class Oracle {
 public:
  explicit Oracle(size_t lanes);

  size_t lanes() const { return acked_.size(); }
  /// Returns the empty step 0 of a lane.
  const LaneStep* origin(size_t lane) const { return &origins_.steps[lane]; }

  /// Starts from the history of `parent` up to `fork_lsn`, as a clone does. Call it before all
  /// other functions.
  void Inherit(const Oracle& parent, Lsn fork_lsn, Epoch fork_epoch);
  /// Returns a new transaction with the next id. It lives as long as the oracle.
  SimTxn& NewTxn();
  /// Records that `writer` has opened `epoch` at the LSN `durable`.
  void OnOpened(Epoch epoch, const std::string& writer, Lsn durable);
  /// Records the outcome of a commit. An unknown outcome may be followed by a durable one.
  void OnOutcome(SimTxn& txn, Epoch epoch, storage::CommitOutcome outcome, Lsn lsn);
  /// Checks the view that `reader` saw at the LSN `at`. Returns the last step of each lane in it,
  /// or an empty vector if the history has failed.
  std::vector<const LaneStep*> CheckView(const std::string& reader, Lsn at, const ViewRows& view);
  /// Fails the history if `after` is below `before`. `description` names the value in the message.
  void CheckMonotonic(const std::string& description, Lsn before, Lsn after);

  /// Fails the history. Only the first failure is recorded.
  void Fail(const std::string& description);
  bool failed() const { return !failure_.empty(); }
  const std::string& failure() const { return failure_; }
  /// Returns the number of transactions that were acknowledged as durable.
  uint64_t durable() const { return durable_count_; }
  /// Returns the number of transactions that were submitted, which is also the highest id.
  uint64_t submitted() const { return txns_.size(); }
  /// Returns the number of views that were checked.
  uint64_t views() const { return views_; }
  Lsn highest_acked() const { return highest_acked_; }

  /// Returns the key prefix of a lane.
  static std::string Prefix(size_t lane);
  /// Returns the key prefix of a table in a lane. Table numbers ascend and are never reused.
  static std::string TablePrefix(size_t lane, uint64_t number);
  /// Returns true if the key belongs to a table that was dropped before the steps `heads`. Its rows
  /// may or may not be readable.
  static bool IsInDroppedTable(const std::string& key, const std::vector<const LaneStep*>& heads);
  /// The key of the row that holds the highest transaction id, maintained with kMax mutations.
  static constexpr std::string_view kHighestKey = "Z/highest";

 private:
  struct OpenEpoch {
    std::string writer;
    Lsn opened;  // The LSN at which the epoch opened, or 0 if that was not reported yet.
    Lsn acked;   // The highest acknowledged LSN.
    Lsn used;    // The highest LSN of any commit that was not refused.
  };
  void CheckEpochs();
  const LaneStep* StepOf(const std::string& reader, size_t lane, const ViewRows& view);
  void CheckRowsOfLane(const std::string& reader, Lsn at, const ViewRows& view,
                       const LaneStep& step);
  void CheckFollows(const LaneStep& step, const LaneStep& acked);
  void CheckHoldsAcked(const std::string& reader, const LaneStep& seen, Lsn at);

  SimTxn origins_;
  std::deque<SimTxn> txns_;
  std::vector<std::map<Lsn, const LaneStep*>> acked_;  // The acknowledged steps, by lane.
  std::map<Lsn, const SimTxn*> by_lsn_;
  std::map<Epoch, OpenEpoch> epochs_;
  std::map<Lsn, uint64_t> views_at_;  // The hash of the first view seen at each LSN.
  std::string failure_;
  uint64_t durable_count_ = 0;
  uint64_t views_ = 0;
  Lsn highest_acked_;
};

}  // namespace sixfold::sim
