#include "core/control/cluster_control.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <set>

#include "core/base/check.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/control/access/private_directories.h"
#include "core/control/access/process_ownership.h"
#include "core/control/api/http_servers.h"
#include "core/control/failover/reboots.h"
#include "core/control/health/health.h"
#include "core/control/health/health_events.h"
#include "core/control/health/storage_health.h"
#include "core/control/hosts/etcd_store.h"
#include "core/control/hosts/host_watch.h"
#include "core/control/hosts/remote_instance.h"
#include "core/control/monitor/load_collector.h"
#include "core/control/monitor/os_metrics.h"
#include "core/control/reconfigure/maintenance.h"
#include "core/control/reconfigure/scaled_readers.h"
#include "core/control/scaling/reader_scaling.h"
#include "core/control/state/preflight.h"
#include "core/control/supervisor/endpoint_sockets.h"
#include "core/control/supervisor/instance_groups.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPollUs = 20'000;
constexpr uint64_t kStorageGraceMs = 3'000;  // instances start without storage's answer after this
constexpr uint64_t kLearnVolumeMs = 120'000;
constexpr uint64_t kProbeProxyMs = 1'000;
constexpr uint64_t kProxyHangs = 3;   // times hang_after_ms: nothing depends on it alone
constexpr int kCannotWorkStatus = 2;  // a child's exit status for "wrong configuration or data"

std::optional<ProcessIdentity> RecordedOf(const std::map<std::string, ProcessIdentity>& recorded,
                                          const std::string& name) {
  const auto found = recorded.find(name);
  return found == recorded.end() ? std::nullopt : std::optional(found->second);
}

bool AnyAlive(const std::map<std::string, ProcessIdentity>& recorded) {
  for (const auto& [name, identity] : recorded)
    if (topology::ProcessAlive(identity.pid, identity.start_time)) return true;
  return false;
}

/// Runs `done` once every one of them stopped.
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
  for (const AzConfig& az : config.azs) {
    if (!config.IsLocal(az)) continue;
    const Status removed = SharedMemoryDirectories(config.id, config.data_dir, az.name).Remove();
    if (!removed.ok()) log::Warning("cannot remove shared memory: {}", MessageOf(removed));
  }
}

}  // namespace

ClusterControl::ClusterControl(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                               const ControlOptions& options)
    : loop_(loop),
      clock_(clock),
      config_(config),
      options_(options),
      instances_(loop, calls_),
      parameters_(config_, instances_) {}
ClusterControl::~ClusterControl() = default;

StatusOr<std::unique_ptr<ClusterControl>> ClusterControl::Start(EventLoop& loop, const Clock& clock,
                                                                const ClusterConfig& config,
                                                                const ControlOptions& options) {
  std::unique_ptr<ClusterControl> control(new ClusterControl(loop, clock, config, options));
  RETURN_IF_ERROR(control->Open());
  return control;
}

Status ClusterControl::Open() {
  RETURN_IF_ERROR(SecureDataDirectory(config_));
  RETURN_IF_ERROR(CheckDataDir(config_));
  RETURN_IF_ERROR(LockDataDir());
  RETURN_IF_ERROR(CheckDataFormat(config_));
  reserve_.Poll(clock_.MonotonicMillis());
  ASSIGN_OR_RETURN(state_, ControlState::Open(config_.ControlDir()));
  ASSIGN_OR_RETURN(const auto recorded, ClaimProcesses(config_, *state_));
  RETURN_IF_ERROR(TakeUpAppliedConfig(recorded));
  RETURN_IF_ERROR(SecureCopyDirectories(config_));
  if (Status mounts = CheckMounts(config_); !mounts.ok()) {
    // A cluster that runs goes on without a disk; one that is to be started had better have all.
    if (!AnyAlive(recorded)) return mounts;
    log::Error("{}", MessageOf(mounts));
  }
  if (!AnyAlive(recorded)) RETURN_IF_ERROR(CheckCopiesAreFree(config_));
  const auto proxy = RecordedOf(recorded, "proxy");
  sockets_ = std::make_unique<EndpointSockets>(loop_, config_, *state_);
  RETURN_IF_ERROR(sockets_->Open(proxy && topology::ProcessAlive(proxy->pid, proxy->start_time)));
  RETURN_IF_ERROR(OpenStore());
  RETURN_IF_ERROR(DecideCreation());
  ASSIGN_OR_RETURN(http_,
                   HttpServers::Open(loop_, clock_, config_, *state_,
                                     [this](const ApiRequest& request, const ApiReply& reply) {
                                       OnApi(request, reply);
                                     }));
  ASSIGN_OR_RETURN(load_, LoadCollector::Open(config_.data_dir + "/load", instances_));
  os_metrics_ = MakeOsMetrics();
  started_ms_ = clock_.MonotonicMillis();
  storage_health_ = std::make_unique<StorageHealth>(config_);
  health_events_ = std::make_unique<HealthEvents>(config_.id, started_ms_);
  storage_monitor_ = std::make_unique<StorageMonitor>(
      loop_, clock_, config_,
      [this](const AzConfig& az, const std::string& request, uint64_t timeout_ms, Call::Done done) {
        return AskStorage(az, request, timeout_ms, std::move(done));
      },
      [this](size_t az_index, const StatusOr<StorageStatus>& answer) {
        storage_health_->Observe(az_index, answer, clock_.MonotonicMillis());
      });
  StopStrangers(recorded);
  RETURN_IF_ERROR(NoteDataFormat(config_));
  groups_ = std::make_unique<InstanceGroups>(*options_.groups, config_, *state_);
  groups_->TakeIn(recorded);
  StartChildren(recorded);
  election_->Begin();
  poll_ = loop_.Every(kPollUs, [this] { Poll(); });
  if (config_may_differ_)
    loop_.Post([this] {
      Apply([this](const StatusOr<std::string>& answer) {
        if (!answer.ok())
          log::Error("{}: not applied: {}", options_.config_path, MessageOf(answer.status()));
      });
    });
  return OkStatus();
}

