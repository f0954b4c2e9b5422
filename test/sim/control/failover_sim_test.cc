// Runs the election of one cluster through random faults, and then through up to three that last.
// Checks that commits resume, that the writer then keeps its role, that health is truthful, and
// that the hosts agree on the topology.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/log.h"
#include "test/sim/control/sim_failover_daemon.h"

namespace sixfold::control {
namespace {

constexpr char kCommitsResume[] = "commits resume within a bounded time";
constexpr char kWritableIsTrue[] = "a host reports writable only if it can commit";
constexpr char kRoleIsStable[] = "the writer role does not flap";

/// The limit for a single fault in a cluster that was healthy.
constexpr uint64_t kFailoverLimitNs = 10 * kSecond;
/// This allows for a promotion that times out, and a second failover after the longest backoff.
constexpr uint64_t kResumptionLimitNs = 45 * kSecond;
/// These are `host_timeout_ms` and, on a single host, `quorum_loss_timeout_ms`, with time for a
/// poll.
constexpr uint64_t kHealthAgeNs = 4 * kSecond;
constexpr uint64_t kSingleHostHealthAgeNs = 11 * kSecond;

class FailoverHistory final : public SimDeployment {
 public:
  using SimDeployment::SimDeployment;

  Violations Run() {
    EndFaults();
    for (int round = 0; round < 2 && violations_.empty(); ++round) {
      RunWithFaults();
      RunWithLastingFaults();
      Expect(WaitFor(kResumptionLimitNs, [this] { return HasConverged(); }),
             "every host converges on the topology");
    }
    return violations_;
  }

  /// Promotes a reader whose disk began to hang shortly before.
  Violations RunPromotionOnHungDisk() {
    EndFaults();
    Expect(WaitFor(kResumptionLimitNs, [this] { return HasConverged(); }), kCommitsResume);
    const size_t az = (WriterAz(0).value() + 1) % kAzs;
    HangDisk(az);
    Wait(kHealthAgeNs / 2);
    for (auto& daemon : daemons_)  // Only the leader accepts the request.
      daemon->election().Failover(fmt::format("db-{}", az), 100, [](const Status&) {});
    Wait(kHealthAgeNs / 2);
    Expect(WriterAz(0) == az, "the reader is promoted");
    for (auto& daemon : daemons_) Expect(!daemon->ReportsWritable(), kWritableIsTrue);
    return violations_;
  }

 private:
  void StartDaemon(size_t host, sim::SimProcess& process) override {
    daemons_[host].emplace(*this, data_, host, process, records_[host]);
  }
  void DestroyDaemon(size_t host) override { daemons_[host].reset(); }
  void KillChildren(size_t host) override {
    for (size_t az = host; az < kAzs; az += hosts()) {
      data_.KillInstance(az);
      data_.KillStorage(az);
    }
  }

