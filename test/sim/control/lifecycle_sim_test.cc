// Creates, changes, stops, starts and deletes clusters from any host during faults, and cancels
// those operations. Checks that the hosts converge, that operations end, and that no volume is
// lost.
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/uuid.h"
#include "core/control/fleet/lifecycle/create_cluster_task.h"
#include "test/sim/control/sim_fleet.h"

namespace sixfold::control {
namespace {

constexpr char kOperationsEnd[] = "every operation finishes or reports its failure";
constexpr char kHostsConverge[] = "every host converges on the records and the specs";
constexpr const char* kClusterIds[] = {"x", "y"};

class LifecycleHistory final : public SimDeployment {
 public:
  using SimDeployment::SimDeployment;

  Violations Run() {
    EndFaults();
    for (int round = 0; round < 3 && violations_.empty(); ++round) {
      RunWithFaults();
      Settle();
    }
    if (violations_.empty()) CheckIdsCanBeReused();
    return violations_;
  }

 private:
  void StartDaemon(size_t host, sim::SimProcess& process) override {
    if (Has(ControlCanary::kOperationsNotDurable)) ForgetOperations(host);
    SimFleetDaemon& daemon = daemons_[host].emplace(shared_, host, process);
    daemon.operations->set_observer(std::bind_front(&LifecycleHistory::Observe, this));
    daemon.store.Watch(kClusterRecordPrefix, [this, host] { NoteRecords(host); });
  }
  void DestroyDaemon(size_t host) override { daemons_[host].reset(); }
  void KillChildren(size_t host) override {
    for (auto& [id, files] : shared_.hosts[host].clusters) files.processes.reset();
  }
  void SetStoreFull(bool full) override {
    SimDeployment::SetStoreFull(full);
    shared_.hosts[0].store.full = full && hosts() == 1;
  }

  /// A single host keeps its store in one file with its operations, and nothing can repair that.
  std::function<void()> BackUpStore() override {
    if (hosts() > 1) return SimDeployment::BackUpStore();
    if (!unfinished_.empty()) return [] {};
    return [this, contents = shared_.hosts[0].store.contents] {
      if (!world_.Chance(3)) return;
      CrashDaemon(0);
      ForgetOperations(0);
      unfinished_.clear();
      shared_.hosts[0].store.contents = contents;
      for (auto& [id, files] : shared_.hosts[0].clusters) {
        if (!files.data_dir.empty()) diverged_.insert(id);
        if (contents.values.empty() && world_.Chance(2))  // All of data_dir is lost.
          files = {.copies = files.copies, .has_commits = files.has_commits};
      }
    };
  }

  void ForgetOperations(size_t host) {
    ControlState& state = *shared_.hosts[host].state;
    const auto records = state.List("operation/").value();
    for (const auto& [id, text] : records) CHECK(state.Delete("operation/" + id).ok());
  }

  const ClusterRecords& RecordsOn(size_t host) const {
    return daemons_[host]->fleet->catalog().records();
  }

  void NoteRecords(size_t host) {
    for (const auto& [id, record] : RecordsOn(host)) {
      const StoreEntry& entry = *daemons_[host]->store.Find(kClusterRecordPrefix + id);
      auto& versions = versions_[{id, entry.generation}];
      if (!versions.insert(entry.value).second) continue;
      log::Info("record {} of cluster {}: {}, volume {}", entry.generation, id, StepOf(record),
                record.volume);
      if (versions.size() > 1) diverged_.insert(id);
    }
  }

  void Observe(const OperationRecord& operation) {
    const auto& parameters = operation.parameters.json();
    VolumeHistory& volume = shared_.volumes[parameters["volume"]];
    if (!operation.finished()) {
      unfinished_.insert(operation.id);
      if (operation.kind == "delete" && parameters["final_snapshot"] == "")
        volume.deletions.insert(operation.id);
      return;
    }
    unfinished_.erase(operation.id);
    volume.created |= operation.kind == "create" && operation.error.ok();
    if (MessageOf(operation.error).contains("was not deleted"))
      volume.deletions.erase(operation.id);
    Expect(!volume.created || !volume.removed || !volume.deletions.empty(),
           kOnlyRequestedDeletions);
  }

