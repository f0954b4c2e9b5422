// Defines the progress page, through which the storage daemon of an AZ tells the database instances
// on its host how far they can read. An instance normally reads from its own AZ, and uses the page
// of another AZ on the same host if its own falls behind.
//
// An instance reads rows from two places. The recent layer (recent_layer.h) holds the latest
// changes in shared memory. The base store of one copy, called the served copy, holds the
// checkpointed rows on disk. Positions in both are log sequence numbers (LSNs).
//
// The page is the 4096-byte file `progress` in the directory of the recent layer, and
// docs/internals/formats/progress.md has its layout. Only the daemon writes it, except for
// `waiters`, `corrupt` and `scrub_requested`. Numbers are accessed atomically.
//
// Ordering: the daemon makes data readable before it publishes the LSN of that data. `generation`
// is odd while the daemon switches to another environment of the recent layer or to another
// served copy. Instances reopen them when the generation has changed. The file is never replaced
// while its directory exists.
//
// The page is not trusted. The numbers that determine the result of a read are stored twice. If the
// two words differ, the lower or the higher one is used, as the Safer argument says
// (mirrored_number.h). The paths have a checksum. The daemon verifies the page periodically (see
// RecentLayer::Verify).
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/recent/env/mirrored_number.h"

namespace sixfold::storage {

/// The layout of the progress page.
struct ProgressPage {
  static constexpr uint64_t kMagic = 0x31475250'58494653;  // "SFIXPRG1"
  static constexpr uint32_t kVersion = 2;
  static constexpr size_t kPathBytes = 1024;

  std::atomic<uint64_t> magic;
  uint32_t version;
  uint32_t flags;
  uint8_t volume[16];
  std::atomic<uint64_t> generation;        // Changes with the environment or the served copy.
  MirroredNumber<Safer::kLower> epoch;     // The epoch of the writer that this AZ follows.
  MirroredNumber<Safer::kLower> durable;   // The volume durable LSN (VDL) known in this AZ.
  MirroredNumber<Safer::kLower> applied;   // All durable records up to this LSN are readable.
  MirroredNumber<Safer::kHigher> catalog;  // The last catalog change at or below `applied`.
  MirroredNumber<Safer::kLower>
      heartbeat_ns;              // When the writer was last heard from (CLOCK_MONOTONIC).
  std::atomic<uint64_t> lag_us;  // The delay from sending a heartbeat until its LSN is readable.
  /// No checkpoint has included versions above this LSN.
  MirroredNumber<Safer::kHigher> checkpoint_target;
  MirroredNumber<Safer::kHigher> floor;  // The served copy refuses snapshots below this LSN.
  std::atomic<uint64_t> daemon_pid;
  std::atomic<uint64_t> daemon_start;  // The daemon's start time (field 22 of /proc/<pid>/stat).
  /// A futex word. It changes when `applied` advances while there are waiters.
  std::atomic<uint32_t> wake;
  std::atomic<uint32_t> waiters;
  /// Versions at or below this LSN are only in the base store, which must have reached this LSN.
  MirroredNumber<Safer::kHigher> covered_from;
  /// The checkpoints begun since the last one that finished.
  std::atomic<uint64_t> checkpoints_unfinished;
  // Fault injection: until `fault_until_ns`, reader instances miss a share of the new commits.
  MirroredNumber<Safer::kLower> fault_until_ns;  // CLOCK_MONOTONIC, or 0 if no fault is injected.
  std::atomic<uint64_t> fault_percent_millis;    // In thousandths of a percent.
  /// An InstanceHash() (client/volume_fault.h), or 0 for all readers.
  std::atomic<uint64_t> fault_reader;
  std::atomic<uint64_t> corruptions_found;  // In this AZ's copies, since the daemon started.
  std::atomic<uint64_t> corruptions_repaired;
  // One entry for each of the AZ's two copies. It holds the copy's id once its base store retains
  // the versions that this AZ's read snapshots need. A base store that was offline may have
  // discarded such versions, so its floor must be raised first.
  std::atomic<uint64_t> keeps_snapshots[2];
  // The number of the last commit of the recent layer. An environment with a lower number is
  // stale.
  MirroredNumber<Safer::kLower> recent_txn;
  // The LogFingerprint of the log batch that ends at `applied`, and the previous one. Both are
  // needed because the daemon may crash between storing a fingerprint and storing the LSN.
  std::atomic<uint64_t> fingerprints[2];
  std::atomic<uint64_t> paths_checksum;  // Covers the generation and the two paths.
  /// Nonzero if a process has found corruption. No process may read then.
  std::atomic<uint64_t> corrupt;
  /// The generation in which readers last had to reopen the base store.
  std::atomic<uint64_t> base_generation;
  /// Nonzero if a read has failed on corrupt data. The daemon clears it, and schedules a scrub.
  std::atomic<uint64_t> scrub_requested;
  uint64_t reserved[22];
  char recent_directory[kPathBytes];  // The environment of this generation.
  char base_directory[kPathBytes];    // The base store of the served copy.
  char unused[1536];
};
static_assert(sizeof(ProgressPage) == 4096);
static_assert(sizeof(std::atomic<uint64_t>) == 8 && std::atomic<uint64_t>::is_always_lock_free);

/// Owns a shared, writable mapping of a file.
class SharedMapping {
 public:
  /// Maps the first `bytes` of a file. If the file is missing or too short, it is extended with
  /// zeros if `create` is true. Otherwise returns Unavailable.
  static StatusOr<SharedMapping> Open(const std::string& path, size_t bytes, bool create);
  SharedMapping() = default;
  SharedMapping(SharedMapping&& other) noexcept;
  SharedMapping& operator=(SharedMapping&& other) noexcept;
  ~SharedMapping();
  void* data() const { return data_; }
  /// Replaces the mapping by private zeros at the same address, which releases the file. Other
  /// threads may be using the mapping.
  void Detach();

