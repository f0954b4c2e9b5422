#include "storage/copy/transfer/base_image.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/write_ring.h"
#include "core/base/mutex.h"
#include "storage/copy/group/free_pages.h"
#include "storage/copy/split/group_changes.h"
#include "storage/lmdb/lmdb_metas.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kImagePageBytes = 4096;
constexpr uint64_t kMetaPages = 2;
// Shorter gaps of free pages are sent too, which is cheaper than starting another run.
constexpr uint64_t kGapPages = 16;
constexpr size_t kMaxPiecesInFlight = 16;
constexpr size_t kCopyingThreads = 2;
constexpr size_t kCopyChunkBytes = 2 << 20;

}  // namespace

StatusOr<std::unique_ptr<BaseImage>> BaseImage::Of(const BaseStore& base) {
  auto image = std::make_unique<BaseImage>();
  ASSIGN_OR_RETURN(image->base_, base.Export());
  for (size_t i = 0; i < image->base_->map().size(); ++i) {
    const LmdbReadTxn& txn = image->base_->txn(i);
    ASSIGN_OR_RETURN(std::string metas, ReadLmdbMetasAsOf(txn.env(), txn.id()));
    image->metas_.push_back(std::move(metas));
  }
  return image;
}

/// The first piece holds the group map and the pending splits and merges.
StatusOr<std::string_view> BaseImage::NextPiece(size_t bytes) {
  piece_.Clear();
  if (!std::exchange(map_sent_, true)) {
    std::string map;
    PutLengthPrefixed(&map, base_->map().Encode());
    PutLengthPrefixed(&map, EncodeGroupChanges(base_->group_changes()));
    piece_.Append(map);
    return SealPiece();
  }
  if (group_ == metas_.size()) return std::string_view();
  std::string id;
  PutFixed(&id, base_->map().group(group_).id.value());
  piece_.Append(id);
  if (page_ == 0) RETURN_IF_ERROR(BeginGroup());
  while (page_ < pages_ && piece_.size() < bytes) {
    const Run run = NextRun((bytes - piece_.size()) / kImagePageBytes + 1);
    if (run.pages == 0) continue;
    std::string head;
    PutFixed(&head, run.first);
    PutFixed(&head, static_cast<uint32_t>(run.pages));
    piece_.Append(head);
    RETURN_IF_ERROR(ReadRun(run, &piece_));
  }
  if (page_ >= pages_) {
    EndGroup();
  } else {
    // Prefetch the next piece, so that the next request does not wait for the disk.
    const LmdbEnv& env = base_->txn(group_).env();
    (void)::posix_fadvise(env.layers().Locate(page_, env.file()).file,
                          static_cast<off_t>(page_ * kImagePageBytes), static_cast<off_t>(bytes),
                          POSIX_FADV_WILLNEED);
  }
  return SealPiece();
}

std::optional<GroupId> BaseImage::group() const {
  if (group_ == metas_.size()) return std::nullopt;
  return base_->map().group(group_).id;
}

StatusOr<uint64_t> BaseImage::NextPages(size_t bytes, AlignedBuffer* to) {
  to->Clear();
  if (page_ == 0) RETURN_IF_ERROR(BeginGroup());
  Run run;
  while (page_ < pages_ && run.pages == 0) run = NextRun(bytes / kImagePageBytes + 1);
  if (run.pages == 0) {
    EndGroup();
  } else {
    RETURN_IF_ERROR(ReadRun(run, to));
  }
  return run.first * kImagePageBytes;
}

Status BaseImage::BeginGroup() {
  pages_ = PageCountFromLmdbMetas(metas_[group_]);
  ASSIGN_OR_RETURN(free_, FreePagesOf(base_->txn(group_), pages_));
  return OkStatus();
}

void BaseImage::EndGroup() {
  base_->txn(group_++).Release();
  page_ = 0;
}

/// Returns the next run of pages that are in use.
BaseImage::Run BaseImage::NextRun(uint64_t pages_max) {
  if (page_ == 0) {
    page_ = kMetaPages;
    return {0, kMetaPages};
  }
  while (page_ < pages_ && free_[page_]) ++page_;
  const uint64_t first = page_, limit = std::min(pages_, page_ + pages_max);
  for (uint64_t at = page_; at < limit && at < page_ + kGapPages; ++at) {
    if (!free_[at]) page_ = at + 1;
  }
  return {first, page_ - first};
}

