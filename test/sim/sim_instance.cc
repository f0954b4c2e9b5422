// Implements SimInstance (sim_cluster.h). An instance reads views and checks them, holds snapshots
// and reads them again later, and runs the workload while it is the writer.
#include <absl/strings/match.h>
#include <fmt/format.h>

#include "core/base/check.h"
#include "storage/log/system_keys.h"
#include "test/sim/backtrack/backtrack_model.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kPollIntervalUs = 12'000;
constexpr size_t kMaxHeldSnapshots = 4;

}  // namespace

SimInstance::SimInstance(SimCluster& cluster, size_t host, const std::string& name)
    : cluster_(cluster),
      host_(host),
      process_(cluster.world(), cluster.host(host).machine, name),
      network_(cluster.wires(), process_) {
  process_.on_crash = [&cluster, this] { cluster.KillInstance(*this); };
  poll_timer_ = process_.loop().Every(kPollIntervalUs, [this] { Poll(); });
}

SimInstance::~SimInstance() {
  process_.MarkCrashed();
  workload_.reset();
  writer_.reset();
  held_.clear();
}

void SimInstance::Promote(const storage::Candidacy& requested) {
  storage::Candidacy candidacy = requested;
  candidacy.last_az_is_unread = cluster_.options().one_machine;
  CHECK(writer_ == nullptr);
  cluster_.world().Trace(
      fmt::format("{} in {} is promoted", process_.name(), cluster_.host(host_).machine.name));
  writer_ = storage::QuorumWriter::OpenOn(
      {process_.loop(), process_.clock(), process_.random(), network_},
      cluster_.VolumeOptionsOf(host_),
      [this](const Status& status) {
        opened_ = status.ok();
        open_failed_ = !status.ok();
        cluster_.world().Trace(fmt::format(
            "{}: {}", process_.name(),
            status.ok() ? fmt::format("epoch {} open at {}", writer_->epoch(), writer_->durable())
                        : "cannot open the volume: " + ToString(status)));
        if (opened_)
          cluster_.oracle().OnOpened(writer_->epoch(), process_.name(), writer_->durable());
      },
      candidacy);
}

bool SimInstance::EnsureReader() {
  if (reader_ != nullptr) return true;
  // There is nothing to map until a daemon has started since the host's last boot.
  if (cluster_.host(host_).nodes_started == 0 || cluster_.host(host_).node == nullptr) return false;
  std::vector<SharedMemoryDirectories> azs = {cluster_.SharedMemoryOf(host_)};
  for (size_t n = 0; cluster_.options().one_machine && n < kHosts; ++n) {
    if (n != host_) azs.push_back(cluster_.SharedMemoryOf(n));
  }
  auto reader = storage::MappedVolumeReader::OpenAzs(azs, process_.clock(),
                                                     cluster_.options().volume.open_groups_max);
  if (!reader.ok()) return false;
  reader_ = std::move(*reader);
  return true;
}

void SimInstance::Poll() {
  if (!EnsureReader()) return;
  const storage::VolumeProgress progress = reader_->Progress();
  Oracle& oracle = cluster_.oracle();
  // Nothing is readable on this host while both base stores are being rebuilt.
  rebuilding_ |= progress.applied == Lsn();
  if (rebuilding_ && progress.applied < seen_applied_) return;
  rebuilding_ = false;
  oracle.CheckMonotonic(process_.name() + ": the applied LSN", seen_applied_, progress.applied);
  oracle.CheckMonotonic(process_.name() + ": the durable LSN", seen_durable_, progress.durable);
  seen_applied_ = progress.applied;
  seen_durable_ = progress.durable;
  if (opened_ && workload_ == nullptr) BeginWorkload();
  // A SpreadChecker reads often enough by itself.
  if (cluster_.read_spread_volume && process_.random().Uniform(16) != 0) return;
  CheckHeldSnapshots();
  if (process_.random().Uniform(4) == 0) CheckLatestView();
  if (cluster_.options().window_ns > 0) UseWindow();
}

void SimInstance::UseWindow() {
  if (window_ == nullptr) window_ = std::make_unique<SimWindow>(cluster_, process_, *reader_);
  if (workload_ != nullptr && !cluster_.faults_stopped() && process_.random().Uniform(10) == 0)
    window_->MoveFloor(*writer_, seen_applied_);
  if (process_.random().Uniform(12) == 0) window_->CheckRandomLsn(seen_applied_);
}