 private:
  void* data_ = nullptr;
  size_t bytes_ = 0;
};

/// A mapped progress page, with the operations of the storage daemon and of readers.
class Progress {
 public:
  /// Creates the page, or clears an existing one. Daemon only.
  static StatusOr<Progress> Create(const std::string& directory, const Uuid& volume);
  /// Maps the page that an earlier daemon left, without changing it. Returns DataLoss if it is
  /// corrupt or has another format. Daemon only.
  static StatusOr<Progress> OpenAbandoned(const std::string& directory);
  /// Takes over a page from OpenAbandoned(), so that readers can open it again. Daemon only.
  void TakeOver();
  /// Returns DataLoss if anything that the daemon has stored in the page was overwritten. Daemon
  /// only.
  Status Verify(const Uuid& volume) const;
  /// Returns true if both words of every mirrored number agree.
  bool NumbersAreIntact() const;
  /// Opens the page for an instance. Returns Unavailable if no daemon has created it, or if that
  /// daemon is dead, because the page may then be stale or belong to another volume. Returns
  /// FailedPrecondition if it has another format.
  static StatusOr<Progress> Open(const std::string& directory);

  ProgressPage& page() const { return *static_cast<ProgressPage*>(mapping_.data()); }

  /// Announces that everything up to `applied` is readable, and wakes waiting readers. `applied`
  /// must not decrease. Daemon only.
  void PublishApplied(Lsn applied, Lsn catalog, uint64_t fingerprint);
  /// Waits until the applied LSN has reached `lsn`. Returns false on timeout.
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) const;

  /// The directories that readers use in one generation.
  struct ServedPaths {
    uint64_t generation = 0;
    uint64_t base_generation = 0;
    std::string recent_directory;
    std::string base_directory;  // Empty if no copy is served.
  };
  /// Tells whether readers must reopen the base store in a new generation.
  enum class BaseChange { kReopen, kNone };
  /// Publishes the directories of the next generation. Daemon only.
  void PublishPaths(std::string_view recent_directory, std::string_view base_directory,
                    BaseChange base_change = BaseChange::kReopen);
  /// Returns a consistent copy of the paths. Returns Unavailable while the daemon is changing them,
  /// and DataLoss if they are corrupt.
  StatusOr<ServedPaths> ReadPaths() const;
  /// Reads the paths, and waits if the daemon is changing them. That takes microseconds unless the
  /// daemon is preempted. Returns Unavailable if the daemon has died during the change or stalls
  /// for a second.
  StatusOr<ServedPaths> AwaitPaths() const;

 private:
  explicit Progress(SharedMapping mapping) : mapping_(std::move(mapping)) {}
  SharedMapping mapping_;
  uint64_t own_start_ = 0;  // The daemon's ProcessStartTime(). It is 0 in a reader.
};

/// Returns the start time of the process `pid` in clock ticks since boot, or 0 if there is no such
/// process. Together with the pid, it identifies a process even if pids are reused.
uint64_t ProcessStartTime(int pid);

}  // namespace sixfold::storage
