#include "test/sim/backtrack/backtrack_cases.h"

#include <algorithm>
#include <array>

#include "test/sim/backtrack/backtrack_instance.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kBacktrackRounds = 12;
constexpr uint64_t kBacktrackTimeoutNs = 120 * kSecond;
constexpr uint64_t kBacktrackSuperviseNs = 10 * kMs;

/// Acts as the supervisor of the instances, as the operator, and as the source of faults.
class BacktrackScript {
 public:
  enum class Faults { kNone, kCrashes, kClockSteps };

  BacktrackScript(Harness& harness, Faults faults)
      : harness_(harness),
        cluster_(harness.cluster()),
        world_(harness.world()),
        faults_(faults),
        model_(cluster_.oracle()) {}

  void Run() {
    harness_.DisableAutoPromotion();
    for (uint64_t round = 0; round < kBacktrackRounds || !CoveredAll(); ++round) {
      if (round == 10 * kBacktrackRounds)
        return cluster_.oracle().Fail("no backtrack was canceled, or none has restored a table");
      if (!RunRound(fmt::format("round-{}", round))) return;
    }
    cluster_.wires().HealAll();
    if (AwaitServing()) ExpectIdleVolume();
  }

 private:
  bool CoveredAll() const { return model_.canceled_backtracks() > 0 && model_.undone_drops() > 0; }

  /// Runs the cluster and restarts its instances until the condition holds.
  bool Await(const std::string& failure, const std::function<bool()>& condition) {
    const uint64_t deadline_ns = world_.now_ns() + kBacktrackTimeoutNs;
    while (!cluster_.oracle().failed()) {
      RestartInstances();
      if (condition()) return true;
      if (world_.now_ns() > deadline_ns) return harness_.WaitUntil(0, failure, condition);
      world_.RunUntil(world_.now_ns() + kBacktrackSuperviseNs, [] { return false; });
    }
    return false;
  }

  bool RunFor(uint64_t ns) {
    return Await("time did not pass",
                 [this, end_ns = world_.now_ns() + ns] { return world_.now_ns() >= end_ns; });
  }

  bool AwaitServing() {
    return Await("no writer served clients", [this] { return writer_->serving(); });
  }

  void RestartInstances() {
    for (size_t host = 0; host < kHosts; ++host) {
      if (readers_[host] == nullptr || readers_[host]->ended())
        readers_[host] = std::make_unique<BacktrackInstance>(cluster_, model_, host, false);
    }
    if (writer_ != nullptr && !writer_->ended()) return;
    writer_.reset();
    writer_ = std::make_unique<BacktrackInstance>(cluster_, model_, world_.Between(0, 2), true);
  }

  bool RunRound(const std::string& id) {
    if (!AwaitServing()) return false;
    if (faults_ == Faults::kCrashes) InjectFault();
    if (faults_ == Faults::kClockSteps && !StepAndCorrectClock()) return false;
    if (!RunFor(world_.Between(100, 900) * kMs)) return false;
    const auto quiet = [this] {
      return writer_->serving() && !model_.points().empty() && writer_->PauseClient(true);
    };
    if (!Await("the client did not pause", quiet)) return false;
    const uint64_t ended = model_.completed_backtracks() + model_.canceled_backtracks();
    const std::optional<Status> begun = RequestBacktrack(id);
    if (!begun.has_value()) return false;
    if (!begun->ok()) {
      // The next writer finds out whether the backtrack has begun.
      writer_.reset();
      return AwaitServing();
    }
    if (!RunFor(world_.Between(0, 30) * kMs)) return false;
    if (faults_ == Faults::kCrashes) InjectFault();
    if (world_.Chance(4) && writer_ != nullptr && writer_->rewinding())
      writer_->driver().Cancel(id, [](const Status&) {});
    return Await("the backtrack did not end", [&] {
      return model_.completed_backtracks() + model_.canceled_backtracks() > ended;
    });
  }

