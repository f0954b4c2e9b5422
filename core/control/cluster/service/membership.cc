#include "core/control/cluster/service/membership.h"

#include "core/base/log.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kRemovalPollUs = 5'000;
constexpr uint64_t kRemovalTimeoutMs = 45'000;
constexpr uint64_t kRemovalDrainMs = 5'000;
constexpr uint64_t kBootstrapRemovalRetryMs = 3'000;

}  // namespace

void Membership::AddInstance(const ResourceChange& change, const ChangeCallback& done) {
  if (change.name == kBootstrapInstance)
    return done(InvalidArgument("the instance ID {} is reserved; choose another", change.name));
  const auto edit = [this, change](ClusterSpec& spec, const ClusterConfig& cluster) {
    return AddInstanceTo(spec, cluster, change.name, change.values, parts_.new_address);
  };
  parts_.editor.Edit(edit, {.force = change.force}, done);
}

void Membership::AddEndpoint(const ResourceChange& change, const ChangeCallback& done) {
  const auto edit = [this, change](ClusterSpec& spec, const ClusterConfig& cluster) {
    return AddEndpointTo(spec, cluster, change.name, change.values, parts_.new_address);
  };
  parts_.editor.Edit(edit, {.force = change.force}, done);
}

void Membership::RemoveInstance(const std::string& id, const ChangeCallback& done) {
  removals_.push_back({id, done, parts_.clock.MonotonicMillis() + kRemovalTimeoutMs});
  if (removals_.size() == 1) AdvanceRemoval();
}

void Membership::Poll() {
  const Election& election = parts_.failover.election();
  if (!removals_.empty() || !parts_.failover.is_leader() ||
      parts_.config.FindInstance(kBootstrapInstance) == nullptr ||
      (election.topology().epoch.value() == 0 && !election.read_only()) ||
      parts_.clock.MonotonicMillis() < next_bootstrap_removal_ms_)
    return;
  next_bootstrap_removal_ms_ = parts_.clock.MonotonicMillis() + kBootstrapRemovalRetryMs;
  RemoveInstance(kBootstrapInstance, [this](const StatusOr<ChangeSummary>& result) {
    if (!result.ok()) log::Error("cluster {}: {}", parts_.config.id, MessageOf(result.status()));
  });
}

void Membership::AdvanceRemovalLater() {
  timer_ = parts_.loop.After(kRemovalPollUs, [this] { AdvanceRemoval(); });
}

void Membership::AdvanceRemoval() {
  Removal& removal = removals_.front();
  const bool expired = parts_.clock.MonotonicMillis() >= removal.deadline_ms;
  if (removal.result) {
    const bool exiting = parts_.instances.RemovingIds().contains(removal.id);
    return exiting && !expired ? AdvanceRemovalLater() : FinishRemoval(*removal.result);
  }
  if (parts_.failover.election().changing_writer() && !expired) return AdvanceRemovalLater();
  if (removal.failed_over || !ShouldFailOver(removal.id)) return EditForRemoval(removal);
  // If the failover fails, the election replaces the writer after its removal.
  removal.failed_over = true;
  parts_.failover.Failover("", kRemovalDrainMs, [this](const auto&) { AdvanceRemovalLater(); });
}

bool Membership::ShouldFailOver(const std::string& id) const {
  const bool editable =
      parts_.config.settings.api_writes_config && !IsScaledReader(parts_.config, id);
  Election& election = parts_.failover.election();
  return editable && election.topology().writer == id && election.HasFailoverTarget();
}

void Membership::EditForRemoval(Removal& removal) {
  const auto edit = [id = removal.id](ClusterSpec& spec, const ClusterConfig& cluster) {
    return RemoveInstanceFrom(spec, cluster, id, /*cascade=*/true);
  };
  const auto edited = [this, &removal](const StatusOr<ChangeSummary>& summary) {
    if (summary.ok()) removal.result = *summary;
    // An election may have begun while the edit was waiting for its turn.
    const bool retry = !summary.ok() && parts_.failover.election().changing_writer() &&
                       parts_.clock.MonotonicMillis() < removal.deadline_ms;
    if (summary.ok() || retry) return AdvanceRemovalLater();
    FinishRemoval(summary);
  };
  parts_.editor.Edit(edit, {.may_remove_writer = true}, edited);
}

void Membership::FinishRemoval(const StatusOr<ChangeSummary>& result) {
  const ChangeCallback done = std::move(removals_.front().done);
  removals_.pop_front();
  if (!removals_.empty()) AdvanceRemovalLater();
  done(result);
}

void Membership::Modify(const std::string& list, const ResourceChange& change,
                        const ChangeCallback& done) {
  const auto edit = [list, change](ClusterSpec& spec, const ClusterConfig& cluster) {
    for (const auto& [key, value] : change.values.items())
      if (value.is_object()) spec.PatchEntry(list, change.name, {{key, nullptr}});
    return PatchMember(spec, cluster, list, change.name, change.values);
  };
  parts_.editor.Edit(edit, {.force = change.force}, done);
}

void Membership::DeleteInstance(const ResourceChange& change, const ChangeCallback& done) {
  const auto edit = [change](ClusterSpec& spec, const ClusterConfig& cluster) {
    return RemoveInstanceFrom(spec, cluster, change.name, /*cascade=*/false);
  };
  parts_.editor.Edit(edit, {.force = change.force}, done);
}

void Membership::DeleteEndpoint(const ResourceChange& change, const ChangeCallback& done) {
  const auto edit = [change](ClusterSpec& spec, const ClusterConfig& cluster) {
    if (cluster.endpoints.size() == 1 && cluster.endpoints[0].name == change.name)
      return FailedPrecondition("cannot remove {}: it is the last entry in endpoints", change.name);
    spec.PatchEntry("endpoints", change.name, nullptr);
    return OkStatus();
  };
  parts_.editor.Edit(edit, {.force = change.force}, done);
}

}  // namespace sixfold::control
