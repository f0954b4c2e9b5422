// Defines how one environment (recent_env.h) of the recent layer is written, whatever its format. A
// writer adds row versions, discards old ones, and copies the remaining ones to another
// environment. It knows nothing about readers.
//
// Versions are added between Begin() and Commit(). After an error the caller calls Abort(). An
// error other than ResourceExhausted marks the environment as corrupt. Only the storage daemon's
// home thread (the thread of the event loop) may use a writer.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/recent/env/recent_env.h"
#include "storage/recent/env/version_digests.h"

namespace sixfold::storage {

class RecentWriter {
 public:
  /// The progress of CopyTo().
  struct CopyPosition {
    uint64_t copied = 0;    // The source's offset of the next version, or 0 before the first step.
    uint64_t seen_end = 0;  // The end of the source's versions at the previous step.
  };

  virtual ~RecentWriter() = default;

  /// Begins to add versions whose mutations take about `log_bytes` in the log.
  virtual Status Begin(size_t log_bytes) = 0;
  /// Stores a version. The versions of a key arrive by ascending LSN, but may be repeated from any
  /// point. A version replaces one of the same key and LSN.
  virtual Status Put(std::string_view key, const RecentVersion& version) = 0;
  /// Returns the newest version of `key` below `lsn`. The view lives until the next change.
  virtual StatusOr<std::optional<RecentVersion>> NewestBefore(std::string_view key, Lsn lsn) = 0;
  /// Makes the versions since Begin() readable.
  virtual Status Commit() = 0;
  /// Gives up after an error. Any of the versions since Begin() may remain.
  virtual void Abort() = 0;
  /// Returns the changes to the digests that the versions stored since the last call have caused.
  virtual std::vector<DigestChange> TakeDigestChanges() = 0;

  // These are called outside Begin() and Commit().
  /// Discards the versions at or below `up_to`, and examines at most `entries` entries to do so.
  /// Returns false if it must be called again. Discarded versions may stay readable, but a version
  /// never outlives an older one of its key.
  virtual StatusOr<bool> Trim(Lsn up_to, size_t entries) = 0;
  /// Copies the versions above `above` to `target`, and returns true when that has all of them. A
  /// format that can copy in steps advances by about `entries` versions, and accepts new versions
  /// between the steps.
  virtual StatusOr<bool> CopyTo(RecentWriter& target, Lsn above, size_t entries,
                                CopyPosition* position) const = 0;
  /// Returns DataLoss if a file was deleted or replaced, or its header is not as it was committed.
  virtual Status Verify() const = 0;

  virtual std::shared_ptr<const RecentEnv> env() const = 0;
  /// Returns the number of the last commit.
  virtual uint64_t commits() const = 0;
  /// Returns the bytes that the versions take, without the discarded ones.
  virtual size_t live_bytes() const = 0;
  /// Returns the bytes that the files take.
  virtual size_t file_bytes() const = 0;
  /// Estimates by how much the files can grow for mutations that take `log_bytes` in the log.
  virtual size_t GrowthFor(size_t log_bytes) const = 0;
  /// Returns true if the files hold so much unused space that the versions should be copied to a
  /// new environment. `full_bytes` is the size limit of the layer.
  virtual bool IsWasteful(size_t full_bytes) const = 0;
};

}  // namespace sixfold::storage
