// What ClusterControl has to do with the other hosts: their questions, and its own to processes
// that may be theirs.
#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/control/cluster_control.h"
#include "core/control/hosts/etcd_store.h"
#include "core/control/hosts/host_report.h"
#include "core/control/hosts/host_watch.h"
#include "core/control/reconfigure/maintenance.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr uint64_t kRelayedLimitMs = 660'000;  // the one who asks has a shorter one of its own
constexpr uint64_t kForwardLimitMs = 60'000;
constexpr uint64_t kTellLimitMs = 1'000;
constexpr std::string_view kStoragePrefix = "storage-";

ProcessReport ReportOf(const Supervised& child) {
  const ProcessIdentity identity = child.identity();
  return {identity.pid, identity.start_time, child.restarts()};
}

}  // namespace

Call ClusterControl::AskStorage(const AzConfig& az, const std::string& request, uint64_t timeout_ms,
                                Call::Done done) {
  if (config_.IsLocal(az))
    return Call::OnSocket(loop_, config_.StorageControlSocket(az.name), request, timeout_ms,
                          std::move(done));
  return links_->Ask(az.host, std::string(kStoragePrefix) + az.name, request, timeout_ms,
                     std::move(done));
}

std::string ClusterControl::ReportJson() const {
  HostReport report;
  report.host = config_.this_host;
  report.leads = store_->leads();
  const auto& scaling = config_.auto_scaling;
  const bool by_processor = scaling && scaling->metric == ScalingMetric::kCpu;
  for (const LocalInstance* const instance : instances_.local())
    report.instances[instance->id()] = {ReportOf(instance->process()),
                                        instance->hung(),
                                        instance->page(),
                                        maintenance_->WaitingFor(*instance),
                                        by_processor ? instance->processor_time() : std::nullopt,
                                        instance->without_quorum_ms(),
                                        instance->super_read_only()};
  for (size_t i = 0; i < storage_.size(); ++i)
    if (storage_[i] != nullptr) report.storage[config_.azs[i].name] = ReportOf(*storage_[i]);
  if (proxy_ != nullptr) report.proxy = ReportOf(*proxy_);
  return EncodeHostReport(report);
}

/// The others would see it within their next look at etcd; clients wait for less.
void ClusterControl::TellOthers() {
  for (const HostConfig& host : config_.hosts) {
    if (host.name == config_.this_host) continue;
    calls_.Keep(
        [&](Call::Done done) {
          return links_->Ask(host.name, "sixfoldd", R"({"cmd":"look"})", kTellLimitMs,
                             std::move(done));
        },
        [](const auto&) {});
  }
}

/// A question of another host's sixfoldd.
void ClusterControl::OnQuestion(const std::string& to, const std::string& request,
                                const HostLinks::Answer& answer) {
  if (stopping_ || election_ == nullptr)
    return answer(Unavailable("sixfoldd is being {}", stopping_ ? "stopped" : "started"));
  if (to == "sixfoldd") return OnOwnQuestion(request, answer);
  std::string socket;
  if (const InstanceConfig* const instance = config_.FindInstance(to);
      instance != nullptr && config_.IsLocal(*instance))
    socket = config_.ControlSocket(to);
  const AzConfig* const az =
      to.starts_with(kStoragePrefix) ? config_.FindAz(to.substr(kStoragePrefix.size())) : nullptr;
  if (az != nullptr && config_.IsLocal(*az)) socket = config_.StorageControlSocket(az->name);
  if (socket.empty()) return answer(NotFound("there is no {} on {}", to, config_.this_host));
  calls_.Keep(
      [&](Call::Done done) {
        return Call::OnSocket(loop_, socket, request, kRelayedLimitMs, std::move(done));
      },
      answer);
}

/// One that is not for a process of this host.
void ClusterControl::OnOwnQuestion(const std::string& request, const HostLinks::Answer& answer) {
  const Json json = Json::parse(request, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return answer(InvalidArgument("expected a JSON object"));
  try {
    const std::string command = json.value("cmd", "");
    if (command == "report") {
      // Who asks takes it for the state after the question: a new writer is none in an older one.
      const uint64_t now_ms = clock_.MonotonicMillis();
      for (LocalInstance* const instance : instances_.local()) instance->Poll(now_ms);
      return answer(ReportJson());
    }
    if (command == "failover")
      return AnswerFailover(json.value("to", ""), json.value("patience_ms", uint64_t{0}), answer);
    if (command == "reboot")
      return AnswerReboot(json.at("instance").get<std::string>(), json.value("turn", ""),
                          json.value("patience_ms", uint64_t{0}), answer);
    if (command != "look") return answer(InvalidArgument("unknown command \"{}\"", command));
    etcd_->ReadSoon();
    answer("{}");
  } catch (const Json::exception& error) {
    answer(InvalidArgument("{}", error.what()));
  }
}

void ClusterControl::AnswerReboot(const std::string& id, const std::string& turn,
                                  uint64_t patience_ms, const HostLinks::Answer& answer) {
  const InstanceConfig* const instance = config_.FindInstance(id);
  if (instance == nullptr || !config_.IsLocal(*instance))
    return answer(NotFound("there is no {} on {}", id, config_.this_host));
  if (!turn.empty() && !maintenance_->TakeTurn(id, turn)) return answer("{}");
  Reboot(id, patience_ms, answer);
}

void ClusterControl::AnswerFailover(const std::string& to, uint64_t patience_ms,
                                    const HostLinks::Answer& answer) {
  election_->Failover(to, patience_ms, [this, answer](const Status& status) {
    if (!status.ok()) return answer(status);
    const auto& topology = election_->topology();
    answer(
        Json{{"ok", true}, {"writer", topology.writer}, {"epoch", topology.epoch.value()}}.dump());
  });
}

/// To the host that decides; here, if that is this one.
void ClusterControl::ForwardFailover(const std::string& to, uint64_t patience_ms,
                                     const HostLinks::Answer& answer) {
  const std::string leader = store_->leader();
  if (store_->leads()) return AnswerFailover(to, patience_ms, answer);
  if (leader.empty() || leader == config_.this_host || config_.FindHost(leader) == nullptr)
    return answer(Unavailable("no host decides now; try again"));
  const std::string request =
      Json{{"cmd", "failover"}, {"to", to}, {"patience_ms", patience_ms}}.dump();
  calls_.Keep(
      [&](Call::Done done) {
        return links_->Ask(leader, "sixfoldd", request, patience_ms + kForwardLimitMs,
                           std::move(done));
      },
      answer);
}

}  // namespace sixfold::control
