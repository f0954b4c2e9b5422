// Runs the StoreReplica of three hosts in the simulated world, with crashes, lost and late
// messages, new deployment keys, and a store that is full, rolled back or lost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <set>

#include "core/base/status.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/deployment_keys.h"
#include "core/control/store/store.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"
#include "test/sim/control/memory_store.h"
#include "test/sim/sim_world.h"

namespace sixfold::control {
namespace {

using sim::kMs;
using sim::kSecond;

/// Names a deliberate defect in the environment, which the checks must detect.
enum class StoreCanary { kNone, kVersionIgnored, kStaleReads, kCopyNotDurable, kKeysNotDurable };

struct SharedWorld {
  sim::SimWorld world;
  StoreCanary canary;
  MemoryStore store = {};
  bool loses_messages = false;
};

/// Reaches the store over a network. A request can take effect after it has timed out, or after its
/// sender has crashed.
class RemoteStore final : public Store {
 public:
  RemoteStore(SharedWorld& shared, sim::SimProcess& process) : shared_(shared), process_(process) {}

  void Read(const std::string& known_version,
            ResultCallback<std::optional<StoreContents>> done) override {
    if (shared_.canary == StoreCanary::kStaleReads && shared_.world.Chance(2))
      return done(std::nullopt);
    Call(done, [&store = shared_.store, known_version](const auto& reply) {
      store.Read(known_version, reply);
    });
  }
  void Write(const StoreWrite& write, StatusCallback done) override {
    Call(done, [&store = shared_.store, write](const auto& reply) { store.Write(write, reply); });
  }

 private:
  template <typename Done, typename Request>
  void Call(const Done& done, const Request& request) {
    sim::SimWorld& world = shared_.world;
    if (shared_.loses_messages && world.Chance(6)) {
      world.Schedule(&process_, 300 * kMs, [done] { done(Unavailable("timeout")); });
      if (!world.Chance(3))
        world.Schedule(nullptr, world.Between(1, 900) * kMs,
                       [request] { request([](const auto&) {}); });
      return;
    }
    const auto reply = lifetime_.Guard([this, done](const auto& result) {
      shared_.world.Schedule(&process_, shared_.world.Between(1, 20) * kMs, [=] { done(result); });
    });
    world.Schedule(nullptr, world.Between(1, 20) * kMs, [=] { request(reply); });
  }

  SharedWorld& shared_;
  sim::SimProcess& process_;
  Lifetime lifetime_;
};

struct HostDisk {
  sim::SimHost machine;
  MemoryStore copy;
  std::string keys;
};

struct SimDaemon {
  SimDaemon(SharedWorld& shared, HostDisk& disk)
      : process(shared.world, disk.machine, "sixfoldd"),
        keys(
            disk.keys,
            [&disk](const std::string& text) {
              disk.keys = text;
              return OkStatus();
            },
            process.random()),
        store(shared, process),
        replica({process.loop(), process.clock(), process.random(), keys, store, disk.copy}) {}

  sim::SimProcess process;
  DeploymentKeys keys;
  RemoteStore store;
  StoreReplica replica;
};

class StoreHistory {
 public:
  StoreHistory(uint64_t seed, StoreCanary canary) : shared_{sim::SimWorld(seed), canary} {
    shared_.store.checks_version = canary != StoreCanary::kVersionIgnored;
  }

  /// Returns the violated properties.
  std::set<std::string> Run() {
    for (size_t host = 0; host < kHosts; ++host) Restart(host);
    for (int round = 0; round < 3; ++round) {
      RunWithFaults(/*loses_store=*/false);
      CheckChanges();
      CheckRepair();
    }
    // A change can now be lost, if a host makes another one before the store has been repaired.
    RunWithFaults(/*loses_store=*/true);
    return violations_;
  }

 private:
  static constexpr size_t kHosts = 3;

  void Expect(bool condition, const char* property) {
    if (!condition) violations_.insert(property);
  }
  void Wait(uint64_t ns) {
    bool elapsed = false;
    world_.Schedule(nullptr, ns, [&] { elapsed = true; });
    world_.RunUntil(UINT64_MAX, [&] { return elapsed; });
  }
  static std::string Log(const StoreReplica& replica) { return replica.List("")["log"]; }

  void Restart(size_t host) {
    daemons_[host].reset();
    open_requests_[host] = 0;
    if (shared_.canary == StoreCanary::kCopyNotDurable) disks_[host].copy.contents = {};
    if (shared_.canary == StoreCanary::kKeysNotDurable) disks_[host].keys.clear();
    SimDaemon& daemon = daemons_[host].emplace(shared_, disks_[host]);
    Expect(daemon.replica.LoadCopy().ok(), "a host can read its copy");
    daemon.replica.hooks().fetch_keys = [this, &daemon](const std::function<void()>& done) {
      for (const HostDisk& other : disks_)
        if (!shared_.loses_messages || world_.Chance(2))
          daemon.keys.Merge(other.keys).IgnoreError();
      world_.Schedule(&daemon.process, 5 * kMs, done);
    };
    daemon.replica.Start(
        200, [](StoreTransaction&) { return OkStatus(); }, [] {});
  }

