// What changes while the cluster runs: a YAML read again and applied, one entry of it changed
// through the API, an instance started anew.
#include <nlohmann/json.hpp>

#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/control/cluster_control.h"
#include "core/control/failover/reboots.h"
#include "core/control/hosts/etcd_store.h"
#include "core/control/reconfigure/config_change.h"
#include "core/control/reconfigure/config_file.h"
#include "core/control/reconfigure/maintenance.h"
#include "core/control/reconfigure/scaled_readers.h"
#include "core/control/supervisor/endpoint_sockets.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

constexpr uint64_t kReloadLimitMs = 5'000;
constexpr uint64_t kFollowReadersMs = 100;
constexpr uint64_t kFollowAgainMs = 5'000;     // after trouble
constexpr uint64_t kRemoteRebootMs = 180'000;  // its own sixfoldd gives up before

std::string AnswerOf(const ConfigChange& change) {
  OrderedJson answer{{"ok", true}, {"changes", change.done}, {"later", change.later}};
  if (!change.warnings.empty()) answer["warnings"] = change.warnings;
  return answer.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

}  // namespace

struct ClusterControl::PreparedChange {
  std::string text;  // for the children
  ClusterConfig wanted;
  ConfigChange change;
  /// An edit changes the YAML itself, too.
  struct Edited {
    Config before;
    Config after;
  };
  std::optional<Edited> edited = {};
};

/// What auto scaling made stays, as far as there is room: the instances of the YAML come first.
StatusOr<Config> ClusterControl::WithReaders(const StatusOr<Config>& own) const {
  if (!own.ok()) return own.status();
  ASSIGN_OR_RETURN(const ClusterConfig cluster, own->Cluster(config_.id));
  if (!cluster.auto_scaling) return own;
  RETURN_IF_ERROR(CheckOwnNames(cluster));
  ASSIGN_OR_RETURN(std::vector<InstanceConfig> readers, AgreedReaders());
  readers.resize(std::min(readers.size(), kMaxInstances - cluster.instances.size()));
  return WithScaledReaders(*own, config_.id, readers);
}

StatusOr<ClusterControl::PreparedChange> ClusterControl::PrepareChange(const StatusOr<Config>& own,
                                                                       bool force) const {
  ASSIGN_OR_RETURN(const Config config, WithReaders(own));
  ASSIGN_OR_RETURN(ClusterConfig wanted, config.Cluster(config_.id));
  RETURN_IF_ERROR(wanted.SelectHost(config_.this_host));
  if (!force) RETURN_IF_ERROR(CheckClusterEndpointRemains(config_, wanted));
  return PrepareChange(std::move(wanted), config.text);
}

StatusOr<ClusterControl::PreparedChange> ClusterControl::PrepareChange(
    ClusterConfig wanted, const std::string& text) const {
  if (stopping_) return Unavailable("the cluster is being stopped");
  PreparedChange prepared{text, std::move(wanted), {}};
  ASSIGN_OR_RETURN(prepared.change, CompareClusters(config_, prepared.wanted));
  for (const std::string& id : prepared.change.gone_instances) {
    if (election_->CanDoWithout(id)) continue;
    return FailedPrecondition("instance {} cannot be removed: {}", id,
                              election_->steady()
                                  ? "it is the writer. Fail over first: sixfoldctl failover"
                                  : "a change of the writer is under way. Try again");
  }
  const std::set<std::string> leaving = instances_.Leaving();
  for (const InstanceConfig& instance : prepared.change.new_instances)
    if (leaving.contains(instance.id))
      return Unavailable("instance {} is still being removed. Try again", instance.id);
  return prepared;
}

void ClusterControl::Consider(const StatusOr<Config>& config, bool force,
                              const HostLinks::Answer& answer) {
  auto prepared = PrepareChange(config, force);
  if (!prepared.ok()) return answer(prepared.status());
  if (const auto opened = sockets_->OpenNew(prepared->wanted); !opened.ok())
    return answer(opened.status());
  parameters_.Check(prepared->change.parameters,
                    [answer, change = prepared->change](const auto& findings) mutable {
                      if (!findings.ok()) return answer(findings.status());
                      change.TellParameters(*findings);
                      answer(AnswerOf(change));
                    });
}

void ClusterControl::Apply(const HostLinks::Answer& answer, bool force) {
  CarryOut({std::nullopt, answer, force});
}

void ClusterControl::Edit(const ConfigEdit& edit, const HostLinks::Answer& answer, bool force) {
  edits_.push_back({edit, answer, force});
  BeginEdit();
}

