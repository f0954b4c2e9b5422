#include "cmd/sixfoldctl/monitoring/load_command.h"

#include <cctype>
#include <nlohmann/json.hpp>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLoadTimeoutMs = 10'000;
constexpr int64_t kRetentionMinutes = 7 * 1440;
constexpr const char* kDimensions[] = {"wait", "statement", "user", "host", "database"};

}  // namespace

LoadCommand::LoadCommand(CLI::App& app)
    : load_(app.add_subcommand("load", "Show which statements, waits and users cause the load")
                ->require_subcommand(1)
                ->add_subcommand("show", "Show an instance's load in average active sessions")) {
  load_
      ->add_option("--by", by_,
                   "Group by wait, statement, user, host or database (default: statement)")
      ->check(
          CLI::IsMember(std::vector<std::string>(std::begin(kDimensions), std::end(kDimensions))));
  load_->add_option("--instance", instance_, "Instance id (default: the writer)");
  period_.AddTo(*load_, "an hour before the end");
  load_->add_option("--limit", limit_, "Show at most this many rows (default: 10)")
      ->check(CLI::Range(uint64_t{1}, uint64_t{100}));
  for (size_t i = 0; i < filters_.size(); ++i)
    load_->add_option(fmt::format("--{}", kDimensions[i]), filters_[i],
                      fmt::format("Count only the load of this {}, as shown by `--by {}`",
                                  kDimensions[i], kDimensions[i]));
}

int LoadCommand::Run(const Invocation& call) {
  const int64_t end_s = period_.until_us.value_or(SystemClock().WallMicros()) / 1'000'000;
  const int64_t minutes = period_.since_us ? (end_s - *period_.since_us / 1'000'000 + 30) / 60 : 60;
  if (minutes < 1 || minutes > kRetentionMinutes)
    return ReportFailure("--since must be between a minute and 7 days before --until");
  std::string path = fmt::format("/v1/load?by={}&minutes={}&step_minutes={}&limit={}&to={}", by_,
                                 minutes, std::min<int64_t>(minutes, 1440), limit_, end_s);
  if (!instance_.empty()) path += "&instance=" + PercentEncode(instance_);
  for (size_t i = 0; i < filters_.size(); ++i)
    if (!filters_[i].empty())
      path += fmt::format("&{}={}", kDimensions[i], PercentEncode(filters_[i]));
  const auto response = RequestJson(call.cluster, "GET", path, nullptr, kLoadTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  if (call.as_json) return ReportSuccess(call.as_json, json, "");
  std::string heading = by_;
  for (char& c : heading) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  std::vector<std::vector<std::string>> rows = {{"SESSIONS", heading}};
  for (const Json& one : json.at("series"))
    rows.push_back({fmt::format("{:.3f}", one.value("average", 0.0)), one.value("name", "")});
  fmt::print("{}: average active sessions over {} minutes\n", json.value("instance", ""), minutes);
  PrintTable(rows);
  return 0;
}

}  // namespace sixfold::control
