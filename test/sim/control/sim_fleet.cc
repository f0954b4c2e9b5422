#include "test/sim/control/sim_fleet.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/control/fleet/lifecycle/create_cluster_task.h"
#include "core/control/fleet/lifecycle/delete_cluster_task.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/fleet/lifecycle/switch_cluster_task.h"

namespace sixfold::control {

class SimFleet::Local final : public LocalCluster {
 public:
  Local(SimFleet& fleet, const ClusterRecord& record)
      : fleet_(fleet), id_(record.id), volume_(record.volume) {}

  StatusOr<DataDirState> InspectDataDir() const override {
    if (files_.data_dir.empty()) return DataDirState::kAbsent;
    if (files_.data_dir != volume_ && !deployment_.Has(ControlCanary::kOtherVolumeIgnored))
      return AlreadyExists("data_dir belongs to another volume");
    return files_.used ? DataDirState::kUsed : DataDirState::kNew;
  }
  bool HasConfig() const override { return !files_.config.empty(); }
  Status WriteConfig(const DefinedCluster& cluster) override {
    if (!HasConfig()) files_.data_dir = volume_;
    files_.config = cluster.text;
    return OkStatus();
  }

  StatusOr<bool> StartWork(MountWork work, const ClusterRecord&) override {
    CHECK(outcome_.value_or(true));
    outcome_ = false;
    work_ = fleet_.StartStep([this, work](Status status) {
      if (status.ok()) status = ChangeMounts(work);
      if (!status.ok() || work != MountWork::kRemove) return EndWork(status);
      work_ = fleet_.StartStep([this](const Status& removed) {
        if (removed.ok())
          files_ = {.copies = files_.copies,
                    .has_commits = files_.has_commits,
                    .processes = files_.processes};
        EndWork(removed);
      });
    });
    return true;
  }
  StatusOr<bool> PollWork() override { return outcome_; }
  std::string RemovalWarning() const override { return ""; }

  StatusOr<bool> PollRunning(const DefinedCluster&, const RuntimeStart& start) override {
    if (!std::exchange(started_, true)) log::Info("cluster {} runs", id_);
    if (files_.copies.empty()) files_.copies = volume_;  // The storage daemons rebuild them.
    files_.processes = start;
    files_.used = files_.has_commits = true;
    return true;
  }
  StatusOr<bool> PollStopped() override {
    if (!started_ && deployment_.Has(ControlCanary::kLeftoversIgnored)) return true;
    if (files_.processes && deployment_.world().Chance(3)) files_.processes.reset();
    return !files_.processes;
  }
  bool PollAtRest(const DefinedCluster&) override { return true; }
  void KillAll() override { files_.processes.reset(); }
  ManagedCluster* running() const override { return nullptr; }

 private:
  Status ChangeMounts(MountWork work) {
    if (work == MountWork::kIdentify && files_.copies == volume_) return OkStatus();
    if (work == MountWork::kCheck || work == MountWork::kIdentify)
      return files_.copies.empty() ? OkStatus() : AlreadyExists("the mounts have other copies");
    // Only the configuration file names the mounts.
    if (work != MountWork::kCreate && HasConfig()) fleet_.RemoveCopies(id_);
    if (work != MountWork::kRemove && files_.copies.empty()) files_.copies = volume_;
    return OkStatus();
  }
  void EndWork(const Status& status) { outcome_ = status.ok() ? StatusOr<bool>(true) : status; }

