// Requests and cancels switchovers from any host during faults. The reconcilers and the store are
// real, and the two writers are stand-ins that follow the rules of BlueGreenSide. Commands to them
// are delayed, reordered and lost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/log.h"
#include "core/control/fleet/blue_green/blue_green_reconciler.h"
#include "test/sim/control/sim_fleet.h"

namespace sixfold::control {
namespace {

using messages::BlueGreenCommand;
using messages::BlueGreenRoles;

constexpr char kAtMostOneWritable[] = "the two clusters are never writable together";
constexpr char kNoCommitLost[] = "the writable cluster has every commit";
constexpr char kOutcomeIsTrue[] = "a switchover that is reported as abandoned has had no effect";
constexpr char kProductionReturns[] = "the cluster that has the addresses becomes writable";
constexpr char kSwitchoverSucceeds[] = "a switchover and a deletion succeed without faults";
constexpr char kDeletionWaits[] = "the standby stays read-only while a host may lead to it";
constexpr char kAddressesKey[] = "addresses";  // Its value is the volume that has them.

const BlueGreenRecord kFirstRecord{.id = "bgd",
                                   .name = "bgd",
                                   .blue = {"blue", "blue"},
                                   .green = {"green", "green"},
                                   .state = BlueGreenState::kAvailable,
                                   .term = 1};

/// Stands for a cluster. A set of GTIDs is the number of its transactions.
struct SimSide {
  std::string volume;
  BlueGreenRoles roles = kFirstRecord.Roles();
  uint64_t transactions = 0;
  bool has_writer = true;
  uint64_t pause_end_ns = 0;

  bool is_production() const { return roles.production.volume == volume; }
};

class BlueGreenHistory final : public SimDeployment {
 public:
  using SimDeployment::SimDeployment;

  Violations Run() {
    EndFaults();
    WaitFor(10 * kSecond, [this] { return daemons_[0]->store.known(); });
    daemons_[0]->store.Update(catalog(0).Add(kFirstRecord), [](const Status&) {});
    RunFor(2 * kSecond);
    for (int round = 0; round < 3 && violations_.empty(); ++round) {
      RunWithFaults();
      Settle();
    }
    if (violations_.empty() && !diverged_) CheckRequestsSucceed();
    return violations_;
  }

  uint64_t switchovers() const { return switchovers_; }

 private:
  class Clusters final : public BlueGreenClusters {
   public:
    Clusters(BlueGreenHistory& history, sim::SimProcess& process)
        : history_(history), process_(process) {}

    bool Exists(const BlueGreenMember&) const override { return true; }
    void Send(const BlueGreenMember& member, const BlueGreenCommand& command,
              ResultCallback<BlueGreenSideStatus> done) override {
      history_.Post(member.volume, command, lifetime_.Guard([this, done](const auto& reply) {
        Later([done, reply] { done(reply); });
      }));
    }
    StatusOr<Warnings> MoveEndpoints(const BlueGreenRecord& record,
                                     StoreTransaction& transaction) override {
      transaction.Put(kAddressesKey, record.standby().volume);
      return Warnings();
    }
    void AwaitEndpoints(const BlueGreenRecord&,
                        std::function<void(const Warnings&)> done) override {
      Later([=, this] { done(history_.has_outdated_proxy_ ? Warnings{"a proxy"} : Warnings()); });
    }
    void Disconnect(const BlueGreenMember&, const messages::DisconnectClientsCommand&,
                    std::function<void()> done) override {
      Later(done);
    }
    void ReportStoppedReplication(const BlueGreenRecord&, const std::string&) override {}

   private:
    void Later(std::function<void()> callback) {
      const uint64_t id = next_id_++;
      timers_[id] = process_.loop().After(history_.world().Between(1, 5'000), [=, this] {
        const auto finished = timers_.extract(id);
        callback();
      });
    }

    BlueGreenHistory& history_;
    sim::SimProcess& process_;
    uint64_t next_id_ = 0;
    std::map<uint64_t, TaskLoop::Timer> timers_;
    Lifetime lifetime_;
  };

  struct Host {
    Host(BlueGreenHistory& history, sim::SimProcess& process, StoreReplica& store)
        : clusters(history, process),
          reconcilers(process.loop(), process.clock(), store, clusters) {}

    Clusters clusters;
    BlueGreenReconcilers reconcilers;
  };

  void StartDaemon(size_t host, sim::SimProcess& process) override {
    StoreReplica& store = daemons_[host].emplace(shared_, host, process).store;
    hosts_[host].emplace(*this, process, store);
    store.Watch(kBlueGreenPrefix, [this, host] { NoteRecord(host); });
  }
  void DestroyDaemon(size_t host) override {
    hosts_[host].reset();
    daemons_[host].reset();
  }
  void KillChildren(size_t) override { CrashWriter(); }
  /// Nothing can repair the store of a single host.
  std::function<void()> BackUpStore() override {
    return hosts() > 1 ? SimDeployment::BackUpStore() : [] {};
  }

