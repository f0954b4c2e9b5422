// A CheckpointBatch is the input of one checkpoint: the row versions of a range of the durable log,
// grouped by key and in key order.
//
// A batch normally comes from the recent layer (recent_layer.h), which is already sorted, but it
// can also be built from log records. Groups are checkpointed in parallel, each with an iterator
// over its own key range.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/mutation.h"
#include "storage/log/record.h"

namespace sixfold::storage {

class RecentLayer;
struct DurableRecord;

/// One change to a row, with the LSN of its commit.
struct CheckpointVersion {
  Lsn lsn;
  MutationKind kind;
  std::string_view value;
};

/// A key prefix, such as that of a dropped table, whose rows all cease to exist at `lsn`.
struct DroppedPrefix {
  std::string prefix;
  Lsn lsn;
};

/// Iterates once over the keys of a batch in one key range.
class CheckpointKeyIterator {
 public:
  virtual ~CheckpointKeyIterator() = default;
  /// Stores the next key in `*key` and its versions in `*versions`, by ascending LSN and one for
  /// each commit. Returns false at the end. The views are valid until the next call.
  virtual StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) = 0;
};

/// The row versions, dropped prefixes and group changes that one checkpoint applies.
class CheckpointBatch {
 public:
  virtual ~CheckpointBatch() = default;
  /// Returns an iterator over the keys in [begin, end). An empty `end` means no upper bound. The
  /// bounds must not fall inside a bucket (see version_key.h). The iterator must not outlive the
  /// batch. Any thread.
  virtual StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                                std::string_view end) = 0;
  /// Returns the number of keys, or 0 if it is not known.
  virtual size_t key_count() const { return 0; }
  /// Returns the key prefixes that were dropped in the batch's range of the log.
  const std::vector<DroppedPrefix>& dropped() const { return dropped_; }
  void AddDropped(std::string_view prefix, Lsn lsn) {
    dropped_.push_back({std::string(prefix), lsn});
  }
  /// Returns the splits and merges in the batch's range of the log, by ascending LSN.
  const std::vector<GroupChange>& group_changes() const { return group_changes_; }
  void AddGroupChange(const GroupChange& change) { group_changes_.push_back(change); }

 private:
  std::vector<DroppedPrefix> dropped_;
  std::vector<GroupChange> group_changes_;
};

/// Returns a batch of the recent layer's versions with from < LSN <= to. Returns FailedPrecondition
/// if `from` is below recent.covered_from(). The recent layer does not store dropped prefixes, so
/// the caller adds them from the log.
///
/// The versions are verified (see verified_checkpoint_batch.h). On a mismatch, reading fails and
/// the layer is marked corrupt.
StatusOr<std::unique_ptr<CheckpointBatch>> CheckpointBatchFromRecent(RecentLayer& recent, Lsn from,
                                                                     Lsn to);

/// Returns the same versions without comparing them with the log, so they must not be stored.
/// `from` must not be below recent.covered_from().
std::unique_ptr<CheckpointBatch> UnverifiedBatchFromRecent(const RecentLayer& recent, Lsn from,
                                                           Lsn to);

/// A batch that is built from log records, which are added by ascending LSN. The bytes of the
/// records must outlive the batch.
class LogCheckpointBatch final : public CheckpointBatch {
 public:
  /// Adds the mutations of a record. Returns DataLoss if the record is malformed.
  Status Add(const DurableRecord& record);
  /// Adds the mutations and the dropped prefixes of a record. Returns DataLoss if the record is
  /// malformed.
  Status Add(Lsn lsn, const RecordView& record);
  size_t mutations() const { return entries_.size(); }

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override;

 private:
  struct Entry {
    std::string_view key;
    CheckpointVersion version;
  };
  class SortedKeyIterator;
  std::vector<Entry> entries_;
  /// The first call of Keys() sorts the entries. Nothing may be added after that.
  std::once_flag sorted_;
};

}  // namespace sixfold::storage