  SimFleet& fleet_;
  SimDeployment& deployment_ = fleet_.deployment_;
  const std::string id_;
  const std::string volume_;
  SimClusterFiles& files_ = fleet_.shared_.hosts[fleet_.index_].clusters[id_];
  bool started_ = false;
  std::unique_ptr<VolumeStep> work_;
  StatusOr<bool> outcome_ = true;
};

SimFleet::SimFleet(SimFleetWorld& shared, size_t host, sim::SimProcess& process,
                   StoreReplica& store, Operations& operations)
    : ClusterFleet(process.loop(), process.clock(), store, process.host().name),
      shared_(shared),
      index_(host) {
  AddOrigin({"empty"});
  AddOrigin({"cloned", "", VolumeOrigin::Scope::kOnce,
             [this](const VolumeStepArguments& step) { return StartStep(step.done); }});
  AddOrigin(
      {"restored", "", VolumeOrigin::Scope::kEachHost, [this](const VolumeStepArguments& step) {
         RemoveCopies(step.record.id);  // The job discards the files of an earlier attempt.
         shared_.hosts[index_].clusters[step.record.id].copies = step.record.volume;
         return StartStep(step.done);
       }});
  operations.Register("create", [this](OperationContext& context) {
    return std::make_unique<CreateClusterTask>(*this, context);
  });
  operations.Register("delete", [this](OperationContext& context) {
    return std::make_unique<DeleteClusterTask>(*this, context);
  });
  operations.Register("stop", [this](OperationContext& context) {
    return std::make_unique<SwitchClusterTask>(*this, context, ClusterState::kStopped);
  });
  operations.Register("start", [this](OperationContext& context) {
    return std::make_unique<SwitchClusterTask>(*this, context, ClusterState::kAvailable);
  });
}

std::vector<std::string> SimFleet::Hosts() const {
  std::vector<std::string> names;
  for (size_t host = 0; host < deployment_.hosts(); ++host)
    names.push_back(deployment_.NameOf(host));
  return names;
}

std::set<std::string> SimFleet::UnreachableHosts() const {
  std::set<std::string> names;
  for (size_t host = 0; host < deployment_.hosts(); ++host)
    if (!deployment_.DaemonAnswers(index_, host)) names.insert(deployment_.NameOf(host));
  return names;
}

StatusOr<SpecCatalog::Cluster> SimFleet::FindSpec(const std::string& id) const {
  const StoreEntry* const entry = store().Find(kSpecPrefix + id);
  if (entry == nullptr) return NotFound("cluster {} has no spec", id);
  SpecCatalog::Cluster& spec = specs_[entry->value];
  if (spec == nullptr)
    spec = std::make_shared<DefinedCluster>(
        DefinedCluster{.stored = ParseStruct<StoredSpec>(entry->value, id).value(),
                       .text = entry->value,
                       .config = deployment_.ConfigOn(index_)});
  return spec;
}

StatusOr<ClusterReadiness> SimFleet::Readiness(const std::string& id) const {
  const auto& own = shared_.hosts[index_].clusters[id].processes;
  if (!own) return ClusterReadiness();
  size_t azs = 0;
  for (size_t az = 0; az < SimDeployment::kAzs; ++az) {
    const size_t host = deployment_.HostOfAz(az);
    const auto& other = shared_.hosts[host].clusters[id].processes;
    azs += other && other->volume == own->volume && !deployment_.DiskHangs(az) &&
           deployment_.Connects(index_, host, Port::kStorage);
  }
  return ClusterReadiness{
      .can_commit = azs >= 2, .complete = azs == 3 && own->accept_clients, .initialized = true};
}

std::unique_ptr<VolumeStep> SimFleet::StartFinalSnapshot(OperationContext& operation,
                                                         const std::string&,
                                                         ResultCallback<JsonObject> done) {
  const std::string volume = shared_.hosts[index_].clusters[operation.record().cluster].copies;
  return StartStep([=, this, id = operation.record().id](const Status& status) {
    if (!status.ok()) return done(status);
    shared_.volumes[volume].deletions.insert(id);
    done(JsonObject());
  });
}

std::unique_ptr<LocalCluster> SimFleet::OpenLocal(const ClusterRecord& record) {
  return std::make_unique<Local>(*this, record);
}

std::unique_ptr<VolumeStep> SimFleet::StartStep(StatusCallback done) {
  struct Step final : VolumeStep {
    TaskLoop::Timer timer;
  };
  auto step = std::make_unique<Step>();
  step->timer = loop().Every(deployment_.world().Between(10, 200) * 1000, [this, done,
                                                                           &timer = step->timer] {
    if (deployment_.DiskHangs(index_)) return;
    timer.Cancel();
    done(shared_.steps_fail && deployment_.world().Chance(30) ? Internal("I/O error") : OkStatus());
  });
  return step;
}

void SimFleet::RemoveCopies(const std::string& id) {
  SimClusterFiles& files = shared_.hosts[index_].clusters[id];
  const std::string volume = std::exchange(files.copies, "");
  if (!std::exchange(files.has_commits, false)) return;
  log::Info("cluster {}: the copies of volume {} are removed", id, volume);
  VolumeHistory& history = shared_.volumes[volume];
  history.removed = true;
  deployment_.Expect(!history.created || !history.deletions.empty(), kOnlyRequestedDeletions);
}

SimFleetDaemon::SimFleetDaemon(SimFleetWorld& shared, size_t host, sim::SimProcess& process)
    : keys(
          shared.hosts[host].keys,
          [&file = shared.hosts[host].keys](const std::string& text) {
            file = text;
            return OkStatus();
          },
          process.random()),
      etcd(shared.deployment.ConnectToEtcd(host), "demo"),
      store({process.loop(), process.clock(), process.random(), keys,
             shared.hosts.size() > 1 ? static_cast<Store&>(etcd) : shared.hosts[host].store,
             shared.hosts[host].store}),
      operations(Operations::Open(process.loop(), process.clock(), *shared.hosts[host].state,
                                  process.random().Next64())
                     .value()) {
  CHECK(store.LoadCopy().ok());
  store.hooks().fetch_keys = [this, host, &shared](const std::function<void()>& done) {
    for (size_t other = 0; other < shared.hosts.size(); ++other)
      if (shared.deployment.DaemonAnswers(host, other))
        keys.Merge(shared.hosts[other].keys).IgnoreError();
    done();
  };
  fleet.emplace(shared, host, process, store, *operations);
  store.Start(
      shared.hosts.size() > 1 ? 200 : 0, [](StoreTransaction&) { return OkStatus(); }, [] {});
}

}  // namespace sixfold::control