/// One edit at a time, and none while a sixfoldctl changes the YAML: each finds what the one before
/// it has written.
void ClusterControl::BeginEdit() {
  if (edits_.empty() || editing_) return;
  auto turn = TakeConfigTurn(options_.config_path, /*wait=*/false);
  if (!turn) return;  // until the next poll
  editing_ = true;
  ChangeRequest request = std::move(edits_.front());
  edits_.pop_front();
  request.answer = [this, answer = std::move(request.answer),
                    turn =
                        std::make_shared<UniqueFd>(*std::move(turn))](StatusOr<std::string> reply) {
    turn->Reset();
    editing_ = false;
    answer(std::move(reply));
  };
  CarryOut(std::move(request));
}

/// All that can fail comes first. While an instance looks at parameters the YAML may change again,
/// so it is read, and edited, anew after that.
void ClusterControl::CarryOut(ChangeRequest request) {
  const auto before = LoadConfig(options_.config_path, MissingPassword::kIgnore);
  const auto own = before.ok() && request.edit ? EditedConfig(*before, *request.edit) : before;
  auto prepared = PrepareChange(own, request.force);
  if (!prepared.ok()) return request.answer(prepared.status());
  ConfigChange& change = prepared->change;
  if (!change.parameters.empty() && change.parameters != request.checked) {
    request.checked = change.parameters;
    return parameters_.Check(change.parameters, [this, request](const auto& findings) mutable {
      if (!findings.ok()) return request.answer(findings.status());
      request.findings = *findings;
      CarryOut(std::move(request));
    });
  }
  change.TellParameters(request.findings);
  if (own->text != before->text) prepared->edited = PreparedChange::Edited{*before, *own};
  if (change.empty() && !prepared->edited) return request.answer(AnswerOf(change));
  MakeSo(*prepared, request.answer);
}

/// The YAML itself and the copy that the children read: both or none.
Status ClusterControl::WriteYaml(const PreparedChange& prepared) const {
  const auto& edited = prepared.edited;
  if (edited) RETURN_IF_ERROR(ReplaceConfig(edited->before, edited->after.text));
  Status applied = ReplaceFile(config_.AppliedConfigFile(), prepared.text);
  if (edited && !applied.ok())
    if (const Status restored = ReplaceConfig(edited->after, edited->before.text); !restored.ok())
      log::Error("take back what was refused: {}", MessageOf(restored));
  return applied;
}

void ClusterControl::MakeSo(const PreparedChange& prepared, const HostLinks::Answer& answer) {
  const ConfigChange& change = prepared.change;
  auto listeners = sockets_->OpenNew(prepared.wanted);
  if (!listeners.ok()) return answer(listeners.status());
  if (const Status written = WriteYaml(prepared); !written.ok()) return answer(written);
  for (const std::string& line : change.done) log::Info("applied: {}", line);
  for (const std::string& line : change.later) log::Info("noted: {}", line);
  if (change.instance_settings) maintenance_->NoteOldSettings();
  sockets_->Take(prepared.wanted, *listeners);
  config_.endpoints = prepared.wanted.endpoints;
  config_.settings = prepared.wanted.settings;
  config_.instances = prepared.wanted.instances;
  config_.parameters = prepared.wanted.parameters;
  config_.tags = prepared.wanted.tags;
  config_.auto_scaling = prepared.wanted.auto_scaling;
  config_.maintenance_window = prepared.wanted.maintenance_window;
  ChangeInstances(change);
  parameters_.Tell([this, answer, text = AnswerOf(change), proxy = change.proxy] {
    if (!proxy) return answer(text);
    TellProxy([answer, text] { answer(text); });
  });
}

/// All else stays as it was applied last.
void ClusterControl::SetReaders(const std::vector<InstanceConfig>& readers,
                                const HostLinks::Answer& answer) {
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  if (!applied.ok()) return answer(applied.status());
  const auto config = WithScaledReaders(*applied, config_.id, readers);
  if (!config.ok()) return answer(config.status());
  ClusterConfig wanted = config_;
  std::erase_if(wanted.instances, [this](const InstanceConfig& instance) {
    return IsScaledReader(config_, instance.id);
  });
  wanted.instances.insert(wanted.instances.end(), readers.begin(), readers.end());
  const auto prepared = PrepareChange(std::move(wanted), config->text);
  if (!prepared.ok()) return answer(prepared.status());
  MakeSo(*prepared, answer);
}

