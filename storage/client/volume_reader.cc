#include "storage/client/volume_reader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/client/read_view.h"

namespace sixfold::storage {
namespace {

// Other AZs are considered after this long without a heartbeat.
constexpr uint64_t kQuietNs = 150'000'000;
// Switch to an AZ whose last heartbeat is this much newer.
constexpr uint64_t kHeartbeatGapNs = 200'000'000;
constexpr uint64_t kLaggingUs = 200'000;  // Switch to an AZ whose lag is this much lower.
// Return home even if its last heartbeat is this much older.
constexpr uint64_t kHomeSlackNs = 50'000'000;
constexpr uint64_t kLogIntervalNs = 60'000'000'000;
constexpr uint64_t kAvoidAfterFailureNs = 5'000'000'000;
constexpr uint64_t kRefreshMapsNs = 100'000'000;
// The wait for the current AZ before the others are checked.
constexpr uint64_t kWaitSliceUs = 20'000;

class HeldSnapshot final : public SnapshotHold {
 public:
  HeldSnapshot(MappedVolumeReader& reader, Lsn lsn) : reader_(reader), lsn_(lsn) {}
  ~HeldSnapshot() override { reader_.Drop(lsn_); }
  Lsn lsn() const override { return lsn_; }

 private:
  MappedVolumeReader& reader_;
  Lsn lsn_;
};

/// Returns true if `to` has progressed at least as far as `from`.
bool HasCaughtUpWith(const ProgressPage& to, const ProgressPage& from) {
  return to.applied.load() >= from.applied.load() && to.durable.load() >= from.durable.load();
}

/// Raises `reported` to `now` if that is higher, and returns the result. An AZ that has lost its
/// shared memory or a disk restarts at a lower LSN. Progress that was reported earlier remains
/// true, and readers wait until the AZ has caught up again.
Lsn AdvanceReported(std::atomic<uint64_t>& reported, uint64_t now) {
  uint64_t highest = reported.load();
  while (now > highest && !reported.compare_exchange_weak(highest, now)) {
  }
  return Lsn(std::max(now, highest));
}

}  // namespace

MappedVolumeReader::~MappedVolumeReader() {
  CHECK(held_.empty(), "a snapshot outlives its volume reader");
}

StatusOr<std::unique_ptr<MappedVolumeReader>> MappedVolumeReader::OpenAzs(
    const std::vector<SharedMemoryDirectories>& azs, const Clock& clock, size_t open_groups_max) {
  std::unique_ptr<MappedVolumeReader> reader(new MappedVolumeReader(clock));
  for (const SharedMemoryDirectories& directories : azs) {
    Az& az = *reader->azs_.emplace_back(std::make_unique<Az>());
    az.name = directories.az();
    az.open_groups_max = open_groups_max;
    az.list_directories = [directories] { return directories.List(); };
  }
  RETURN_IF_ERROR(reader->AttachAll());
  return reader;
}

StatusOr<std::unique_ptr<MappedVolumeReader>> MappedVolumeReader::Open(
    const std::vector<std::string>& directories, const Clock& clock) {
  std::unique_ptr<MappedVolumeReader> reader(new MappedVolumeReader(clock));
  for (const std::string& directory : directories) {
    Az& az = *reader->azs_.emplace_back(std::make_unique<Az>());
    az.name = directory;
    az.list_directories = [directory] { return std::vector<std::string>{directory}; };
  }
  RETURN_IF_ERROR(reader->AttachAll());
  return reader;
}

/// Makes the first AZ that can be opened the current one. Fails with the home AZ's error if none
/// can be opened.
Status MappedVolumeReader::AttachAll() {
  CHECK(!azs_.empty());
  MutexLock lock(mutex_);
  Status first_error;
  for (const auto& az : azs_) first_error.Update(Attach(*az, 0));
  for (size_t i = 0; i < azs_.size(); ++i) {
    if (azs_[i]->maps == nullptr) continue;
    current_ = i;
    return OkStatus();
  }
  return first_error;
}

StatusOr<std::unique_ptr<AzMaps>> MappedVolumeReader::Az::OpenMaps() const {
  Status first_error;
  for (const std::string& directory : list_directories()) {
    auto opened = AzMaps::Open(directory, open_groups_max);
    if (opened.ok()) return opened;
    first_error.Update(opened.status());
  }
  first_error.Update(Unavailable("the storage daemon of {} has not started yet", name));
  return first_error;
}

Status MappedVolumeReader::Attach(Az& az, uint64_t now_ns) const {
  ASSIGN_OR_RETURN(std::unique_ptr<AzMaps> maps, az.OpenMaps());
  for (const auto& [lsn, held] : held_) {
    // This fails if a checkpoint there has passed the LSN. That AZ then cannot serve the snapshot.
    (void)maps->Register(lsn, held.owner, now_ns);
  }
  AzMaps* const old = az.maps.exchange(owned_maps_.emplace_back(std::move(maps)).get());
  if (old == nullptr) return OkStatus();
  SIM_MARK("a reader moves to new shared memory");
  old->Retire();
  az.avoid_until_ns.store(0);
  return OkStatus();
}

void MappedVolumeReader::RefreshMaps(uint64_t now_ns) const {
  uint64_t due = next_try_ns_.load(std::memory_order_relaxed);
  if (now_ns < due || !next_try_ns_.compare_exchange_strong(due, now_ns + kRefreshMapsNs))
      [[likely]]
    return;
  MutexLock lock(mutex_);
  for (const auto& az : azs_) {
    AzMaps* const maps = az->maps.load();
    if (maps != nullptr) maps->ReleaseStaleEnvironments();
    if (maps == nullptr || maps->Abandoned()) Attach(*az, clock_.MonotonicNanos()).IgnoreError();
  }
}

bool MappedVolumeReader::ShouldLog(std::atomic<uint64_t>* next_log_ns) const {
  const uint64_t now = clock_.MonotonicNanos();
  uint64_t due = next_log_ns->load();
  return now >= due && next_log_ns->compare_exchange_strong(due, now + kLogIntervalNs);
}

void MappedVolumeReader::ReselectAz() const {
  const uint64_t now_ns = clock_.RecentNanos();
  RefreshMaps(now_ns);
  size_t at = current_.load(std::memory_order_acquire);
  const ProgressPage& here = azs_[at]->maps.load()->page();
  uint64_t last_heartbeat_ns = here.heartbeat_ns.load(std::memory_order_relaxed);
  const uint64_t lag_us = here.lag_us.load(std::memory_order_relaxed);
  if (at == 0 && lag_us < kLaggingUs && now_ns < last_heartbeat_ns + kQuietNs) [[likely]]
    return;
  if (AzMaps* home = azs_[0]->maps.load(); at != 0 && home != nullptr) {
    bool avoided = clock_.MonotonicNanos() < azs_[0]->avoid_until_ns.load();
    if (!avoided && home->page().heartbeat_ns.load() + kHomeSlackNs >= last_heartbeat_ns &&
        HasCaughtUpWith(home->page(), here)) {
      if (!current_.compare_exchange_strong(at, 0)) return;
      SIM_MARK("reads go home");
      if (ShouldLog(&next_home_log_ns_)) log::Info("switching reads back to {}", azs_[0]->name);
      return;
    }
  }
  for (size_t i = 0; i < azs_.size(); ++i) {
    const AzMaps* other = azs_[i]->maps.load();
    if (i == at || other == nullptr) continue;
    const ProgressPage& there = other->page();
    const bool no_heartbeat = there.heartbeat_ns.load() >= last_heartbeat_ns + kHeartbeatGapNs;
    const bool lags = lag_us >= there.lag_us.load() + kLaggingUs &&
                      there.applied.load() > here.applied.load() &&
                      clock_.MonotonicNanos() >= azs_[i]->avoid_until_ns.load();
    if (!(no_heartbeat || lags) || !HasCaughtUpWith(there, here)) continue;
    if (!current_.compare_exchange_strong(at, i)) return;
    SIM_MARK("reads leave a stalled AZ");
    if (ShouldLog(&next_away_log_ns_)) {
      log::Warning(
          "{} {}; switching reads to {}", azs_[at]->name,
          no_heartbeat ? "receives no heartbeats from the writer" : "lags in applying the log",
          azs_[i]->name);
    }
    return;
  }
}

void MappedVolumeReader::RecordFailure(const AzMaps& az, const Status& status) const {
  const bool damaged = absl::IsDataLoss(status) || absl::IsNotFound(status);
  if (!absl::IsUnavailable(status) && !damaged) return;
  if (damaged) az.RequestScrub();
  uint64_t now = clock_.MonotonicNanos();
  size_t at = current_.load();
  for (const auto& one : azs_) {
    if (one->maps.load() == &az) one->avoid_until_ns.store(now + kAvoidAfterFailureNs);
  }
  if (azs_[at]->maps.load() != &az) return;
  for (size_t i = 0; i < azs_.size(); ++i) {
    const AzMaps* other = azs_[i]->maps.load();
    bool fit = i != at && other != nullptr && now >= azs_[i]->avoid_until_ns.load() &&
               HasCaughtUpWith(other->page(), az.page());
    if (!fit || !current_.compare_exchange_strong(at, i)) continue;
    SIM_MARK("reads leave an AZ after a failed read");
    log::Warning("switching reads to {} after a read failed: {}", azs_[i]->name, ToString(status));
    return;
  }
}

Uuid MappedVolumeReader::volume() const {
  Uuid id;
  std::ranges::copy(current().page().volume, id.bytes.begin());
  return id;
}

VolumeProgress MappedVolumeReader::Progress() const {
  ReselectAz();
  const AzMaps& here = current();
  const ProgressPage& page = here.page();
  VolumeProgress progress;
  progress.epoch = Epoch(page.epoch.load(std::memory_order_acquire));
  // The values are loaded in this order so that, within one AZ, catalog <= applied <= durable.
  const uint64_t catalog = here.catalog().value();
  progress.applied =
      AdvanceReported(reported_applied_, page.applied.load(std::memory_order_acquire));
  progress.durable =
      AdvanceReported(reported_durable_, page.durable.load(std::memory_order_acquire));
  // A snapshot at the durable LSN may be read in another AZ, whose catalog LSN then counts.
  if (page.applied.load(std::memory_order_relaxed) < progress.durable.value())
    AzFor(progress.durable);
  progress.catalog = AdvanceReported(reported_catalog_, catalog);
  progress.heartbeat_ns = page.heartbeat_ns.load(std::memory_order_relaxed);
  progress.lag_us = page.lag_us.load(std::memory_order_relaxed);
  progress.fault_until_ns = page.fault_until_ns.load(std::memory_order_acquire);
  if (progress.fault_until_ns != 0) [[unlikely]] {
    progress.fault_percent_millis = page.fault_percent_millis.load(std::memory_order_relaxed);
    progress.fault_reader = page.fault_reader.load(std::memory_order_relaxed);
  }
  return progress;
}

AzMaps* MappedVolumeReader::AzFor(Lsn lsn) const {
  AzMaps& here = current();
  if (here.CanRead(lsn)) [[likely]]
    return &here;
  AzMaps* reached = here.applied() >= lsn ? &here : nullptr;
  for (const auto& az : azs_) {
    AzMaps* maps = az->maps.load();
    if (maps == nullptr || maps->applied() < lsn) continue;
    AdvanceReported(reported_catalog_, maps->catalog().value());
    if (maps->CanRead(lsn)) return maps;
    if (reached == nullptr) reached = maps;
  }
  return reached;  // No AZ retains the LSN any more. A read there reports the error.
}

AzMaps* MappedVolumeReader::AzNamed(std::string_view name) const {
  for (const auto& az : azs_)
    if (az->name == name) return az->maps.load();
  return nullptr;
}

std::vector<AzMaps*> MappedVolumeReader::Azs() const {
  std::vector<AzMaps*> open = {&current()};
  for (const auto& az : azs_) {
    AzMaps* const maps = az->maps.load();
    if (maps != nullptr && maps != open.front()) open.push_back(maps);
  }
  return open;
}

bool MappedVolumeReader::WaitApplied(Lsn lsn, uint64_t timeout_us) {
  while (true) {
    uint64_t slice_us = std::min(timeout_us, kWaitSliceUs);
    current().WaitApplied(lsn, slice_us);
    if (AzFor(lsn) != nullptr) {
      // Progress() must not lead the caller to an older view. The current AZ may be behind even
      // after a successful wait, because another thread can switch AZs during it.
      AdvanceReported(reported_durable_, lsn.value());
      AdvanceReported(reported_applied_, lsn.value());
      return true;
    }
    timeout_us -= slice_us;
    if (timeout_us == 0) return false;
    ReselectAz();
  }
}

StatusOr<std::unique_ptr<ReadView>> MappedVolumeReader::OpenView(Lsn lsn) {
  auto view = std::make_unique<MappedReadView>(*this);
  RETURN_IF_ERROR(view->Renew(lsn));
  return view;
}

StatusOr<VolumeSize> MappedVolumeReader::Size() {
  const auto size = MeasureSize();
  // Retry if a group was merged in the meantime.
  return absl::IsNotFound(size.status()) ? MeasureSize() : size;
}

StatusOr<VolumeSize> MappedVolumeReader::MeasureSize() {
  ReselectAz();
  ASSIGN_OR_RETURN(auto state, current().TakeState());
  BaseReader& base = *state->envs->base;
  ASSIGN_OR_RETURN(const uint64_t bytes, base.Bytes());
  return VolumeSize{base.map().size(), bytes};
}

StatusOr<std::unique_ptr<SnapshotHold>> MappedVolumeReader::Hold(Lsn lsn, ConnectionId owner) {
  if (lsn == Lsn(0)) return InvalidArgument("cannot register a snapshot at LSN 0");
  MutexLock lock(mutex_);
  auto held = held_.find(lsn);
  if (held != held_.end()) {
    ++held->second.holders;
    return std::make_unique<HeldSnapshot>(*this, lsn);
  }
  uint64_t now = clock_.MonotonicNanos();
  AzMaps& here = current();
  RETURN_IF_ERROR(here.Register(lsn, owner, now));
  for (const auto& az : azs_) {
    AzMaps* maps = az->maps.load();
    if (maps != nullptr && maps != &here) (void)maps->Register(lsn, owner, now);
  }
  held_[lsn] = {owner, 1};
  return std::make_unique<HeldSnapshot>(*this, lsn);
}

void MappedVolumeReader::Drop(Lsn lsn) {
  MutexLock lock(mutex_);
  auto held = held_.find(lsn);
  CHECK(held != held_.end());
  if (--held->second.holders > 0) return;
  for (const auto& az : azs_) {
    if (AzMaps* maps = az->maps.load()) maps->Unregister(lsn);
  }
  held_.erase(held);
}

StatusOr<std::unique_ptr<MappedVolumeReader>> MappedVolumeReader::OpenOnThisHost(
    const VolumeOptions& options) {
  static const SystemClock clock;
  std::vector<SharedMemoryDirectories> azs = {
      {options.cluster_id, options.runtime_dir, options.az}};
  // The names of the other AZs are taken from their socket paths, which end in storage-<az>.sock.
  constexpr std::string_view kPrefix = "storage-", kSuffix = ".sock";
  for (std::string_view socket : options.storage_sockets) {
    size_t at = socket.rfind(kPrefix);
    if (at == std::string_view::npos || !socket.ends_with(kSuffix)) continue;
    socket.remove_prefix(at + kPrefix.size());
    socket.remove_suffix(kSuffix.size());
    if (socket != options.az) azs.emplace_back(options.cluster_id, options.runtime_dir, socket);
  }
  return OpenAzs(azs, clock, options.open_groups_max);
}

StatusOr<std::unique_ptr<VolumeReader>> OpenVolumeReader(const VolumeOptions& options) {
  ASSIGN_OR_RETURN(auto reader, MappedVolumeReader::OpenOnThisHost(options));
  return std::unique_ptr<VolumeReader>(std::move(reader));
}

}  // namespace sixfold::storage
