#include "core/control/cluster/reconfigure/instance_parameters.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDeliveryIntervalMs = 1'000;

std::string ConfigureRequest(const ClusterConfig& cluster, const InstanceConfig& instance) {
  messages::ConfigureCommand command{cluster.parameters, instance.parameters, instance.az,
                                     instance.size_class};
  if (const auto& range = cluster.serverless) command.serverless = {range->min_acu, range->max_acu};
  return EncodeCommand(command);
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
  messages::CheckParametersCommand command;
  for (const auto& change : changes) command.parameters.push_back({change.name, change.value});
  SendToAny(std::move(ids), EncodeCommand(command),
            [changes, done](const StatusOr<std::string>& reply) {
              if (reply.ok())
                return done(ResultOfReply<ParameterFindings>(reply, StatusCode::kInvalidArgument));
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
      [this, id, run = instance.engine_run(), configuration,
       done = std::move(done)](const StatusOr<std::string>& reply) {
        --pending_deliveries_;
        const auto result = ResultOfReply<messages::ConfigureResult>(reply);
        if (!result.ok())
          log::Warning("cannot apply parameters to {}: {}", id, MessageOf(result.status()));
        // An instance that refused the parameters is not retried until they change.
        for (LocalInstance* const each : instances_.local())
          if (reply.ok() && each->id() == id)
            each->RecordConfigured(run, configuration,
                                   result.ok() ? result->pending : std::vector<std::string>());
        done();
      });
}

void InstanceParameters::Poll(uint64_t now_ms) {
  if (now_ms - delivered_ms_ < kDeliveryIntervalMs || pending_deliveries_ != 0) return;
  delivered_ms_ = now_ms;
  Deliver([] {});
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