/// What runs was started by an earlier sixfoldd and goes by the YAML applied last.
Status ClusterControl::TakeUpAppliedConfig(const std::map<std::string, ProcessIdentity>& recorded) {
  if (AnyAlive(recorded)) {
    const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
    auto cluster = applied.ok() ? applied->Cluster(config_.id) : applied.status();
    std::error_code error;
    if (cluster.ok() && std::filesystem::equivalent(cluster->data_dir, config_.data_dir, error) &&
        cluster->SelectHost(config_.this_host).ok()) {
      cluster->metrics = config_.metrics;  // sixfoldd's own, as the next one
      cluster->console = config_.console;
      config_ = *std::move(cluster);
      config_may_differ_ = true;
      return OkStatus();
    }
  }
  RETURN_IF_ERROR(CheckOwnNames(config_));
  return ReplaceFile(config_.AppliedConfigFile(), options_.config_text);
}

Status ClusterControl::LockDataDir() {
  const std::string path = config_.RunDir() + "/sixfoldd.lock";
  lock_.Reset(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock_.valid()) return ErrnoStatus(errno, "open " + path);
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0)
    return AlreadyExists(
        "cluster {}: another sixfoldd runs it (it holds {}). Stop that one first. A second cluster "
        "needs its own data_dir, mounts and ports",
        config_.id, path);
  return OkStatus();
}

Status ClusterControl::OpenStore() {
  record_ = RecordInFile().value_or(topology::Topology());
  if (!config_.several_hosts()) {
    MakeLocalStore();
    return OkStatus();
  }
  ASSIGN_OR_RETURN(links_, HostLinks::Open(loop_, clock_, config_,
                                           [this](const std::string& to, const std::string& request,
                                                  const HostLinks::Answer& answer) {
                                             OnQuestion(to, request, answer);
                                           }));
  watch_ = std::make_unique<HostWatch>(clock_, config_, *links_);
  auto etcd = std::make_unique<EtcdStore>(
      loop_, clock_, config_, [this](const topology::Topology& record) { OnRecord(record); });
  etcd_ = etcd.get();
  store_ = std::move(etcd);
  return OkStatus();
}

void ClusterControl::MakeLocalStore() {
  store_ = std::make_unique<LocalStore>(
      record_, [this](const topology::Topology& record) { OnRecord(record); });
}

std::optional<topology::Topology> ClusterControl::RecordInFile() const {
  auto record = topology::ReadTopology(config_.TopologyFile());
  return record.ok() ? std::optional(std::move(*record)) : std::nullopt;
}

/// For this host's processes an instance beside them is local.
void ClusterControl::OnRecord(const topology::Topology& record) {
  if (!record.Supersedes(record_)) return;
  record_ = record;
  if (config_.several_hosts()) {
    for (topology::Member& member : record_.members) {
      const InstanceConfig* const instance = config_.FindInstance(member.id);
      member.local = instance != nullptr && config_.IsLocal(*instance);
      if (member.local) member.mysql_address = "unix:" + config_.MysqlSocket(member.id);
    }
    if (store_ != nullptr && store_->leads()) TellOthers();
  }
  WriteRecord();
}

