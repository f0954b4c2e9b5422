// The actions that create, describe, modify and delete event subscriptions.
#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <set>

#include "core/cluster/config/services/event_categories.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/tags.h"
#include "core/rds/events/event_actions.h"
#include "core/rds/events/event_sources.h"
#include "core/rds/events/subscriptions.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kSourceNotFound{"SourceNotFound", 404};

/// The categories of RDS that never have events here.
constexpr std::string_view kAbsentCategories[] = {"global-failover",  "low storage", "migration",
                                                  "read replica",     "recovery",    "security",
                                                  "security patching"};

std::string NewSubscriptionName(const Parameters& parameters) {
  constexpr size_t kMaxBytes = 255;
  std::string name = parameters.RequiredText("SubscriptionName");
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '-'; };
  if (name.size() <= kMaxBytes && std::ranges::all_of(name, belongs)) return name;
  throw AwsError(kInvalidParameterValue,
                 "SubscriptionName must consist of at most {} letters, digits and hyphens.",
                 kMaxBytes);
}

std::string CheckedTopicArn(const std::string& arn) {
  const std::vector<std::string> fields = absl::StrSplit(arn, ':');
  if (fields.size() == 6 && fields[0] == "arn" && fields[2] == "sns" && !fields[5].empty())
    return arn;
  throw AwsError(ErrorCode{"SNSInvalidTopic"},
                 "SnsTopicArn must have the form arn:aws:sns:<region>:<account>:<topic>.");
}

std::vector<std::string> ParseEventCategories(const Parameters& parameters) {
  std::vector<std::string> categories = parameters.TextList("EventCategories");
  for (const std::string& category : categories)
    if (!std::ranges::contains(kEventCategoryNames, category) &&
        !std::ranges::contains(kAbsentCategories, category))
      throw AwsError(ErrorCode{"SubscriptionCategoryNotFound", 404},
                     "There is no event category {}. DescribeEventCategories lists them.",
                     category);
  return categories;
}

/// Adds a source unless it is listed. A misspelled cluster or instance would silence the alerts.
void AddSubscriptionSource(const Call& call, const std::string& id, Json& subscription) {
  const std::string type = subscription.at("source_type");
  if (type.empty())
    throw AwsError(kInvalidParameterCombination, "A source identifier requires SourceType.");
  std::string name = id;
  try {
    if (type == "db-cluster") name = ClusterIdentifier(FindCluster(call.control, call.account, id));
    if (type == "db-instance")
      name = InstanceIdentifier(FindInstance(call.control, call.account, id).instance);
  } catch (const AwsError& error) {
    if (error.code().http_status != 404) throw;
    throw AwsError(kSourceNotFound, "{}", error.what());
  }
  Json& sources = subscription["sources"];
  if (std::count(sources.begin(), sources.end(), Json(name)) == 0) sources.push_back(name);
}

/// Applies the parameters that the creation and the modification have in common.
void ApplySubscriptionOptions(const Call& call, Json& subscription) {
  const Parameters& parameters = call.parameters;
  if (const auto topic = parameters.Text("SnsTopicArn"))
    subscription["topic"] = CheckedTopicArn(*topic);
  if (parameters.Has("SourceType")) subscription["source_type"] = RequestedSourceType(parameters);
  if (parameters.Has("EventCategories"))
    subscription["categories"] = ParseEventCategories(parameters);
  if (const auto enabled = parameters.Bool("Enabled")) {
    if (*enabled && subscription.at("enabled") == false)
      subscription["enabled_us"] = call.clock.WallMicros();
    subscription["enabled"] = *enabled;
  }
}

Json SubscriptionShape(const Call& call, const Json& subscription, const char* status = "active") {
  const std::string name = subscription.at("name");
  const Json& type = subscription.at("source_type");
  return {{"CustomerAwsId", call.account.id},
          {"CustSubscriptionId", name},
          {"EventSubscriptionArn", call.account.ArnOf(kSubscriptionArnType, name)},
          {"SnsTopicArn", subscription.at("topic")},
          {"Status", status},
          {"SubscriptionCreationTime", Timestamp(subscription.at("created_us"))},
          {"SourceType", type == "" ? Json() : type},
          {"SourceIdsList", List("SourceId", subscription.at("sources"))},
          {"EventCategoriesList", List("EventCategory", subscription.at("categories"))},
          {"Enabled", subscription.at("enabled")}};
}

