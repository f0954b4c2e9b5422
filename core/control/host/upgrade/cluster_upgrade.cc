#include "core/control/host/upgrade/cluster_upgrade.h"

#include "core/base/log.h"
#include "core/cluster/release/feature_level.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/host/upgrade/storage_replacement.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kUpgradeKey = "upgrade";
constexpr std::string_view kUpgradeRunning = "running";  // Any other value describes a failure.
constexpr char kOutdatedPrefix[] = "outdated/";
constexpr uint64_t kRunningPollUs = 5'000;
constexpr uint64_t kWaitingPollUs = 1'000'000;

std::vector<PeerClaim> ClaimsOfPeers(const ClusterConfig& config, const PeerHosts& peers) {
  std::vector<PeerClaim> claims;
  for (const HostConfig& host : config.hosts) {
    if (host.name == config.this_host) continue;
    const HostReport* const report = peers.report(host.name);
    claims.push_back(
        {host.name, report != nullptr, report != nullptr && report->upgrade.claims_turn,
         peers.report_requested_ms(host.name), report != nullptr && report->upgrade.has_failed});
  }
  return claims;
}

bool RunsAllAzs(const ClusterConfig& config) {
  return std::ranges::all_of(config.azs, [&](const AzConfig& az) { return config.IsLocal(az); });
}

}  // namespace

StatusOr<uint32_t> OpenFeatureLevel(const ClusterConfig& config, bool has_copies) {
  RETURN_IF_ERROR(CheckThisRelease(config.id, config.data_dir));
  if (HasFeatureLevel(config.data_dir)) return ReadFeatureLevel(config.data_dir);
  // No process of another release can belong to a new cluster on a single host.
  const bool is_alone = !config.is_multi_host() && !has_copies;
  const uint32_t level = is_alone ? ThisRelease().max_level : ThisRelease().min_level;
  RETURN_IF_ERROR(WriteFeatureLevel(config.data_dir, level));
  return level;
}

Status RecordOutdatedAddresses(ControlState& state, const RecordedProcesses& processes) {
  KeyStore::Changes changes;
  for (const auto& [name, process] : processes)
    changes.emplace_back(kOutdatedPrefix + name, std::to_string(process.start_time));
  return state.Write(changes);
}

ClusterUpgrade::ClusterUpgrade(const Dependencies& dependencies, uint32_t level, bool adopted)
    : cluster_(dependencies.cluster),
      host_(dependencies.host),
      state_(dependencies.state),
      peers_(dependencies.peers),
      sockets_(dependencies.sockets),
      record_event_(dependencies.record_event),
      prevent_pause_(dependencies.prevent_pause),
      master_key_is_usable_(dependencies.master_key_is_usable),
      outdated_starts_(state_.List(kOutdatedPrefix).value_or(TextMap())),
      level_(level),
      supported_level_(level),
      turn_(cluster_.config.this_host) {
  host_.Add(this);
  const std::string record = state_.Get(kUpgradeKey).value_or(std::nullopt).value_or("");
  running_ = record == kUpgradeRunning;
  if (!running_) failure_ = record;
  // After a full stop, all processes start from the installed programs.
  if (!adopted && failed()) (void)Record(/*running=*/false, "");
  if (!adopted) {  // Start times repeat after a reboot.
    for (const auto& [name, start] : std::exchange(outdated_starts_, {}))
      state_.PutLater(kOutdatedPrefix + name, std::nullopt);
  }
  awaits_policy_ = adopted && record.empty();
  poll_ = cluster_.loop.After(0, [this] { Poll(); });
}

ClusterUpgrade::~ClusterUpgrade() { host_.Remove(this); }

std::vector<UpgradedProcess> ClusterUpgrade::Processes() const {
  const ProcessTable& table = cluster_.supervisor.processes();
  auto processes = ListUpgradedProcesses(table, cluster_.failover.election().topology().writer,
                                         host_.programs());
  if (!HasOutdatedAddresses()) return processes;
  for (UpgradedProcess& process : processes)
    process.outdated |=
        process.kind && HasOutdatedAddresses(*table.Find(*process.kind, process.subject));
  std::stable_partition(processes.begin(), processes.end(), [](const UpgradedProcess& process) {
    return process.kind != ProcessKind::kStorage;
  });
  return processes;
}

bool ClusterUpgrade::HasOutdatedAddresses(const Supervised& process) const {
  const auto found = outdated_starts_.find(process.name());
  return found != outdated_starts_.end() &&
         found->second == std::to_string(process.identity().start_time);
}

