#include "core/control/cluster/reconfigure/engine_upgrade.h"

#include <fmt/ranges.h>

#include <set>

#include "core/base/log.h"
#include "core/base/versions/version_differences.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEngineUpgradeTimeoutMs = 60'000;
constexpr uint64_t kEngineUpgradeRetryMs = 2'000;
constexpr uint64_t kRefusedUpgradeRetryMs = 10'000;
constexpr uint64_t kFollowVersionRetryMs = 50;
constexpr uint64_t kFollowPrimaryVersionMs = 2'000;

std::optional<EngineVersion> VersionOfInstance(const Instance& instance) {
  return instance.page() ? ParseEngineVersion(instance.page()->engine_version) : std::nullopt;
}

/// Includes the parameters of the instances and of the groups.
std::vector<std::string> ParameterNamesOf(const ClusterConfig& cluster,
                                          const ResourceStore& store) {
  std::set<std::string> names;
  const auto add = [&](const TextMap& own, const ParameterGroupId& id) {
    for (const auto& [name, value] : own) names.insert(name);
    if (id.name.empty()) return;
    const ParameterGroup group = FindParameterGroup(store, id).value_or(ParameterGroup());
    for (const auto& [name, value] : group.parameters) names.insert(name);
  };
  add(cluster.parameters, {ParameterGroupType::kCluster, cluster.parameter_group});
  for (const InstanceConfig& instance : cluster.instances)
    add(instance.parameters, {ParameterGroupType::kInstance, instance.parameter_group});
  return {names.begin(), names.end()};
}

}  // namespace

EngineUpgrade::EngineUpgrade(const Dependencies& dependencies)
    : parts_(dependencies), version_(topology::ReadRecordedEngineVersion(parts_.config)) {}

bool EngineUpgrade::IsRequestedBy(const ClusterConfig& wanted) const {
  return wanted.engine_version != parts_.config.engine_version &&
         wanted.engine_version > version_.value_or(kOriginalEngineVersion);
}

void EngineUpgrade::Check(const ClusterConfig& wanted,
                          const ResultCallback<std::vector<std::string>>& done) const {
  if (!IsRequestedBy(wanted)) return done(std::vector<std::string>());
  if (parts_.election.read_only())
    return done(FailedPrecondition(
        "a secondary has the engine version of its primary cluster; upgrade that cluster"));
  if (parts_.instances.size() == 0)
    return done(FailedPrecondition("an upgrade of the engine version needs an instance; add one"));
  if (!parts_.election.steady()) return done(NoWriterError());
  SendUpgrade(wanted, /*check_only=*/true, done);
}

void EngineUpgrade::SendUpgrade(const ClusterConfig& wanted, bool check_only,
                                const ResultCallback<std::vector<std::string>>& done) const {
  const messages::UpgradeEngineCommand command{std::string(ToString(*wanted.engine_version)),
                                               ParameterNamesOf(wanted, parts_.resources),
                                               check_only};
  const auto answered = [done, version = command.version](const StatusOr<std::string>& reply) {
    const auto findings = ResultOfReply<messages::UpgradeFindings>(reply);
    if (!findings.ok())
      return done(Unavailable("the writer has not completed the upgrade check: {}",
                              MessageOf(findings.status())));
    if (findings->errors.empty()) return done(findings->warnings);
    done(FailedPrecondition(
        "the cluster cannot be upgraded to engine version {} until these are corrected:\n- {}",
        version, fmt::join(findings->errors, "\n- ")));
  };
  parts_.instances.SendRequest(parts_.election.topology().writer, EncodeCommand(command), answered,
                               kEngineUpgradeTimeoutMs);
}

void EngineUpgrade::Poll() {
  if (parts_.config.engine->has_major_versions()) return RecordMajorVersion();
  Observe();
  if (!is_due()) refusal_ = OkStatus();
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  if (is_waiting_) return;
  if (is_due() && parts_.election.steady() && now_ms >= next_upgrade_ms_) return Upgrade();
  if (now_ms >= next_follow_ms_) LetInstancesFollow();
}

/// A major version never changes, so it is recorded once.
void EngineUpgrade::RecordMajorVersion() {
  for (const auto& instance : parts_.instances) {
    if (!instance->page() || instance->page()->engine_version.empty()) continue;
    if (std::exchange(has_major_version_, true)) return;
    const Status recorded =
        topology::RecordEngineVersion(parts_.config, instance->page()->engine_version);
    if (!recorded.ok()) log::Warning("cannot record the engine version: {}", MessageOf(recorded));
  }
}

