// StoreReplica holds the decrypted contents of the store on one host, and makes all changes to
// them. It also keeps them on the host's disk, so that the host can start while the store is down
// and can repair it. Each round reads the store, repairs it, and then makes the queued changes.
//
// Invariants
// 1. The generation of a key never decreases on a host. If the store has a lower one or none, it
//    has been rolled back or lost, and the host writes its own entry back. For equal generations,
//    the store wins.
// 2. A change runs on contents that were read after Update() was called, and is stored only if the
//    store has not changed since. It is stored at most once.
// 3. A change is durable when its callback receives OK. After Unavailable it may have been stored
//    or not. After any other error it has not.
// 4. Nothing is changed while an entry cannot be decrypted.
// 5. An entry that is encrypted with a retired deployment key counts as absent from the store, and
//    yields to any other, because a removed host may have written it.
//
// All methods run on the loop's thread. Callbacks never run from within Update().
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/runtime/task_loop.h"
#include "core/base/status.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/deployment_keys.h"
#include "core/control/store/store.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {

/// The entry removed/<name> is "1" while that host is removed. RetireOldKeys() leaves it as it is,
/// because only that host needs it, and has no later key.
inline constexpr char kRemovalNoticePrefix[] = "removed/";

class StoreReplica {
 public:
  /// Reads the replica and records its changes in `transaction`, or returns an error to change
  /// nothing. It may run several times.
  using Change = std::function<Status(StoreTransaction& transaction)>;

  struct Dependencies {
    TaskLoop& loop;
    const Clock& clock;
    Random& random;
    DeploymentKeys& keys;
    Store& store;
    Store& copy;  // It must answer at once. On a single host, it is the same object as `store`.
  };

  struct Hooks {
    /// Asks the other hosts for their deployment keys, and then runs `done`.
    std::function<void(std::function<void()> done)> fetch_keys = [](const auto& done) { done(); };
    /// Runs after this host has written entries back to the store.
    std::function<void(size_t entries)> repaired = [](size_t) {};
  };

  /// The dependencies must outlive the object.
  explicit StoreReplica(const Dependencies& dependencies) : parts_(dependencies) {}
  StoreReplica(const StoreReplica&) = delete;

  Hooks& hooks() { return hooks_; }

  /// Loads this host's copy. Returns an error if a part of it is unreadable.
  Status LoadCopy();
  /// Begins to use the store, and polls it unless `poll_ms` is 0. `first` precedes all other
  /// changes, and is repeated until it succeeds; `started` runs then.
  void Start(uint64_t poll_ms, Change first, std::function<void()> started);

  /// Returns true once the first change is complete. Until then, the contents may be outdated.
  bool known() const { return known_; }
  /// Returns the reason why the last round failed, or OK.
  const Status& problem() const { return problem_; }

  /// Returns an entry, or null if the key is absent or deleted. It is valid until control returns
  /// to the loop.
  const StoreEntry* Find(const std::string& key) const;
  /// Returns true if the store had this host's entry for the key when it was last read.
  bool Matches(const std::string& key) const;
  /// Returns the values of the keys that start with `prefix`, by the rest of their keys.
  std::map<std::string, std::string> List(const std::string& prefix) const;

  /// Adds a function that runs when a key with this prefix has changed, and when known() becomes
  /// true. It must stay valid for as long as the loop runs.
  void Watch(std::string prefix, std::function<void()> changed);

  /// Queues a change. The queue is bounded by the number of API clients, operations and clusters.
  void Update(Change change, StatusCallback done);
  /// Runs `done` when the replica contains every change that any host has completed so far.
  void Refresh(StatusCallback done);

  /// Returns true if the store has retired all keys that this host had at the last read. The
  /// replica
  /// then takes over nothing but the notices of removal.
  bool is_locked_out() const { return is_locked_out_; }
  /// Returns the oldest round of the deployment keys that has not been retired.
  uint64_t oldest_key_round() const;
  /// Is a Change that encrypts some entries with the latest deployment key or, if all use that,
  /// retires the earlier rounds. Repeat it until oldest_key_round() is the latest.
  Status RetireOldKeys(StoreTransaction& transaction) const;

 private:
  struct Request {
    Change change;
    StatusCallback done;
    uint64_t deadline_ms = 0;                 // It fails if a round fails after this time.
    bool has_read = false;                    // A read has begun since it was queued.
    std::vector<StoreEntries> in_doubt = {};  // The writes whose replies were lost.
  };

  void ScheduleRound(uint64_t delay_ms);
  void BeginRound();
  void ProcessContents(bool may_fetch_keys);
  void EndRound(const Status& outcome);

  /// Takes over the entries that are not older than this host's. Returns an error if one that is
  /// needed is unreadable.
  Status Absorb(const StoreContents& contents);
  /// Returns what oldest_key_round() will be once `contents` have been absorbed.
  uint64_t OldestKeyRoundWith(const StoreContents& contents) const;
  void SaveCopy();
  /// Returns true if it has begun to write entries back.
  bool Repair();

  void ProcessRequests();
  /// Returns the write for the first request, or nothing if it needs none.
  StatusOr<std::optional<StoreWrite>> PrepareWrite(Request& request);
  /// Returns true if a write in doubt has been stored, and Unavailable if that cannot be told.
  StatusOr<bool> WasStored(const Request& request) const;
  void Send(StoreWrite write, StatusCallback done);
  StatusOr<std::string> ChooseKey();
  void CompleteFirst(const Status& outcome);

  const Dependencies parts_;
  Hooks hooks_;
  StoreEntries entries_;
  StoreContents stored_;  // The store as it was last read or written.
  StoreWrite unsaved_;    // The changes that the copy lacks.
  std::vector<std::pair<std::string, std::function<void()>>> watchers_;
  std::deque<Request> requests_;
  bool started_ = false;
  bool known_ = false;
  bool is_locked_out_ = false;
  bool in_round_ = false;
  uint64_t poll_ms_ = 0;
  Status problem_;
  TaskLoop::Timer next_round_;
};

}  // namespace sixfold::control
