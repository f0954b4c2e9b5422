#include "core/control/host/supervisor/supervisor.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <set>

#include "core/base/check.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/cluster/messages/command.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/storage_status.h"

namespace sixfold::control {
namespace {

// After this time, instances start even if a storage daemon is unreachable.
constexpr uint64_t kStorageGraceMs = 3'000;
constexpr uint64_t kReloadTimeoutMs = 5'000;
constexpr uint64_t kRemovalPollUs = 50'000;
constexpr uint64_t kProbeProxyMs = 1'000;
constexpr uint64_t kProxyHangFactor = 3;  // The probe's timeout, as a multiple of hang_after_ms.

/// Removes the rows that the stopped processes have cached. The next start reads the log instead.
void RemoveSharedMemory(const ClusterConfig& config) {
  for (const StorageNodeConfig& node : config.StorageNodes()) {
    if (!config.IsLocal(node)) continue;
    const Status removed =
        SharedMemoryDirectories(config.storage_id(), config.data_dir, node.name).Remove();
    if (!removed.ok()) log::Warning("cannot remove shared memory: {}", MessageOf(removed));
  }
}

}  // namespace

Supervisor::Supervisor(const Dependencies& dependencies, std::string program_dir,
                       const RecordedProcesses& recorded, Hooks hooks)
    : loop_(dependencies.loop),
      clock_(dependencies.clock),
      config_(dependencies.config),
      state_(dependencies.state),
      sockets_(dependencies.sockets),
      storage_monitor_(dependencies.storage_monitor),
      calls_(dependencies.calls),
      hooks_(std::move(hooks)),
      processes_(loop_, clock_, config_, state_, std::move(program_dir), recorded),
      nodes_(config_, processes_),
      groups_(dependencies.groups, config_),
      instances_(loop_, calls_),
      replicator_(loop_, clock_, config_, processes_),
      proxy_(AddProxy()) {
  for (size_t i = 0; i < config_.azs.size(); ++i)
    if (config_.IsLocal(config_.azs[i])) AddStorageDaemon(i);
}

void Supervisor::AddStorageDaemon(size_t az_index) {
  const auto complete_spec = [this](const Supervised&, ProcessSpec* spec) {
    if (const auto volume_id = hooks_.volume_to_create())
      spec->AddArguments({"--create", "--volume-id", *volume_id});
  };
  const auto ended = [this, az_index](const ProcessEnd&) { storage_monitor_.Forget(az_index); };
  processes_.Add(ProcessKind::kStorage, config_.azs[az_index].name,
                 {.complete_spec = complete_spec, .ended = ended});
}

Supervised& Supervisor::AddProxy() {
  return processes_.Add(
      ProcessKind::kProxy, "",
      {.complete_spec = [this](const Supervised&, ProcessSpec* spec) { sockets_.PassTo(spec); },
       .started = [this](bool) { sockets_.ReleaseClients(); }});
}

void Supervisor::StopUnconfiguredProcesses(const RecordedProcesses& recorded) {
  using enum ProcessKind;
  std::set<std::string> ours = {ProcessName(kProxy), ProcessName(kBackup),
                                ProcessName(kReplicator)};
  for (const StorageNodeConfig& node : config_.StorageNodes())
    if (config_.IsLocal(node))
      ours.insert({ProcessName(kStorage, node.name), ProcessName(kReadServer, node.name)});
  for (const InstanceConfig& instance : config_.instances)
    if (config_.IsLocal(instance)) ours.insert(instance.id);
  for (const auto& [name, identity] : recorded) {
    if (ours.contains(name)) continue;
    if (auto unconfigured = Process::Adopt(loop_, identity, [](const ProcessEnd&) {});
        unconfigured.ok()) {
      log::Warning("{} is no longer in the configuration; stopping process {}", name, identity.pid);
      unconfigured_.emplace_back(*std::move(unconfigured))->Signal(SIGTERM);
    }
    state_.ForgetProcess(name);
  }
}

void Supervisor::Start(const RecordedProcesses& recorded, bool with_proxy) {
  groups_.AdoptProcesses(recorded);
  // A read server may serve an instance that has not been adopted yet.
  for (const StorageNodeConfig& node : config_.StorageNodes())
    if (config_.IsLocal(node)) processes_.Add(ProcessKind::kReadServer, node.name).AdoptIfRunning();
  StartStorage();
  proxy_.SetWanted(with_proxy);
  MakeInstances();
}

void Supervisor::StartSuspended() {
  suspended_ = true;
  MakeInstances();
}

void Supervisor::StartStorage() {
  started_ms_ = clock_.MonotonicMillis();
  for (const auto& row : processes_.rows())
    if (row->kind() == ProcessKind::kStorage) row->SetWanted(true);
  nodes_.Sync();
  if (NeedsReadServers()) SyncReadServers();
}

bool Supervisor::NeedsReadServers() const {
  // A clone may still be rebuilding the ranges of a node that it has not inherited.
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const std::optional<StorageStatus>& status = storage_monitor_.last(i);
    if (status && status->placement.nodes.size() > config_.azs.size()) return true;
  }
  const auto is_configured = [this](const InstanceConfig& instance) {
    return config_.ReadsRemotely(instance);
  };
  // An instance keeps its access until it restarts, whatever the configuration says now.
  const auto is_running = [](const auto& instance) {
    return instance->page() && instance->page()->remote_reads.remote;
  };
  return config_.HasAdditionalNodes() || std::ranges::any_of(config_.instances, is_configured) ||
         std::ranges::any_of(instances_, is_running);
}