/// The newest version counts, because the others have yet to follow. A backtrack can lower it.
void EngineUpgrade::Observe() {
  std::optional<EngineVersion> newest;
  for (const auto& instance : parts_.instances)
    newest = std::max(newest, VersionOfInstance(*instance));
  if (!newest || newest == version_) return;
  if (const Status recorded = topology::RecordEngineVersion(parts_.config, ToString(*newest));
      !recorded.ok())
    log::Warning("cannot record the engine version: {}", MessageOf(recorded));
  if (version_)
    parts_.events.RecordCluster(parts_.config.id, EventCategory::kMaintenance,
                                fmt::format("The engine version has changed from {} to {}.",
                                            ToString(*version_), ToString(*newest)));
  version_ = newest;
}

void EngineUpgrade::Upgrade() {
  is_waiting_ = true;
  SendUpgrade(parts_.config, /*check_only=*/false,
              [this](const StatusOr<std::vector<std::string>>& result) {
                is_waiting_ = false;
                const bool is_refused = absl::IsFailedPrecondition(result.status());
                next_upgrade_ms_ = parts_.clock.MonotonicMillis() +
                                   (is_refused ? kRefusedUpgradeRetryMs : kEngineUpgradeRetryMs);
                if (!result.ok() && result.status() != refusal_)
                  log::Warning("cluster {}: {}", parts_.config.id, MessageOf(result.status()));
                if (is_refused || result.ok()) refusal_ = result.status();
              });
}

/// A secondary has no writer that would report an upgrade, so its instances look from time to time.
void EngineUpgrade::LetInstancesFollow() {
  const bool may_have_changed = parts_.election.read_only() && version_ != kNewestEngineVersion;
  std::vector<std::string> ids;
  for (const LocalInstance* const instance : parts_.instances.local())
    if (Lags(*instance) || (may_have_changed && instance->serves_clients()))
      ids.push_back(instance->id());
  if (ids.empty()) return;
  is_waiting_ = true;
  next_follow_ms_ = parts_.clock.MonotonicMillis() +
                    (may_have_changed ? kFollowPrimaryVersionMs : kFollowVersionRetryMs);
  const auto one_less = Countdown(ids.size(), [this] { is_waiting_ = false; });
  for (const std::string& id : ids)
    parts_.instances.SendRequest(id, EncodeCommand(messages::FollowEngineVersionCommand{}),
                                 [this, one_less](const StatusOr<std::string>& reply) {
                                   // An instance of an older release does not know the command.
                                   if (!StatusOfReply(reply).ok())
                                     next_follow_ms_ += kEngineUpgradeRetryMs;
                                   one_less();
                                 });
}

bool EngineUpgrade::is_due() const {
  return version_ && parts_.config.engine_version > version_ && !parts_.election.read_only() &&
         parts_.instances.size() != 0;
}

bool EngineUpgrade::Lags(const Instance& instance) const {
  return version_ && instance.serves_clients() && VersionOfInstance(instance) != version_;
}

bool EngineUpgrade::in_progress() const {
  return (is_due() && refusal_.ok()) ||
         std::ranges::any_of(parts_.instances.Pointers(),
                             [this](const Instance* instance) { return Lags(*instance); });
}

Status EngineUpgrade::Problem() const {
  const std::optional<EngineVersion>& requested = parts_.config.engine_version;
  if (!requested || requested >= version_ || parts_.election.read_only()) return refusal_;
  return FailedPrecondition(
      "engine_version is {}, but the data has version {} and cannot be downgraded; correct or "
      "remove the key",
      ToString(*requested), ToString(*version_));
}

void EngineUpgrade::Report(Health* health) const {
  if (const Status problem = Problem(); !problem.ok())
    health->warnings.emplace_back(MessageOf(problem));
  if (!version_ || is_due()) return;
  for (const std::string& name : ParameterNamesOf(parts_.config, parts_.resources))
    if (!ExistsIn(*version_, DifferenceKind::kVariable, name))
      health->warnings.push_back(fmt::format("parameter {} has no effect: {}", name,
                                             DescribeMissingVariable(*version_, name)));
}

}  // namespace sixfold::control
