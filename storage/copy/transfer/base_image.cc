#include "storage/copy/transfer/base_image.h"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>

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
  ASSIGN_OR_RETURN(image->base_, base.Export(/*with_metas=*/true));
  return image;
}

/// The first piece holds the group map, the pending splits and merges, and the LSN.
StatusOr<std::string_view> BaseImage::NextPiece(size_t bytes) {
  piece_.Clear();
  if (!std::exchange(map_sent_, true)) {
    std::string map;
    PutLengthPrefixed(&map, base_->map().Encode());
    PutLengthPrefixed(&map, EncodeGroupChanges(base_->group_changes()));
    PutFixed(&map, lsn().value());
    piece_.Append(map);
    return SealPiece();
  }
  if (group_ == base_->map().size()) return std::string_view();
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
    const LmdbEnv& env = snapshot_->txn->env();
    (void)::posix_fadvise(env.layers().Locate(page_, env.file()).file,
                          static_cast<off_t>(page_ * kImagePageBytes), static_cast<off_t>(bytes),
                          POSIX_FADV_WILLNEED);
  }
  return SealPiece();
}

std::optional<GroupId> BaseImage::group() const {
  if (group_ == base_->map().size()) return std::nullopt;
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
  ASSIGN_OR_RETURN(snapshot_, base_->Group(group_));
  pages_ = PageCountFromLmdbMetas(snapshot_->metas);
  ASSIGN_OR_RETURN(free_, FreePagesOf(*snapshot_->txn, pages_));
  return OkStatus();
}

void BaseImage::EndGroup() {
  snapshot_.reset();
  base_->Release(group_++);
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
    to->Append(snapshot_->metas);
    return OkStatus();
  }
  const size_t before = to->size();
  to->Resize(before + run.pages * kImagePageBytes);
  return snapshot_->txn->env().ReadPages(run.first, run.pages, to->data() + before);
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
  import->lsn_ = lsn;
  ASSIGN_OR_RETURN(import->staged_, StagedBase::Begin(options));
  return import;
}

Status BaseImport::Add(std::string_view piece) {
  if (piece.size() < sizeof(uint64_t))
    return Corrupt("base store image: piece is too short ({} bytes)", piece.size());
  const std::string_view body = piece.substr(0, piece.size() - sizeof(uint64_t));
  if (LoadFixed<uint64_t>(body.data() + body.size()) != Checksum64(body))
    return Corrupt("base store image: checksum mismatch in a piece");
  ByteReader reader(body);
  if (manifest_.map.size() == 0) return SetMap(reader);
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
  if (manifest_.map.size() == 0) {
    manifest_.map = image.base().map();
    manifest_.changes = image.base().group_changes();
    allows_older_groups_ = image.lsn() == lsn_;
  }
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
  const GroupMap& map = manifest_.map;
  if (manifest_.groups.size() < map.size() && id == map.group(manifest_.groups.size()).id) {
    if (!manifest_.groups.empty()) RETURN_IF_ERROR(FinishGroup());
    RETURN_IF_ERROR(BeginGroup(id));
  }
  if (manifest_.groups.empty() || id != map.group(manifest_.groups.size() - 1).id)
    return Corrupt("base store image: group {} is out of order", id);
  return OkStatus();
}

Status BaseImport::SetMap(ByteReader& reader) {
  const std::string_view map = reader.LengthPrefixed();
  const std::string_view changes = reader.LengthPrefixed();
  allows_older_groups_ = !reader.empty() && Lsn(reader.Fixed<uint64_t>()) == lsn_;
  if (!reader.ok()) return Corrupt("base store image: the group map is corrupt");
  ASSIGN_OR_RETURN(manifest_.changes, DecodeGroupChanges(changes));
  ASSIGN_OR_RETURN(manifest_.map, GroupMap::Decode(map));
  return OkStatus();
}

Status BaseImport::BeginGroup(GroupId id) {
  const GroupEntry entry{.mount = PlaceGroup(usage_, options_.mounts, 0)};
  ASSIGN_OR_RETURN(directory_, staged_->MakeGroupDirectory(id, entry));
  const std::string path = directory_ + "/data.mdb";
  constexpr int kFlags = O_CREAT | O_RDWR | O_CLOEXEC;
  if (local_copy_) file_.Reset(::open(path.c_str(), kFlags | O_DIRECT, 0600));
  // Not every file system supports O_DIRECT.
  if (!file_.valid()) file_.Reset(::open(path.c_str(), kFlags, 0600));
  if (!file_.valid()) return ErrnoStatus(errno, "create " + path);
  in_flight_.clear();
  manifest_.groups.push_back(entry);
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
  const GroupRange& range = manifest_.map.group(manifest_.groups.size() - 1);
  ASSIGN_OR_RETURN(const auto group,
                   BaseGroup::Open(directory_, range.id, options_.volume, options_.map_bytes));
  if (allows_older_groups_ ? group->applied() > lsn_ : group->applied() != lsn_)
    return Corrupt("base store image: group {} is at LSN {}, expected LSN {}", range.id,
                   group->applied(), lsn_);
  if (!local_copy_) RETURN_IF_ERROR(group->Verify());
  if (::fdatasync(file_.get()) != 0) return ErrnoStatus(errno, "sync " + directory_);
  file_.Reset();
  RETURN_IF_ERROR(SyncDirectory(directory_));
  group->SetMapPosition(manifest_.map.changes(), range.end);
  RETURN_IF_ERROR(group->AdvanceTo(lsn_));
  // Its history was retained for the snapshots of the source.
  RETURN_IF_ERROR(group->RaiseFloor(lsn_));
  RETURN_IF_ERROR(group->CheckForRowsBeyondEnd());
  GroupEntry& entry = manifest_.groups.back();
  RETURN_IF_ERROR(DescribeGroup(*group, &entry));
  ++usage_[entry.mount].groups;
  usage_[entry.mount].bytes += entry.bytes;
  return OkStatus();
}

StatusOr<std::unique_ptr<BaseStore>> BaseImport::Finish() {
  if (manifest_.groups.empty() || manifest_.groups.size() < manifest_.map.size())
    return Corrupt("base store image: incomplete, ends after {} of {} groups",
                   manifest_.groups.size(), manifest_.map.size());
  RETURN_IF_ERROR(FinishGroup());
  manifest_.clean_through = lsn_;
  RETURN_IF_ERROR(staged_->Publish(manifest_));
  return BaseStore::Open(options_);
}

}  // namespace sixfold::storage
