#include "storage/backup/upload/space_limited_store.h"

#include <algorithm>

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

uint64_t SpaceLimitedStore::limit_bytes() const { return LimitWith(0); }

uint64_t SpaceLimitedStore::LimitWith(uint64_t overdraft_bytes) const {
  if (options_.limit_bytes == 0) return UINT64_MAX;
  const uint64_t limit = options_.limit_bytes + std::min(overdraft_bytes, options_.limit_bytes);
  if (options_.available_bytes == nullptr) return limit;
  return std::min(limit, used_bytes() + options_.available_bytes());
}

Status SpaceLimitedStore::Put(const std::string& name, std::string_view bytes) {
  if (name.starts_with(kHeadsPrefix)) return store_.Put(name, bytes);
  if (const uint64_t limit = LimitWith(overdraft_bytes_); used_bytes() + bytes.size() > limit) {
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
