#include "storage/backup/upload/head_ownership.h"

#include "core/base/sim_hooks.h"
#include "storage/backup/catalog/recovery_points.h"

namespace sixfold::storage::backup {

namespace {

/// Returns the head of the volume's newest timeline. That may be `own`, even if it is not listed
/// yet.
StatusOr<std::optional<Head>> LoadNewestHead(ObjectStore& store, const TimelineId& own) {
  ASSIGN_OR_RETURN(const auto timelines, ListTimelines(store, VolumePath(own.cluster, own.volume)));
  if (timelines.empty() || timelines.back() < own) {
    ASSIGN_OR_RETURN(auto head, LoadHead(store, own));
    if (head || timelines.empty()) return head;
  }
  return LoadHead(store, timelines.back());
}

}  // namespace

Status CheckWriteWindow(const Clock& clock, const BackupOptions& options, uint64_t read_ms) {
  const uint64_t elapsed_ms = clock.MonotonicMillis() - read_ms;
  if (elapsed_ms <= options.write_window_ms) return OkStatus();
  return Unavailable("reading the head of the backup took {} ms, which is too long", elapsed_ms);
}

Status CheckOwnership(ObjectStore& store, const Clock& clock, const BackupOptions& options,
                      const Head& own) {
  if (SIM_BROKEN(kOwnershipIgnored)) return OkStatus();
  const uint64_t read_ms = clock.MonotonicMillis();
  ASSIGN_OR_RETURN(const auto newest, LoadNewestHead(store, own.timeline));
  // A damaged head has no uploader, and must be replaced.
  if (newest && newest->uploader != 0 && newest->uploader != own.uploader)
    return Aborted("another process is writing the backup in {}", store.url());
  return CheckWriteWindow(clock, options, read_ms);
}

}  // namespace sixfold::storage::backup
