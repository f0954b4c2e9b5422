// CounterClient runs the transactions of a CounterModel through a LockClient, one at a time, in the
// way that a session does. A transaction is of one of these kinds:
//
//   rows       takes the intention lock on the table, and then locks two counters in any order
//   table      locks the table exclusively, and increments all counters without row locks
//   snapshot   only reads
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "core/engine/txn/multi_writer/lock_client.h"
#include "test/sim/sim_world.h"
#include "test/sim/writers/counter_model.h"

namespace sixfold::sim {

class CounterClient {
 public:
  CounterClient(SimProcess& process, txn::LockClient& locks, storage::VolumeReader& reader,
                CounterModel& model)
      : process_(process), locks_(locks), reader_(reader), model_(model) {}

  /// Continues the transaction as far as possible. Begins a new one only if `may_begin` is true.
  void Step(bool may_begin);
  bool idle() const { return steps_.empty(); }
  /// Returns true between the last grant of a transaction and its commit.
  bool about_to_commit() const {
    return !idle() && steps_.front().kind == Kind::kCommit && !is_waiting_;
  }
  bool is_committing() const { return is_waiting_ && steps_.front().kind == Kind::kCommit; }
  uint64_t commits() const { return commits_; }

 private:
  enum class Kind : uint8_t { kLock, kSnapshot, kRead, kCommit };
  struct Action {
    Kind kind;
    std::string key{};
    txn::LockMode mode = txn::LockMode::kNone;
  };

  void Begin();
  /// Each of these returns true if the next action may follow at once.
  bool Lock(const Action& action);
  bool RequestSnapshot();
  bool Read();
  bool Commit();
  std::string EncodeChanges(uint64_t transaction) const;
  /// Continues after a lock or snapshot request, or ends the transaction if that has failed.
  void Continue(bool succeeded, Lsn required);
  void End();

  SimProcess& process_;
  txn::LockClient& locks_;
  storage::VolumeReader& reader_;
  CounterModel& model_;
  uint64_t commits_ = 0;

  // The open transaction.
  std::deque<Action> steps_;
  txn::LockClient::Owner owner_;
  std::vector<size_t> counters_;
  CounterModel::Values expected_{}, read_{};
  Lsn required_;
  bool is_waiting_ = false;
  uint64_t due_ns_ = 0;  // The time of the next action or, during a wait, of its cancellation.
};

}  // namespace sixfold::sim
