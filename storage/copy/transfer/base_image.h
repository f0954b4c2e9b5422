// A base on its way to another copy, as the pages of its groups' files (docs/formats/base.md,
// "Image"): no row has to go through LMDB.
//
// What is being written is nobody's base before it is whole, checked and durable: it lies beside
// the place of the base, and a crash leaves a directory that is removed some time.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/aligned_buffer.h"
#include "core/base/disk/unique_fd.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/status.h"
#include "storage/copy/base_store.h"

namespace sixfold {
class ByteReader;
}

namespace sixfold::storage {

/// Reads a base out as of one LSN, while drains go on. Holds read transactions: keep it no longer
/// than the transfer takes. One thread at a time.
class BaseImage {
 public:
  /// Unavailable while a drain is under way.
  static StatusOr<std::unique_ptr<BaseImage>> Of(const BaseStore& base);
  Lsn lsn() const { return base_->lsn(); }
  const BaseExport& base() const { return *base_; }
  /// About `bytes` of it, good until the next call; "" at the end.
  StatusOr<std::string_view> NextPiece(size_t bytes);

  // The same for whoever copies it on this host.
  /// Whose pages come next; none: that was all.
  std::optional<GroupId> group() const;
  /// The next ones that lie side by side in the group's file, about `bytes` at most, and their
  /// offset there; none at its end.
  StatusOr<uint64_t> NextPages(size_t bytes, AlignedBuffer* to);

 private:
  struct Run {
    uint64_t first = 0;
    uint64_t pages = 0;
  };

  Status BeginGroup();
  void EndGroup();
  Run NextRun(uint64_t pages_max);
  Status ReadRun(const Run& run, AlignedBuffer* to);
  std::string_view Sealed();

  std::unique_ptr<BaseExport> base_;
  std::vector<std::string> metas_;  // of each group: its first pages
  bool map_given_ = false;
  size_t group_ = 0;
  uint64_t page_ = 0;  // of group_, the next one
  uint64_t pages_ = 0;
  std::vector<bool> free_;
  AlignedBuffer piece_;
};

/// Builds a base out of such pieces, or pages.
class BaseImport {
 public:
  /// Wipes what is in the directory.
  static StatusOr<std::unique_ptr<BaseImport>> Begin(const BaseOptions& options, Lsn lsn);
  /// DataLoss where the piece, or the group that it completes, is not sound.
  Status Add(std::string_view piece);
  /// About `bytes` from a base on this host; false: there was no more. They go past the system's
  /// cache, and nobody reads them again: that the image is sound says BaseExport::Check(). A job
  /// of `worker`.
  StatusOr<bool> Copy(BaseImage& image, size_t bytes, BackgroundWorker& worker);
  /// The base in its place, at the image's LSN, durable.
  StatusOr<std::unique_ptr<BaseStore>> Finish();

 private:
  struct Range {
    uint64_t from = 0;
    uint64_t to = 0;
    bool empty() const { return to == from; }
  };

  Status TakeMap(ByteReader& reader);
  Status TakeMap(const GroupMap& map, const std::vector<GroupChange>& changes);
  struct Copying;
  Status GoToGroup(GroupId id);
  Status BeginGroup(GroupId id);
  Status WriteRuns(ByteReader& reader);
  Status SendToDisk(const Range& written);
  Status FinishGroup();

  BaseOptions options_;
  std::string directory_;  // where it is until it is whole
  Lsn lsn_;
  GroupMap map_;
  size_t begun_ = 0;     // so many of its groups; the last one's pages are coming
  bool copies_ = false;  // from a base on this host
  UniqueFd file_;
  std::deque<Range> on_their_way_;  // to the disk
};

}  // namespace sixfold::storage
