// Transfers a base store to another copy as an image: the raw pages of its groups' files
// (docs/internals/formats/base.md, "Image"). No row has to be inserted through LMDB.
//
// An import is written to a separate directory, and becomes the base store only when it is
// complete, verified and durable. A crash leaves that directory behind, and BaseStore removes it
// later.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/aligned_buffer.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "storage/copy/base_store.h"
#include "storage/copy/manifest/staged_base.h"

namespace sixfold {
class ByteReader;
}

namespace sixfold::storage {

/// Reads the image of a base store at one LSN while checkpoints continue. It holds read
/// transactions, so it should be destroyed as soon as the transfer ends. One thread at a time.
class BaseImage {
 public:
  /// Takes an image of `base`. Returns Unavailable if a checkpoint is in progress.
  static StatusOr<std::unique_ptr<BaseImage>> Of(const BaseStore& base);
  Lsn lsn() const { return base_->lsn(); }
  const BaseExport& base() const { return *base_; }
  /// Returns the next piece of the image, of about `bytes`, or an empty view at the end. The view
  /// is valid until the next call.
  StatusOr<std::string_view> NextPiece(size_t bytes);

  // The next two functions replace NextPiece() for a transfer within this host.

  /// Returns the group whose pages come next, or nullopt at the end of the image.
  std::optional<GroupId> group() const;
  /// Reads the next run of adjacent pages, of at most about `bytes`, into `*to`. Returns its byte
  /// offset in the group's file. Leaves `*to` empty at the end of the group.
  StatusOr<uint64_t> NextPages(size_t bytes, AlignedBuffer* to);

 private:
  /// A range of adjacent pages in a group's file.
  struct Run {
    uint64_t first = 0;
    uint64_t pages = 0;
  };

  Status BeginGroup();
  void EndGroup();
  Run NextRun(uint64_t pages_max);
  Status ReadRun(const Run& run, AlignedBuffer* to);
  /// Appends the checksum to `piece_`, and returns the complete piece.
  std::string_view SealPiece();

  std::unique_ptr<BaseExport> base_;
  std::shared_ptr<GroupSnapshot> snapshot_;  // The group that is being read.
  bool map_sent_ = false;
  size_t group_ = 0;
  uint64_t page_ = 0;  // The next page of `group_`.
  /// The number of pages of `group_`.
  uint64_t pages_ = 0;
  /// For each page of `group_`, true if it is free.
  std::vector<bool> free_;
  AlignedBuffer piece_;
};

/// Builds a base store from an image.
class BaseImport {
 public:
  /// Starts to import an image taken at `lsn`. Deletes the existing base store in
  /// `options.directory`.
  static StatusOr<std::unique_ptr<BaseImport>> Begin(const BaseOptions& options, Lsn lsn);
  /// Writes the next piece from BaseImage::NextPiece(). Returns DataLoss if the piece is corrupt,
  /// or if it starts a new group and the previous group fails verification.
  Status Add(std::string_view piece);
  /// Copies about `bytes` from an image on this host. Returns false if nothing was left. The pages
  /// bypass the page cache and are not read back, so the caller must verify the source with
  /// BaseExport::Check(). Must run as a job of `worker`.
  StatusOr<bool> Copy(BaseImage& image, size_t bytes, BackgroundWorker& worker);
  /// Makes the import durable, renames it into place and opens it. Returns DataLoss if the image is
  /// incomplete or corrupt.
  StatusOr<std::unique_ptr<BaseStore>> Finish();

 private:
  struct Range {
    uint64_t from = 0;
    uint64_t to = 0;
    bool empty() const { return to == from; }
  };

  Status SetMap(ByteReader& reader);
  struct CopyJob;
  Status GoToGroup(GroupId id);
  Status BeginGroup(GroupId id);
  Status WriteRuns(ByteReader& reader);
  Status StartWriteback(const Range& written);
  Status FinishGroup();

  BaseOptions options_;
  std::optional<StagedBase> staged_;
  Lsn lsn_;
  /// Has an entry for each group that has been started. The last one is being written.
  Manifest manifest_;
  UsageByMount usage_;     // The groups that are complete.
  std::string directory_;  // The directory of the group that is being written.
  /// True if a group may be older than the image. Older releases wrote every group.
  bool allows_older_groups_ = false;
  bool local_copy_ = false;  // True if the source is on this host.
  UniqueFd file_;
  std::deque<Range> in_flight_;  // The ranges that are being written back to disk.
};

}  // namespace sixfold::storage
