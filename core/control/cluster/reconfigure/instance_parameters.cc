#include "core/control/cluster/reconfigure/instance_parameters.h"

#include "core/base/log.h"
#include "core/control/cluster/reconfigure/parameter_requests.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDeliveryIntervalMs = 1'000;

}  // namespace

/// Tries the instances in `ids` from last to first, until one replies.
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
  auto left = std::make_shared<size_t>(1);
  const auto one_less = [left, done = std::move(done)] {
    if (--*left == 0) done();
  };
  for (LocalInstance* const instance : instances_.local()) {
    const std::string configuration =
        ConfigureRequest(with_groups, *with_groups.FindInstance(instance->id()));
    if (!instance->ready() || instance->IsConfigured(configuration)) continue;
    ++*left;
    Configure(*instance, configuration, one_less);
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

}  // namespace sixfold::control
