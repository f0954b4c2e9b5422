#include "core/control/fleet/groups/parameter_groups.h"

#include <absl/strings/ascii.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/control/fleet/groups/group_users.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/store/resources/table_name_case.h"

namespace sixfold::control {
namespace {

Status CheckIsNotDefaultGroup(const ParameterGroupId& id) {
  if (!EngineFamily::OfDefaultGroup(id.name)) return OkStatus();
  return InvalidArgument("{} is a default group and cannot be changed; create a group of your own",
                         id.Label());
}

/// Refuses to remove a name that neither the group nor the engine has, since it is probably
/// misspelled.
Status CheckRemovedNames(const GroupChange& change, const ParameterGroup& group,
                         const EngineParameters::Description& engine) {
  for (const auto& [name, value] : change.parameters)
    if (!value && !group.parameters.contains(name) && !engine.dynamic.contains(name))
      return InvalidArgument("parameter {}: there is no parameter of that name", name);
  return OkStatus();
}

ChangeSummary SummaryOfGroupChange(std::vector<ParameterChange> changes,
                                   const EngineParameters::Description& engine,
                                   std::vector<std::string> warnings) {
  ParameterFindings findings{.warnings = std::move(warnings)};
  for (const auto& [name, dynamic] : engine.dynamic)
    if (!dynamic) findings.static_names.push_back(name);
  ConfigChange change;
  change.parameters = std::move(changes);
  change.DescribeParameters(findings);
  return {change.applied, change.pending, change.warnings};
}

constexpr size_t kMaxGroupNameBytes = 255;
constexpr size_t kMaxGroupTextBytes = 4096;  // As for a parameter in the configuration file.

void MergeValues(const GroupChange::Values& changes, TextMap& values) {
  for (const auto& [name, value] : changes) {
    if (value)
      values[name] = *value;
    else
      values.erase(name);
  }
}

}  // namespace

/// Holds a creation or a modification while it passes through validation and the store.
struct ParameterGroups::Request {
  ParameterGroupId id;
  std::optional<std::string> source;  // Set if the group is new.
  GroupChange change;
  ChangeCallback done;
  const EngineParameters::Description* engine = nullptr;
  std::vector<std::string> warnings = {};
  std::vector<ParameterChange> changed = {};
};

ParameterGroups::ParameterGroups(RuntimeClusters& clusters)
    : clusters_(clusters),
      store_(clusters.resources()),
      engine_(clusters.loop(), clusters.owner(), clusters.program_dir()) {}

void ParameterGroups::Describe(const std::optional<ParameterGroupId>& only,
                               const ResultCallback<Descriptions>& done) {
  store_.Refresh([this, only, done](const Status& status) {
    if (!status.ok()) return done(status);
    done(DescriptionsOf(only ? std::set{*only} : AllIds()));
  });
}

std::set<ParameterGroupId> ParameterGroups::AllIds() const {
  std::set<ParameterGroupId> ids;
  for (const auto type : {ParameterGroupType::kCluster, ParameterGroupType::kInstance}) {
    for (const EngineVersion version : kEngineVersions)
      ids.insert({type, EngineFamily{.version = std::string(ToString(version))}.DefaultGroup()});
    for (const auto& [name, record] : store_.List(ParameterGroupId{type, ""}.Kind()))
      ids.insert({type, name});
  }
  for (const auto& [id, users] : FindGroupUsers(clusters_).by_group)
    if (EngineFamily::OfDefaultGroup(id.name)) ids.insert(id);
  return ids;
}

StatusOr<ParameterGroups::Descriptions> ParameterGroups::DescriptionsOf(
    const std::set<ParameterGroupId>& ids) const {
  GroupUsers users = FindGroupUsers(clusters_);
  Descriptions descriptions;
  for (const ParameterGroupId& id : ids) {
    ASSIGN_OR_RETURN(ParameterGroup group, FindParameterGroup(store_, id));
    descriptions.push_back({id, std::move(group), std::move(users.by_group[id])});
  }
  return descriptions;
}

void ParameterGroups::Create(const ParameterGroupId& id, const std::string& source,
                             const GroupChange& change, const ChangeCallback& done) {
  if (const Status valid = CheckNewGroupName(id.name); !valid.ok()) return done(valid);
  Validate(std::make_shared<Request>(
      Request{id, source.empty() ? EngineFamily().DefaultGroup() : source, change, done}));
}

void ParameterGroups::Modify(const ParameterGroupId& id, const GroupChange& change,
                             const ChangeCallback& done) {
  if (const Status own = CheckIsNotDefaultGroup(id); !own.ok()) return done(own);
  Validate(std::make_shared<Request>(Request{id, std::nullopt, change, done}));
}

void ParameterGroups::Validate(const std::shared_ptr<Request>& request) {
  if (const Status sizes = request->change.CheckSizes(); !sizes.ok()) return request->done(sizes);
  store_.Refresh([this, request](const Status& refreshed) {
    const ParameterGroupId model{request->id.type, request->source.value_or(request->id.name)};
    const auto group = refreshed.ok() ? FindParameterGroup(store_, model) : refreshed;
    group.ok() ? CheckValues(request, group->Family()) : request->done(group.status());
  });
}

void ParameterGroups::CheckValues(const std::shared_ptr<Request>& request,
                                  const EngineFamily& family) {
  const auto on_checked = [this, request](const StatusOr<ParameterFindings>& findings) {
    if (!findings.ok()) return request->done(findings.status());
    request->warnings = findings->warnings;
    store_.Update(
        request->id.Kind(),
        [this, request](Resources& records) { return Apply(*request, records); },
        [this, request](const Status& stored) { Complete(*request, stored); });
  };
  engine_.Describe(family, [this, request, family, on_checked](const auto& engine) {
    if (!engine.ok()) return request->done(engine.status());
    request->engine = *engine;
    engine_.Check(family, request->change.NewValues(), on_checked);
  });
}

Status ParameterGroups::Apply(Request& request, Resources& records) const {
  const ParameterGroupId& id = request.id;
  if (request.source && records.contains(id.name))
    return AlreadyExists("{} already exists", id.Label());
  ASSIGN_OR_RETURN(ParameterGroup group,
                   FindParameterGroup(store_, {id.type, request.source.value_or(id.name)}));
  RETURN_IF_ERROR(CheckRemovedNames(request.change, group, *request.engine));
  if (request.source) {
    group.description.clear();
    group.tags.clear();
  }
  const TextMap before = group.parameters;
  request.changed = request.change.ApplyTo(group);
  RETURN_IF_ERROR(
      CheckLowerCaseInGroup(id, before, group.parameters, FindGroupUsers(clusters_).by_group[id]));
  records[id.name] = EncodeStruct(group);
  return OkStatus();
}

void ParameterGroups::Complete(const Request& request, const Status& stored) const {
  if (!stored.ok()) return request.done(stored);
  if (request.source) RecordEvent(request.id, EventCategory::kCreation, "created");
  for (const ParameterChange& change : request.changed)
    RecordEvent(request.id, EventCategory::kConfigurationChange,
                change.value ? fmt::format("changed: {} is set to {}", change.name, *change.value)
                             : fmt::format("changed: {} is reset", change.name));
  const ChangeSummary summary =
      SummaryOfGroupChange(request.changed, *request.engine, request.warnings);
  if (request.source || request.changed.empty()) return request.done(summary);
  DeliverParametersToAll(clusters_, [done = request.done, summary] { done(summary); });
}

void ParameterGroups::Delete(const ParameterGroupId& id, const StatusCallback& done) {
  if (const Status own = CheckIsNotDefaultGroup(id); !own.ok()) return done(own);
  const auto erase = [this, id](Resources& records) {
    if (records.erase(id.name) == 0) return FindParameterGroup(store_, id).status();
    GroupUsers users = FindGroupUsers(clusters_);
    if (!users.by_group[id].empty())
      return FailedPrecondition("{} is in use by {}; assign another group first", id.Label(),
                                fmt::join(users.by_group[id], ", "));
    return WithContext(users.problem, "cannot tell whether the group is in use");
  };
  store_.Update(id.Kind(), erase, [this, id, done](const Status& status) {
    if (status.ok()) RecordEvent(id, EventCategory::kDeletion, "deleted");
    done(status);
  });
}

void ParameterGroups::RecordEvent(const ParameterGroupId& id, EventCategory category,
                                  const std::string& what) const {
  const EventSource source = id.type == ParameterGroupType::kCluster
                                 ? EventSource::kClusterParameterGroup
                                 : EventSource::kParameterGroup;
  clusters_.events().Record(/*cluster=*/"", source, id.name, category,
                            fmt::format("The {} was {}.", id.Label(), what), EventScope::kThisHost);
}

Status GroupChange::CheckSizes() const {
  if (description && description->size() > kMaxGroupTextBytes)
    return InvalidArgument("the description may have at most {} bytes", kMaxGroupTextBytes);
  for (const Values* values : {&parameters, &tags})
    for (const auto& [name, value] : *values)
      if (value && value->size() > kMaxGroupTextBytes)
        return InvalidArgument("{}: a value may have at most {} bytes", name, kMaxGroupTextBytes);
  return OkStatus();
}

TextMap GroupChange::NewValues() const {
  TextMap values;
  MergeValues(parameters, values);
  return values;
}

std::vector<ParameterChange> GroupChange::ApplyTo(ParameterGroup& group) const {
  const TextMap before = group.parameters;
  if (description) group.description = *description;
  if (reset_all) group.parameters.clear();
  MergeValues(parameters, group.parameters);
  MergeValues(tags, group.tags);
  for (const auto& [name, value] : parameters) group.apply_methods.erase(name);
  group.apply_methods.insert(apply_methods.begin(), apply_methods.end());
  std::erase_if(group.apply_methods,
                [&group](const auto& entry) { return !group.parameters.contains(entry.first); });
  ConfigChange change;
  CompareParameters("", before, group.parameters, &change);
  return change.parameters;
}

Status CheckNewGroupName(const std::string& name) {
  const auto belongs = [](char c) {
    return absl::ascii_islower(c) || absl::ascii_isdigit(c) || c == '-' || c == '.';
  };
  if (name.empty() || name.size() > kMaxGroupNameBytes || !absl::ascii_islower(name.front()) ||
      !std::ranges::all_of(name, belongs) || name.ends_with('-') || name.find("--") != name.npos)
    return InvalidArgument(
        "invalid name \"{}\" for a parameter group: expected a lowercase letter followed by "
        "lowercase letters, digits, periods and single hyphens, with at most {} characters and no "
        "hyphen at the end",
        name.substr(0, kMaxGroupNameBytes), kMaxGroupNameBytes);
  if (name.starts_with("default."))
    return InvalidArgument("names that start with \"default.\" are reserved for default groups");
  return OkStatus();
}

}  // namespace sixfold::control
