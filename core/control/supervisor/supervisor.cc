#include "core/control/supervisor/supervisor.h"

#include <unistd.h>

#include <csignal>
#include <nlohmann/json.hpp>
#include <set>

#include "core/base/check.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/supervisor/endpoint_sockets.h"
#include "core/control/supervisor/storage_status.h"

namespace sixfold::control {
namespace {

// After this time, instances start even if a storage daemon is unreachable.
constexpr uint64_t kStorageGraceMs = 3'000;
constexpr uint64_t kReloadTimeoutMs = 5'000;
constexpr uint64_t kProbeProxyMs = 1'000;
constexpr uint64_t kProxyHangFactor =
    3;                                // The proxy's probe timeout, as a multiple of hang_after_ms.
constexpr int kCannotWorkStatus = 2;  // A child's exit status for invalid configuration or data.

std::optional<ProcessIdentity> RecordedOf(const RecordedProcesses& recorded,
                                          const std::string& name) {
  const auto found = recorded.find(name);
  return found == recorded.end() ? std::nullopt : std::optional(found->second);
}

/// Stops the children and runs `done` once all of them have exited.
void StopEach(const std::vector<Supervised*>& children, std::function<void()> done) {
  auto left = std::make_shared<size_t>(children.size() + 1);
  auto one_less = [left, done = std::move(done)] {
    if (--*left == 0) done();
  };
  for (Supervised* child : children) child->Stop(one_less);
  one_less();
}

/// Removes the rows that the stopped processes have cached. The next start reads the log instead.
void RemoveSharedMemory(const ClusterConfig& config) {
  for (const StorageNodeConfig& node : config.StorageNodes()) {
    if (!config.IsLocal(node)) continue;
    const Status removed = SharedMemoryDirectories(config.id, config.data_dir, node.name).Remove();
    if (!removed.ok()) log::Warning("cannot remove shared memory: {}", MessageOf(removed));
  }
}

}  // namespace

bool AnyProcessAlive(const RecordedProcesses& recorded) {
  for (const auto& [name, identity] : recorded)
    if (topology::ProcessAlive(identity.pid, identity.start_time)) return true;
  return false;
}

Supervisor::Supervisor(const Dependencies& dependencies, std::string program_dir, Hooks hooks)
    : loop_(dependencies.loop),
      clock_(dependencies.clock),
      config_(dependencies.config),
      state_(dependencies.state),
      sockets_(dependencies.sockets),
      storage_monitor_(dependencies.storage_monitor),
      calls_(dependencies.calls),
      program_dir_(std::move(program_dir)),
      hooks_(std::move(hooks)),
      nodes_(loop_, clock_, config_, state_, std::bind_front(&Supervisor::NodeSpec, this)),
      groups_(dependencies.groups, config_),
      instances_(loop_, calls_),
      backup_(loop_, clock_, config_, state_, BackupSpec()),
      replicator_(loop_, clock_, config_, state_, ReplicatorSpec()),
      read_servers_(loop_, clock_, config_, state_, instances_,
                    [this](const std::string& node) { return ReadServerSpec(node); }) {}

ProcessSpec Supervisor::Spec(const std::string& program, const std::string& name,
                             std::vector<std::string> arguments) const {
  ProcessSpec spec;
  spec.name = name;
  spec.arguments = {program_dir_ + "/" + program, "--config", config_.AppliedConfigFile(),
                    "--cluster", config_.id};
  if (config_.is_multi_host())
    spec.arguments.insert(spec.arguments.end(), {"--host", config_.this_host});
  spec.arguments.insert(spec.arguments.end(), arguments.begin(), arguments.end());
  return spec;
}

ProcessSpec Supervisor::StorageSpec(const AzConfig& az) const {
  ProcessSpec spec = Spec("sixfold-storage", "storage-" + az.name, {"--az", az.name});
  if (const auto volume_id = hooks_.volume_to_create())
    spec.arguments.insert(spec.arguments.end(), {"--create", "--volume-id", *volume_id});
  spec.log_file = config_.LogFile("storage", az.name);
  return spec;
}

ProcessSpec Supervisor::NodeSpec(const StorageNodeConfig& node) const {
  ProcessSpec spec =
      Spec("sixfold-storage", "storage-" + node.name, {"--az", node.az, "--node", node.name});
  spec.log_file = config_.LogFile("storage", node.name);
  return spec;
}

ProcessSpec Supervisor::ProxySpec() const {
  ProcessSpec spec = Spec("sixfold-proxy", "proxy", {});
  spec.log_file = config_.LogFile("proxy", "");
  sockets_.PassTo(&spec);
  return spec;
}

ProcessSpec Supervisor::BackupSpec() const {
  ProcessSpec spec = Spec("sixfold-backup", BackupProcess::kName, {});
  spec.log_file = config_.LogFile("backup", "");
  return spec;
}

ProcessSpec Supervisor::ReplicatorSpec() const {
  ProcessSpec spec = Spec("sixfold-replicator", ReplicatorProcess::kName, {});
  spec.log_file = config_.LogFile("replicator", "");
  return spec;
}

ProcessSpec Supervisor::ReadServerSpec(const std::string& node) const {
  ProcessSpec spec =
      Spec("sixfold-read-server", ReadServerProcesses::ProcessName(node), {"--node", node});
  spec.log_file = config_.LogFile("read-server", node);
  return spec;
}

void Supervisor::StopUnconfiguredProcesses(const RecordedProcesses& recorded) {
  std::set<std::string> ours = {"proxy", BackupProcess::kName, ReplicatorProcess::kName};
  for (const StorageNodeConfig& node : config_.StorageNodes())
    if (config_.IsLocal(node))
      ours.insert({"storage-" + node.name, ReadServerProcesses::ProcessName(node.name)});
  for (const InstanceConfig& instance : config_.instances)
    if (config_.IsLocal(instance)) ours.insert(instance.id);
  for (const auto& [name, identity] : recorded) {
    if (ours.contains(name)) continue;
    if (const auto unconfigured = Process::Adopt(loop_, identity, [](const ProcessEnd&) {});
        unconfigured.ok()) {
      log::Warning("{} is no longer in the configuration; stopping process {}", name, identity.pid);
      (*unconfigured)->Signal(SIGTERM);
    }
    (void)state_.ForgetProcess(name);
  }
}

void Supervisor::Start(const RecordedProcesses& recorded, bool with_proxy) {
  groups_.AdoptProcesses(recorded);
  MakeStorageAndProxy();
  StartStorage(recorded);
  if (with_proxy) proxy_->Start(RecordedOf(recorded, "proxy"));
  backup_.Adopt(RecordedOf(recorded, BackupProcess::kName));
  replicator_.Adopt(RecordedOf(recorded, ReplicatorProcess::kName));
  MakeInstances(recorded);
}

void Supervisor::StartSuspended() {
  suspended_ = true;
  MakeStorageAndProxy();
  MakeInstances({});
}

void Supervisor::StartStorage(const RecordedProcesses& recorded) {
  started_ms_ = clock_.MonotonicMillis();
  for (const auto& daemon : storage_)
    if (daemon != nullptr) daemon->Start(RecordedOf(recorded, daemon->name()));
  nodes_.Start(recorded);
  read_servers_.Start(recorded);
}

void Supervisor::MakeStorageAndProxy() {
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const AzConfig& az = config_.azs[i];
    storage_.push_back(nullptr);
    if (!config_.IsLocal(az)) continue;
    storage_.back() = std::make_unique<Supervised>(
        loop_, clock_, state_, config_.settings, "storage-" + az.name,
        [this, &az] { return StorageSpec(az); },
        Supervised::Events{[](bool) {},
                           [this, i](const ProcessEnd&) { storage_monitor_.Forget(i); }});
  }
  proxy_ = std::make_unique<Supervised>(
      loop_, clock_, state_, config_.settings, "proxy", [this] { return ProxySpec(); },
      Supervised::Events{[this](bool) { sockets_.ReleaseClients(); }, [](const ProcessEnd&) {}});
}

