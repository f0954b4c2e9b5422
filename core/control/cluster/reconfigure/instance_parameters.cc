#include "core/control/cluster/reconfigure/instance_parameters.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::json;

constexpr uint64_t kDeliveryIntervalMs = 1'000;

/// Returns the list `key` of a reply, or an empty list if the reply has no such key.
StatusOr<std::vector<std::string>> NamesIn(std::string_view reply, const char* key) {
  const auto json = TryParseJsonText(reply);
  if (!json.is_object()) return Unavailable("an instance sent a malformed reply \"{}\"", reply);
  try {
    if (!json.value("ok", false)) return InvalidArgument("{}", json.value("error", "refused"));
    return json.value(key, std::vector<std::string>());
  } catch (const Json::exception& error) {
    return Unavailable("an instance sent a malformed reply \"{}\": {}", reply, error.what());
  }
}

}  // namespace

void InstanceParameters::SendToAny(std::vector<std::string> ids, const std::string& request,
                                   const Call::Done& answer) const {
  if (ids.empty())
    return answer(
        Unavailable("cannot validate the parameters because no instance is responding; try again "
                    "when one is ready"));
  const std::string id = std::move(ids.back());
  ids.pop_back();
  instances_.SendRequest(id, request, [this, ids, request, answer](StatusOr<std::string> reply) {
    if (reply.ok()) return answer(std::move(reply));
    SendToAny(ids, request, answer);
  });
}

void InstanceParameters::Check(const std::vector<ParameterChange>& changes,
                               const Checked& done) const {
  if (substitute_ == nullptr || std::ranges::any_of(instances_.Pointers(), &Instance::ready))
    return CheckHere(changes, done);
  (*substitute_)(changes, [alive = std::weak_ptr(substitute_), done](auto findings) {
    if (!alive.expired()) done(std::move(findings));
  });
}

void InstanceParameters::CheckHere(const std::vector<ParameterChange>& changes,
                                   const Checked& done) const {
  if (changes.empty()) return done(ParameterFindings());
  std::vector<std::string> ids;
  // The writer is asked first, because only it knows of every SET PERSIST.
  for (const bool ready : {false, true})
    for (const bool writer : {false, true})
      for (const auto& instance : instances_)
        if (instance->ready() == ready && instance->writer() == writer)
          ids.push_back(instance->id());
  SendToAny(std::move(ids), CheckParametersRequest(changes),
            [changes, done](const StatusOr<std::string>& reply) {
              if (reply.ok()) return done(ParseParameterFindings(*reply));
              // Parameters can be unset without validation. That takes effect at the next restart.
              std::vector<std::string> names;
              for (const ParameterChange& change : changes) {
                if (change.value) return done(reply.status());
                names.push_back(change.name);
              }
              done(ParameterFindings{.static_names = std::move(names)});
            });
}

void InstanceParameters::Deliver(std::function<void()> done) {
  groups_.Sync();
  ClusterConfig with_groups = config_;
  groups_.values().AddTo(with_groups);
  const auto one_less = Countdown(instances_.local().size() + 1, std::move(done));
  for (LocalInstance* const instance : instances_.local()) {
    const std::string configuration =
        ConfigureRequest(with_groups, *with_groups.FindInstance(instance->id()));
    const bool is_due = instance->ready() && !instance->IsConfigured(configuration);
    is_due ? Configure(*instance, configuration, one_less) : one_less();
  }
  one_less();
}

void InstanceParameters::Configure(const LocalInstance& instance, const std::string& configuration,
                                   std::function<void()> done) {
  const std::string& id = instance.id();
  ++pending_deliveries_;
  instances_.SendRequest(
      id, configuration,
      [this, id, pid = instance.pid(), configuration,
       done = std::move(done)](const StatusOr<std::string>& reply) {
        --pending_deliveries_;
        auto pending = reply.ok() ? PendingParameters(*reply) : reply.status();
        if (!pending.ok())
          log::Warning("cannot apply parameters to {}: {}", id, MessageOf(pending.status()));
        // An instance that refused the parameters is not retried until they change.
        for (LocalInstance* const each : instances_.local())
          if (reply.ok() && each->id() == id)
            each->RecordConfigured(pid, configuration,
                                   pending.ok() ? *pending : std::vector<std::string>());
        done();
      });
}

void InstanceParameters::Poll(uint64_t now_ms) {
  if (now_ms - delivered_ms_ < kDeliveryIntervalMs || pending_deliveries_ != 0) return;
  delivered_ms_ = now_ms;
  Deliver([] {});
}

std::string CheckParametersRequest(const std::vector<ParameterChange>& changes) {
  auto parameters = Json::array();
  for (const ParameterChange& change : changes) {
    Json parameter{{"name", change.name}};
    if (change.value) parameter["value"] = *change.value;
    parameters.push_back(std::move(parameter));
  }
  return FormatJsonLossy(Json{{"cmd", "check_parameters"}, {"parameters", std::move(parameters)}});
}

StatusOr<ParameterFindings> ParseParameterFindings(std::string_view reply) {
  ParameterFindings findings;
  ASSIGN_OR_RETURN(findings.static_names, NamesIn(reply, "static"));
  ASSIGN_OR_RETURN(findings.warnings, NamesIn(reply, "warnings"));
  return findings;
}

std::string ConfigureRequest(const ClusterConfig& cluster, const InstanceConfig& instance) {
  Json request{{"cmd", "configure"},
               {"class", instance.size_class},
               {"az", instance.az},
               {"cluster", cluster.parameters},
               {"instance", instance.parameters}};
  if (const auto& range = cluster.serverless)
    request["serverless"] = {{"min_acu", range->min_acu}, {"max_acu", range->max_acu}};
  return FormatJsonLossy(request);
}

StatusOr<std::vector<std::string>> PendingParameters(std::string_view reply) {
  return NamesIn(reply, "pending");
}

GroupFollower::GroupFollower(const ClusterConfig& config, const ResourceStore& store)
    : config_(config), store_(store) {
  if (const auto stored = topology::GroupParameters::Read(config_); stored.ok())
    in_file_ = values_ = *stored;
  Sync();
}

void GroupFollower::Sync() {
  Status status = Follow({ParameterGroupType::kCluster, config_.parameter_group}, values_.cluster);
  auto before = std::exchange(values_.instances, {});
  for (const InstanceConfig& instance : config_.instances) {
    if (instance.parameter_group.empty()) continue;
    TextMap& values = values_.instances[instance.id] = std::move(before[instance.id]);
    status.Update(Follow({ParameterGroupType::kInstance, instance.parameter_group}, values));
  }
  if (in_file_ != values_) {
    const Status written = values_.Write(config_);
    if (written.ok()) in_file_ = values_;
    status.Update(written);
  }
  if (std::exchange(problem_, status) != status && !status.ok())
    log::Warning("cluster {} cannot follow its parameter groups: {}", config_.id,
                 MessageOf(status));
}

Status GroupFollower::Follow(const ParameterGroupId& id, TextMap& values) const {
  if (id.name.empty()) {
    values.clear();
  } else if (store_.known()) {
    ASSIGN_OR_RETURN(ParameterGroup group, FindParameterGroup(store_, id));
    values = std::move(group.parameters);
  }
  return OkStatus();
}

}  // namespace sixfold::control