  void RunWithFaults() {
    for (int step = 0; step < 25; ++step) {
      ChangeFaults();
      const size_t az = world_.Between(0, kAzs - 1), host = HostOfAz(az);
      if (world_.Chance(10)) data_.KillInstance(az);
      if (world_.Chance(20)) data_.HangInstance(az);
      if (world_.Chance(5) && DaemonAnswers(host, host))
        daemons_[host]->election().Failover("", 100, [](const Status&) {});
      Wait(world_.Between(0, world_.Chance(5) ? 6'000 : 500) * kMs);
    }
    EndFaults();
  }

  void RunWithLastingFaults() {
    const bool is_single = world_.Chance(2);
    if (is_single) WaitFor(kResumptionLimitNs, [this] { return HasConverged(); });
    Wait(is_single ? 8 * kSecond : world_.Between(100, 3'000) * kMs);
    const size_t first = world_.Chance(3) ? world_.Between(0, kAzs - 1) : WriterAz(0).value_or(0);
    BeginLastingFault(first);
    for (uint64_t more = is_single ? 0 : world_.Between(0, 2); more > 0; --more)
      BeginLastingFault(world_.Between(0, kAzs - 1));
    committed_ns_.fill(world_.now_ns());

    const auto has_resumed = [&] {
      if (is_single)
        return CommitsThrough(HostOfAz(first + 1)) && CommitsThrough(HostOfAz(first + 2));
      return CommitsThrough(0) || CommitsThrough(HostOfAz(1)) || CommitsThrough(HostOfAz(2));
    };
    const bool resumed =
        CheckHealthUntil(is_single ? kFailoverLimitNs : kResumptionLimitNs, has_resumed);
    Expect(resumed || (!is_single && !HasCandidate()), kCommitsResume);
    // The role may still move to an instance that more hosts reach, or to a slower candidate.
    const uint64_t highest_epoch = data_.epoch() + (is_single ? 1 : 2);
    CheckHealthUntil(15 * kSecond, [] { return false; });
    Expect(data_.epoch() <= highest_epoch, kRoleIsStable);
    EndFaults();
  }

  /// Works like WaitFor(). It checks every step, because a writer may last for only one.
  bool CheckHealthUntil(uint64_t limit_ns, const std::function<bool()>& condition) {
    const auto check = [&] {
      CheckHealth();
      return condition();
    };
    return WaitFor(limit_ns, check, SimDataPlane::kStepMs);
  }

  void CheckHealth() {
    const uint64_t age_ns = hosts() == 1 ? kSingleHostHealthAgeNs : kHealthAgeNs;
    for (size_t host = 0; host < hosts(); ++host) {
      if (CommitsThrough(host)) committed_ns_[host] = world_.now_ns();
      if (daemons_[host] && world_.now_ns() - committed_ns_[host] > age_ns)
        Expect(!daemons_[host]->ReportsWritable(), kWritableIsTrue);
    }
  }

  /// Returns true if an instance reaches four copies and has a daemon that can promote it.
  bool HasCandidate() const {
    for (size_t az = 0; az < kAzs; ++az)
      if (daemons_[HostOfAz(az)] && data_.CouldCommit(az)) return true;
    return false;
  }

  void BeginLastingFault(size_t az) {
    log::Info("a lasting fault begins at az-{}", az);
    const size_t other = (az + world_.Between(1, 2)) % kAzs;
    const Port port = kAllPorts[world_.Between(0, 2)];
    switch (world_.Between(0, hosts() == 1 ? 1 : 12)) {
      case 0:
        return data_.HangInstance(az);
      case 1:
        return HangDisk(az);
      case 2:
        KillChildren(az);
        return CrashDaemon(az);
      case 3:
        if (world_.Chance(2)) data_.KillInstance(world_.Chance(2) ? az : other);
        return CrashDaemon(az);
      case 4:
        for (const Port each : kAllPorts) Isolate(az, each);
        return;
      case 5:
        for (size_t host = 0; host < hosts(); ++host)
          if (world_.Chance(2)) Isolate(host, Port::kEtcdRequests);
        return data_.KillInstance(az);
      case 6:
        SetStoreFull(true);
        return data_.KillInstance(az);
      case 7:
        return Block(other, az, port);
      case 8:
        for (const Port each : {Port::kControl, Port::kStorage, Port::kRelay}) {
          Block(az, other, each);
          Block(other, az, each);
        }
        return;
      case 9:
        Isolate(az, Port::kRelay);
        return world_.Chance(2) ? Isolate(az, Port::kControl) : CrashDaemon(az);
      default:
        return Isolate(az, port);
    }
  }

  /// Returns the AZ of the instance to which a host's proxy sends the cluster endpoint.
  std::optional<size_t> WriterAz(size_t host) {
    std::vector<std::optional<topology::InstanceStatus>> statuses;
    for (size_t az = 0; az < kAzs; ++az) statuses.push_back(data_.Probe(host, az));
    topology::Topology& routes = routes_[host];
    routes =
        hosts() == 1 ? records_[host] : topology::FollowEpoch(records_[host], routes, statuses);
    const topology::Member* const writer = routes.Find(routes.writer);
    if (writer == nullptr || writer->state != topology::MemberState::kUp) return std::nullopt;
    return writer - routes.members.data();
  }

  bool CommitsThrough(size_t host) {
    const std::optional<size_t> az = WriterAz(host);
    return az && Connects(host, HostOfAz(*az), Port::kRelay) && data_.CanCommit(*az);
  }

  bool HasConverged() {
    for (size_t host = 0; host < hosts(); ++host) {
      const topology::Topology& record = records_[host];
      if (record.epoch != Epoch(data_.epoch()) || !CommitsThrough(host) ||
          !daemons_[host]->ReportsWritable() ||
          std::ranges::count(record.members, topology::MemberState::kUp,
                             &topology::Member::state) != kAzs)
        return false;
    }
    return true;
  }

  SimDataPlane data_{*this};
  topology::Topology records_[kAzs];           // Those of the daemons.
  topology::Topology routes_[kAzs];            // Those of the proxies.
  std::array<uint64_t, kAzs> committed_ns_{};  // When a commit through each host was last possible.
  std::optional<SimFailoverDaemon> daemons_[kAzs];
};

TEST(SimulatedFailover, KeepsItsPropertiesUnderFaults) {
  for (const HistoryOptions& options : SelectHistories(100))
    EXPECT_THAT(FailoverHistory(options).Run(), testing::IsEmpty()) << "seed " << options.seed;
}

TEST(SimulatedFailover, PromotionDoesNotHideAHungDisk) {
  EXPECT_THAT(FailoverHistory(HistoryOptions()).RunPromotionOnHungDisk(), testing::IsEmpty());
}

TEST(SimulatedFailover, DetectsItsCanaries) {
  EXPECT_TRUE(Detects<FailoverHistory>(ControlCanary::kStallNotReported, kCommitsResume));
  EXPECT_TRUE(Detects<FailoverHistory>(ControlCanary::kVoteSkipped, kRoleIsStable));
  EXPECT_TRUE(Detects<FailoverHistory>(ControlCanary::kStallNotReported, kWritableIsTrue));
}

TEST(SimulatedFailover, IsDeterministic) {
  EXPECT_EQ(TraceHashOf<FailoverHistory>({}), TraceHashOf<FailoverHistory>({}));
}

}  // namespace
}  // namespace sixfold::control
