#include "cmd/sixfoldctl/monitoring/event_commands.h"

#include <absl/time/time.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

std::string EventTime(int64_t unix_ms) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixMillis(unix_ms),
                          absl::LocalTimeZone());
}

}  // namespace

EventCommands::EventCommands(CLI::App& app)
    : list_(app.add_subcommand("event", "Show the event history")
                ->require_subcommand(1)
                ->add_subcommand("list", "List the events of the last 14 days")) {
  AddOptions(*list_);
}

void EventCommands::AddOptions(CLI::App& command) {
  auto* const of = command.add_option(
      "--of", of_, "List the events of this cluster, which may have been deleted");
  auto* const all = command.add_flag("--all", all_, "List the events of all clusters and groups");
  auto* const category = command.add_option("--category", category_, "List only this category");
  auto* const limit =
      command.add_option("--limit", limit_, "List this many of the latest events (default: 200)");
  command.add_option("--host", host_, "List only what this host has recorded");
  period_.AddTo(command, "14 days ago");
  all->excludes(of);
  category->check(CLI::IsMember(
      std::vector<std::string>(kEventCategoryNames.begin(), kEventCategoryNames.end())));
  command.add_flag("--log", log_, "Print the latest lines of sixfoldd's log instead")
      ->excludes(of, all, category, limit, "--since", "--until");
}

int EventCommands::Run(const Invocation& call) {
  return log_ ? PrintLog(call) : PrintHistory(call);
}

int EventCommands::PrintHistory(const Invocation& call) const {
  const std::string query =
      all_ ? "" : "?cluster_id=" + PercentEncode(of_.empty() ? call.cluster.id : of_);
  const auto response = RequestJson(call.owner, "GET", OnHost("/v1/event_history" + query, host_));
  if (!response.ok()) return ReportFailure(response.status());
  auto events = response->at("events").get<std::vector<Json>>();
  std::erase_if(events, [this](const Json& event) {
    const int64_t time_us = event.at("time_us");
    return (!category_.empty() && event.at("category") != category_) ||
           time_us < period_.since_us.value_or(0) ||
           time_us >= period_.until_us.value_or(INT64_MAX);
  });
  events.erase(events.begin(), events.end() - std::min<ptrdiff_t>(std::ssize(events), limit_));
  if (call.as_json) return ReportSuccess(call.as_json, Json{{"ok", true}, {"events", events}}, "");
  for (Json& event : events) event["time"] = EventTime(event.value("time_us", int64_t{0}) / 1000);
  Columns columns = {
      {"TIME", "time"}, {"SOURCE", "source_id"}, {"CATEGORY", "category"}, {"MESSAGE", "message"}};
  if (all_) columns.insert(columns.begin() + 1, {"CLUSTER", "cluster"});
  PrintList(events, columns);
  return 0;
}

int EventCommands::PrintLog(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "GET", OnHost("/v1/events", host_));
  if (!response.ok()) return ReportFailure(response.status());
  std::string text;
  for (const Json& line : response->at("events"))
    text += fmt::format("{}{}  {:<7}  {}", text.empty() ? "" : "\n",
                        EventTime(line.value("at_ms", int64_t{0})), line.value("level", ""),
                        line.value("text", ""));
  return ReportSuccess(call.as_json, *response, text);
}

}  // namespace sixfold::control