  void RunWithFaults() {
    shared_.steps_fail = true;
    const uint64_t steps_per_fault = world_.Between(1, 4);
    for (int step = 0; step < 60; ++step) {
      if (world_.Chance(steps_per_fault)) ChangeFaults();
      const size_t host = AnyHost();
      if (DaemonAnswers(host, host)) Request(host, kClusterIds[world_.Between(0, 1)]);
      if (world_.Chance(15)) CancelAfterCrash(host);
      Wait(world_.Between(0, world_.Chance(40) ? 8'000 : world_.Chance(2) ? 800 : 80) * kMs);
    }
    if (world_.Chance(20)) Wait(35 * kSecond);  // The work on a hung disk times out.
    shared_.steps_fail = false;
    EndFaults();
  }

  /// The first write of a new operation is likely to be in flight at the crash.
  void CancelAfterCrash(size_t host) {
    Wait(world_.Between(10, 50) * kMs);
    CrashDaemon(host);
    Recover(host);
    Operations& operations = *daemons_[host]->operations;
    for (const OperationRecord& operation : operations.List())
      if (!operation.finished()) operations.Cancel(operation.id).IgnoreError();
  }

  /// The checks of ClusterLifecycle are left out, because their results can be outdated anyway.
  void Request(size_t host, const std::string& id) {
    Operations& operations = *daemons_[host]->operations;
    for (const OperationRecord& operation : operations.List()) {
      if (operation.cluster != id || operation.finished()) continue;
      if (world_.Chance(4) && operations.Cancel(operation.id).ok())
        log::Info("cancelling {}", operation.id);
      return;
    }
    if (!RecordsOn(host).contains(id)) return Create(host, id);
    switch (world_.Between(0, 9)) {
      case 0:
        return Start(host, "stop", id);
      case 1:
        return Start(host, "start", id);
      case 2:
        return Start(host, "delete", id);
      case 3:
        return Start(host, "delete", id, "final");
      case 4:
        return ChangeSpec(*daemons_[host]->fleet, id);
    }
  }

  void Create(size_t host, const std::string& id) {
    const CreationParameters parameters{.volume = Uuid::Generate(world_.random()).ToString(),
                                        .origin = kSimOrigins[world_.Between(0, 2)]};
    CHECK(daemons_[host]->operations->Start("create", id, JsonObject::Of(parameters)).ok());
  }

  void Start(size_t host, const std::string& kind, const std::string& id,
             const std::string& snapshot = "") {
    const nlohmann::json parameters{{"volume", RecordsOn(host).at(id).volume},
                                    {"final_snapshot", snapshot}};
    CHECK(daemons_[host]->operations->Start(kind, id, JsonObject::Of(parameters)).ok());
  }

  void ChangeSpec(const SimFleet& fleet, const std::string& id) {
    const auto change = [&fleet, id, value = world_.now_ns()](StoreTransaction& transaction) {
      ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, fleet.FindSpec(id));
      StoredSpec stored = cluster->stored;
      stored.master_password = std::to_string(value);
      PutSpec(transaction, id, stored);
      return OkStatus();
    };
    fleet.store().Update(change, [](const Status&) {});
  }

  void Settle() {
    Wait(2 * kSecond);
    WaitFor(30 * kSecond, [this] { return unfinished_.empty() && Difference().empty(); });
    log::Info("unfinished operations: [{}]; difference: [{}]", fmt::join(unfinished_, ", "),
              Difference());
    Expect(unfinished_.empty(), kOperationsEnd);
    Expect(Difference().empty(), kHostsConverge);
  }

  /// Describes something that has not converged, or returns an empty string.
  std::string Difference() {
    for (size_t host = 0; host < hosts(); ++host) {
      if (daemons_[host]->store.List("") != daemons_[0]->store.List("")) return "the replicas";
      for (const char* id : kClusterIds)
        if (!FollowsRecord(host, id)) return fmt::format("cluster {} on host-{}", id, host);
    }
    return "";
  }

  bool FollowsRecord(size_t host, const std::string& id) {
    const SimClusterFiles& files = shared_.hosts[host].clusters[id];
    if (!RecordsOn(host).contains(id))
      return diverged_.contains(id) ||
             (files.data_dir.empty() && files.copies.empty() && !files.processes);
    const ClusterRecord& record = RecordsOn(host).at(id);
    if (!record.reports.contains(NameOf(host)) || record.state == ClusterState::kDeleting)
      return false;
    const bool runs = record.state == ClusterState::kAvailable;
    if (!record.reports.at(NameOf(host)).empty() ||
        (!runs && record.state != ClusterState::kStopped))
      return diverged_.contains(id);
    const auto spec = daemons_[host]->fleet->FindSpec(id);
    if (!spec.ok() || files.config != (*spec)->text) return false;
    return runs
               ? files.processes && files.processes->accept_clients && files.copies == record.volume
               : !files.processes;
  }

  void CheckIdsCanBeReused() {
    for (const auto& [id, record] : RecordsOn(0)) Start(0, "delete", id);
    Settle();
    Expect(RecordsOn(0).empty(), "a deletion succeeds without faults");
    for (const char* id : kClusterIds) Create(AnyHost(), id);
    Settle();
    for (const char* id : kClusterIds)
      Expect(RecordsOn(0).contains(id) || diverged_.contains(id),
             "a creation succeeds without faults");
  }

  SimFleetWorld shared_{*this};
  std::optional<SimFleetDaemon> daemons_[kAzs];
  std::set<std::string> unfinished_;
  /// The values that the record of each cluster has had in each generation.
  std::map<std::pair<std::string, uint64_t>, std::set<std::string>> versions_;
  /// The clusters that have lost a change for good, because no host could repair the store before
  /// the next change. They may need the operator, so a host may report a problem or keep files.
  std::set<std::string> diverged_;
};

TEST(SimulatedLifecycle, KeepsItsPropertiesUnderFaults) {
  for (const HistoryOptions& options : SelectHistories(100))
    EXPECT_THAT(LifecycleHistory(options).Run(), testing::IsEmpty()) << "seed " << options.seed;
}

TEST(SimulatedLifecycle, DetectsItsCanaries) {
  EXPECT_TRUE(Detects<LifecycleHistory>(ControlCanary::kOperationsNotDurable, kOperationsEnd));
  EXPECT_TRUE(Detects<LifecycleHistory>(ControlCanary::kLeftoversIgnored, kHostsConverge));
  EXPECT_TRUE(
      Detects<LifecycleHistory>(ControlCanary::kOtherVolumeIgnored, kOnlyRequestedDeletions));
}

TEST(SimulatedLifecycle, IsDeterministic) {
  EXPECT_EQ(TraceHashOf<LifecycleHistory>({}), TraceHashOf<LifecycleHistory>({}));
}

}  // namespace
}  // namespace sixfold::control