StatusOr<std::vector<InstanceConfig>> ClusterControl::AgreedReaders() const {
  if (etcd_ == nullptr || !etcd_->known()) return ScaledReaders(config_);
  return ParseReaders(etcd_->readers());
}

void ClusterControl::AgreeOnReaders(const std::vector<InstanceConfig>& readers,
                                    const HostLinks::Answer& answer) {
  if (etcd_ == nullptr) return SetReaders(readers, answer);
  if (!etcd_->leads()) return answer(Unavailable("another host decides now"));
  etcd_->PutReaders(EncodeReaders(readers));
  answer("");  // FollowReaders() makes it so, on each host
}

void ClusterControl::FollowReaders(uint64_t now_ms) {
  if (etcd_ == nullptr || !etcd_->known() || now_ms < follow_readers_ms_) return;
  follow_readers_ms_ = now_ms + kFollowReadersMs;
  if (!config_.auto_scaling) {
    if (!etcd_->readers().empty()) etcd_->PutReaders("");  // by whoever decides
    return;
  }
  const auto agreed = AgreedReaders();
  if (agreed.ok() && *agreed == ScaledReaders(config_)) return;
  const auto done = [this](const StatusOr<std::string>& answer) {
    if (answer.ok()) return;
    log::Warning("auto scaling: {}", MessageOf(answer.status()));
    follow_readers_ms_ = clock_.MonotonicMillis() + kFollowAgainMs;
    etcd_->PutReaders(EncodeReaders(ScaledReaders(config_)));  // by whoever decides: what can be
  };
  if (agreed.ok()) return SetReaders(*agreed, done);
  done(agreed.status());
}

std::set<std::string> ClusterControl::DownAzs() const {
  std::set<std::string> down;
  for (size_t i = 0; i < config_.azs.size(); ++i)
    if (!storage_monitor_->answers(i)) down.insert(config_.azs[i].name);
  return down;
}

void ClusterControl::ChangeInstances(const ConfigChange& change) {
  for (const std::string& id : change.gone_instances) RemoveInstance(id);
  for (const InstanceConfig& config : change.new_instances) {
    LocalInstance* const instance = MakeInstance(config);
    if (instance != nullptr && instances_started_) instance->process().Start(std::nullopt);
  }
  for (const auto& instance : instances_)
    instance->SetTier(config_.FindInstance(instance->id())->tier);
  election_->SetInstances(instances_.Pointers());
}

/// The topology record loses it first, so that no client is sent there any more.
void ClusterControl::RemoveInstance(const std::string& id) {
  instances_.Remove(id, [this](const Instance& instance) {
    election_->SetInstances(instances_.Pointers());
    reboots_->Forget(instance);
  });
}

/// A proxy that does not take it is started anew, which costs those it relays their connection.
void ClusterControl::TellProxy(std::function<void()> done) {
  calls_.Keep(
      [&](Call::Done answered) {
        return Call::OnSocket(loop_, config_.ProxyControlSocket(), R"({"cmd":"reload"})",
                              kReloadLimitMs, std::move(answered));
      },
      [this, done = std::move(done)](const StatusOr<std::string>& reply) {
        const OrderedJson json =
            OrderedJson::parse(reply.ok() ? *reply : "", nullptr, /*allow_exceptions=*/false);
        if (!json.is_object() || !json.value("ok", false)) {
          log::Warning("the proxy did not take its new endpoints ({}); starting it anew",
                       reply.ok() ? *reply : std::string(MessageOf(reply.status())));
          proxy_->Terminate();
        }
        done();
      });
}

void ClusterControl::Reboot(const std::string& id, uint64_t patience_ms,
                            const HostLinks::Answer& answer, const std::string& turn) {
  Instance* const instance = instances_.Find(id);
  if (instance == nullptr) return answer(NotFound("there is no instance {}", id));
  if (!config_.IsLocal(instance->config())) {
    const std::string request = OrderedJson{
        {"cmd", "reboot"},
        {"instance", id},
        {"patience_ms", patience_ms},
        {"turn", turn}}.dump();
    return calls_.Keep(
        [&](Call::Done done) {
          return links_->Ask(config_.HostOf(instance->config()), "sixfoldd", request,
                             patience_ms + kRemoteRebootMs, std::move(done));
        },
        answer);
  }
  reboots_->Add(*instance, patience_ms, [answer, id](const Status& status) {
    if (!status.ok()) return answer(status);
    answer(OrderedJson{{"ok", true}, {"instance", id}}.dump());
  });
}

}  // namespace sixfold::control