  /// Requests a backtrack to a recent point, and returns the writer's answer.
  std::optional<Status> RequestBacktrack(const std::string& id) {
    const auto& points = model_.points();
    const size_t point =
        points.size() - 1 - world_.random().Uniform(std::min<size_t>(points.size(), 150));
    const int64_t target_us = points[point].time_us;
    const auto answer = std::make_shared<std::optional<Status>>();
    world_.Trace(fmt::format("{}: backtrack to point {} of {}", id, point, points.size()));
    model_.OnBacktrackRequested(id, point);
    writer_->driver().Start(id, target_us, [answer](const Status& status) { *answer = status; });
    const auto answered = [&] { return answer->has_value() || writer_->ended(); };
    if (!harness_.WaitUntil(kBacktrackTimeoutNs, "the writer did not answer", answered))
      return std::nullopt;
    const Status status = answer->value_or(Unavailable("the writer has ended"));
    const int64_t expired_us = writer_->now_us() - int64_t{BacktrackInstance::kWindowUs};
    if (!status.ok() && !absl::IsUnavailable(status) && target_us >= expired_us)
      cluster_.oracle().Fail("a time in the window was refused: " + ToString(status));
    return status;
  }

  bool StepAndCorrectClock() {
    int64_t& error_us = cluster_.host(writer_->host()).machine.wall_jump_us;
    error_us = (world_.Chance(2) ? 200'000 : -200'000) * (int64_t{1} << world_.Between(0, 20));
    const bool ran = RunFor(world_.Between(100, 900) * kMs);
    error_us = 0;
    return ran;
  }

  void InjectFault() {
    const size_t host = world_.Between(0, 2);
    const bool healthy = cluster_.IsHealthy(0) && cluster_.IsHealthy(1) && cluster_.IsHealthy(2);
    switch (world_.Between(0, 4)) {
      case 0:
        return writer_.reset();
      case 1:
        harness_.KeepNodeDown(host, world_.Between(1, 1000) * kMs);
        return cluster_.KillNode(host);
      case 2:
        readers_[host].reset();
        if (writer_->host() == host) writer_.reset();
        return harness_.PowerOff(host);
      case 3:
        for (size_t other = 0; other < kHosts; ++other) {
          if (other != host)
            cluster_.wires().Cut(cluster_.host(other).machine, cluster_.host(host).machine);
        }
        return harness_.RunAfter(world_.Between(100, 2000) * kMs,
                                 [&cluster = cluster_] { cluster.wires().HealAll(); });
      default:
        if (healthy) cluster_.WipeDisk(host, world_.Between(0, 1));
    }
  }

  /// Checks that the window keeper purges all dropped tables and then stops committing.
  void ExpectIdleVolume() {
    Lsn durable;
    uint64_t since_ns = 0;
    Await("the idle volume still has commits", [&] {
      if (!writer_->serving() || !writer_->PauseClient(true)) return false;
      if (durable != writer_->durable()) since_ns = world_.now_ns();
      durable = writer_->durable();
      return world_.now_ns() > since_ns + 2 * BacktrackInstance::kWindowUs * kUs;
    });
    if (cluster_.oracle().failed()) return;
    const auto drops = writer_->DeferredDrops();
    if (!drops.ok() || !drops->empty() || !model_.has_purged())
      cluster_.oracle().Fail("the dropped tables were not purged after the window had passed");
  }

  Harness& harness_;
  SimCluster& cluster_;
  SimWorld& world_;
  const Faults faults_;
  BacktrackModel model_;
  std::array<std::unique_ptr<BacktrackInstance>, kHosts> readers_;
  std::unique_ptr<BacktrackInstance> writer_;
};

}  // namespace

void PrepareForBacktracks(ClusterOptions& options) {
  options.one_machine = false;
  options.window_ns = 0;  // The BacktrackDriver must be the only one to move the floor.
  options.group_bytes = 8 << 20;
  options.checkpoint.interval_ms = 400;
}

void PrepareForBacktracksAcrossSplits(ClusterOptions& options) {
  PrepareForBacktracks(options);
  options.group_bytes = 32 << 10;
  options.checkpoint.interval_ms = 150;
}

void BacktrackRandomly(Harness& harness) {
  BacktrackScript(harness, BacktrackScript::Faults::kNone).Run();
}
void BacktrackRandomlyWithFaults(Harness& harness) {
  BacktrackScript(harness, BacktrackScript::Faults::kCrashes).Run();
}
void BacktrackAfterClockSteps(Harness& harness) {
  BacktrackScript(harness, BacktrackScript::Faults::kClockSteps).Run();
}

}  // namespace sixfold::sim