LocalInstance* Supervisor::MakeInstance(const InstanceConfig& config) {
  if (!config_.IsLocal(config)) {
    instances_.Add(hooks_.make_remote_instance(config));
    return nullptr;
  }
  return instances_.AddLocal(std::make_unique<LocalInstance>(
      loop_, clock_, state_, config_, config,
      [this, id = config.id] {
        ProcessSpec spec = Spec("sixfold-compute", id, {"--instance", id});
        spec.log_file = config_.LogFile("compute", id);
        spec.control_group = groups_.CreateForInstance(id);
        return spec;
      },
      [this, id = config.id] {
        if (!stopping_ && !suspended_) hooks_.instance_exited();
        groups_.OnInstanceExit(id);
      }));
}

void Supervisor::MakeInstances(const RecordedProcesses& recorded) {
  for (const InstanceConfig& config : config_.instances) {
    if (MakeInstance(config) == nullptr) continue;
    if (const auto identity = RecordedOf(recorded, config.id)) {
      recorded_instances_[config.id] = *identity;
      // A running instance is adopted without waiting for the grace period.
      if (!topology::ProcessAlive(identity->pid, identity->start_time)) continue;
      started_ms_ = 0;
      // The previous sixfoldd may have been draining its connections.
      instances_.StopDraining(config.id);
    }
  }
}

