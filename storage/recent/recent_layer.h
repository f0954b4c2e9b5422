// The recent layer is the shared memtable of one AZ: it holds the row versions that have not yet
// been checkpointed to the base store, the durable row store on disk.
//
// Its directory in shared memory (core/base/disk/shared_memory_directories.h) contains `progress`
// (progress_page.h), `snapshots` (snapshot_table.h) and one environment `recent-<n>`, which holds
// the row versions (recent_env.h). The environment moves to a directory on disk while it does not
// fit (recent_space.h). Only the storage daemon of the AZ writes it, from one thread. Database
// instances read it through RecentCursor.
//
// An environment only grows. After a checkpoint, TrimStep() copies the versions that are still
// needed to a successor, sends the readers there, and removes the old files.
//
// Invariants:
// 1. It holds every version with covered_from() < LSN <= applied(). Older versions are in the base
//    store, which has applied at least covered_from(). The newest of them may still be here too.
// 2. applied() is published only after its versions are committed. A reader that reads the progress
//    page and then renews its cursor therefore finds them.
// 3. Applying a record again changes nothing.
// 4. Shared memory is an untrusted cache. A daemon builds its environment from the log, never from
//    what it finds, and keeps digests of the expected contents in private memory (digests()).
// 5. Once corrupt() is true, nothing more is applied or read. The daemon discards the layer.
//
// Readers (the database instances that map the layer) can outlive a daemon. If the next daemon can
// prove that the previous environment matches its log, it leaves that environment to the readers
// until its own has caught up (see Inherit).
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "core/base/mutex.h"
#include "core/base/uuid.h"
#include "storage/log/record.h"
#include "storage/recent/env/watched_file.h"
#include "storage/recent/progress_page.h"
#include "storage/recent/recent_space.h"
#include "storage/recent/snapshot_table.h"
#include "storage/recent/trie/trie_writer.h"

namespace sixfold::storage {

/// A log record that is known to be durable, with its commit LSN. All parts of a large transaction
/// carry the LSN of its last part.
struct DurableRecord {
  Lsn lsn;
  bool changes_catalog = false;
  MutationCursor mutations;
};

/// The options for creating a recent layer.
struct RecentOptions {
  std::string directory;
  Uuid volume;
  size_t full_bytes = size_t{512} << 20;  // full() returns true from this size on.
  Lsn start;                              // The base store holds everything up to this LSN.
  RecentSpace space;
};

/// The storage daemon's handle on the recent layer.
class RecentLayer {
 public:
  /// Creates an empty layer, and discards whatever is in its directory. Everything above
  /// `options.start` must then be applied.
  static StatusOr<std::unique_ptr<RecentLayer>> Open(const RecentOptions& options);
  /// Creates an empty layer, but keeps the registered snapshots and lets readers use the previous
  /// daemon's environment until this layer has caught up. The caller has verified that `progress`
  /// matches the log and covers `options.start`.
  static StatusOr<std::unique_ptr<RecentLayer>> Inherit(const RecentOptions& options,
                                                        Progress progress);
  ~RecentLayer();

  /// Discards all versions and starts a new environment that covers the LSNs above `from`. Readers
  /// combine it with the base store in `base_directory`, which is empty if no copy is served yet. A
  /// reader never sees the new applied LSN with the old environment. The catalog counts as changed
  /// at `from`, because the skipped records may include a catalog change.
  Status Reset(Lsn from, std::string_view base_directory);

  /// Looks up the newest value of a key in the base store, and returns false if there is no such
  /// row. MutationKind::kMax needs this.
  using BaseLookup = std::function<StatusOr<bool>(std::string_view key, std::string* value)>;
  void set_base_lookup(BaseLookup lookup) { base_lookup_ = std::move(lookup); }

  /// Applies records, publishes `applied_to` and wakes waiting readers. The records ascend by LSN
  /// and are at or below `applied_to`, which is a durable commit boundary. `fingerprint` identifies
  /// the log batch that ends there.
  ///
  /// After a failure, any versions already written are above applied(). Readers do not see them,
  /// and the same records can be applied again.
  Status Apply(std::span<const DurableRecord> records, Lsn applied_to, uint64_t fingerprint = 0);
  /// Applies records without publishing them. This is used for all but the last slice of a range
  /// that is too large to apply at once.
  Status ApplySlice(std::span<const DurableRecord> records);