void Supervisor::SyncReadServers() {
  if (suspended_ || stopping_) return;
  std::set<std::string> wanted;
  if (NeedsReadServers()) {
    for (const StorageNodeConfig& node : config_.StorageNodes())
      if (config_.IsLocal(node)) wanted.insert(node.name);
  }
  processes_.Reconcile(ProcessKind::kReadServer, wanted);
}

LocalInstance* Supervisor::MakeInstance(const InstanceConfig& config) {
  if (!config_.IsLocal(config)) {
    instances_.Add(hooks_.make_remote_instance(config));
    return nullptr;
  }
  Supervised::Hooks hooks;
  hooks.complete_spec = [this](const Supervised& process, ProcessSpec* spec) {
    spec->control_group = groups_.CreateForInstance(process.subject());
  };
  hooks.ended = [this, id = config.id](const ProcessEnd&) {
    if (!stopping_ && !suspended_) hooks_.instance_exited();
    groups_.OnInstanceExit(id);
  };
  return instances_.AddLocal(
      std::make_unique<LocalInstance>(loop_, processes_, config_, config, hooks));
}

void Supervisor::MakeInstances() {
  for (const InstanceConfig& config : config_.instances) {
    const LocalInstance* const instance = MakeInstance(config);
    if (instance == nullptr || !instance->process().has_survivor()) continue;
    started_ms_ = 0;  // A running instance is adopted without waiting for the grace period.
    // The previous sixfoldd may have been draining its connections.
    instances_.StopDraining(config.id);
  }
}

void Supervisor::StartInstancesWhenStorageAnswers() {
  if (instances_started_ || suspended_) return;
  const bool ready =
      storage_monitor_.AllAnswer() ||
      (!hooks_.volume_to_create() && clock_.MonotonicMillis() - started_ms_ >= kStorageGraceMs);
  if (!ready) return;
  instances_started_ = true;
  for (LocalInstance* const instance : instances_.local()) instance->process().SetWanted(true);
}

void Supervisor::AddInstance(const InstanceConfig& config) {
  SyncReadServers();
  LocalInstance* const instance = MakeInstance(config);
  if (instance != nullptr && instances_started_) instance->process().SetWanted(true);
}

void Supervisor::ProbeProxy(uint64_t now_ms) {
  if (proxy_probe_.active() || now_ms - proxy_probed_ms_ < kProbeProxyMs || !proxy_.running())
    return;
  proxy_probed_ms_ = now_ms;
  const uint64_t limit_ms = kProxyHangFactor * config_.settings.hang_after_ms;
  const uint64_t pid = proxy_.pid();
  proxy_probe_ = topology::ControlCallAsync(
      loop_, config_.ProxyControlSocket(), EncodeCommand(messages::StatusCommand{}), limit_ms,
      [this, limit_ms, pid, now_ms](StatusOr<std::string> reply) {
        const bool slept = clock_.MonotonicMillis() - now_ms > limit_ms + kProbeProxyMs;
        if (reply.status().code() != StatusCode::kDeadlineExceeded || slept || proxy_.pid() != pid)
          return;
        log::Warning("the proxy is hung: its control socket did not respond within {} ms",
                     limit_ms);
        if (config_.settings.kill_old_writer) proxy_.Kill();
      });
}