void ClusterControl::WriteRecord() {
  const Status written = topology::WriteTopology(config_.TopologyFile(), record_);
  // Poll() tries again until it succeeds; only the first failure is logged.
  if (std::exchange(record_written_, written.ok()) && !written.ok())
    log::Error("publish the topology record: {}", MessageOf(written));
}

/// The first start of the first host names the volume, for all of them.
Status ClusterControl::LearnVolume() {
  SystemRandom random;
  const bool begun = !volume_id_.empty();
  etcd_->ProposeVolume(begun ? volume_id_ : Uuid::Generate(random).ToString());
  const uint64_t begin_ms = clock_.MonotonicMillis();
  while (!etcd_->known() || etcd_->volume_id().empty()) {
    if (clock_.MonotonicMillis() - begin_ms > kLearnVolumeMs)
      return Unavailable(
          "cluster {}: the first start needs etcd, and it gave no answer in {} s: {}", config_.id,
          kLearnVolumeMs / 1000, etcd_->trouble().empty() ? "no leader of etcd" : etcd_->trouble());
    loop_.RunOnce();
  }
  volume_id_ = etcd_->volume_id();
  creating_ = !etcd_->created();
  if (creating_ && !begun) {
    ASSIGN_OR_RETURN(creating_, IsFirstStart(config_));
  }
  if (!creating_) RETURN_IF_ERROR(state_->Put("volume/created", "1"));
  if (creating_ && !begun) ForgetRecord();
  return state_->Put("volume/id", volume_id_);
}

/// One of an earlier volume in this data_dir would outrank everything the new one can say.
void ClusterControl::ForgetRecord() {
  std::error_code ignored;
  std::filesystem::remove(config_.TopologyFile(), ignored);
  record_ = {};
  if (!config_.several_hosts()) MakeLocalStore();
}

Status ClusterControl::DecideCreation() {
  ASSIGN_OR_RETURN(const auto known, state_->Get("volume/id"));
  ASSIGN_OR_RETURN(const auto created, state_->Get("volume/created"));
  if (known) volume_id_ = *known;
  if (config_.several_hosts()) return created ? OkStatus() : LearnVolume();
  creating_ = known && !created;  // The first start was interrupted.
  if (known || created) return OkStatus();
  ASSIGN_OR_RETURN(creating_, IsFirstStart(config_));
  // The control state was lost and the copies are taken over: never format their mounts.
  if (!creating_) return state_->Put("volume/created", "1");
  SystemRandom random;
  volume_id_ = Uuid::Generate(random).ToString();
  log::Info("cluster {}: first start; creating volume {}", config_.id, volume_id_);
  ForgetRecord();
  return state_->Put("volume/id", volume_id_);
}

ProcessSpec ClusterControl::Spec(const std::string& program, const std::string& name,
                                 std::vector<std::string> arguments) const {
  ProcessSpec spec;
  spec.name = name;
  spec.arguments = {options_.program_dir + "/" + program, "--config", config_.AppliedConfigFile(),
                    "--cluster", config_.id};
  if (config_.several_hosts())
    spec.arguments.insert(spec.arguments.end(), {"--host", config_.this_host});
  spec.arguments.insert(spec.arguments.end(), arguments.begin(), arguments.end());
  return spec;
}

ProcessSpec ClusterControl::StorageSpec(const AzConfig& az) const {
  ProcessSpec spec = Spec("sixfold-storage", "storage-" + az.name, {"--az", az.name});
  if (creating_)
    spec.arguments.insert(spec.arguments.end(), {"--create", "--volume-id", volume_id_});
  spec.log_file = config_.LogFile("storage", az.name);
  return spec;
}

ProcessSpec ClusterControl::ProxySpec() const {
  ProcessSpec spec = Spec("sixfold-proxy", "proxy", {});
  spec.log_file = config_.LogFile("proxy", "");
  sockets_->PassTo(&spec);
  return spec;
}