Json CreateEventSubscription(const Call& call) {
  const int64_t now_us = call.clock.WallMicros();
  Json subscription{{"name", NewSubscriptionName(call.parameters)},
                    {"topic", call.parameters.RequiredText("SnsTopicArn")},
                    {"source_type", ""},
                    {"sources", Json::array()},
                    {"categories", Json::array()},
                    {"enabled", true},
                    {"created_us", now_us},
                    {"enabled_us", now_us},
                    {"region", call.account.region},
                    {"tags", ParseTags(call.parameters)}};
  ApplySubscriptionOptions(call, subscription);
  for (const std::string& id : call.parameters.TextList("SourceIds"))
    AddSubscriptionSource(call, id, subscription);
  InsertSubscription(call, subscription);
  return {{"EventSubscription", SubscriptionShape(call, subscription)}};
}

Json DescribeEventSubscriptions(const Call& call) {
  const Filters none(call.parameters, {});
  const std::string name = call.parameters.Text("SubscriptionName").value_or("");
  const Json subscriptions =
      name.empty() ? ReadSubscriptions(call) : Json::array({ReadSubscription(call, name)});
  KeyedItems items;
  for (const Json& subscription : subscriptions)
    items[subscription.at("name")] = SubscriptionShape(call, subscription);
  return Paginate(call.parameters, items, "EventSubscriptionsList", "EventSubscription");
}

Json ChangeSubscription(const Call& call, const std::function<void(Json&)>& change) {
  const Json changed =
      UpdateSubscription(call, call.parameters.RequiredText("SubscriptionName"), change);
  return {{"EventSubscription", SubscriptionShape(call, changed)}};
}

Json ModifyEventSubscription(const Call& call) {
  return ChangeSubscription(call, [&](Json& each) { ApplySubscriptionOptions(call, each); });
}

Json AddSourceIdentifierToSubscription(const Call& call) {
  const std::string id = call.parameters.RequiredText("SourceIdentifier");
  return ChangeSubscription(call, [&](Json& each) { AddSubscriptionSource(call, id, each); });
}

Json RemoveSourceIdentifierFromSubscription(const Call& call) {
  const std::string id = call.parameters.RequiredText("SourceIdentifier");
  return ChangeSubscription(call, [&](Json& subscription) {
    auto sources = subscription.at("sources").get<std::vector<std::string>>();
    if (std::erase(sources, id) == 0)
      throw AwsError(kSourceNotFound, "The subscription has no source {}.", id);
    subscription["sources"] = sources;
  });
}

Json DeleteEventSubscription(const Call& call) {
  const Json deleted = EraseSubscription(call, call.parameters.RequiredText("SubscriptionName"));
  return {{"EventSubscription", SubscriptionShape(call, deleted, "deleting")}};
}

}  // namespace

void AddSubscriptionActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"CreateEventSubscription",
              ApiRole::kAdmin,
              {"SubscriptionName", "SnsTopicArn", "SourceType", "EventCategories", "SourceIds",
               "Enabled", "Tags"},
              CreateEventSubscription},
             {"DescribeEventSubscriptions",
              ApiRole::kViewer,
              {"SubscriptionName", "Filters", "MaxRecords", "Marker"},
              DescribeEventSubscriptions},
             {"ModifyEventSubscription",
              ApiRole::kAdmin,
              {"SubscriptionName", "SnsTopicArn", "SourceType", "EventCategories", "Enabled"},
              ModifyEventSubscription},
             {"AddSourceIdentifierToSubscription",
              ApiRole::kAdmin,
              {"SubscriptionName", "SourceIdentifier"},
              AddSourceIdentifierToSubscription},
             {"RemoveSourceIdentifierFromSubscription",
              ApiRole::kAdmin,
              {"SubscriptionName", "SourceIdentifier"},
              RemoveSourceIdentifierFromSubscription},
             {"DeleteEventSubscription",
              ApiRole::kAdmin,
              {"SubscriptionName"},
              DeleteEventSubscription}});
}

}  // namespace sixfold::rds
