#include "cmd/sixfoldctl/recovery/backtrack_command.h"

#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kListBacktracksTimeoutMs = 15'000;

int ShowBacktracks(const ClusterConfig& cluster, bool as_json) {
  const auto response =
      RequestJson(cluster, "GET", "/v1/backtracks", nullptr, kListBacktracksTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  fmt::print("{}\n\n", BacktrackText(*response));
  std::vector<std::vector<std::string>> rows{
      {"OPERATION", "STATE", "TARGET TIME", "CHANGES", "UNDO TIME"}};
  const auto earliest_us = ParseUtcTime(json.at("backtrack").value("earliest_time", ""));
  for (const auto& entry : json.at("backtrack").at("history")) {
    std::string undo = entry.value("undo_time", "");
    if (!earliest_us.ok() || ParseUtcTime(undo).value_or(0) < *earliest_us) undo += " (expired)";
    rows.push_back({entry.value("id", ""), entry.value("state", ""), entry.value("to", ""),
                    FormatJson(entry.at("keys")), undo});
  }
  if (rows.size() > 1) PrintTable(rows);
  return 0;
}

/// Explains the consequences of a backtrack that would be accepted, and asks for confirmation.
Status ConfirmBacktrack(const ClusterConfig& cluster, const std::string& to) {
  RETURN_IF_ERROR(
      RequestJson(cluster, "GET", "/v1/backtracks?to=" + to, nullptr, kListBacktracksTimeoutMs)
          .status());
  fmt::print(stderr,
             "This returns all databases and accounts of cluster {} to their state at {}.\n"
             "All later commits are undone.\n"
             "All clients are disconnected, and cannot connect until the backtrack has finished.\n"
             "You can undo this with another backtrack, for the length of the backtrack window.\n",
             cluster.id, to);
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0)
    return Aborted("nothing was changed. Add --yes to backtrack the cluster");
  fmt::print(stderr, "Type \"yes\" to continue: ");
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "yes" ? OkStatus() : Aborted("nothing was changed");
}

std::string DescribeBacktrackResult(const JsonObject& result) {
  const auto& json = result.json();
  return fmt::format(
      "backtracked to {} ({} rows and index entries changed)\nTo undo this, run: sixfoldctl "
      "backtrack start --to {}",
      json.value("to", ""), json.value("keys", uint64_t{0}), json.value("undo_time", ""));
}

std::string BacktrackWindowText(const Json& json) {
  const uint64_t window_s = json.at("window_s");
  if (!json.contains("earliest_time")) {
    return window_s == 0
               ? "disabled (to enable it, set backtrack_window_s and reboot the instances)"
               : fmt::format("{} s, but the writer has not reported an earliest time", window_s);
  }
  return fmt::format("{} s, earliest time {}, uses {} per copy{}", window_s,
                     json.value("earliest_time", ""), SizeText(json.at("bytes")),
                     json.value("shortened", false)
                         ? "; SHORTENED by backtrack_bytes_max or by a lack of disk space"
                         : "");
}

}  // namespace

BacktrackCommand::BacktrackCommand(CLI::App& app)
    : command_(app.add_subcommand(
          "backtrack", "Rewind the cluster in place, or show the window and past backtracks")),
      list_(command_->add_subcommand("list", "Show the window and list the past backtracks")),
      show_(*command_, {"backtrack", "/v1/backtracks", "/backtrack/history", "id"}),
      start_(command_->add_subcommand("start", "Rewind the cluster to an earlier time")) {
  command_->require_subcommand(1);
  CLI::Option* const to = start_->add_option(
      "--to", to_, R"(Rewind to this time, such as "10 minutes ago" or 2026-03-01T14:30:00Z)");
  to->type_name("TIME")->required();
  start_->add_flag("--yes", confirmed_, "Do not ask for confirmation");
  AddNoWaitFlag(*start_, no_wait_);
}

int BacktrackCommand::Run(const Invocation& call) {
  if (show_.parsed()) return show_.Run(call);
  if (list_->parsed()) return ShowBacktracks(call.cluster, call.as_json);
  const StatusOr<int64_t> target_us = ParseAbsoluteOrRelativeTime(to_, SystemClock().WallMicros());
  if (!target_us.ok()) return ReportFailure(MessageOf(target_us.status()));
  const std::string to = FormatUtcTime(*target_us);
  if (const Status confirmed = confirmed_ ? OkStatus() : ConfirmBacktrack(call.cluster, to);
      !confirmed.ok())
    return ReportFailure(MessageOf(confirmed));
  return RunOperation(call.cluster,
                      {"POST", "/v1/backtracks", FormatJson(nlohmann::json{{"to", to}})},
                      {call.as_json, no_wait_}, DescribeBacktrackResult);
}

std::string BacktrackText(const Json& response) {
  const Json json = response.value("backtrack", Json());
  if (json.is_null()) return "";
  std::string text = "backtrack window: " + BacktrackWindowText(json);
  if (json.contains("running")) {
    const auto& running = json.at("running");
    text += fmt::format("\nbacktrack {} to {}: {}, {} rows and index entries changed",
                        running.value("id", ""), running.value("to", ""),
                        running.value("state", ""), FormatJson(running.at("keys")));
  }
  if (json.contains("error")) text += "\nbacktrack error: " + json.value("error", "");
  return text;
}

}  // namespace sixfold::control