StatusOr<ViewRows> SimInstance::ReadAt(Lsn at) {
  if (cluster_.read_spread_volume) return cluster_.read_spread_volume(at, host_);
  ASSIGN_OR_RETURN(auto view, reader_->OpenView(at));
  const auto cursor = view->NewCursor(storage::kLocalKeysEnd, kBacktrackModelKeys);
  ViewRows rows;
  RETURN_IF_ERROR(cursor->SeekForward(""));
  std::optional<std::string> misread;  // A key whose point read contradicts the scan.
  for (size_t count = 0; cursor->Valid(); ++count) {
    const storage::RowView& row = cursor->row();
    rows.Add(row.key, row.value, row.lsn);
    if (storage::RowView same; count % 16 == 0) {
      ASSIGN_OR_RETURN(const bool found, view->Get(row.key, &same));
      if (!found || same.lsn != row.lsn) misread = row.key;
    }
    RETURN_IF_ERROR(cursor->Next());
  }
  RETURN_IF_ERROR(view->Verify());
  if (misread.has_value())
    cluster_.oracle().Fail(
        fmt::format("at LSN {}, a point read of {} differs from a scan", at, *misread));
  return rows;
}

bool SimInstance::CheckViewAt(Lsn at, std::vector<const LaneStep*>* heads) {
  auto rows = ReadAt(at);
  if (!rows.ok()) {
    if (at == seen_applied_) ExpectReadable(rows.status());
    return false;
  }
  const auto& page = reader_->Progress();
  *heads = cluster_.oracle().CheckView(
      fmt::format("{} (applied {}, durable {})", process_.name(), page.applied, page.durable), at,
      *rows);
  return !heads->empty();
}

/// Fails the history because the latest view was refused, unless a recent fault explains it.
void SimInstance::ExpectReadable(const Status& refused) {
  if (!cluster_.faults_stopped()) return;
  // A daemon and then its readers need a moment to notice that shared memory must be replaced.
  if (cluster_.world().now_ns() < cluster_.shared_memory_fault_ns() + kSecond / 2) return;
  for (size_t n = 0; n < kHosts; ++n) {
    const bool read_there = n == host_ || cluster_.options().one_machine;
    if (!read_there) continue;
    // After losing its shared memory, an AZ must hear from a writer that its last batch is durable.
    if (!cluster_.IsHealthy(n) || cluster_.KnownDurable(n) < seen_applied_) return;
  }
  if (cluster_.corruption_injected() && refused.code() == StatusCode::kDataLoss)
    return;  // Not repaired yet.
  const bool names_shared_memory = absl::StrContains(refused.message(), "recent layer in") ||
                                   absl::StrContains(refused.message(), "shared memory");
  if (names_shared_memory && cluster_.AttributeToCorruptVersion()) return;
  cluster_.oracle().Fail(fmt::format("{} cannot read although the cluster is healthy: {}",
                                     process_.name(), ToString(refused)));
}

void SimInstance::CheckLatestView() {
  if (seen_applied_ == Lsn()) return;
  std::vector<const LaneStep*> heads;
  if (!CheckViewAt(seen_applied_, &heads) || held_.size() >= kMaxHeldSnapshots) return;
  auto hold = reader_->Hold(seen_applied_, ConnectionId(1));
  if (!hold.ok()) return;
  held_.push_back(
      {std::move(*hold), cluster_.world().now_ns() + process_.random().Uniform(2 * kSecond)});
}

void SimInstance::CheckHeldSnapshots() {
  const uint64_t now_ns = cluster_.world().now_ns();
  std::erase_if(held_, [&](const HeldSnapshot& held) { return held.until_ns <= now_ns; });
  for (const HeldSnapshot& held : held_) {
    if (process_.random().Uniform(8) != 0) continue;
    std::vector<const LaneStep*> heads;
    (void)CheckViewAt(held.hold->lsn(), &heads);
  }
}

/// Starts the workload of a new writer from the state that it reads, once all recovered commits are
/// visible.
void SimInstance::BeginWorkload() {
  const Lsn at = writer_->durable();
  if (seen_applied_ < at) return;
  std::vector<const LaneStep*> heads;
  if (!CheckViewAt(seen_applied_, &heads)) return;
  workload_ = std::make_unique<Workload>(process_, *writer_, cluster_.oracle(), std::move(heads),
                                         cluster_.options().workload);
}

}  // namespace sixfold::sim