  const BlueGreenCatalog& catalog(size_t host) const { return hosts_[host]->reconcilers.catalog(); }
  SimSide& SideOf(const std::string& volume) { return sides_[volume == "green"]; }

  // The stand-ins for the writers.

  void Post(const std::string& volume, const BlueGreenCommand& command,
            const std::function<void(const StatusOr<BlueGreenSideStatus>&)>& reply) {
    const bool is_late = has_faults_ && world_.Chance(15);
    if (is_late) reply(Unavailable("the request timed out"));
    const uint64_t delay_ns = world_.Between(0, is_late ? 6'000 : 20) * kMs;
    in_flight_.emplace(world_.now_ns() + delay_ns, [=, this] {
      const auto status = Execute(SideOf(volume), command);
      if (!is_late) reply(has_faults_ && world_.Chance(20) ? Unavailable("no reply") : status);
    });
  }

  StatusOr<BlueGreenSideStatus> Execute(SimSide& side, const BlueGreenCommand& command) {
    if (!side.has_writer) return Unavailable("there is no writer");
    const uint64_t peer = std::atoll(command.peer_gtids.c_str());
    const bool is_later = Has(ControlCanary::kTermsIgnored) ? command.roles != side.roles
                                                            : command.roles.term > side.roles.term;
    if (is_later && Accepts(side, command.roles, peer)) {
      log::Info("{} takes term {}, in which {} is production", side.volume, command.roles.term,
                command.roles.production.volume);
      side.roles = command.roles;
      side.pause_end_ns = 0;
    }
    const bool prepares = command.prepare && command.roles == side.roles;
    if (prepares && side.is_production() && !IsPaused(side))
      side.pause_end_ns = world_.now_ns() + 2 * kSecond;
    return BlueGreenSideStatus{.roles = side.roles,
                               .gtids = std::to_string(side.transactions),
                               .has_peer_gtids = side.transactions >= peer,
                               .is_prepared = prepares,
                               .is_replicating = true};
  }

  bool Accepts(const SimSide& side, const BlueGreenRoles& roles, uint64_t peer) {
    const bool becomes_production = roles.production.volume == side.volume;
    if (roles.deployment.empty() || becomes_production == side.is_production()) return true;
    if (Has(ControlCanary::kGtidsNotCompared)) return true;
    return becomes_production ? side.transactions >= peer
                              : IsPaused(side) && peer >= side.transactions;
  }

  bool IsPaused(const SimSide& side) const { return world_.now_ns() < side.pause_end_ns; }

  void CrashWriter() {
    SimSide& side = sides_[world_.Between(0, 1)];
    log::Info("fault: the writer of {} crashes", side.volume);
    side.has_writer = false;
    side.pause_end_ns = 0;
  }

  /// Delivers commands, commits and replicates.
  void RunFor(uint64_t ns) {
    for (const uint64_t end_ns = world_.now_ns() + ns; world_.now_ns() < end_ns; Wait(10 * kMs)) {
      while (!in_flight_.empty() && in_flight_.begin()->first <= world_.now_ns())
        in_flight_.extract(in_flight_.begin()).mapped()();
      Expect(!sides_[0].is_production() || !sides_[1].is_production(), kAtMostOneWritable);
      for (SimSide& side : sides_) {
        side.has_writer |= world_.Chance(100);
        const SimSide& other = sides_[&side == &sides_[0]];
        if (side.is_production()) Expect(side.transactions == commits_, kNoCommitLost);
        if (side.is_production() && side.has_writer && !IsPaused(side))
          commits_ = ++side.transactions;
        if (!side.is_production() && !side.roles.is_moving && side.has_writer && other.has_writer &&
            world_.Chance(5))
          side.transactions = std::max(side.transactions, other.transactions);
      }
    }
  }

  // The operator.

  void NoteRecord(size_t host) {
    const BlueGreenRecord* const record = catalog(host).Find("bgd");
    if (record == nullptr) return;
    const StoreEntry& entry = *daemons_[host]->store.Find(kBlueGreenPrefix + record->id);
    auto& versions = versions_[entry.generation];
    if (!versions.insert(entry.value).second) return;
    log::Info("record {}: {} in term {}", entry.generation, ToString(record->state), record->term);
    diverged_ |= versions.size() > 1;
    if (diverged_ || record->state != BlueGreenState::kAvailable) return;
    switchovers_ += record->switchover.is_complete;
    Expect(SideOf(record->production().volume).is_production(), kOutcomeIsTrue);
  }

  void Request(size_t host, BlueGreenState from, std::function<void(BlueGreenRecord&)> change) {
    const BlueGreenRecord* const record = catalog(host).Find("bgd");
    if (record == nullptr || record->state != from) return;
    const auto modify = [change](BlueGreenRecord& changed, StoreTransaction&) {
      change(changed);
      return OkStatus();
    };
    daemons_[host]->store.Update(catalog(host).Advance(*record, modify), [](const Status&) {});
  }

  void RequestSwitchover(size_t host, uint64_t timeout_s) {
    Request(host, BlueGreenState::kAvailable, [timeout_s](BlueGreenRecord& record) {
      record.state = BlueGreenState::kSwitching;
      record.switchover = {record.term, timeout_s};
    });
  }

  void RunWithFaults() {
    has_faults_ = true;
    const uint64_t steps_per_fault = world_.Between(1, 6);
    for (int step = 0; step < 60; ++step) {
      if (world_.Chance(steps_per_fault)) world_.Chance(4) ? CrashWriter() : ChangeFaults();
      const size_t host = AnyHost();
      if (DaemonAnswers(host, host)) {
        if (world_.Chance(6))
          Request(host, BlueGreenState::kSwitching,
                  [](BlueGreenRecord& record) { record.switchover.failure = "cancelled"; });
        RequestSwitchover(host, world_.Between(1, 5));
      }
      RunFor(world_.Between(10, world_.Chance(10) ? 3'000 : 300) * kMs);
    }
    has_faults_ = false;
    EndFaults();
  }

  bool IsSettled() {
    const BlueGreenRecord* const record = catalog(0).Find("bgd");
    const StoreEntry* const addresses = daemons_[0]->store.Find(kAddressesKey);
    return record != nullptr && record->state == BlueGreenState::kAvailable &&
           record->production().volume == (addresses != nullptr ? addresses->value : "blue") &&
           std::ranges::all_of(sides_, [&](const SimSide& side) {
             return side.roles == record->Roles() && side.has_writer && !IsPaused(side);
           });
  }

  void Settle() {
    RunFor(8 * kSecond);
    for (int seconds = 0; seconds < 90 && !IsSettled() && !diverged_; ++seconds) RunFor(kSecond);
    Expect(IsSettled() || diverged_, kProductionReturns);
  }

  void CheckRequestsSucceed() {
    const bool was_blue = sides_[0].is_production();
    has_outdated_proxy_ = world_.Chance(2);
    RequestSwitchover(AnyHost(), 60);
    Settle();
    Expect(sides_[0].is_production() != was_blue, kSwitchoverSucceeds);
    Request(AnyHost(), BlueGreenState::kAvailable,
            [](BlueGreenRecord& record) { record.state = BlueGreenState::kDeleting; });
    RunFor(5 * kSecond);
    if (std::exchange(has_outdated_proxy_, false)) {
      Expect(!sides_[was_blue ? 0 : 1].roles.deployment.empty(), kDeletionWaits);
      RunFor(5 * kSecond);
    }
    Expect(catalog(0).records().empty() && sides_[0].roles.deployment.empty() &&
               sides_[1].roles.deployment.empty(),
           kSwitchoverSucceeds);
  }

  SimFleetWorld shared_{*this};
  std::optional<SimFleetDaemon> daemons_[kAzs];
  std::optional<Host> hosts_[kAzs];
  SimSide sides_[2]{{"blue"}, {"green"}};
  std::multimap<uint64_t, std::function<void()>> in_flight_;  // By the time of their delivery.
  bool has_faults_ = false;
  bool has_outdated_proxy_ = false;  // True while a host does not apply the new addresses.
  uint64_t commits_ = 0;
  uint64_t switchovers_ = 0;
  std::map<uint64_t, std::set<std::string>> versions_;  // The values of the record, by generation.
  /// True if the store has lost a change for good, because no host could repair it before the next
  /// change. The deployment may then need the operator, but must remain safe.
  bool diverged_ = false;
};

TEST(SimulatedBlueGreen, KeepsItsPropertiesUnderFaults) {
  uint64_t switchovers = 0;
  for (const HistoryOptions& options : SelectHistories(60)) {
    BlueGreenHistory history(options);
    EXPECT_THAT(history.Run(), testing::IsEmpty()) << "seed " << options.seed;
    switchovers += history.switchovers();
  }
  EXPECT_GT(switchovers, 0);
}

TEST(SimulatedBlueGreen, DetectsItsCanaries) {
  EXPECT_TRUE(Detects<BlueGreenHistory>(ControlCanary::kTermsIgnored, kProductionReturns));
  EXPECT_TRUE(Detects<BlueGreenHistory>(ControlCanary::kGtidsNotCompared, kNoCommitLost));
}

TEST(SimulatedBlueGreen, IsDeterministic) {
  EXPECT_EQ(TraceHashOf<BlueGreenHistory>({}), TraceHashOf<BlueGreenHistory>({}));
}

}  // namespace
}  // namespace sixfold::control
