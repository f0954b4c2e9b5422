// The actions that describe events, from the event histories of all deployments.
#include "core/rds/events/event_actions.h"

#include <absl/strings/match.h>

#include <algorithm>

#include "core/control/monitoring/events/event_history.h"
#include "core/rds/action/action.h"
#include "core/rds/events/event_sources.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr int64_t kDefaultEventMinutes = 60;
constexpr int64_t kMaxEventMinutes = 14 * 1440;

/// Holds the conditions of DescribeEvents.
struct EventSelection {
  explicit EventSelection(const Call& call);

  bool Includes(const Json& event, const SourceType& source) const {
    return event.at("time_us").get<int64_t>() <= to_us && (type.empty() || type == source.aws) &&
           (id.empty() || absl::EqualsIgnoreCase(id, event.value("source_id", ""))) &&
           (categories.empty() || std::ranges::contains(categories, event.value("category", "")));
  }

  std::string type;
  std::string id;
  std::vector<std::string> categories;
  int64_t from_us = 0;
  int64_t to_us = 0;
};

EventSelection::EventSelection(const Call& call)
    : type(RequestedSourceType(call.parameters)),
      id(call.parameters.Text("SourceIdentifier").value_or("")),
      categories(call.parameters.TextList("EventCategories")) {
  const Parameters& parameters = call.parameters;
  if (!id.empty() && type.empty())
    throw AwsError(kInvalidParameterCombination, "SourceIdentifier requires SourceType.");
  if (parameters.Has("Duration") && (parameters.Has("StartTime") || parameters.Has("EndTime")))
    throw AwsError(kInvalidParameterCombination,
                   "Duration cannot be combined with StartTime or EndTime.");
  const int64_t minutes =
      parameters.Integer("Duration", 0, kMaxEventMinutes).value_or(kDefaultEventMinutes);
  const auto end_us = parameters.Time("EndTime");
  to_us = end_us.value_or(INT64_MAX);
  from_us = parameters.Time("StartTime")
                .value_or(end_us.value_or(call.clock.WallMicros()) - minutes * 60'000'000);
  if (from_us > to_us)
    throw AwsError(kInvalidParameterCombination, "StartTime must not be later than EndTime.");
}

Json EventShape(const Call& call, const Json& event, const SourceType& source) {
  return {{"SourceIdentifier", event.at("source_id")},
          {"SourceType", source.aws},
          {"Message", event.at("message")},
          {"EventCategories", List("EventCategory", Json::array({event.at("category")}))},
          {"Date", Timestamp(event.at("time_us"))},
          {"SourceArn", call.account.ArnOf(source.arn_type, event.value("source_id", ""))}};
}

Json DescribeEvents(const Call& call) {
  const Filters none(call.parameters, {});
  const EventSelection selection(call);
  const SourceIdentifiers identifiers(call.control.ListClusters());
  KeyedItems items;
  for (const ClusterConfig& owner : call.config.clusters) {
    Json history = call.control.Send(
        owner.data_dir,
        {.path = "/v1/event_history", .query = {{"from_us", std::to_string(selection.from_us)}}});
    for (Json& event : history.at("events")) {
      const SourceType* const source = FindSourceType(event.value("source_type", ""));
      if (source == nullptr) continue;
      event["source_id"] =
          identifiers.Of(event.at("cluster"), source->native, event.at("source_id"));
      if (!selection.Includes(event, *source)) continue;
      items[fmt::format("{:020} {}", event.at("time_us").get<int64_t>(), owner.id)] =
          EventShape(call, event, *source);
    }
  }
  return Paginate(call.parameters, items, "Events", "Event");
}

Json DescribeEventCategories(const Call& call) {
  const Filters none(call.parameters, {});
  const std::string wanted = RequestedSourceType(call.parameters);
  Json maps = Json::array();
  for (const SourceType& source : kSourceTypes)
    if (source.native == source.aws && (wanted.empty() || wanted == source.aws))
      maps.push_back({{"SourceType", source.aws},
                      {"EventCategories", List("EventCategory", kEventCategoryNames)}});
  return {{"EventCategoriesMapList", List("EventCategoriesMap", std::move(maps))}};
}

}  // namespace

void AddEventActions(ActionTable& table) {
  table.Add(Service::kRds, {{"DescribeEvents",
                             ApiRole::kViewer,
                             {"SourceIdentifier", "SourceType", "StartTime", "EndTime", "Duration",
                              "EventCategories", "Filters", "MaxRecords", "Marker"},
                             DescribeEvents},
                            {"DescribeEventCategories",
                             ApiRole::kViewer,
                             {"SourceType", "Filters"},
                             DescribeEventCategories}});
}

}  // namespace sixfold::rds
