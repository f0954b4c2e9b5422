// Runs PauseProtocol with clients that come and go, first without faults and then with them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/pause/pause_protocol.h"
#include "core/control/host/supervisor/lifetime.h"
#include "test/sim/control/sim_deployment.h"

namespace sixfold::control {
namespace {

constexpr char kKeepsClients[] = "without faults, a pause disconnects no client";
constexpr char kHostsAgree[] = "all hosts run or all are paused";

class PauseHistory final : public SimDeployment {
 public:
  using SimDeployment::SimDeployment;

  Violations Run() {
    EndFaults();
    for (int round = 0; round < 6; ++round) {
      has_faults_ = round > 0;
      for (int step = 0; step < 100; ++step) TakeStep();
      EndFaults();
      Expect(WaitFor(20 * kSecond, [this] { return CountMachines(&Machine::client_waits) == 0; }),
             "a waiting client is served");
      Wait(130 * kSecond);
      Expect(CountMachines(&Machine::runs_instance) == hosts() ||
                 CountMachines(&Machine::has_record) == hosts(),
             kHostsAgree);
    }
    for (Machine& machine : machines_) machine.client_of.reset();
    daemons_[0]->TryToPause();
    Expect(WaitFor(20 * kSecond, [this] { return CountMachines(&Machine::has_record) == hosts(); }),
           "an idle cluster pauses");
    return violations_;
  }

 private:
  /// Holds the state of a host that outlasts its daemon.
  struct Machine {
    bool has_record = false;
    bool runs_instance = false;
    bool client_waits = false;
    std::optional<size_t> client_of;  // The host of the instance that this proxy's client uses.
  };

  class Daemon final : private PausingHost {
   public:
    Daemon(PauseHistory& history, size_t host, sim::SimProcess& process)
        : history_(history), host_(host), process_(process) {
      machine_.runs_instance = !machine_.has_record;
    }

    void TryToPause() {
      if (protocol_.running() && !protocol_.coordinating())
        protocol_.Coordinate(history_.NameOf(host_), [](const Status&) {});
    }

   private:
    void Poll() {
      for (size_t other = 0; other < history_.hosts(); ++other) {
        if (other != host_ && history_.DaemonAnswers(host_, other) &&
            history_.daemons_[other]->protocol_.running())
          other_ran_ms_ = process_.clock().MonotonicMillis();
      }
      protocol_.Poll();
      if (!machine_.client_waits) return;
      if (!protocol_.running()) return protocol_.Wake();
      const size_t target = history_.AnyHost();
      if (!history_.machines_[target].runs_instance) return;
      machine_.client_waits = false;
      machine_.client_of = target;
    }

    void Later(std::function<void()> callback) {
      process_.world().Schedule(&process_, process_.world().Between(1, 300) * kMs,
                                std::move(callback));
    }

    void HoldProxy(StatusCallback done) override {
      const bool refuses = machine_.client_of && !history_.Has(ControlCanary::kHoldIgnoresClients);
      Later([=] { done(refuses ? Aborted("it is in use") : OkStatus()); });
    }
    void Confirm(StatusCallback done) override {
      Later([=] { done(OkStatus()); });
    }
    void StopInstances(StatusCallback done) override {
      for (const Machine& machine : history_.machines_)
        history_.Expect(history_.has_faults_ || machine.client_of != host_, kKeepsClients);
      machine_.runs_instance = false;
      Later([=] { done(OkStatus()); });
    }
    void StopStorage(const std::optional<PauseRecord>&, ResultCallback<PauseRecord> done) override {
      Later([=, this] {
        if (history_.DiskHangs(host_)) return done(Unavailable("the disk hangs"));
        machine_.has_record = true;
        done(PauseRecord());
      });
    }
    void Run() override {
      machine_.has_record = false;
      machine_.runs_instance = true;
    }

    void Broadcast(const PauseStepCommand& command, StatusCallback done) override {
      const auto result = std::make_shared<Status>();
      const auto one_less = Countdown(history_.hosts(), [=] { done(*result); });
      for (size_t other = 0; other < history_.hosts(); ++other) {
        if (other == host_) continue;
        Send(other, command, [=, answered = std::make_shared<bool>()](const Status& status) {
          if (std::exchange(*answered, true)) return;
          result->Update(status);
          one_less();
        });
      }
      one_less();
    }
    /// Calls `done` with the reply, if there is one, and in any case with a timeout.
    void Send(size_t to, const PauseStepCommand& command, const StatusCallback& done) {
      process_.world().Schedule(&process_, 3 * kSecond, [=] { done(Unavailable("no reply")); });
      const auto reply =
          lifetime_.Guard([=, this](const Status& status) { Later([=] { done(status); }); });
      Later([=, this] {
        if (history_.DaemonAnswers(host_, to))
          history_.daemons_[to]->protocol_.Handle(command, reply);
      });
    }
    bool IsReachable(const std::string& name) const override {
      for (size_t other = 0; other < history_.hosts(); ++other)
        if (history_.NameOf(other) == name) return history_.DaemonAnswers(host_, other);
      return false;
    }
    bool AnotherHostRuns(uint64_t since_ms) const override {
      return other_ran_ms_ > since_ms && !history_.Has(ControlCanary::kPauseReportsIgnored);
    }

    PauseHistory& history_;
    const size_t host_;
    sim::SimProcess& process_;
    Machine& machine_ = history_.machines_[host_];
    PauseProtocol protocol_{process_.clock(), *this, machine_.has_record};
    uint64_t other_ran_ms_ = 0;
    TaskLoop::Timer poll_ = process_.loop().Every(200'000, [this] { Poll(); });
    Lifetime lifetime_;
  };

  void StartDaemon(size_t host, sim::SimProcess& process) override {
    daemons_[host] = std::make_unique<Daemon>(*this, host, process);
  }
  void DestroyDaemon(size_t host) override { daemons_[host].reset(); }
  void KillChildren(size_t host) override { machines_[host].runs_instance = false; }

  /// Any host may coordinate, as if each of them believed that it is the leader.
  void TakeStep() {
    const size_t host = AnyHost();
    if (has_faults_ && world_.Chance(5)) ChangeFaults();
    machines_[host].client_of.reset();
    if (world_.Chance(12)) machines_[host].client_waits = true;
    if (world_.Chance(4) && DaemonAnswers(host, host)) daemons_[host]->TryToPause();
    Wait(world_.Between(0, 600) * kMs);
  }

  size_t CountMachines(bool Machine::*property) const {
    return std::ranges::count_if(machines_, property);
  }

  bool has_faults_ = false;
  Machine machines_[kAzs];
  std::unique_ptr<Daemon> daemons_[kAzs];
};

TEST(SimulatedPause, KeepsItsPropertiesUnderFaults) {
  for (const HistoryOptions& options : SelectHistories(200))
    EXPECT_THAT(PauseHistory(options).Run(), testing::IsEmpty()) << "seed " << options.seed;
}

TEST(SimulatedPause, DetectsItsCanaries) {
  EXPECT_TRUE(Detects<PauseHistory>(ControlCanary::kHoldIgnoresClients, kKeepsClients));
  EXPECT_TRUE(Detects<PauseHistory>(ControlCanary::kPauseReportsIgnored, kHostsAgree));
}

}  // namespace
}  // namespace sixfold::control
