#include "test/sim/control/sim_deployment.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/control/host/supervisor/lifetime.h"

namespace sixfold::control {
namespace {

constexpr const char* kPortNames[] = {"control", "storage", "relay", "etcd requests",
                                      "etcd replies"};

sim::SimWorld* traced_world = nullptr;  // The sink of the log is a plain function.

uint64_t NumberInEnvironment(const char* name, uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

}  // namespace

std::vector<HistoryOptions> SelectHistories(uint64_t count, ControlCanary canary) {
  // The search for a canary ends at the first history that detects it, and must not end before.
  if (canary == ControlCanary::kNone) count = NumberInEnvironment("SEEDS", count);
  std::vector<HistoryOptions> histories(count);
  uint64_t seed = NumberInEnvironment("SEED", 1);
  for (HistoryOptions& history : histories) {
    history = {seed, seed % 4 == 0 ? 1u : 3u, canary};
    ++seed;
  }
  return histories;
}

/// A request takes effect even if its reply is blocked or its sender has crashed.
class SimDeployment::EtcdConnection final : public EtcdApi {
 public:
  EtcdConnection(SimDeployment& deployment, size_t host) : deployment_(deployment), host_(host) {}

  bool busy() const override { return done_ != nullptr; }
  void Post(const std::string& path, const std::string& json, Done done) override {
    CHECK(!busy());
    done_ = std::move(done);
    AnswerAfter(kSecond, Unavailable("etcd does not answer"));
    if (!deployment_.Connects(host_, kEtcdHost, Port::kEtcdRequests)) return;
    const auto reply = lifetime_.Guard([this](const StatusOr<std::string>& answer) {
      if (deployment_.Connects(host_, kEtcdHost, Port::kEtcdReplies))
        AnswerAfter(Latency(), answer);
    });
    deployment_.world_.Schedule(nullptr, Latency(),
                                [=, &etcd = deployment_.etcd_] { reply(etcd.Handle(path, json)); });
  }

 private:
  uint64_t Latency() {
    return deployment_.world_.Between(1, deployment_.world_.Chance(10) ? 300 : 20) * kMs;
  }
  void AnswerAfter(uint64_t ns, const StatusOr<std::string>& answer) {
    timer_ = deployment_.processes_[host_]->loop().After(
        ns / sim::kUs, [this, answer] { std::exchange(done_, nullptr)(answer); });
  }