void Supervisor::StartInstancesWhenStorageAnswers() {
  if (instances_started_ || suspended_) return;
  const bool ready =
      storage_monitor_.AllAnswer() ||
      (!hooks_.volume_to_create() && clock_.MonotonicMillis() - started_ms_ >= kStorageGraceMs);
  if (!ready) return;
  instances_started_ = true;
  for (LocalInstance* const instance : instances_.local())
    instance->process().Start(RecordedOf(recorded_instances_, instance->id()));
}

void Supervisor::AddInstance(const InstanceConfig& config) {
  read_servers_.Sync();
  LocalInstance* const instance = MakeInstance(config);
  if (instance != nullptr && instances_started_) instance->process().Start(std::nullopt);
}

void Supervisor::ProbeProxy(uint64_t now_ms) {
  if (proxy_probe_.active() || now_ms - proxy_probed_ms_ < kProbeProxyMs || !proxy_->running())
    return;
  proxy_probed_ms_ = now_ms;
  const uint64_t limit_ms = kProxyHangFactor * config_.settings.hang_after_ms;
  const uint64_t pid = proxy_->identity().pid;
  proxy_probe_ = topology::ControlCallAsync(
      loop_, config_.ProxyControlSocket(), R"({"cmd":"status"})", limit_ms,
      [this, limit_ms, pid, now_ms](StatusOr<std::string> reply) {
        const bool slept = clock_.MonotonicMillis() - now_ms > limit_ms + kProbeProxyMs;
        if (reply.status().code() != StatusCode::kDeadlineExceeded || slept ||
            proxy_->identity().pid != pid)
          return;
        log::Warning("the proxy is hung: its control socket did not respond within {} ms",
                     limit_ms);
        if (config_.settings.kill_old_writer) proxy_->Kill();
      });
}

void Supervisor::ReloadProxy(std::function<void()> done) {
  if (suspended_) return done();  // The next proxy reads the configuration when it starts.
  calls_.Keep(
      [&](Call::Done answered) {
        return Call::OnSocket(loop_, config_.ProxyControlSocket(), R"({"cmd":"reload"})",
                              kReloadTimeoutMs, std::move(answered));
      },
      [this, done = std::move(done)](const StatusOr<std::string>& reply) {
        const auto json = TryParseJsonText(reply.ok() ? *reply : "");
        if (!json.is_object() || !json.value("ok", false)) {
          log::Warning(
              "the proxy failed to reload its endpoints ({}); restarting it, which closes the "
              "connections that it relays",
              reply.ok() ? *reply : std::string(MessageOf(reply.status())));
          proxy_->Terminate();
        }
        done();
      });
}

Supervised* Supervisor::FindProcess(const std::string& name) const {
  for (const auto& daemon : storage_)
    if (daemon != nullptr && daemon->name() == name) return daemon.get();
  for (Supervised* const daemon : nodes_.Processes())
    if (daemon->name() == name) return daemon;
  for (LocalInstance* const instance : instances_.local())
    if (instance->id() == name) return &instance->process();
  for (const auto& [node, server] : read_servers_.by_node())
    if (server->name() == name) return server.get();
  return proxy_->name() == name ? proxy_.get() : nullptr;
}

