#include "storage/backup/upload/space_limited_store.h"

#include <algorithm>

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kExportReserveDivisor = 4;
constexpr uint64_t kReserveMarginDivisor = 8;
constexpr uint64_t kMaxReserveMarginBytes = 16 << 20;

int64_t MarginOn(const BackupDisk& disk) {
  return static_cast<int64_t>(
      std::min(disk.reserve_bytes / kReserveMarginDivisor, kMaxReserveMarginBytes));
}

int64_t RoomOn(const BackupDisk& disk, uint64_t used_bytes) {
  const auto reserve = static_cast<int64_t>(disk.reserve_bytes);
  const int64_t room = static_cast<int64_t>(disk.free_bytes) - reserve - MarginOn(disk);
  if (disk.share_bytes == UINT64_MAX) return room;
  const int64_t within_share =
      static_cast<int64_t>(disk.share_bytes) - static_cast<int64_t>(used_bytes);
  return std::clamp(within_share, room - reserve, room);
}

}  // namespace

void SpaceLimitedStore::SetMeasured(uint64_t bytes, uint64_t written) {
  const MutexLock lock(mutex_);
  offset_bytes_ = bytes - written;
  counts_deleted_ = false;
}

void SpaceLimitedStore::SetReleasable(uint64_t bytes) {
  const MutexLock lock(mutex_);
  kept_offset_bytes_ = offset_bytes_ - std::min(bytes, used_bytes());
}

LocationSpace SpaceLimitedStore::MeasureSpace() {
  const MutexLock lock(mutex_);
  return MeasureLocked();
}

LocationSpace SpaceLimitedStore::MeasureLocked() {
  const uint64_t used = used_bytes();
  const auto disk = options_.measure_disk != nullptr ? options_.measure_disk() : std::nullopt;
  const int64_t limit =
      disk ? static_cast<int64_t>(used) + RoomOn(*disk, used) : LocationSpace::kUnlimitedRoom;
  // A deleted object must not count both as used and as free.
  limit_bytes_ = counts_deleted_ ? std::min(limit, limit_bytes_.load()) : limit;
  share_bytes_ = disk.value_or(BackupDisk()).share_bytes;
  margin_bytes_ = MarginOn(disk.value_or(BackupDisk()));
  return last_space();
}

LocationSpace SpaceLimitedStore::last_space() const {
  const uint64_t used = used_bytes();
  return {used, limit_bytes_ - static_cast<int64_t>(used), used > share_bytes_, margin_bytes_};
}

Status SpaceLimitedStore::Admit(uint64_t bytes, bool is_log) {
  const MutexLock lock(mutex_);
  const LocationSpace space = MeasureLocked();
  const uint64_t limit = space.limit_bytes();
  const uint64_t kept = kept_offset_bytes_ + written_bytes_;
  const bool refused = space.used_bytes + writing_bytes_ + bytes > limit ||
                       (is_log && log_limit_ == LogLimit::kLeaveExportReserve &&
                        kept + bytes > limit - limit / kExportReserveDivisor);
  (is_log ? refused_log_bytes_ : refused_chunk_bytes_) = refused ? bytes : 0;
  if (refused) {
    return ResourceExhausted(
        "the disk of {} has room for a backup of only {} MiB. Free disk space, delete snapshots, "
        "or use another location",
        url(), limit >> 20);
  }
  writing_bytes_ += bytes;
  return OkStatus();
}

Status SpaceLimitedStore::Put(const std::string& name, std::string_view bytes) {
  const bool is_log = LogName::Parse(NameInTimeline(name)).has_value();
  if (!is_log && !ChunkName::Parse(NameInTimeline(name))) return store_.Put(name, bytes);
  RETURN_IF_ERROR(Admit(bytes.size(), is_log));
  Status stored = store_.Put(name, bytes);
  const MutexLock lock(mutex_);
  writing_bytes_ -= bytes.size();
  if (stored.ok()) written_bytes_ += bytes.size();
  return stored;
}

Status SpaceLimitedStore::Delete(const std::string& name) {
  MutexLock lock(mutex_);
  counts_deleted_ = true;
  lock.Unlock();
  return store_.Delete(name);
}

}  // namespace sixfold::storage::backup
