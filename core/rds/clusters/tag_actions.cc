#include "core/rds/clusters/tag_actions.h"

#include <absl/strings/ascii.h>

#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/endpoint_actions.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/events/subscriptions.h"
#include "core/rds/global/global_cluster.h"
#include "core/rds/groups/group_resources.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

/// Holds the tags of a resource, and the means to change them.
struct TaggedResource {
  Json tags;
  /// Applies a JSON object of new values, in which null removes a tag.
  std::function<void(const Json& changes)> change;
};

/// `location` is the path from the cluster's configuration to the resource.
TaggedResource TagsInConfiguration(const Call& call, const Json& cluster, const Json& resource,
                                   const Json::json_pointer& location) {
  return {resource.at("tags"),
          [&call, id = cluster.at("id").get<std::string>(), location](const Json& changes) {
            Json config;
            config[location]["tags"] = changes;
            LockedCluster(call, id).Modify({{"config", config}});
          }};
}

TaggedResource TagsOfGroup(const Call& call, GroupType type, const std::string& name) {
  const Json tags = GroupTags(call, type, name);
  return {tags, [&call, type, name, tags](const Json& changes) {
            Json changed = tags;
            changed.merge_patch(changes);
            SetGroupTags(call, type, name, changed.get<TextMap>());
          }};
}

TaggedResource TagsOfGlobalCluster(const GlobalCluster& global) {
  return {global.json().at("tags"), [global](const Json& changes) {
            Json changed = global.json().at("tags");
            changed.merge_patch(changes);
            global.Send({.method = "PUT", .body = {{"tags", changed}}});
          }};
}

TaggedResource TagsOfSubscription(const Call& call, const std::string& name) {
  return {ReadSubscription(call, name).at("tags"), [&call, name](const Json& changes) {
            UpdateSubscription(call, name, [&](Json& each) { each["tags"].merge_patch(changes); });
          }};
}

TaggedResource FindTaggedResource(const Call& call, const Arn& arn) {
  const Json::json_pointer root;
  if (arn.type == "cluster") {
    const Json cluster = FindCluster(call.control, call.account, arn.name);
    return TagsInConfiguration(call, cluster, cluster.at("config"), root);
  }
  if (arn.type == "db") {
    const auto [cluster, instance] = FindInstance(call.control, call.account, arn.name);
    return TagsInConfiguration(call, cluster, instance,
                               root / "instances" / instance.at("id").get<std::string>());
  }
  if (arn.type == "cluster-endpoint") {
    const auto [cluster, endpoint] = FindCustomEndpoint(call, arn.name);
    return TagsInConfiguration(call, cluster, endpoint,
                               root / "endpoints" / endpoint.at("name").get<std::string>());
  }
  if (arn.type == "global-cluster") return TagsOfGlobalCluster(GlobalCluster::Find(call, arn.name));
  if (arn.type == kSubscriptionArnType) return TagsOfSubscription(call, arn.name);
  if (arn.type == kSnapshotArnType)
    return {SnapshotTags(call, arn),
            [&call, arn](const Json& changes) { SetSnapshotTags(call, arn, changes); }};
  if (const auto type = GroupTypeOfArn(arn.type)) return TagsOfGroup(call, *type, arn.name);
  throw AwsError(kInvalidParameterValue, "Sixfold has no resources of type {}.", arn.type);
}

Arn ParseResourceName(const Call& call) {
  const std::string text = call.parameters.RequiredText("ResourceName");
  auto arn = call.account.ParseArn(text);
  if (!arn) {  // The ARN of a global cluster has no region.
    arn = Account{.id = call.account.id, .region = ""}.ParseArn(text);
    if (arn && arn->type != "global-cluster") arn.reset();
  }
  if (!arn || arn->service != "rds")
    throw AwsError(kInvalidParameterValue, "Invalid resource name: {}. Specify an ARN such as {}.",
                   text, call.account.ArnOf("cluster", "my-cluster"));
  return *arn;
}

void ChangeResourceTags(const Call& call, const Json& changes) {
  const Arn arn = ParseResourceName(call);
  const auto guard = call.locks.Lock("the tags of " + arn.type, absl::AsciiStrToLower(arn.name));
  const TaggedResource resource = FindTaggedResource(call, arn);
  Json changed = resource.tags;
  changed.merge_patch(changes);
  if (changed.size() > resource.tags.size()) CheckTagCount(changed.size());
  if (changed != resource.tags) resource.change(changes);
}

Json ListTagsForResource(const Call& call) {
  return {{"TagList", TagList(FindTaggedResource(call, ParseResourceName(call)).tags)}};
}

Json AddTagsToResource(const Call& call) {
  ChangeResourceTags(call, ParseTags(call.parameters));
  return nullptr;
}

Json RemoveTagsFromResource(const Call& call) {
  Json changes = Json::object();
  for (const std::string& key : call.parameters.TextList("TagKeys")) changes[key] = nullptr;
  ChangeResourceTags(call, changes);
  return nullptr;
}

}  // namespace

void AddTagActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"ListTagsForResource", ApiRole::kViewer, {"ResourceName"}, ListTagsForResource},
             {"AddTagsToResource", ApiRole::kAdmin, {"ResourceName", "Tags"}, AddTagsToResource},
             {"RemoveTagsFromResource",
              ApiRole::kAdmin,
              {"ResourceName", "TagKeys"},
              RemoveTagsFromResource}});
}

}  // namespace sixfold::rds