bool ClusterUpgrade::HasOutdatedAddresses() const {
  return std::ranges::any_of(cluster_.supervisor.processes().rows(),
                             [this](const auto& row) { return HasOutdatedAddresses(*row); });
}

bool ClusterUpgrade::AnyOutdated() const {
  return std::ranges::any_of(Processes(), &UpgradedProcess::outdated);
}

Status ClusterUpgrade::Record(bool running, const std::string& failure) {
  const std::string record = running ? std::string(kUpgradeRunning) : failure;
  Status stored = record.empty() ? state_.Delete(kUpgradeKey) : state_.Put(kUpgradeKey, record);
  if (running && !stored.ok()) return stored;
  if (!stored.ok())
    state_.PutLater(kUpgradeKey, record.empty() ? std::nullopt : std::optional(record));
  running_ = running;
  failure_ = failure;
  awaits_policy_ = false;
  pause_prevention_.reset();
  step_.reset();
  activity_.clear();
  turn_.Release();
  SchedulePoll();
  return OkStatus();
}

void ClusterUpgrade::Announce(const std::string& message, bool failure) {
  if (failure) {
    log::Warning("cluster {}: {}", cluster_id(), message);
  } else {
    log::Info("cluster {}: {}", cluster_id(), message);
  }
  record_event_({message, failure});
}

Status ClusterUpgrade::Start() {
  if (running_) return OkStatus();
  RETURN_IF_ERROR(host_.CheckPrograms());
  if (!AnyOutdated()) return failed() ? Record(/*running=*/false, "") : OkStatus();
  ASSIGN_OR_RETURN(const Release release, host_.programs().CommonRelease());
  RETURN_IF_ERROR(Record(/*running=*/true, ""));
  Announce(HasOutdatedAddresses()
               ? "The processes are being replaced, because the addresses of the AZs have changed."
               : fmt::format("The upgrade to Sixfold {} has started.", release.version));
  return OkStatus();
}

void ClusterUpgrade::OnProgramsInstalled() {
  if (running_) return;
  if (failed()) (void)Record(/*running=*/false, "");
  awaits_policy_ = true;
  Poll();
}

void ClusterUpgrade::Fail(const Status& reason) {
  Announce(fmt::format("The upgrade has stopped: {}. Install working programs, then run "
                       "`sixfoldctl upgrade start`.",
                       MessageOf(reason)),
           /*failure=*/true);
  (void)Record(/*running=*/false, std::string(MessageOf(reason)));
}

void ClusterUpgrade::SchedulePoll() {
  const bool level_may_rise = level_ < ThisRelease().max_level && !failed();
  if (!running_ && !awaits_policy_ && !level_may_rise) return poll_.Cancel();
  poll_ = cluster_.loop.After(running_ ? kRunningPollUs : kWaitingPollUs, [this] { Poll(); });
}

void ClusterUpgrade::Poll() {
  if (cluster_.supervisor.stopping()) return;
  // The instances of an earlier sixfoldd cannot be seen until they have been adopted.
  if (!cluster_.supervisor.instances_started() && !cluster_.supervisor.suspended())
    return SchedulePoll();
  if (awaits_policy_ && !AnyOutdated()) awaits_policy_ = false;
  if (awaits_policy_ && (IsDueByPolicy() || HasOutdatedAddresses())) {
    awaits_policy_ = false;
    if (const Status started = Start(); !started.ok())
      Announce(fmt::format("The upgrade cannot start: {}.", MessageOf(started)), /*failure=*/true);
  }
  if (running_) Advance(cluster_.clock.MonotonicMillis());
  if (!running_ && !failed()) RaiseLevel();
  SchedulePoll();
}

bool ClusterUpgrade::IsDueByPolicy() const {
  const ClusterConfig& config = cluster_.config;
  if (config.upgrade != UpgradePolicy::kMaintenanceWindow)
    return config.upgrade == UpgradePolicy::kImmediate;
  return config.maintenance_window &&
         config.maintenance_window->BeganAt(cluster_.clock.WallMicros() / 1'000'000);
}

void ClusterUpgrade::Advance(uint64_t now_ms) {
  if (pause_prevention_ == nullptr) pause_prevention_ = prevent_pause_();
  if (cluster_.supervisor.suspended()) step_.reset();
  if (step_ == nullptr) return ChooseStep(now_ms);
  const StatusOr<bool> done = step_->Poll(now_ms);
  if (!done.ok()) return Fail(done.status());
  if (!step_->activity().empty()) activity_ = step_->activity();
  if (*done) FinishStep();
}