  /// Discards the versions at or below `up_to`, which the base store must already have, and frees
  /// their space if that is worthwhile. It handles about `entries` versions, and the next call with
  /// the same `up_to` resumes there. Returns true when it is done.
  StatusOr<bool> TrimStep(Lsn up_to, size_t entries);
  /// Calls TrimStep() until it is done.
  Status Trim(Lsn up_to);
  /// Makes TrimStep() try again if the last move to another environment has failed and there is
  /// room for one now.
  void RetryFailedMove();
  /// Returns true if TrimStep() has work left at covered_from().
  bool trimming() const { return trimming_; }
  /// Sets the function that receives each environment that the layer no longer uses. Releasing the
  /// last reference frees the memory, which takes a while for a large environment.
  using RetireHandler = std::function<void(std::shared_ptr<const RecentEnv> env, size_t bytes)>;
  void set_retire_handler(RetireHandler handler) { retire_handler_ = std::move(handler); }

  /// Checks that the files still exist, that the progress page is intact, and that no process has
  /// reported corruption. If a check fails, marks the layer corrupt and returns DataLoss with the
  /// cause. It does not read the versions.
  Status Verify();

  /// Publishes the base store that readers use with this layer. They reopen it even if the path is
  /// unchanged, because another base store may have replaced it.
  void ServeBase(std::string_view base_directory);

  Progress& progress() { return progress_; }
  SnapshotTable& snapshots() { return snapshots_; }
  /// Returns the environment. The reference is valid until the next call that changes the layer.
  const RecentEnv& env() const { return *writer_->env(); }
  Medium medium() const { return medium_; }
  size_t full_bytes() const { return options_.full_bytes; }

  // The remaining public functions may be called from any thread.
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
  /// An environment that is being filled with the versions of the current one.
  struct Successor {
    std::unique_ptr<TrieWriter> writer;
    Medium medium;
    TrieWriter::CopyPosition position;
  };

  RecentLayer(RecentOptions options, Progress progress, SnapshotTable snapshots);
  /// Builds the layer around `progress`. This is the common part of Open() and Inherit().
  static StatusOr<std::unique_ptr<RecentLayer>> Assemble(const RecentOptions& options,
                                                         Progress progress);
  Status VerifyFiles() const;
  /// Returns the error with which a corrupt layer refuses changes.
  Status Corruption() const;
  /// Ends a change of the environment, and aborts it if `status` is an error.
  Status AfterWrite(const Status& status);

  Status WriteRecords(std::span<const DurableRecord> records);
  Status WriteMutation(Lsn lsn, const Mutation& mutation);
  /// Returns the value that results from a MutationKind::kMax mutation.
  StatusOr<std::string> ResolveMax(Lsn lsn, const Mutation& mutation);

  bool HasRoom(Medium medium, uint64_t held_bytes, uint64_t more_bytes) const;
  /// Moves the layer between shared memory and disk if it cannot grow where it is.
  void MakeRoom(uint64_t more_bytes);
  /// Returns the location of the successor, or nullopt if the environment should be kept.
  std::optional<Medium> ChooseSuccessor() const;
  /// Copies about `entries` versions to the successor, which is created on `medium` if there is
  /// none yet. Returns true when the successor has taken over, or has been given up.
  bool MoveStep(Medium medium, size_t entries);
  StatusOr<bool> CopyToSuccessor(Medium medium, size_t entries);
  void DiscardSuccessor();
  StatusOr<std::unique_ptr<TrieWriter>> NewEnvironment(Medium medium);
  void Install(std::unique_ptr<TrieWriter> writer, Medium medium);
  /// Makes readers use the newest environment, and removes the one that they have used.
  void SwitchReaders(Progress::BaseChange base_change);

  RecentOptions options_;
  Progress progress_;
  SnapshotTable snapshots_;
  std::vector<WatchedFile> files_;  // The files `progress` and `snapshots`.
  BaseLookup base_lookup_;
  RetireHandler retire_handler_;

  std::unique_ptr<TrieWriter> writer_;
  Medium medium_ = Medium::kMemory;
  std::optional<Successor> successor_;
  bool move_failed_ = false;
  uint64_t environments_ = 0;    // The number of environments created so far.
  uint64_t approved_bytes_ = 0;  // The files can grow to this size without another check for space.
  VersionDigests digests_;
  std::atomic<uint64_t> applied_ = 0;
  std::atomic<uint64_t> covered_from_ = 0;
  std::atomic<size_t> bytes_ = 0;  // The size of the versions above covered_from().
  Lsn catalog_;
  bool trimming_ = false;  // True until the trim up to covered_from() is done.

  // The state that has been published to readers. It is ahead of applied() while they use an
  // inherited environment.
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