Status BaseImage::ReadRun(const Run& run, AlignedBuffer* to) {
  if (run.first == 0) {
    to->Append(metas_[group_]);
    return OkStatus();
  }
  const size_t before = to->size();
  to->Resize(before + run.pages * kImagePageBytes);
  return base_->txn(group_).env().ReadPages(run.first, run.pages, to->data() + before);
}

std::string_view BaseImage::SealPiece() {
  std::string checksum;
  PutFixed(&checksum, Checksum64(piece_.view()));
  piece_.Append(checksum);
  return piece_.view();
}

StatusOr<std::unique_ptr<BaseImport>> BaseImport::Begin(const BaseOptions& options, Lsn lsn) {
  auto import = std::make_unique<BaseImport>();
  import->options_ = options;
  import->directory_ = BaseStore::ImportDirectory(options.directory);
  import->lsn_ = lsn;
  RETURN_IF_ERROR(BaseStore::Wipe(options.directory));
  RETURN_IF_ERROR(BaseStore::Wipe(import->directory_));
  if (::mkdir(import->directory_.c_str(), 0700) != 0)
    return ErrnoStatus(errno, "create " + import->directory_);
  return import;
}

Status BaseImport::Add(std::string_view piece) {
  if (piece.size() < sizeof(uint64_t))
    return Corrupt("base store image: piece is too short ({} bytes)", piece.size());
  const std::string_view body = piece.substr(0, piece.size() - sizeof(uint64_t));
  if (LoadFixed<uint64_t>(body.data() + body.size()) != Checksum64(body))
    return Corrupt("base store image: checksum mismatch in a piece");
  ByteReader reader(body);
  if (map_.size() == 0) return SetMap(reader);
  RETURN_IF_ERROR(GoToGroup(GroupId(reader.Fixed<uint64_t>())));
  return WriteRuns(reader);
}

/// Copies pages on several threads, so that one can read while another waits for the disk.
struct BaseImport::CopyJob {
  BaseImage& image;
  const int file;
  size_t bytes ABSL_GUARDED_BY(mutex);  // The bytes that remain to be copied.
  Mutex mutex = {};
  Status status ABSL_GUARDED_BY(mutex) = {};

  void Run() {
    AlignedBuffer pages;
    for (;;) {
      uint64_t offset = 0;
      {
        MutexLock lock(mutex);
        if (bytes == 0 || !status.ok()) return;
        const auto next = image.NextPages(std::min(kCopyChunkBytes, bytes), &pages);
        status = next.status();
        const bool group_ends = pages.size() == 0;
        bytes = group_ends ? 0 : bytes - std::min(bytes, pages.size());
        if (group_ends || !next.ok()) return;
        offset = *next;
      }
      const Status written = WriteFully(file, offset, pages.view());
      MutexLock lock(mutex);
      status.Update(written);
    }
  }
};

StatusOr<bool> BaseImport::Copy(BaseImage& image, size_t bytes, BackgroundWorker& worker) {
  local_copy_ = true;
  if (map_.size() == 0) RETURN_IF_ERROR(SetMap(image.base().map(), image.base().group_changes()));
  const auto group = image.group();
  if (!group.has_value()) return false;
  RETURN_IF_ERROR(GoToGroup(*group));
  CopyJob copying{image, file_.get(), bytes};
  const size_t threads = bytes > kCopyChunkBytes ? kCopyingThreads : 1;
  worker.RunParts(threads, [&](size_t) { copying.Run(); });
  MutexLock lock(copying.mutex);
  RETURN_IF_ERROR(WithContext(copying.status, directory_));
  return true;
}

Status BaseImport::GoToGroup(GroupId id) {
  if (groups_begun_ < map_.size() && id == map_.group(groups_begun_).id) {
    if (groups_begun_ > 0) RETURN_IF_ERROR(FinishGroup());
    RETURN_IF_ERROR(BeginGroup(id));
  }
  if (groups_begun_ == 0 || id != map_.group(groups_begun_ - 1).id)
    return Corrupt("base store image: group {} is out of order", id);
  return OkStatus();
}

Status BaseImport::SetMap(ByteReader& reader) {
  const std::string_view map = reader.LengthPrefixed();
  const std::string_view changes = reader.LengthPrefixed();
  if (!reader.ok()) return Corrupt("base store image: the group map is corrupt");
  ASSIGN_OR_RETURN(const auto group_changes, DecodeGroupChanges(changes));
  ASSIGN_OR_RETURN(const GroupMap decoded, GroupMap::Decode(map));
  return SetMap(decoded, group_changes);
}

