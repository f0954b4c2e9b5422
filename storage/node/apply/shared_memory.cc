#include "storage/node/apply/shared_memory.h"

#include <algorithm>
#include <filesystem>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/node/apply/recent_feeder.h"
#include "storage/recent/recent_files.h"

namespace sixfold::storage {
namespace {

std::string NameOfDirectory(const std::string& path) {
  return std::filesystem::path(path).filename().string();
}

bool IsInMemory(const std::string& path) {
  return std::filesystem::path(path).parent_path() == SharedMemoryDirectories::kMemoryParent;
}

/// Returns true if a copy's log has the batch that the page has applied last.
bool MatchesLog(const ProgressPage& page, const Uuid& volume, const SharedMemory::Slots& slots) {
  const Lsn applied(page.applied.load());
  return std::ranges::any_of(slots, [&](const auto& slot) {
    if (slot->host == nullptr) return false;
    const std::deque<BatchEntry>& index = slot->host->log().index();
    const auto batch = std::ranges::lower_bound(index, applied, {}, &BatchEntry::end);
    if (batch == index.end() || batch->end != applied) return false;
    const uint64_t fingerprint = LogFingerprint(volume, batch->epoch, applied, batch->checksum);
    return page.fingerprints[0].load() == fingerprint || page.fingerprints[1].load() == fingerprint;
  });
}

Lsn HighestBase(std::span<const FeedSource> sources) {
  Lsn highest;
  for (const FeedSource& source : sources) highest = std::max(highest, source.base_applied);
  return highest;
}

/// Checks that the environment that the page names is one of this directory's, and exists.
Status CheckEnvironment(const Progress& progress, const RecentOptions& options) {
  ASSIGN_OR_RETURN(const Progress::ServedPaths places, progress.ReadPaths());
  const std::string parent = std::filesystem::path(places.recent_directory).parent_path().string();
  if (parent != options.directory && parent != options.space.disk_directory)
    return Corrupt("it is a copy of another directory");
  return FindRecentEnv(places.recent_directory);
}

}  // namespace

SharedMemory::SharedMemory(SharedMemoryDirectories directories, const SharedMemoryOptions& options,
                           const Uuid& volume)
    : directories_(std::move(directories)), options_(options), volume_(volume) {
  uint64_t memory_bytes = options.memory_share_bytes;
  if (memory_bytes == 0) {
    memory_bytes = SharedMemoryShare(SpaceAt(SharedMemoryDirectories::kMemoryParent).total_bytes,
                                     options.local_azs);
  }
  sizing_ = SizeRecentLayer(options.recent_bytes, memory_bytes,
                            SpaceAt(directories_.disk_parent()).free_bytes / options.local_azs);
  for (const std::string& directory : directories_.List()) {
    const auto previous = Progress::OpenAbandoned(directory);
    if (previous.ok()) unfinished_checkpoints_ = previous->page().checkpoints_unfinished.load();
  }
}

RecentOptions SharedMemory::LayerOptions(const std::string& directory, Lsn start) const {
  RecentOptions options;
  options.directory = directory;
  options.volume = volume_;
  options.full_bytes = sizing_.full_bytes;
  options.start = start;
  options.space.disk_directory =
      fmt::format("{}/{}", directories_.disk_parent(), NameOfDirectory(directory));
  options.space.memory_limit_bytes = IsInMemory(directory) ? sizing_.memory_limit_bytes : 0;
  options.space.preferred = IsInMemory(directory) ? sizing_.preferred : Medium::kDisk;
  return options;
}

StatusOr<std::unique_ptr<RecentLayer>> SharedMemory::OpenLayer(const Slots& slots,
                                                               std::span<const FeedSource> sources,
                                                               Random& random) {
  for (const std::string& directory : directories_.List()) {
    // A directory on disk may have been torn by a power failure, which leaves no trace in it.
    if (!IsInMemory(directory)) continue;
    auto layer = Inherit(directory, slots, sources);
    if (layer.ok()) return layer;
    log::Info("discarding the shared memory in {}: {}", directory, MessageOf(layer.status()));
  }
  Discard();
  const Lsn start = ChooseStart(sources).value_or(Lsn());
  const std::string name = directories_.NewName(random);
  auto layer = Create(fmt::format("{}/{}", SharedMemoryDirectories::kMemoryParent, name), start);
  if (layer.ok()) return layer;
  log::Warning("cannot use shared memory, using the data directory instead: {}",
               MessageOf(layer.status()));
  Discard();
  return Create(fmt::format("{}/{}", directories_.disk_parent(), name), start);
}

StatusOr<std::unique_ptr<RecentLayer>> SharedMemory::Inherit(const std::string& directory,
                                                             const Slots& slots,
                                                             std::span<const FeedSource> sources) {
  ASSIGN_OR_RETURN(UniqueFd lock, SharedMemoryDirectories::Lock(directory));
  ASSIGN_OR_RETURN(Progress progress, Progress::OpenAbandoned(directory));
  ProgressPage& page = progress.page();
  if (page.corrupt.load() != 0) return Corrupt("it was found to be corrupt");
  const Lsn applied(page.applied.load());
  if (!std::ranges::equal(page.volume, volume_.bytes) || !MatchesLog(page, volume_, slots)) {
    SIM_MARK("shared memory does not match the log");
    return FailedPrecondition("its position, LSN {}, is not in this AZ's log", applied);
  }
  const auto start = ChooseReplay(sources, Lsn(page.covered_from.load()), applied);
  if (!start.has_value() || HighestBase(sources) > applied) {
    SIM_MARK("shared memory does not match the base stores");
    return FailedPrecondition("its position, LSN {}, does not match the base stores", applied);
  }
  const RecentOptions options = LayerOptions(directory, *start);
  RETURN_IF_ERROR(CheckEnvironment(progress, options));
  // The page may be older than the last checkpoint, whose snapshots can no longer be registered.
  page.checkpoint_target.store(
      std::max(page.checkpoint_target.load(), HighestBase(sources).value()));
  RETURN_IF_ERROR(directories_.Remove(NameOfDirectory(directory)));
  ASSIGN_OR_RETURN(auto layer, RecentLayer::Inherit(options, std::move(progress)));
  directory_ = directory;
  lock_ = std::move(lock);
  return layer;
}

StatusOr<std::unique_ptr<RecentLayer>> SharedMemory::Create(const std::string& directory,
                                                            Lsn start) {
  RETURN_IF_ERROR(SharedMemoryDirectories::Create(directory));
  ASSIGN_OR_RETURN(lock_, SharedMemoryDirectories::Lock(directory));
  directory_ = directory;
  return RecentLayer::Open(LayerOptions(directory, start));
}

Status SharedMemory::Verify(RecentLayer& layer) const {
  RETURN_IF_ERROR(layer.Verify());
  if (SharedMemoryDirectories::IsPrivate(directory_)) return OkStatus();
  layer.MarkCorrupt(Corrupt("other users were given access to {}", directory_));
  return layer.Verify();
}

void SharedMemory::Discard() {
  lock_.Reset();
  if (const Status removed = directories_.Remove(); !removed.ok())
    log::Warning("cannot remove old shared memory: {}", MessageOf(removed));
}

std::optional<std::string> SharedMemory::SizeWarning() const {
  if (!IsInMemory(directory_))
    return "/dev/shm cannot be used, so recent changes are cached in the data directory";
  if (sizing_.preferred == Medium::kMemory) return std::nullopt;
  return "/dev/shm is too small, so recent changes are cached in the data directory; "
         "give it at least 1 GiB to avoid the extra disk writes";
}

}  // namespace sixfold::storage
