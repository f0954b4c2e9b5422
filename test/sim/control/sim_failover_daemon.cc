#include "test/sim/control/sim_failover_daemon.h"

#include "core/base/log.h"
#include "core/control/host/peers/etcd_topology_store.h"

namespace sixfold::control {

/// Stands in for LocalInstance and RemoteInstance. It keeps the last report until its host times
/// out.
class SimFailoverDaemon::ObservedInstance final : public Instance {
 public:
  ObservedInstance(SimFailoverDaemon& daemon, size_t az)
      : Instance(daemon.config_.instances[az]), daemon_(daemon), az_(az) {}

  void Poll(uint64_t now_ms) override {
    if (is_local_ || (daemon_.ReachesAz(az_) && daemon_.deployment_.world().Chance(2))) {
      report_ = daemon_.data_.instance(az_);
      seen_ms_ = now_ms;
    }
    timed_out_ = now_ms - seen_ms_ > daemon_.config_.settings.host_timeout_ms;
    if (timed_out_) report_.reset();
    page_ = pid() != 0 ? std::optional(report_->page) : std::nullopt;
    hung_ = report_ && report_->hung;
    if (is_local_) return;
    if (!probe_result_) probe_result_.emplace();
    if (const auto status = daemon_.data_.Probe(daemon_.host_, az_)) {
      probe_result_ = {status, now_ms};
    } else if (now_ms - probe_result_->answered_ms > 2'000) {  // The probe times out.
      probe_result_->status.reset();
    }
  }
  bool running() const override { return unknown() ? !timed_out_ : pid() != 0; }
  bool unknown() const override { return !report_; }
  uint64_t pid() const override { return report_ ? report_->pid : 0; }
  uint64_t start_time() const override { return pid(); }
  uint64_t restarts() const override { return 0; }
  uint64_t seen_ms() const override { return seen_ms_; }
  Call SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) override {
    return daemon_.Send(
        az_, timeout_ms,
        std::bind_front(&SimDataPlane::HandleRequest, &daemon_.data_, az_, std::string(request)),
        std::move(done));
  }
  void Kill() override {
    if (is_local_) daemon_.data_.KillInstance(az_);
  }
  void Terminate() override { Kill(); }

 private:
  SimFailoverDaemon& daemon_;
  const size_t az_;
  const bool is_local_ = daemon_.config_.IsLocal(instance_);
  std::optional<SimInstanceState> report_;
  uint64_t seen_ms_ = daemon_.process_.clock().MonotonicMillis();
  bool timed_out_ = false;
};

SimFailoverDaemon::SimFailoverDaemon(SimDeployment& deployment, SimDataPlane& data, size_t host,
                                     sim::SimProcess& process, topology::Topology& routes)
    : deployment_(deployment),
      data_(data),
      host_(host),
      process_(process),
      store_(OpenStore(routes)) {
  election_.AllowPromotion();
  election_.Begin();
  poll_ = process.loop().Every(50'000, [this] { Poll(); });
}

std::unique_ptr<TopologyStore> SimFailoverDaemon::OpenStore(topology::Topology& routes) {
  const auto publish = [&routes](const topology::Topology& record) {
    routes = record;
    log::Info("topology {}.{}: writer [{}]", record.epoch.value(), record.revision, record.writer);
  };
  if (!config_.is_multi_host()) return std::make_unique<LocalTopologyStore>(routes, publish);
  return std::make_unique<EtcdTopologyStore>(process_.loop(), process_.clock(), config_,
                                             deployment_.ConnectToEtcd(host_), routes, publish);
}

std::vector<Instance*> SimFailoverDaemon::OpenInstances() {
  std::vector<Instance*> instances;
  for (size_t az = 0; az < SimDeployment::kAzs; ++az)
    instances.push_back(
        owned_instances_.emplace_back(std::make_unique<ObservedInstance>(*this, az)).get());
  return instances;
}

void SimFailoverDaemon::Poll() {
  const uint64_t now_ms = process_.clock().MonotonicMillis();
  const bool status_is_due = now_ms >= next_status_ms_;
  if (status_is_due) next_status_ms_ = now_ms + 1'000;
  for (size_t az = 0; az < SimDeployment::kAzs; ++az) {
    instances_[az]->Poll(now_ms);
    if (deployment_.HostOfAz(az) == host_) data_.Supervise(az);
    if (status_is_due)
      storage_.Observe(az, ReachesAz(az) ? data_.StatusOfStorage(az) : DeadlineExceeded("timeout"),
                       now_ms);
  }
  election_.Tick();
  watchdog_.Poll(instances_, election_.confirmed_ms(), election_.may_promote());
}

bool SimFailoverDaemon::ReportsWritable() const {
  return election_.steady() && election_.WriterProblem().empty() && storage_.MayHaveWriteQuorum();
}

Call SimFailoverDaemon::Send(size_t az, uint64_t timeout_ms,
                             const std::function<void(const Call::Done&)>& serve, Call::Done done) {
  constexpr uint64_t kLinkTimeoutMs = 2'000;  // HostLinks closes a silent connection then.
  const auto state = std::make_shared<Call::State>();
  state->done = std::move(done);
  const auto finish_after = [this, weak = std::weak_ptr(state)](
                                uint64_t ms, const StatusOr<std::string>& reply) {
    weak.lock()->limit =
        process_.loop().After(ms * 1000, [weak, reply] { weak.lock()->Finish(reply); });
  };
  if (!ReachesAz(az)) {
    finish_after(kLinkTimeoutMs, Unavailable("the host does not answer"));
    return Call(state);
  }
  finish_after(timeout_ms, DeadlineExceeded("timeout"));
  serve([=, this, weak = std::weak_ptr(state)](const StatusOr<std::string>& reply) {
    if (weak.expired()) return;
    if (!ReachesAz(az)) return finish_after(kLinkTimeoutMs, Unavailable("the reply was lost"));
    finish_after(deployment_.world().Between(1, 30), reply);
  });
  return Call(state);
}

std::optional<bool> SimFailoverDaemon::PeerReaches(const std::string& host,
                                                   const Instance& instance) const {
  const auto peer = static_cast<size_t>(config_.FindHost(host) - config_.hosts.data());
  if (!deployment_.DaemonAnswers(host_, peer)) return std::nullopt;
  const auto az =
      static_cast<size_t>(std::ranges::find(instances_, &instance) - instances_.begin());
  return data_.Probe(peer, az).has_value();
}

}  // namespace sixfold::control