  /// Appends a unique word to the key "log", and creates or deletes another key.
  void Change(size_t host) {
    StoreReplica& replica = daemons_[host]->replica;
    const std::string word = fmt::format("<{}>", words_++),
                      key = fmt::format("cluster/{}", world_.Between(0, 4));
    const auto append = [=, &replica](StoreTransaction& transaction) {
      transaction.Put("log", Log(replica) + word);
      replica.Find(key) != nullptr ? transaction.Delete(key) : transaction.Put(key, word);
      return OkStatus();
    };
    ++open_requests_[host];
    replica.Update(append, [=, this](const Status& status) {
      --open_requests_[host];
      if (status.ok()) acknowledged_.push_back(word);
    });
  }

  void CheckRefresh(StoreReplica& replica) {
    if (acknowledged_.empty()) return;
    replica.Refresh([this, &replica, word = acknowledged_.back()](const Status& status) {
      Expect(!status.ok() || Log(replica).contains(word), "a refresh sees all changes");
    });
  }

  void RunWithFaults(bool loses_store) {
    shared_.loses_messages = true;
    for (int step = 0; step < 60; ++step) {
      const size_t host = world_.Between(0, kHosts - 1);
      if (world_.Chance(12)) Restart(host);
      if (world_.Chance(10)) shared_.store.full = world_.Chance(3);
      if (world_.Chance(30)) daemons_[host]->keys.BeginRound(words_).IgnoreError();
      if (world_.Chance(10)) snapshots_.push_back(shared_.store.contents);
      if (loses_store && world_.Chance(10)) RollBack();
      if (!loses_store) CheckRefresh(daemons_[host]->replica);
      Change(host);
      Wait(world_.Between(0, 200) * kMs);
    }
    shared_.loses_messages = shared_.store.full = false;
    Wait(20 * kSecond);
    for (size_t host = 0; host < kHosts; ++host) {
      Expect(open_requests_[host] == 0, "every request is answered");
      Expect(daemons_[host]->replica.List("") == daemons_[0]->replica.List(""),
             "the hosts converge");
    }
  }

  void RollBack() { shared_.store.contents = snapshots_[world_.Between(0, snapshots_.size() - 1)]; }

  void CheckChanges() {
    const std::string log = Log(daemons_[0]->replica);
    Expect(!acknowledged_.empty(), "changes succeed");
    for (const std::string& word : acknowledged_) {
      Expect(log.contains(word), "no change is lost");
      Expect(log.find(word) == log.rfind(word), "no change is made twice");
    }
  }

  /// The store goes back in time while all hosts restart, one of them with an empty disk.
  void CheckRepair() {
    const auto before = daemons_[0]->replica.List("");
    RollBack();
    HostDisk& replaced = disks_[world_.Between(0, kHosts - 1)];
    replaced.copy.contents = {};
    replaced.keys.clear();
    for (size_t host = 0; host < kHosts; ++host) Restart(host);
    Wait(5 * kSecond);
    for (const auto& daemon : daemons_)
      Expect(daemon->replica.List("") == before, "the store is repaired");
  }

  SharedWorld shared_;
  sim::SimWorld& world_ = shared_.world;
  HostDisk disks_[kHosts];
  std::optional<SimDaemon> daemons_[kHosts];
  int open_requests_[kHosts] = {};
  std::vector<StoreContents> snapshots_{1};  // The first one stands for the loss of the store.
  uint64_t words_ = 0;
  std::vector<std::string> acknowledged_;
  std::set<std::string> violations_;
};

TEST(SimulatedStore, KeepsItsPropertiesUnderFaults) {
  for (uint64_t seed = 1; seed <= 100; ++seed)
    EXPECT_THAT(StoreHistory(seed, StoreCanary::kNone).Run(), testing::IsEmpty())
        << "seed " << seed;
}

TEST(SimulatedStore, DetectsItsCanaries) {
  const std::pair<StoreCanary, const char*> canaries[] = {
      {StoreCanary::kVersionIgnored, "no change is lost"},
      {StoreCanary::kStaleReads, "a refresh sees all changes"},
      {StoreCanary::kCopyNotDurable, "the store is repaired"},
      {StoreCanary::kKeysNotDurable, "a host can read its copy"}};
  for (const auto& [canary, property] : canaries)
    EXPECT_THAT(StoreHistory(1, canary).Run(), testing::Contains(property));
}

}  // namespace
}  // namespace sixfold::control