  SimDeployment& deployment_;
  const size_t host_;
  Done done_;
  TaskLoop::Timer timer_;
  Lifetime lifetime_;
};

SimDeployment::SimDeployment(const HistoryOptions& options)
    : world_(options.seed), options_(options) {
  for (size_t host = 0; host < hosts(); ++host)
    machines_[host] = {hosts() == 1 ? "" : fmt::format("host-{}", host),
                       world_.Between(100, 9'000) * kSecond};
  world_.set_print(NumberInEnvironment("PRINT", 0) != 0);
  traced_world = &world_;
  log::Redirect([](log::Level, std::string_view text) {
    const sim::SimProcess* const process = traced_world->running();
    traced_world->Trace(fmt::format("{:6} {}", process ? process->host().name : "", text));
  });
}

SimDeployment::~SimDeployment() { log::Redirect(nullptr); }

ClusterConfig SimDeployment::ConfigOn(size_t host) const {
  ClusterConfig config;
  config.id = "demo";
  config.this_host = NameOf(host);
  for (size_t az = 0; az < kAzs; ++az) {
    if (hosts() > 1) config.hosts.emplace_back().name = NameOf(az);
    config.azs.emplace_back().name = fmt::format("az-{}", az);
    config.azs.back().host = NameOf(HostOfAz(az));
    config.instances.emplace_back().id = fmt::format("db-{}", az);
    config.instances.back().az = config.azs.back().name;
  }
  return config;
}

bool SimDeployment::DaemonAnswers(size_t from, size_t to) const {
  return Connects(from, to, Port::kControl) && processes_[to] && !processes_[to]->paused();
}

std::unique_ptr<EtcdApi> SimDeployment::ConnectToEtcd(size_t host) {
  return std::make_unique<EtcdConnection>(*this, host);
}

void SimDeployment::Expect(bool condition, const std::string& property) {
  if (!condition && violations_.insert(property).second) log::Error("VIOLATED: {}", property);
}

std::function<void()> SimDeployment::BackUpStore() {
  return [this, contents = etcd_.contents()] { etcd_.Restore(contents); };
}

void SimDeployment::ChangeFaults() {
  const size_t host = AnyHost();
  switch (world_.Between(0, 15)) {
    case 0:
      log::Info("fault: host-{} loses power", host);
      KillChildren(host);
      return CrashDaemon(host);
    case 1:
      CrashDaemon(host);
      if (world_.Chance(2)) Recover(host);
      return;
    case 2:
      log::Info("fault: the daemon of host-{} stalls", host);
      if (processes_[host]) processes_[host]->Pause();
      return;
    case 3:
      return HangDisk(world_.Between(0, kAzs - 1));
    case 4: {
      const Port port = kAllPorts[world_.Between(0, 2)];
      return world_.Chance(2) ? Isolate(host, port) : Block(host, AnyHost(), port);
    }
    case 5:
      return Isolate(host, world_.Chance(3) ? Port::kEtcdRequests : Port::kEtcdReplies);
    case 6:
      log::Info("fault: the store is full");
      return SetStoreFull(true);
    case 7:
      log::Info("backup {} of the store is taken", backups_.size());
      return backups_.push_back(BackUpStore());
    case 8: {
      const size_t backup = world_.Between(0, backups_.size() - 1);
      log::Info("fault: the store returns to backup {}", backup);
      return backups_[backup]();
    }
    case 9:
      machines_[host].wall_jump_us =
          (static_cast<int64_t>(world_.Between(0, 60)) - 30) * 86'400'000'000;
      return log::Info("fault: the clock of host-{} steps", host);
    default:
      return Recover(host);
  }
}

void SimDeployment::EndFaults() {
  if (backups_.empty()) backups_.push_back(BackUpStore());
  for (size_t host = 0; host < hosts(); ++host) Recover(host);
}

void SimDeployment::Recover(size_t host) {
  log::Info("the faults of host-{} end", host);
  SetStoreFull(false);
  std::erase_if(partitions_, [&](const auto& link) { return std::get<0>(link) == host; });
  std::erase_if(hung_disks_, [&](size_t az) { return HostOfAz(az) == host; });
  if (processes_[host]) return processes_[host]->Resume();
  StartDaemon(host, processes_[host].emplace(world_, machines_[host], "sixfoldd"));
}

void SimDeployment::CrashDaemon(size_t host) {
  log::Info("fault: the daemon of host-{} crashes", host);
  DestroyDaemon(host);
  processes_[host].reset();
}

void SimDeployment::HangDisk(size_t az) {
  log::Info("fault: the disk of az-{} hangs", az);
  hung_disks_.insert(az);
}

void SimDeployment::Block(size_t from, size_t to, Port port) {
  if (from != to && partitions_.insert({from, to, port}).second)
    log::Info("fault: host-{} is cut off from host-{} ({})", from, to,
              kPortNames[static_cast<size_t>(port)]);
}

void SimDeployment::Isolate(size_t host, Port port) {
  if (port >= Port::kEtcdRequests) return Block(host, kEtcdHost, port);
  for (size_t other = 0; other < hosts(); ++other) {
    Block(host, other, port);
    Block(other, host, port);
  }
}

bool SimDeployment::WaitFor(uint64_t limit_ns, const std::function<bool()>& condition,
                            uint64_t poll_ms) {
  for (const uint64_t end_ns = world_.now_ns() + limit_ns; !condition(); Wait(poll_ms * kMs))
    if (world_.now_ns() >= end_ns) return false;
  return true;
}

}  // namespace sixfold::control
