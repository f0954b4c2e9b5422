#include "storage/backup/upload/backup_scrubber.h"

#include <algorithm>

#include "core/base/log.h"
#include "storage/backup/catalog/snapshot_store.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kFirstScrubDelayMs = 60'000;
constexpr uint64_t kScrubStepBytes = 4 << 20;
constexpr uint64_t kMinScrubbedObjectBytes = 64 << 10;  // This limits the rate of requests.

/// Reads an object, or the object that a damage mark refers to, and brings the mark up to date.
/// Returns true if the object is damaged. One that is missing may have expired, and is ignored.
StatusOr<bool> ScrubObject(ObjectStore& store, const std::string& listed) {
  const std::string marked = ObjectOfDamageMark(listed);
  const std::string& name = marked.empty() ? listed : marked;
  const StatusOr<std::string> stored = store.Get(name);
  if (absl::IsNotFound(stored.status())) return false;
  const Status intact = stored.ok() ? UnsealObject(name, *stored).status() : stored.status();
  if (intact.ok() && !marked.empty()) RETURN_IF_ERROR(store.Delete(listed));
  if (intact.ok()) return false;
  if (!absl::IsDataLoss(intact)) return intact;
  if (marked.empty()) {
    log::Warning("backup object {}/{} is damaged: {}", store.url(), name, MessageOf(intact));
    MarkDamaged(store, name);
  }
  return true;
}

/// Returns the first DataLoss error of the snapshots of `volume`, if there is one.
StatusOr<std::optional<Status>> FindDamagedSnapshot(ObjectStore& store, const Uuid& volume) {
  ASSIGN_OR_RETURN(const SnapshotListing listing, ListSnapshots(store, kSnapshotsPrefix));
  for (const Snapshot& snapshot : listing.snapshots) {
    if (snapshot.point.timeline.volume != volume) continue;
    const Status status = CheckSnapshotObjects(store, snapshot);
    if (!absl::IsDataLoss(status)) RETURN_IF_ERROR(status);
    // The snapshot may have been deleted meanwhile.
    if (!status.ok() && LoadSnapshot(store, snapshot.name).ok()) return std::optional(status);
  }
  return std::optional<Status>();
}

}  // namespace

BackupScrubber::BackupScrubber(const Clock& clock, Random& random, const BackupOptions& options,
                               ObjectStore& store, BackgroundWorker& worker)
    : clock_(clock),
      random_(random),
      options_(options),
      store_(store),
      finished_us_(options.previous_scrub_us),
      jobs_(worker) {
  const uint64_t interval_ms = options.scrub_interval_ms;
  // A time in the future becomes a large age.
  const auto age_ms = static_cast<uint64_t>(clock.WallMicros() - finished_us_) / 1000;
  ContinueAfter(std::max(interval_ms - std::min(interval_ms, age_ms),
                         std::min(interval_ms, kFirstScrubDelayMs)));
}

void BackupScrubber::ContinueAfter(uint64_t delay_ms) {
  next_step_ms_ = clock_.MonotonicMillis() + delay_ms;
}

void BackupScrubber::Tick(const Uuid& volume) {
  if (options_.scrub_interval_ms == 0 || clock_.MonotonicMillis() < next_step_ms_) return;
  next_step_ms_ = UINT64_MAX;
  if (!unread_) return ListObjects(volume);
  unread_->empty() ? CheckSnapshots(volume) : ReadObjects();
}

void BackupScrubber::ListObjects(const Uuid& volume) {
  const std::string prefix = kVolumesPrefix + VolumePath(options_.cluster_id, volume);
  jobs_.Run([&store = store_, prefix] { return store.List(prefix); },
            [this](StatusOr<std::vector<cloud::ObjectInfo>> objects) {
              if (!objects.ok()) return ContinueAfter(options_.retry_delay_ms);
              // With a random start, processes that never finish a pass still cover all objects.
              const auto start = static_cast<ptrdiff_t>(random_.Uniform(objects->size() + 1));
              std::rotate(objects->begin(), objects->begin() + start, objects->end());
              unread_ = *std::move(objects);
              ContinueAfter(0);
            });
}

void BackupScrubber::ReadObjects() {
  std::vector<std::string> names;
  uint64_t bytes = 0;
  for (auto object = unread_->rbegin(); object != unread_->rend() && bytes < kScrubStepBytes;
       ++object) {
    names.push_back(object->name);
    bytes += std::max(object->bytes, kMinScrubbedObjectBytes);
  }
  const auto read = [&store = store_, names] {
    std::pair<size_t, bool> count_and_damage;
    for (const std::string& name : names) {
      const StatusOr<bool> damaged = ScrubObject(store, name);
      if (!damaged.ok()) break;  // The uploads report an unreachable store.
      ++count_and_damage.first;
      count_and_damage.second |= *damaged;
    }
    return count_and_damage;
  };
  jobs_.Run(read, [this, bytes, wanted = names.size()](std::pair<size_t, bool> count_and_damage) {
    unread_->resize(unread_->size() - count_and_damage.first);
    found_damage_ |= count_and_damage.second;
    const uint64_t pause_ms = bytes * 1000 / std::max<uint64_t>(options_.scrub_bytes_per_s, 1);
    ContinueAfter(pause_ms + (count_and_damage.first < wanted ? options_.retry_delay_ms : 0));
  });
}

void BackupScrubber::CheckSnapshots(const Uuid& volume) {
  jobs_.Run([&store = store_, volume] { return FindDamagedSnapshot(store, volume); },
            [this](StatusOr<std::optional<Status>> damage) {
              if (!damage.ok()) return ContinueAfter(options_.retry_delay_ms);
              snapshot_damage_ = damage->value_or(OkStatus());
              finished_us_ = clock_.WallMicros();
              unread_.reset();
              ContinueAfter(options_.scrub_interval_ms);
            });
}

}  // namespace sixfold::storage::backup