void Supervisor::ReloadProxy(std::function<void()> done) {
  if (suspended_) return done();  // The next proxy reads the configuration when it starts.
  const auto answered = [this, done = std::move(done)](const StatusOr<std::string>& reply) {
    if (!StatusOfReply(reply).ok()) {
      log::Warning(
          "the proxy failed to reload its endpoints ({}); restarting it, which closes the "
          "connections that it relays",
          reply.ok() ? *reply : std::string(MessageOf(reply.status())));
      proxy_.Terminate();
    }
    done();
  };
  calls_.Keep(Call::OnSocket(loop_, config_.ProxyControlSocket(),
                             EncodeCommand(messages::ReloadCommand{}), kReloadTimeoutMs, answered));
}

std::optional<std::string> Supervisor::FatalProblem() const {
  const auto describe = [](const Supervised& child) {
    return fmt::format("{}: {} (log: {})", child.name(), LastLogLine(child.log_file()),
                       child.log_file());
  };
  // A storage daemon exits if a mount is unusable. After two exits, the error is taken as
  // permanent.
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const Supervised* const daemon = storage_daemon(i);
    if (daemon != nullptr && daemon->restarts() >= 2 && daemon->last_end()->exit_status > 0 &&
        !storage_monitor_.last(i))
      return describe(*daemon);
  }
  using enum ProcessKind;
  for (const auto& row : processes_.rows()) {
    const bool serves_clients =
        row->kind() == kReadServer || row->kind() == kInstance || row->kind() == kProxy;
    if (serves_clients && row->wanted() && row->last_end() &&
        row->last_end()->exit_status == topology::kCannotWorkStatus)
      return describe(*row);
    if (row->kind() != kInstance || !row->last_end()) continue;
    if (const Status installed = processes_.CheckEngineIsInstalled(); !installed.ok())
      return std::string(MessageOf(installed));
  }
  return std::nullopt;
}

void Supervisor::AddWarnings(std::vector<std::string>* warnings) const {
  for (const auto& row : processes_.rows()) {
    if (row->kind() != ProcessKind::kReadServer || !row->wanted() || row->running()) continue;
    warnings->push_back(fmt::format(
        "the read server of {} is not running, so its rows are read from other AZs (log: {})",
        row->subject(), row->log_file()));
  }
}

std::vector<std::pair<std::string, uint64_t>> Supervisor::LocalProcesses() const {
  std::vector<std::pair<std::string, uint64_t>> processes = {{"sixfoldd", ::getpid()}};
  for (const auto& row : processes_.rows())
    if (row->running() && TraitsOf(row->kind()).outlives_daemon)
      processes.emplace_back(row->name(), row->pid());
  return processes;
}

void Supervisor::Stop(std::function<void()> done) {
  BeginStop();
  log::Info("cluster {}: stopping", config_.id);
  StopProcesses([this, done = std::move(done)] {
    log::Info("cluster {}: stopped", config_.id);
    done();
  });
}

void Supervisor::Suspend(std::function<void()> done) {
  CHECK(!suspended_ && !stopping_);
  suspended_ = true;
  instances_started_ = false;
  processes_.Stop({ProcessKind::kProxy, ProcessKind::kInstance}, [this, done = std::move(done)] {
    if (!stopping_) done();
  });
}

void Supervisor::SuspendStorage(std::function<void()> done) {
  CHECK(suspended_ && !stopping_);
  StopProcesses(std::move(done));
}

void Supervisor::Resume() {
  CHECK(suspended_ && !stopping_ && !after_stop_);
  suspended_ = false;
  StartStorage();
  proxy_.SetWanted(true);
}

/// If the processes are already being stopped, `done` replaces the earlier callback.
void Supervisor::StopProcesses(std::function<void()> done) {
  if (std::exchange(after_stop_, std::move(done))) return;
  using enum ProcessKind;
  // The backup still needs the storage daemons to upload the last commits.
  processes_.Stop({kProxy, kInstance, kReplicator, kBackup, kReadServer},
                  [this] { StopStorage(); });
}

void Supervisor::StopStorage() {
  processes_.Stop({ProcessKind::kStorageNode}, [] {});  // Both kinds stop at the same time.
  processes_.Stop({ProcessKind::kStorage, ProcessKind::kStorageNode}, [this] { FinishStop(); });
}

void Supervisor::FinishStop() {
  if (!nodes_.PollRemovals()) {
    stop_retry_ = loop_.After(kRemovalPollUs, [this] { FinishStop(); });
    return;
  }
  RemoveSharedMemory(config_);
  std::exchange(after_stop_, nullptr)();
}

}  // namespace sixfold::control
