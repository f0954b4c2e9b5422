#include "storage/backup/upload/space_limited_store.h"

#include <algorithm>

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kExportReserveDivisor = 4;

int64_t RoomOn(const BackupDisk& disk, uint64_t used_bytes) {
  const auto reserve = static_cast<int64_t>(disk.reserve_bytes);
  const int64_t room = static_cast<int64_t>(disk.free_bytes) - reserve;
  if (disk.share_bytes == UINT64_MAX) return room;
  const int64_t within_share =
      static_cast<int64_t>(disk.share_bytes) - static_cast<int64_t>(used_bytes);
  return std::clamp(within_share, room - reserve, room);
}

}  // namespace

LocationSpace SpaceLimitedStore::MeasureSpace() {
  const uint64_t used = used_bytes();
  const auto disk = options_.measure_disk != nullptr ? options_.measure_disk() : std::nullopt;
  limit_bytes_ =
      disk ? static_cast<int64_t>(used) + RoomOn(*disk, used) : LocationSpace::kUnlimitedRoom;
  share_bytes_ = disk.value_or(BackupDisk()).share_bytes;
  return last_space();
}

LocationSpace SpaceLimitedStore::last_space() const {
  const uint64_t used = used_bytes();
  return {used, limit_bytes_ - static_cast<int64_t>(used), used > share_bytes_};
}

Status SpaceLimitedStore::Put(const std::string& name, std::string_view bytes) {
  const bool is_log = LogName::Parse(NameInTimeline(name)).has_value();
  if (!is_log && !ChunkName::Parse(NameInTimeline(name))) return store_.Put(name, bytes);
  const LocationSpace space = MeasureSpace();
  const uint64_t limit = space.limit_bytes();
  const uint64_t kept = space.used_bytes - std::min(space.used_bytes, releasable_bytes_.load());
  const LogLimit rule = is_log ? log_limit_.load() : LogLimit::kAllRoom;
  const bool refused = rule == LogLimit::kFirstObject
                           ? space.room_bytes < 0
                           : space.used_bytes + bytes.size() > limit ||
                                 (rule == LogLimit::kLeaveExportReserve &&
                                  kept + bytes.size() > limit - limit / kExportReserveDivisor);
  (is_log ? refused_log_bytes_ : refused_chunk_bytes_) = refused ? bytes.size() : 0;
  if (refused) {
    return ResourceExhausted(
        "the disk of {} has room for a backup of only {} MiB. Free disk space, delete snapshots, "
        "or set backup.url to another location",
        url(), limit >> 20);
  }
  RETURN_IF_ERROR(store_.Put(name, bytes));
  written_bytes_ += bytes.size();
  return OkStatus();
}

}  // namespace sixfold::storage::backup