void ClusterControl::StopStrangers(const std::map<std::string, ProcessIdentity>& recorded) {
  std::set<std::string> ours = {"proxy"};
  for (const AzConfig& az : config_.azs)
    if (config_.IsLocal(az)) ours.insert("storage-" + az.name);
  for (const InstanceConfig& instance : config_.instances)
    if (config_.IsLocal(instance)) ours.insert(instance.id);
  for (const auto& [name, identity] : recorded) {
    if (ours.contains(name)) continue;
    if (const auto stranger = Process::Adopt(loop_, identity, [](const ProcessEnd&) {});
        stranger.ok()) {
      log::Warning("{} is not in the configuration any more; stopping process {}", name,
                   identity.pid);
      (*stranger)->Signal(SIGTERM);
    }
    (void)state_->ForgetProcess(name);
  }
}

void ClusterControl::StartChildren(const std::map<std::string, ProcessIdentity>& recorded) {
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const AzConfig& az = config_.azs[i];
    storage_.push_back(nullptr);
    if (!config_.IsLocal(az)) continue;
    storage_.back() = std::make_unique<Supervised>(
        loop_, clock_, *state_, config_.settings, "storage-" + az.name,
        [this, &az] { return StorageSpec(az); },
        Supervised::Events{[](bool) {},
                           [this, i](const ProcessEnd&) { storage_monitor_->Forget(i); }});
    storage_.back()->Start(RecordedOf(recorded, "storage-" + az.name));
  }
  proxy_ = std::make_unique<Supervised>(
      loop_, clock_, *state_, config_.settings, "proxy", [this] { return ProxySpec(); },
      Supervised::Events{[](bool) {}, [](const ProcessEnd&) {}});
  proxy_->Start(RecordedOf(recorded, "proxy"));
  MakeInstances(recorded);
  election_ = std::make_unique<Election>(loop_, clock_, config_, *store_, *storage_health_,
                                         instances_.Pointers());
  reboots_ =
      std::make_unique<Reboots>(*election_, [this](uint64_t patience_ms, const Call::Done& answer) {
        ForwardFailover("", patience_ms, answer);
      });
  scaling_ = std::make_unique<ReaderScaling>(
      clock_, config_, instances_, *election_, calls_, [this] { return DownAzs(); },
      [this](const auto& readers, const Call::Done& answer) { AgreeOnReaders(readers, answer); });
  maintenance_ = std::make_unique<Maintenance>(
      clock_, config_, *state_, instances_, *election_,
      [this](const std::string& id, uint64_t patience_ms, const std::string& turn,
             const Call::Done& answer) { Reboot(id, patience_ms, answer, turn); });
  if (!creating_) election_->AllowPromotion();
  StartInstancesWhenStorageAnswers();
}

LocalInstance* ClusterControl::MakeInstance(const InstanceConfig& config) {
  if (!config_.IsLocal(config)) {
    instances_.Add(std::make_unique<RemoteInstance>(clock_, config_, config, *watch_, *links_));
    return nullptr;
  }
  return instances_.AddLocal(std::make_unique<LocalInstance>(
      loop_, clock_, *state_, config_, config,
      [this, id = config.id] {
        ProcessSpec spec = Spec("sixfold-compute", id, {"--instance", id});
        spec.log_file = config_.LogFile("compute", id);
        spec.control_group = groups_->OfNew(id);
        return spec;
      },
      [this, id = config.id] {
        if (!stopping_) election_->Tick();
        groups_->Leave(id);
      }));
}

void ClusterControl::MakeInstances(const std::map<std::string, ProcessIdentity>& recorded) {
  for (const InstanceConfig& config : config_.instances) {
    if (MakeInstance(config) == nullptr) continue;
    if (const auto identity = RecordedOf(recorded, config.id)) {
      recorded_instances_[config.id] = *identity;
      // Adopted at once: it runs already.
      if (!topology::ProcessAlive(identity->pid, identity->start_time)) continue;
      started_ms_ = 0;
      instances_.ServeOn(config.id);  // the last sixfoldd may have been about to end it
    }
  }
}

void ClusterControl::StartInstancesWhenStorageAnswers() {
  if (instances_started_) return;
  const bool ready = storage_monitor_->AllAnswer() ||
                     (!creating_ && clock_.MonotonicMillis() - started_ms_ >= kStorageGraceMs);
  if (!ready) return;
  instances_started_ = true;
  for (LocalInstance* const instance : instances_.local())
    instance->process().Start(RecordedOf(recorded_instances_, instance->id()));
}

void ClusterControl::NoteCreated() {
  if (!creating_ || !storage_monitor_->AllAnswer()) return;
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const auto& status = storage_monitor_->last(i);
    if (status->copies.size() != 2 || status->volume_id != volume_id_) return;
  }
  if (Status put = state_->Put("volume/created", "1"); !put.ok())
    return log::Error("{}", MessageOf(put));
  log::Info("cluster {}: volume {} has its six copies", config_.id, volume_id_);
  if (etcd_ != nullptr) etcd_->NoteCreated();
  creating_ = false;
  election_->AllowPromotion();
}