Status BaseImport::SetMap(const GroupMap& map, const std::vector<GroupChange>& changes) {
  map_ = map;
  return StoreGroupChanges(directory_, changes);
}

Status BaseImport::BeginGroup(GroupId id) {
  const std::string directory = GroupDirectory(directory_, id), path = directory + "/data.mdb";
  if (::mkdir(directory.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + directory);
  constexpr int kFlags = O_CREAT | O_RDWR | O_CLOEXEC;
  if (local_copy_) file_.Reset(::open(path.c_str(), kFlags | O_DIRECT, 0600));
  // Not every file system supports O_DIRECT.
  if (!file_.valid()) file_.Reset(::open(path.c_str(), kFlags, 0600));
  if (!file_.valid()) return ErrnoStatus(errno, "create " + path);
  in_flight_.clear();
  ++groups_begun_;
  return OkStatus();
}

Status BaseImport::WriteRuns(ByteReader& reader) {
  const uint64_t pages_max = options_.map_bytes / kImagePageBytes;
  Range written;
  while (!reader.empty()) {
    const auto first = reader.Fixed<uint64_t>();
    const uint64_t pages = reader.Fixed<uint32_t>();
    const std::string_view bytes = reader.Bytes(pages * kImagePageBytes);
    if (!reader.ok() || first > pages_max || pages > pages_max - first)
      return Corrupt("base store image: a piece is corrupt");
    const uint64_t at = first * kImagePageBytes;
    RETURN_IF_ERROR(WithContext(WriteFully(file_.get(), at, bytes), directory_));
    if (written.empty()) written.from = at;
    written.to = std::max(written.to, at + bytes.size());
  }
  return StartWriteback(written);
}

/// Starts to write a range back to disk. The number of pieces in flight is enough to keep the disk
/// busy, but bounded, so that other writers do not wait in a long queue and the final sync is
/// short.
Status BaseImport::StartWriteback(const Range& written) {
  const auto sync = [&](const Range& range, unsigned how) {
    const auto from = static_cast<off_t>(range.from);
    const auto bytes = static_cast<off_t>(range.to - range.from);
    if (range.empty() || ::sync_file_range(file_.get(), from, bytes, how) == 0) return OkStatus();
    return ErrnoStatus(errno, "write " + directory_);
  };
  RETURN_IF_ERROR(sync(written, SYNC_FILE_RANGE_WRITE));
  in_flight_.push_back(written);
  if (in_flight_.size() <= kMaxPiecesInFlight) return OkStatus();
  const Range oldest = in_flight_.front();
  in_flight_.pop_front();
  return sync(oldest, SYNC_FILE_RANGE_WAIT_BEFORE);
}

/// Verifies and syncs the group, so that corruption in the source does not spread to a second copy.
/// Verification runs while the last pages are still being written back.
Status BaseImport::FinishGroup() {
  const GroupId id = map_.group(groups_begun_ - 1).id;
  const std::string directory = GroupDirectory(directory_, id);
  ASSIGN_OR_RETURN(const auto group,
                   BaseGroup::Open(directory, id, options_.volume, options_.map_bytes));
  if (group->applied() != lsn_)
    return Corrupt("base store image: group {} is at LSN {}, expected LSN {}", id, group->applied(),
                   lsn_);
  if (!local_copy_) RETURN_IF_ERROR(group->Verify());
  if (::fdatasync(file_.get()) != 0) return ErrnoStatus(errno, "sync " + directory);
  file_.Reset();
  RETURN_IF_ERROR(SyncDirectory(directory));
  return group->RaiseFloor(lsn_);  // Its history was retained for the snapshots of the source.
}

StatusOr<std::unique_ptr<BaseStore>> BaseImport::Finish() {
  if (groups_begun_ == 0 || groups_begun_ < map_.size())
    return Corrupt("base store image: incomplete, ends after {} of {} groups", groups_begun_,
                   map_.size());
  RETURN_IF_ERROR(FinishGroup());
  // This also makes the names of the group directories durable.
  RETURN_IF_ERROR(map_.Store(directory_));
  if (::rename(directory_.c_str(), options_.directory.c_str()) != 0)
    return ErrnoStatus(errno, "rename " + directory_);
  RETURN_IF_ERROR(SyncDirectory(std::filesystem::path(directory_).parent_path().string()));
  return BaseStore::Open(options_);
}

}  // namespace sixfold::storage
