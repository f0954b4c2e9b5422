// BinaryLog is the part of the TransactionManager that owns the binary log: it turns the log on or
// off at a promotion, and rotates and purges its files. See README.md.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>

#include "core/base/mutex.h"
#include "core/engine/binlog/encode/row_events.h"
#include "core/engine/txn/binlog/binlog_sequencer.h"

namespace sixfold::txn {

class TransactionManager;

class BinaryLog {
 public:
  /// The settings that take effect when this instance becomes the writer.
  struct Activation {
    bool enabled = false;
    Uuid volume;  // The ID of the volume. It must not be nil if the log is enabled.
  };

  explicit BinaryLog(TransactionManager& manager) : manager_(manager) {}

  /// Sets the function that Open() asks whether the log is wanted. It receives a view of all
  /// commits. Without such a function, the log is off.
  void set_activation(std::function<Activation(storage::ReadView&)> activation);
  /// Applies max_binlog_size and binlog_row_metadata.
  void Configure(uint64_t max_file_bytes, binlog::RowMetadata metadata);
  /// Continues, starts or removes the log. Call it before `writer` accepts transactions. Throws
  /// SqlError if the log cannot be read, or cannot be removed although it is not wanted.
  void Open(storage::VolumeWriter& writer);

  /// Returns true if the transactions of this instance are logged.
  bool captures() const { return captures_.load(std::memory_order_acquire); }
  /// Makes a peer log its transactions if the coordinator does (see multi_writer/README.md).
  void FollowCoordinator(bool captures) { captures_.store(captures, std::memory_order_release); }
  binlog::RowMetadata row_metadata() const { return row_metadata_.load(); }
  /// Returns the trailer for commits with events, or null unless captures() is true.
  std::shared_ptr<storage::BatchTrailer> sequencer();
  const BinlogCounters& counters() const { return counters_; }

  /// Returns true if the cluster has a binary log. This also works on a reader, and does not wait.
  bool enabled() { return identity().has_value(); }
  /// Returns the server UUID and ID, or nullopt if the log is off. Does not wait.
  std::optional<BinlogIdentity> identity();
  /// Returns a view for a BinlogStore that includes the same commits as a new snapshot. Waits and
  /// throws as TransactionManager::FetchSnapshotLsn() and WaitApplied() do.
  std::unique_ptr<storage::ReadView> OpenLatest(const std::atomic<int>* killed = nullptr);
  /// Returns a view of the commits that are readable without waiting.
  std::unique_ptr<storage::ReadView> OpenApplied();

  /// Starts a new file and waits until that is durable. Throws SqlError if it fails.
  void Rotate();
  /// Removes the files whose number is less than `file`, but never the last one. Waits until that
  /// is durable, and throws SqlError if it fails.
  void PurgeBefore(uint64_t file);
  /// Forgets the GTIDs of a log that has been turned off, for RESET MASTER. Waits until that is
  /// durable, and throws SqlError if it fails.
  void ForgetClosedLog();
  /// Returns the number of the first file that was still being written at `time_us`.
  uint64_t FileAt(int64_t time_us);
  /// Starts to remove the oldest file if it was closed before `time_us`, without waiting for the
  /// outcome. Returns true if it did.
  bool StartPurgeOfOldest(int64_t time_us);

 private:
  void Start(storage::VolumeWriter& writer, BinlogHead head, const Uuid& volume);
  void Remove(storage::VolumeWriter& writer, const BinlogHead& head, uint64_t removed);
  /// Commits `request` together with the row that BinlogStore::LastRemovedNumber() reads.
  void RecordRemoval(storage::VolumeWriter& writer, storage::CommitRequest request,
                     uint64_t number);
  void CommitOrThrow(storage::VolumeWriter* writer, storage::CommitRequest request);

  TransactionManager& manager_;
  BinlogCounters counters_;
  std::atomic<bool> captures_{false};
  std::atomic<binlog::RowMetadata> row_metadata_{binlog::RowMetadata::kMinimal};
  Mutex mutex_;
  std::function<Activation(storage::ReadView&)> activation_ ABSL_GUARDED_BY(mutex_);
  std::optional<uint64_t> max_file_bytes_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<BinlogSequencer> sequencer_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