/// A proxy that answers nothing is replaced; the sockets stay open meanwhile.
void ClusterControl::ProbeProxy(uint64_t now_ms) {
  if (proxy_probe_.active() || now_ms - proxy_probed_ms_ < kProbeProxyMs || !proxy_->running())
    return;
  proxy_probed_ms_ = now_ms;
  const uint64_t limit_ms = kProxyHangs * config_.settings.hang_after_ms;
  const uint64_t pid = proxy_->identity().pid;
  proxy_probe_ = topology::ControlCallAsync(
      loop_, config_.ProxyControlSocket(), R"({"cmd":"status"})", limit_ms,
      [this, limit_ms, pid, now_ms](StatusOr<std::string> reply) {
        const bool slept = clock_.MonotonicMillis() - now_ms > limit_ms + kProbeProxyMs;
        if (reply.status().code() != StatusCode::kDeadlineExceeded || slept ||
            proxy_->identity().pid != pid)
          return;
        log::Warning("proxy: no answer within {} ms", limit_ms);
        if (config_.settings.kill_old_writer) proxy_->Kill();
      });
}

void ClusterControl::Poll() {
  if (stopping_) return;
  storage_monitor_->Poll();
  if (watch_ != nullptr) watch_->Poll();
  if (!record_written_) WriteRecord();
  NoteCreated();
  StartInstancesWhenStorageAnswers();
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : instances_) instance->Poll(now_ms);
  reserve_.Poll(now_ms);
  ProbeProxy(now_ms);
  FollowReaders(now_ms);  // before they are members
  election_->Tick();
  if (health_events_->Due(now_ms)) health_events_->Note(CheckHealth(), now_ms);
  reboots_->Poll(now_ms);
  load_->Poll(now_ms);
  os_metrics_->Poll(now_ms, config_.settings.os_metrics_interval_s);
  parameters_.Poll(now_ms);
  BeginEdit();
  if (instances_started_) scaling_->Poll(now_ms, store_->leads());
  if (store_->leads()) maintenance_->Poll(now_ms);
}

std::optional<std::string> ClusterControl::FatalProblem() const {
  const auto told = [](const Supervised& child, const std::string& log) {
    return fmt::format("{}: {} (log: {})", child.name(), LastLogLine(log), log);
  };
  // Storage says by ending what is wrong with a mount; the second time it is no accident.
  for (size_t i = 0; i < storage_.size(); ++i)
    if (storage_[i] != nullptr && storage_[i]->restarts() >= 2 &&
        storage_[i]->last_end()->exit_status > 0 && !storage_monitor_->last(i))
      return told(*storage_[i], config_.LogFile("storage", config_.azs[i].name));
  for (const LocalInstance* const instance : instances_.local()) {
    const auto& end = instance->process().last_end();
    if (end && end->exit_status == kCannotWorkStatus)
      return told(instance->process(), config_.LogFile("compute", instance->id()));
  }
  if (proxy_->last_end() && proxy_->last_end()->exit_status == kCannotWorkStatus)
    return told(*proxy_, config_.LogFile("proxy", ""));
  return std::nullopt;
}

void ClusterControl::Stop(std::function<void()> done) {
  stopping_ = true;
  poll_.Cancel();
  election_->Stop();
  store_->Resign();
  log::Info("cluster {}: stopping", config_.id);
  StopEach({proxy_.get()}, [this, done = std::move(done)] { StopInstances(done); });
}

void ClusterControl::StopInstances(std::function<void()> done) {
  // The last record of a stopped cluster names nobody as running.
  StopEach(instances_.Processes(), [this, done = std::move(done)] { StopStorage(done); });
}

void ClusterControl::StopStorage(std::function<void()> done) {
  std::vector<Supervised*> children;
  for (const auto& child : storage_)
    if (child != nullptr) children.push_back(child.get());
  StopEach(children, [this, done = std::move(done)] {
    RemoveSharedMemory(config_);
    log::Info("cluster {}: stopped", config_.id);
    done();
  });
}

void ClusterControl::KillAll() {
  proxy_->Kill();
  for (LocalInstance* const instance : instances_.local()) instance->process().Kill();
  for (const auto& child : storage_)
    if (child != nullptr) child->Kill();
}

}  // namespace sixfold::control
