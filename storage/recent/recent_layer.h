// The recent layer: the newest versions of rows, in shared memory, for one AZ.
//
// Its directory (core/base/disk/shared_memory_directories.h) holds `progress` (progress_page.h),
// `snapshots` (snapshot_table.h) and one environment `recent-<n>` (recent_env.h). The environment
// moves to a directory on disk while it does not fit (recent_space.h).
// The AZ's storage daemon alone writes it, from one thread; computes read it through RecentCursor.
//
// Invariants:
//  1. It holds every version with covered_from() < LSN <= applied(); older ones are in the base
//     store, which has applied up to covered_from() at least.
//  2. applied() is published only after its versions are committed, so a reader that reads the page
//     and then renews a read transaction finds them.
//  3. Applying a record again changes nothing.
//  4. Shared memory is an untrusted cache. A daemon builds its environment from the log, never from
//     what it finds, and keeps in private memory what the environment must contain (digests()).
//  5. Once corrupt() is true nothing is applied or read any more. The owner discards the layer.
//
// Readers outlive a daemon. When the next one has proven that the previous environment belongs to
// its log, it leaves that environment to the readers until its own has caught up (Inherit).
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "core/base/mutex.h"
#include "core/base/uuid.h"
#include "storage/log/record.h"
#include "storage/recent/progress_page.h"
#include "storage/recent/recent_space.h"
#include "storage/recent/recent_writer.h"
#include "storage/recent/snapshot_table.h"

namespace sixfold::storage {

/// A record known durable, stamped: parts of a large transaction carry the LSN of its last part.
struct DurableRecord {
  Lsn lsn;
  bool changes_catalog = false;
  MutationCursor mutations;
};

struct RecentOptions {
  std::string directory;
  Uuid volume;
  size_t full_bytes = size_t{512} << 20;  // full() beyond it
  size_t map_bytes = size_t{16} << 30;
  Lsn start;  // the base store holds everything up to here
  RecentSpace space;
};

class RecentLayer {
 public:
  /// Creates an empty layer, and discards whatever is in its directory. Everything above
  /// `options.start` must then be applied.
  static StatusOr<std::unique_ptr<RecentLayer>> Open(const RecentOptions& options);
  /// Creates an empty layer too, but keeps the registered snapshots and lets readers use the
  /// previous daemon's environment until this layer is as far. The caller has verified that
  /// `progress` belongs to the log, and that it covers `options.start`.
  static StatusOr<std::unique_ptr<RecentLayer>> Inherit(const RecentOptions& options,
                                                        Progress progress);
  ~RecentLayer();

  /// Throws all versions away and starts a new environment that covers from `from` on, to be read
  /// with the base in `base_directory` ("": none is served yet). A reader never finds the new
  /// applied LSN with the old environment. Definitions cached below `from` count as changed: a
  /// change of the catalog may be among what was not applied here.
  Status Reset(Lsn from, std::string_view base_directory);

  /// Finds the value of a key's newest version in the base; false: no row. Needed by kMax.
  using BaseLookup = std::function<StatusOr<bool>(std::string_view key, std::string* value)>;
  void set_base_lookup(BaseLookup lookup) { base_lookup_ = std::move(lookup); }

  /// Applies records (ascending LSN, all <= applied_to, a durable commit boundary) in one LMDB
  /// transaction, or several where they are large, then publishes applied_to and wakes waiting
  /// readers. `fingerprint` identifies the batch that ends there. What a failure leaves behind is
  /// above applied(): nobody sees it, and the same records may be applied again.
  Status Apply(std::span<const DurableRecord> records, Lsn applied_to, uint64_t fingerprint = 0);
  /// Applies records without publishing them: the first slices of what is too much to do at once.
  Status ApplySlice(std::span<const DurableRecord> records);

  /// Removes versions <= up_to, which the base has; looks at `entries` entries at most and goes on
  /// from there at the next call with the same `up_to`. True when done.
  StatusOr<bool> TrimStep(Lsn up_to, size_t entries);
  Status Trim(Lsn up_to);

  /// Checks that the files still exist and that nobody has overwritten the progress page or
  /// reported corruption. Returns DataLoss with the cause otherwise. It does not read the versions.
  Status Verify();

  /// Names the base of the copy that readers shall use with this layer; they reopen it, since
  /// another base may lie where one of the same name was.
  void ServeBase(std::string_view base_directory);

  Progress& progress() { return progress_; }
  SnapshotTable& snapshots() { return snapshots_; }
  /// Returns the environment, until the next call that changes the layer.
  const RecentEnv& env() const { return *writer_->env(); }
  Medium medium() const { return medium_; }
  size_t full_bytes() const { return options_.full_bytes; }

  // From any thread.
  Lsn applied() const { return Lsn(applied_.load(std::memory_order_acquire)); }
  Lsn covered_from() const { return Lsn(covered_from_.load(std::memory_order_acquire)); }
  size_t bytes() const { return bytes_; }
  bool full() const { return bytes_ >= options_.full_bytes; }
  const VersionDigests& digests() const { return digests_; }
  /// Returns an environment that keeps its versions when the layer moves to another.
  std::shared_ptr<const RecentEnv> ShareEnv() const;
  bool corrupt() const { return corrupt_.load(); }
  /// Records that the layer is corrupt, and stops its readers.
  void MarkCorrupt(const Status& cause);

 private:
  RecentLayer(RecentOptions options, Progress progress, SnapshotTable snapshots);
  static StatusOr<std::unique_ptr<RecentLayer>> Assemble(const RecentOptions& options,
                                                         Progress progress);
  Status VerifyFiles() const;
  Status Corruption() const;
  Status AfterWrite(const Status& status);

  Status WriteRecords(std::span<const DurableRecord> records, size_t bytes);
  Status WriteMutation(Lsn lsn, const Mutation& mutation);
  StatusOr<std::string> ResolveMax(Lsn lsn, const Mutation& mutation);
  Status WriteTrimStep(Lsn up_to, size_t entries, bool* done);

  bool HasRoom(Medium medium, uint64_t held_bytes, uint64_t more_bytes) const;
  void MakeRoom(uint64_t more_bytes);
  void ReleaseSpace();
  void MoveTo(Medium medium);
  StatusOr<std::unique_ptr<RecentWriter>> NewEnvironment(Medium medium);
  void Install(std::unique_ptr<RecentWriter> writer, Medium medium);
  void SwitchReaders();

  const RecentOptions options_;
  Progress progress_;
  SnapshotTable snapshots_;
  std::vector<WatchedFile> files_;  // progress and snapshots
  BaseLookup base_lookup_;

  std::unique_ptr<RecentWriter> writer_;
  Medium medium_ = Medium::kMemory;
  uint64_t environments_ = 0;    // created so far
  uint64_t approved_bytes_ = 0;  // the files can grow to this size without another check for room
  VersionDigests digests_;
  std::atomic<uint64_t> applied_ = 0;
  std::atomic<uint64_t> covered_from_ = 0;
  std::atomic<size_t> bytes_ = 0;  // with the values beside the tree
  Lsn catalog_;
  std::string trim_position_;
  Lsn trim_target_;

  // What readers have been told. It is ahead of applied() while they use an inherited environment.
  struct Published {
    std::string recent_directory;
    std::string base_directory;
    Lsn applied;
    bool inherited = false;
  } published_;

  std::atomic<bool> corrupt_ = false;
  mutable Mutex mutex_;
  std::shared_ptr<const RecentEnv> shared_env_ ABSL_GUARDED_BY(mutex_);
  Status corruption_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