std::optional<std::string> Supervisor::FatalProblem() const {
  const auto describe = [](const Supervised& child, const std::string& log) {
    return fmt::format("{}: {} (log: {})", child.name(), LastLogLine(log), log);
  };
  // A storage daemon exits if a mount is unusable. After two exits, the error is taken as
  // permanent.
  for (size_t i = 0; i < storage_.size(); ++i)
    if (storage_[i] != nullptr && storage_[i]->restarts() >= 2 &&
        storage_[i]->last_end()->exit_status > 0 && !storage_monitor_.last(i))
      return describe(*storage_[i], config_.LogFile("storage", config_.azs[i].name));
  for (const LocalInstance* const instance : instances_.local()) {
    const auto& end = instance->process().last_end();
    if (end && end->exit_status == kCannotWorkStatus)
      return describe(instance->process(), config_.LogFile("compute", instance->id()));
  }
  for (const auto& [node, server] : read_servers_.by_node())
    if (server->last_end() && server->last_end()->exit_status == kCannotWorkStatus)
      return describe(*server, config_.LogFile("read-server", node));
  if (proxy_->last_end() && proxy_->last_end()->exit_status == kCannotWorkStatus)
    return describe(*proxy_, config_.LogFile("proxy", ""));
  return std::nullopt;
}

std::vector<std::pair<std::string, uint64_t>> Supervisor::LocalProcesses() const {
  std::vector<std::pair<std::string, uint64_t>> processes = {
      {"sixfoldd", static_cast<uint64_t>(::getpid())}, {"proxy", proxy_->identity().pid}};
  for (size_t i = 0; i < storage_.size(); ++i)
    if (storage_[i] != nullptr)
      processes.emplace_back("storage-" + config_.azs[i].name, storage_[i]->identity().pid);
  for (const Supervised* const daemon : nodes_.Processes())
    processes.emplace_back(daemon->name(), daemon->identity().pid);
  for (const LocalInstance* instance : instances_.local())
    processes.emplace_back(instance->id(), instance->pid());
  for (const auto& [node, server] : read_servers_.by_node())
    processes.emplace_back(server->name(), server->identity().pid);
  processes.emplace_back(BackupProcess::kName, backup_.pid());
  processes.emplace_back(ReplicatorProcess::kName, replicator_.process().identity().pid);
  std::erase_if(processes, [](const auto& process) { return process.second == 0; });
  return processes;
}

void Supervisor::Stop(std::function<void()> done) {
  BeginStop();
  log::Info("cluster {}: stopping", config_.id);
  StopProcesses([] {},
                [this, done = std::move(done)] {
                  log::Info("cluster {}: stopped", config_.id);
                  done();
                });
}

void Supervisor::Suspend(std::function<void()> instances_stopped, std::function<void()> done) {
  CHECK(!suspended_ && !stopping_);
  suspended_ = true;
  instances_started_ = false;
  recorded_instances_.clear();
  StopProcesses(std::move(instances_stopped), std::move(done));
}

void Supervisor::Resume() {
  CHECK(suspended_ && !stopping_ && !after_stop_);
  suspended_ = false;
  StartStorage({});
  proxy_->Start(std::nullopt);
}

/// If the processes are already being stopped, `done` replaces the earlier callback.
void Supervisor::StopProcesses(std::function<void()> instances_stopped,
                               std::function<void()> done) {
  if (std::exchange(after_stop_, std::move(done))) return;
  StopEach({proxy_.get()}, [this, instances_stopped = std::move(instances_stopped)] {
    StopEach(instances_.Processes(), [this, instances_stopped] {
      instances_stopped();
      // The backup still needs the storage daemons to upload the last commits.
      replicator_.Stop(
          [this] { backup_.Stop([this] { read_servers_.Stop([this] { StopStorage(); }); }); });
    });
  });
}

void Supervisor::StopStorage() {
  std::vector<Supervised*> children = nodes_.Processes();
  for (const auto& child : storage_)
    if (child != nullptr) children.push_back(child.get());
  StopEach(children, [this] {
    RemoveSharedMemory(config_);
    std::exchange(after_stop_, nullptr)();
  });
}

void Supervisor::KillAll() {
  proxy_->Kill();
  backup_.Kill();
  replicator_.process().Kill();
  for (const auto& [node, server] : read_servers_.by_node()) server->Kill();
  for (LocalInstance* const instance : instances_.local()) instance->process().Kill();
  for (const auto& child : storage_)
    if (child != nullptr) child->Kill();
  for (Supervised* const daemon : nodes_.Processes()) daemon->Kill();
}

}  // namespace sixfold::control