void ClusterUpgrade::ChooseStep(uint64_t now_ms) {
  const std::vector<UpgradedProcess> processes = Processes();
  const auto next = std::ranges::find_if(processes, &UpgradedProcess::outdated);
  if (next == processes.end()) return Finish();
  if (next->program != kDaemonProgram) {
    if (cluster_.supervisor.suspended()) return;  // A pause is stopping the process.
    follows_move_ |= HasOutdatedAddresses();
    const bool needs_turn =
        !follows_move_ || (next->kind == ProcessKind::kStorage && !RunsAllAzs(cluster_.config));
    activity_ = needs_turn ? turn_.Acquire(ClaimsOfPeers(cluster_.config, peers_), now_ms) : "";
    if (!activity_.empty()) return;
  }
  // The programs may have been replaced again since the upgrade started.
  if (const Status usable = host_.CheckPrograms(); !usable.ok()) return Fail(usable);
  if (next->program == kDaemonProgram) {
    activity_ = host_.WaitReason();
    if (!activity_.empty()) return;
    activity_ = "sixfoldd: starting the new program";
    return host_.ReplaceDaemon(cluster_.config.LogFile("upgrade", ""));
  }
  step_ = MakeReplacement(cluster_, *next);
}

void ClusterUpgrade::FinishStep() {
  const std::unique_ptr<Replacement> step = std::move(step_);
  if (!step->begun()) return;
  const UpgradedProcess& process = step->process();
  log::Info("upgrade: {} runs the installed program", process.name);
  if (process.kind != ProcessKind::kInstance) return;
  std::string message = "The DB instance was upgraded.";
  if (const auto& sessions = step->sessions()) {
    sessions_.kept += sessions->kept;
    sessions_.closed += sessions->closed;
    message +=
        fmt::format(" Sessions kept: {}. Sessions closed: {}.", sessions->kept, sessions->closed);
  }
  record_event_({.message = message, .instance = process.name});
}

void ClusterUpgrade::Finish() {
  Announce(std::exchange(follows_move_, false)
               ? "The processes have been replaced."
               : fmt::format("The upgrade to Sixfold {} has finished.", ThisRelease().version));
  (void)Record(/*running=*/false, "");
}

uint32_t ClusterUpgrade::FindSupportedLevel() const {
  const auto installed = host_.programs().CommonRelease();
  uint32_t supported = installed.ok() ? installed->max_level : level_;
  for (const UpgradedProcess& process : Processes())
    supported = std::min(supported, ReleaseOfProcess(process.pid).max_level);
  return std::max(supported, level_);
}

void ClusterUpgrade::RaiseLevel() {
  if (level_ >= ThisRelease().max_level) return;
  uint32_t level = supported_level_ = FindSupportedLevel();
  uint32_t reached = level_;  // A host that joins adopts it even while another host is down.
  for (const HostConfig& host : cluster_.config.hosts) {
    if (host.name == cluster_.config.this_host) continue;
    const HostReport* const report = peers_.report(host.name);
    level = std::min(level, report == nullptr ? level_ : report->upgrade.supported_level);
    if (report != nullptr) reached = std::max(reached, report->upgrade.feature_level);
  }
  level = std::max(level, std::min(reached, supported_level_));
  if (level <= level_) return;
  Status stored = RecordDataFormat(cluster_.config, level);
  if (stored.ok()) stored = WriteFeatureLevel(cluster_.config.data_dir, level);
  if (!stored.ok()) return log::Warning("cannot raise the feature level: {}", MessageOf(stored));
  level_ = level;
  log::Info("cluster {}: the feature level is now {}", cluster_id(), level);
}

UpgradeStatus ClusterUpgrade::Describe() const {
  UpgradeStatus status{.cluster = cluster_id(),
                       .policy = cluster_.config.upgrade,
                       .feature_level = level_,
                       .step = activity_,
                       .problem = failure_,
                       .sessions = sessions_};
  for (const UpgradedProcess& process : Processes())
    status.processes.push_back({process, ReleaseOfProcess(process.pid)});
  if (const auto installed = host_.programs().CommonRelease(); installed.ok())
    status.installed = *installed;
  status.state = running_                     ? UpgradeState::kRunning
                 : failed()                   ? UpgradeState::kFailed
                 : status.CountOutdated() > 0 ? UpgradeState::kPending
                                              : UpgradeState::kCurrent;
  if (status.state == UpgradeState::kPending) status.problem = MessageOf(host_.CheckPrograms());
  return status;
}

}  // namespace sixfold::control
