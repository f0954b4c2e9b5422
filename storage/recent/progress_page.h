// The page of shared memory in which an AZ's storage daemon tells every compute of its host how far
// the AZ is. A file of 4096 bytes, `progress`, in the recent layer's directory;
// docs/formats/progress.md has the layout. Written by the daemon alone (but for `waiters` and
// `corrupt`), read by all, atomics only.
//
// Order of publication: what a number promises is readable before the number is stored.
// `generation` is odd while the daemon swaps the recent environment or the copy it serves; readers
// reopen both when it changed. The file itself is never replaced while its directory lives.
//
// The page is not trusted. The numbers that decide what a reader returns are mirrored, and the
// paths have a checksum. The daemon verifies the page periodically (RecentLayer::Verify).
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/recent/mirrored_number.h"

namespace sixfold::storage {

struct ProgressPage {
  static constexpr uint64_t kMagic = 0x31475250'58494653;  // "SFIXPRG1"
  static constexpr uint32_t kVersion = 2;
  static constexpr size_t kPathBytes = 1024;

  std::atomic<uint64_t> magic;
  uint32_t version;
  uint32_t flags;
  uint8_t volume[16];
  std::atomic<uint64_t> generation;             // of the recent environment and the served copy
  MirroredNumber<Safer::kLower> epoch;          // of the writer this AZ hears from
  MirroredNumber<Safer::kLower> durable;        // VDL known here
  MirroredNumber<Safer::kLower> applied;        // all durable records up to here are readable here
  MirroredNumber<Safer::kHigher> catalog;       // last catalog change at or below applied
  MirroredNumber<Safer::kLower> heard_ns;       // CLOCK_MONOTONIC of the writer's last sign of life
  std::atomic<uint64_t> lag_us;                 // from a heartbeat's sending to its being readable
  MirroredNumber<Safer::kHigher> drain_target;  // no drain has taken versions above it
  MirroredNumber<Safer::kHigher> floor;  // no snapshot below it is readable in the served copy
  std::atomic<uint64_t> daemon_pid;
  std::atomic<uint64_t> daemon_start;  // its start time, /proc/<pid>/stat field 22
  std::atomic<uint32_t> wake;          // futex word: changes when applied moves and somebody waits
  std::atomic<uint32_t> waiters;
  MirroredNumber<Safer::kHigher>
      covered_from;                         // older versions are in the base only: it must reach it
  std::atomic<uint64_t> drains_unfinished;  // begun since the last one that ended
  // A simulated failure of readers, until then: these miss so much of what is new.
  MirroredNumber<Safer::kLower> fault_until_ns;  // CLOCK_MONOTONIC; 0: none
  std::atomic<uint64_t> fault_percent_millis;    // 100'000: all
  std::atomic<uint64_t> fault_reader;            // InstanceHash (quorum/messages.h); 0: every one
  std::atomic<uint64_t> corruptions_found;       // in this AZ's copies, since the daemon started
  std::atomic<uint64_t> corruptions_repaired;
  // By disk: the copy whose base keeps what the snapshots registered here see. A copy that was away
  // when they were registered, and had drained further before, does not.
  std::atomic<uint64_t> keeps_snapshots[2];
  // The environment has committed this LMDB transaction. An older state of it is stale.
  MirroredNumber<Safer::kLower> recent_txn;
  // Identifies the batch that ends at `applied`, and the one before (LogFingerprint). The daemon
  // may die between storing a fingerprint and storing the LSN.
  std::atomic<uint64_t> fingerprints[2];
  std::atomic<uint64_t> places_checksum;  // of the generation and the two paths
  std::atomic<uint64_t> corrupt;          // not 0: a process has found corruption; nobody may read
  uint64_t reserved[24];
  char recent_directory[kPathBytes];  // of the environment of this generation
  char base_directory[kPathBytes];    // base of the copy served
  char unused[1536];
};
static_assert(sizeof(ProgressPage) == 4096);
static_assert(sizeof(std::atomic<uint64_t>) == 8 && std::atomic<uint64_t>::is_always_lock_free);

/// A file mapped shared, read and write. Owns the mapping.
class SharedMapping {
 public:
  /// Creates the file with `bytes` zero bytes where it is missing and `create` is set.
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

class Progress {
 public:
  /// Daemon: creates the page, or clears the one that is there.
  static StatusOr<Progress> Create(const std::string& directory, const Uuid& volume);
  /// Daemon: maps the page that an earlier daemon left, without changing it. Fails with DataLoss if
  /// it is corrupt or has another format.
  static StatusOr<Progress> OpenAbandoned(const std::string& directory);
  /// Daemon: takes over a page from OpenAbandoned(), so that readers can open it again.
  void TakeOver();
  /// Daemon: returns DataLoss if anything that it has stored in the page was overwritten.
  Status Verify(const Uuid& volume) const;
  /// Returns true if both words of every mirrored number agree.
  bool NumbersAreIntact() const;
  /// A reader's. Unavailable while no daemon has made it, or the one that did is dead: the page may
  /// be of an earlier life, or of another volume.
  static StatusOr<Progress> Open(const std::string& directory);

  ProgressPage& page() const { return *static_cast<ProgressPage*>(mapping_.data()); }

  /// Daemon: everything up to `applied` is readable; wakes who waits for it. Never goes back.
  void PublishApplied(Lsn applied, Lsn catalog, uint64_t fingerprint);
  /// Reader: waits until applied >= lsn; false after the timeout.
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) const;

  struct Places {
    uint64_t generation = 0;
    std::string recent_directory;
    std::string base_directory;  // empty: none is served
  };
  /// Daemon: names the environments of the next generation.
  void PublishPlaces(std::string_view recent_directory, std::string_view base_directory);
  /// Returns a consistent copy. Unavailable while the daemon is changing them; DataLoss if corrupt.
  StatusOr<Places> ReadPlaces() const;
  /// Reader: waits for a change to end, which takes microseconds unless the daemon loses its
  /// processor amid it. Unavailable where the daemon has died there, or stands still for a second.
  StatusOr<Places> AwaitPlaces() const;

 private:
  explicit Progress(SharedMapping mapping) : mapping_(std::move(mapping)) {}
  SharedMapping mapping_;
  uint64_t own_start_ = 0;  // in the daemon: its ProcessStartTime()
};

/// Start time of process `pid` in clock ticks since boot; 0 where there is none. With the pid it
/// names a process for good.
uint64_t ProcessStartTime(int pid);

}  // namespace sixfold::storage
