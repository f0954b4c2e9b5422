// Runs the election of one cluster through random faults, and then through one fault that lasts.
// Checks that commits resume, that health is truthful, and that the hosts agree on the topology.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/log.h"
#include "test/sim/control/sim_failover_daemon.h"

namespace sixfold::control {
namespace {

constexpr char kCommitsResume[] = "commits resume within a bounded time";
constexpr char kWritableIsTrue[] = "a host reports writable only if it can commit";

/// This allows for a promotion that times out, and a second failover after a stall.
constexpr uint64_t kResumptionLimitNs = 45 * kSecond;
/// This is `quorum_loss_timeout_ms` and the time for which a report remains valid.
constexpr uint64_t kHealthAgeNs = 15 * kSecond;

class FailoverHistory final : public SimDeployment {
 public:
  using SimDeployment::SimDeployment;

  Violations Run() {
    EndFaults();
    for (int round = 0; round < 2 && violations_.empty(); ++round) {
      RunWithFaults();
      if (world_.Chance(2)) RunWithLastingFault();
      Expect(WaitFor(kResumptionLimitNs, [this] { return HasConverged(); }),
             "every host converges on the topology");
    }
    return violations_;
  }

 private:
  void StartDaemon(size_t host, sim::SimProcess& process) override {
    daemons_[host].emplace(*this, data_, host, process, routes_[host]);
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

  void RunWithLastingFault() {
    Wait(world_.Between(100, 3'000) * kMs);
    const size_t az = world_.Chance(3) ? world_.Between(0, kAzs - 1) : WriterAz(0).value_or(0);
    const bool must_resume = BeginLastingFault(az);
    const size_t witness = HostOfAz(az + world_.Between(1, 2));
    uint64_t committed_ns = world_.now_ns(), failed_ns = committed_ns;
    const bool resumed = WaitFor(must_resume ? kResumptionLimitNs : 2 * kHealthAgeNs, [&] {
      (CommitsThrough(witness) ? committed_ns : failed_ns) = world_.now_ns();
      if (world_.now_ns() - committed_ns > kHealthAgeNs)
        Expect(!daemons_[witness]->ReportsWritable(), kWritableIsTrue);
      return committed_ns > failed_ns + 5 * kSecond;
    });
    Expect(resumed || !must_resume, kCommitsResume);
    EndFaults();
  }

  /// Returns true if commits must resume although the fault lasts.
  bool BeginLastingFault(size_t az) {
    log::Info("a lasting fault begins");
    switch (world_.Between(0, hosts() == 1 ? 2 : 8)) {
      case 0:
        data_.HangInstance(az);
        return true;
      case 1:
        HangDisk(az);
        return true;
      case 2:
        HangDisk(az);
        HangDisk((az + 1) % kAzs);
        return false;
      case 3:
        KillChildren(az);
        CrashDaemon(az);
        return true;
      case 4:
        CrashDaemon(az);
        return true;
      case 5:
        for (const Port port : kAllPorts) Isolate(az, port);
        return true;
      case 6:
        Isolate(az, Port::kEtcdRequests);
        data_.KillInstance(az);
        return true;
      case 7:
        SetStoreFull(true);
        data_.KillInstance(az);
        return false;
      default:
        // The election does not replace a writer that responds but has lost its write quorum.
        Isolate(az, Port::kStorage);
        return false;
    }
  }

  /// Returns the AZ of the instance to which a host's proxy sends the cluster endpoint.
  std::optional<size_t> WriterAz(size_t host) const {
    const topology::Member* const writer = routes_[host].Find(routes_[host].writer);
    if (writer == nullptr || writer->state != topology::MemberState::kUp) return std::nullopt;
    return writer - routes_[host].members.data();
  }

  bool CommitsThrough(size_t host) const {
    const std::optional<size_t> az = WriterAz(host);
    return az && Connects(host, HostOfAz(*az), Port::kRelay) && data_.CanCommit(*az);
  }

  bool HasConverged() const {
    for (size_t host = 0; host < hosts(); ++host)
      if (routes_[host].members != routes_[0].members || !CommitsThrough(host) ||
          !daemons_[host]->ReportsWritable())
        return false;
    return std::ranges::count(routes_[0].members, topology::MemberState::kUp,
                              &topology::Member::state) == kAzs;
  }

  SimDataPlane data_{*this};
  topology::Topology routes_[kAzs];
  std::optional<SimFailoverDaemon> daemons_[kAzs];
};

TEST(SimulatedFailover, KeepsItsPropertiesUnderFaults) {
  for (const HistoryOptions& options : SelectHistories(100))
    EXPECT_THAT(FailoverHistory(options).Run(), testing::IsEmpty()) << "seed " << options.seed;
}

TEST(SimulatedFailover, DetectsItsCanaries) {
  EXPECT_TRUE(Detects<FailoverHistory>(ControlCanary::kLeaseNeverExpires, kCommitsResume));
  EXPECT_TRUE(Detects<FailoverHistory>(ControlCanary::kStallNotReported, kWritableIsTrue));
}

TEST(SimulatedFailover, IsDeterministic) {
  EXPECT_EQ(TraceHashOf<FailoverHistory>({}), TraceHashOf<FailoverHistory>({}));
}

}  // namespace
}  // namespace sixfold::control
