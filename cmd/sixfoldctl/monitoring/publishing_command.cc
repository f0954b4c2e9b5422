#include "cmd/sixfoldctl/monitoring/publishing_command.h"

#include <absl/time/time.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {
namespace {

std::string ChannelTime(const Json& channel, const char* key) {
  const int64_t unix_us = channel.value(key, int64_t{0});
  if (unix_us == 0) return "never";
  return absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixMicros(unix_us),
                          absl::LocalTimeZone());
}

void PrintChannelProblems(const Json& channel) {
  const std::string name = Cell(channel, "name");
  if (!channel.value("last_error", "").empty())
    fmt::print("{}: last error, at {}: {}\n", name, ChannelTime(channel, "last_error_us"),
               Cell(channel, "last_error"));
  if (!channel.value("last_gap", "").empty())
    fmt::print("{}: last gap: {}\n", name, Cell(channel, "last_gap"));
}

}  // namespace

PublishingCommand::PublishingCommand(CLI::App& app)
    : command_(
          app.add_subcommand("publishing", "Monitor CloudWatch exports and event subscriptions")
              ->require_subcommand(1)
              ->add_subcommand("show",
                               "Show the progress of CloudWatch exports and subscriptions")) {}

int PublishingCommand::Run(const Invocation& call) {
  const auto response = RequestJson(call.cluster, "GET", "/v1/publishing");
  if (!response.ok()) return ReportFailure(response.status());
  Json channels = response->at("channels");
  if (call.as_json || channels.empty())
    return ReportSuccess(call.as_json, *response,
                         "Nothing is published. To change that, add cloudwatch or "
                         "event_subscriptions to the configuration.");
  for (Json& channel : channels) {
    channel["backlog"] = Cell(channel, "backlog") + " " + Cell(channel, "backlog_unit");
    channel["last_success"] = ChannelTime(channel, "last_success_us");
  }
  PrintList(channels, {{"CHANNEL", "name"},
                       {"DESTINATION", "destination"},
                       {"STATE", "state"},
                       {"BACKLOG", "backlog"},
                       {"PUBLISHED", "published"},
                       {"LAST SUCCESS", "last_success"},
                       {"GAPS", "gaps"}});
  for (const Json& channel : channels) PrintChannelProblems(channel);
  return 0;
}

}  // namespace sixfold::control
