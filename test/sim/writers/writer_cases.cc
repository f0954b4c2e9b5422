#include "test/sim/writers/writer_cases.h"

#include <algorithm>
#include <array>

#include "test/sim/writers/writer_instance.h"

namespace sixfold::sim {
namespace {

constexpr int kWriterRounds = 16;
constexpr uint64_t kWriterTimeoutNs = 120 * kSecond;

enum class WriterFault : uint8_t {
  kNone,
  kDisconnect,
  kPause,
  kKill,
  kKillCoordinator,
  kPromote,
  kCut,
  kKillDaemon
};

/// Acts as the supervisor of the writers, and as the source of faults.
class WriterScript {
 public:
  explicit WriterScript(Harness& harness)
      : harness_(harness),
        cluster_(harness.cluster()),
        world_(harness.world()),
        model_(cluster_.oracle()) {}

  void Run(const std::vector<WriterFault>& faults) {
    harness_.DisableAutoPromotion();
    if (!AwaitCommitsOnAll()) return;
    directions_.pauses_before_commits = std::ranges::contains(faults, WriterFault::kPause);
    for (int round = 0; round < kWriterRounds; ++round) {
      const size_t host = world_.Between(0, kHosts - 1);
      if (!world_.Chance(3)) RunIntoACommit(host);
      Inject(faults[world_.random().Uniform(faults.size())], host);
      const uint64_t end_ns = world_.now_ns() + world_.Between(20, 400) * kMs;
      if (!Await("time did not pass", [&] { return world_.now_ns() >= end_ns; })) return;
    }
    directions_.pauses_before_commits = false;
    cluster_.wires().HealAll();
    if (!AwaitCommitsOnAll()) return;
    directions_.begins_transactions = false;
    Await("the transactions did not end", [this] { return CheckFinalView(); });
  }

 private:
  /// Runs the cluster and supervises its writers until the condition holds.
  bool Await(const std::string& failure, const std::function<bool()>& condition) {
    const uint64_t deadline_ns = world_.now_ns() + kWriterTimeoutNs;
    while (!cluster_.oracle().failed()) {
      Supervise();
      if (condition()) return true;
      if (world_.now_ns() > deadline_ns) return harness_.WaitUntil(0, failure, condition);
      world_.RunUntil(world_.now_ns() + 10 * kMs, [] { return false; });
    }
    return false;
  }

  bool AwaitCommitsOnAll() {
    for (size_t host = 0; host < kHosts; ++host) {
      Supervise();
      uint64_t before = writers_[host]->commits();
      const auto has_committed = [&] {
        before = std::min(before, writers_[host]->commits());  // It may have been restarted.
        return writers_[host]->commits() > before;
      };
      if (!Await("a writer did not commit", has_committed)) return false;
    }
    return true;
  }

  void Supervise() {
    for (size_t host = 0; host < kHosts; ++host) {
      std::unique_ptr<WriterInstance>& writer = writers_[host];
      if (writer != nullptr) writer->ResumeIfDue();
      if (writer != nullptr && writer->coordinator() != nullptr && writer->coordinator()->ended())
        writer.reset();
      if (writer == nullptr)
        writer = std::make_unique<WriterInstance>(cluster_, model_, directions_, host, ++runs_);
    }
    if (Coordinator() == nullptr) Promote(world_.Between(0, kHosts - 1));
  }

  WriterInstance* Coordinator() {
    for (const auto& writer : writers_) {
      if (writer->address() == directions_.coordinator) return writer.get();
    }
    return nullptr;
  }

  void Promote(size_t host) {
    WriterInstance& writer = *writers_[host];
    if (writer.coordinator() != nullptr || writer.paused()) return;
    world_.Trace(writer.address() + " is promoted");
    writer.Promote();
    directions_.coordinator = writer.address();
  }

  /// Runs the cluster to a random point of a commit on the host, if one begins soon.
  void RunIntoACommit(size_t host) {
    world_.RunUntil(world_.now_ns() + 200 * kMs, [&] { return writers_[host]->is_committing(); });
    world_.RunUntil(world_.now_ns() + world_.Between(0, 1000) * kUs, [] { return false; });
  }

  void KillCoordinator() {
    for (auto& writer : writers_) {
      if (writer->address() == directions_.coordinator) writer.reset();
    }
  }

  void Inject(WriterFault fault, size_t host) {
    switch (fault) {
      case WriterFault::kNone:
        return;
      case WriterFault::kDisconnect:
        return writers_[host]->Disconnect();
      case WriterFault::kPause:
        return writers_[host]->Pause(world_.Between(10, 1500) * kMs);
      case WriterFault::kKill:
        return writers_[host].reset();
      case WriterFault::kKillCoordinator:
        return KillCoordinator();
      case WriterFault::kPromote:
        return Promote(host);
      case WriterFault::kCut:
        cluster_.wires().Cut(cluster_.host(host).machine,
                             cluster_.host((host + world_.Between(1, 2)) % kHosts).machine);
        return harness_.RunAfter(world_.Between(100, 1500) * kMs,
                                 [&cluster = cluster_] { cluster.wires().HealAll(); });
      case WriterFault::kKillDaemon:
        harness_.KeepNodeDown(host, world_.Between(1, 500) * kMs);
        return cluster_.KillNode(host);
    }
  }

  /// Checks the model once all transactions have ended and are readable. Returns true if it did.
  bool CheckFinalView() {
    WriterInstance* const writer = Coordinator();
    if (writer == nullptr || writer->reader() == nullptr || !writer->coordinator()->epoch() ||
        !std::ranges::all_of(writers_, &WriterInstance::idle)) {
      return false;
    }
    const Lsn applied = writer->reader()->Progress().applied;
    if (applied < writer->coordinator()->State().snapshot) return false;
    const auto view = writer->reader()->OpenView(applied);
    return view.ok() && model_.CheckFinalView(**view).ok();
  }

  Harness& harness_;
  SimCluster& cluster_;
  SimWorld& world_;
  CounterModel model_;
  WriterDirections directions_;
  uint64_t runs_ = 0;
  std::array<std::unique_ptr<WriterInstance>, kHosts> writers_;
};

}  // namespace

void PrepareForWriters(ClusterOptions& options) {
  options.one_machine = false;
  options.group_bytes = 8 << 20;
  options.checkpoint.interval_ms = 1000;
}

void RunWriters(Harness& harness) { WriterScript(harness).Run({WriterFault::kNone}); }

void PauseWriters(Harness& harness) {
  using enum WriterFault;
  WriterScript(harness).Run({kPause, kDisconnect, kDisconnect, kDisconnect});
}

void ChangeCoordinators(Harness& harness) {
  using enum WriterFault;
  WriterScript(harness).Run({kKillCoordinator, kKillCoordinator, kPromote, kDisconnect});
}

void RunWritersWithFaults(Harness& harness) {
  using enum WriterFault;
  WriterScript(harness).Run(
      {kDisconnect, kPause, kKill, kKillCoordinator, kPromote, kCut, kKillDaemon});
}

}  // namespace sixfold::sim
