// The backup of a simulated cluster. It runs the production code of storage/backup in up to two
// processes, each on a host of its own. An operator restores from the backup
// meanwhile, and BackupOracle checks it.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "storage/backup/upload/backup_options.h"
#include "test/sim/backup/backup_operator.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

class SimBackup {
 public:
  /// The time by which a history is extended, so that parts of its backup expire.
  static constexpr uint64_t kExpiryNs = 4 * kSecond;

  /// Returns true if the history of `seed` has a backup. Seeds 500,001 to 1,000,000 do, and about
  /// a quarter of those from 100,000,001.
  static bool IsOnFor(uint64_t seed);
  /// Returns sizes and intervals that make exports, expiry and gaps happen within seconds.
  static storage::backup::BackupOptions RandomOptions(Random& random);

  /// Starts the first backup process and the operator. The harness must outlive this object.
  SimBackup(Harness& harness, storage::backup::BackupOptions options);
  ~SimBackup();

  /// Starts backup process `n` (0 or 1) unless it is running.
  void Start(size_t n);
  /// Kills backup process `n`, as SIGKILL would.
  void Stop(size_t n);
  /// Suspends backup process `n` for `for_ns`.
  void Pause(size_t n, uint64_t for_ns);
  /// Returns the error that backup process `n` reports. It must be running.
  Status ErrorOf(size_t n) const;
  /// Ends the random restores and snapshots.
  void StopOperator() { operator_.reset(); }
  /// Limits the size of the store's disk. It has no limit before.
  void SetCapacity(uint64_t bytes) { capacity_bytes_ = bytes; }
  /// Returns the names of the stored objects in a directory of the timelines, such as "chunks".
  std::vector<std::string> ObjectsIn(std::string_view directory);
  /// Corrupts an object, unless it is damaged already.
  void Damage(const std::string& name);
  /// Waits until the backup has found all damage and advertises no time that it affects. Returns
  /// false if the history has failed.
  bool AwaitDamageHandled();
  /// Injects faults into the backup processes and the object store, until the cluster's faults end.
  void InjectRandomFaults();

  /// Waits until the backup can restore every commit that is acknowledged now. Returns false if the
  /// history has failed.
  bool AwaitCatchUp();
  /// Ends all faults, waits for the backup to catch up, and restores every snapshot and both ends
  /// of every restorable period. Stops all processes of the backup.
  void Finish();

  SimObjectStore& store() { return store_; }
  BackupOracle& oracle() { return oracle_; }

 private:
  class Process;

  /// Runs `callback` after `delay_ns`, unless this object has been destroyed.
  void RunAfter(uint64_t delay_ns, std::function<void()> callback);
  SimHost& machine(size_t n) { return harness_.cluster().backup_machine(n); }
  void ScheduleFault();
  void InjectProcessFault();
  void InjectStoreFault();
  void RestoreEverything();
  void ExpectRestorable(const StatusOr<storage::backup::RecoveryPoint>& point, bool is_exact_time);

  Harness& harness_;
  storage::backup::BackupOptions options_;
  SimObjectStore store_;
  BackupOracle oracle_;
  std::array<std::unique_ptr<Process>, 2> processes_;  // Null while one is not running.
  std::optional<BackupOperator> operator_;
  bool jumps_clocks_ = false;
  bool damages_objects_ = false;
  uint64_t capacity_bytes_ = 0;
  std::vector<std::string> damaged_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim
