#include "storage/backup/upload/space_limited_store.h"

#include <algorithm>
#include <cstring>

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kExportReserveDivisor = 4;

bool IsLogObjectName(std::string_view name) {
  if (!name.starts_with(kVolumesPrefix)) return false;
  const auto timeline = TimelineId::Parse(name.substr(std::strlen(kVolumesPrefix)));
  return timeline && name.starts_with(timeline->prefix()) &&
         LogName::Parse(name.substr(timeline->prefix().size()));
}

}  // namespace

uint64_t SpaceLimitedStore::limit_bytes() const {
  if (options_.limit_bytes == 0) return UINT64_MAX;
  if (options_.available_bytes == nullptr) return options_.limit_bytes;
  return std::min(options_.limit_bytes, used_bytes() + options_.available_bytes());
}

Status SpaceLimitedStore::Put(const std::string& name, std::string_view bytes) {
  if (name.starts_with(kHeadsPrefix)) return store_.Put(name, bytes);
  const bool is_log = IsLogObjectName(name);
  const uint64_t limit = limit_bytes();
  const uint64_t reserved = is_log && reserves_ ? limit / kExportReserveDivisor : 0;
  const bool refused = used_bytes() + bytes.size() > limit - reserved;
  if (is_log) {
    refuses_log_ = refused;
    exhausted_ = refused && reserved == 0 && limit == options_.limit_bytes;
  }
  if (refused) {
    return ResourceExhausted(
        "{} has reached its limit of {} MiB. Delete snapshots, free disk space, raise "
        "backup.max_disk_percent, or set backup.url to another location",
        url(), limit >> 20);
  }
  RETURN_IF_ERROR(store_.Put(name, bytes));
  written_bytes_ += bytes.size();
  return OkStatus();
}

}  // namespace sixfold::storage::backup
