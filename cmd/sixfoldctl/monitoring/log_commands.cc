#include "cmd/sixfoldctl/monitoring/log_commands.h"

#include <absl/time/time.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLogRequestTimeoutMs = 10'000;
constexpr uint64_t kMaxBytes = 1 << 20;  // The limit for one response.

std::string LocalTime(int64_t ms) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixMillis(ms), absl::LocalTimeZone());
}

}  // namespace

LogCommands::LogCommands(CLI::App& app)
    : logs_(app.add_subcommand("logs", "List the log files on this host, or print one")) {
  logs_->add_option("name", name_, "Name of the log file to print");
  logs_->add_option("--bytes", bytes_, "Print this many bytes from the end (default: 16384)")
      ->check(CLI::Range(uint64_t{1}, kMaxBytes));
  logs_->add_flag("--all", all_, "Print the whole log file");
}

int LogCommands::Run(const Invocation& call) {
  return name_.empty() ? List(call.cluster, call.as_json) : Read(call.cluster, call.as_json);
}

int LogCommands::List(const ClusterConfig& cluster, bool as_json) const {
  const auto response = SendApiRequest(cluster, "GET", "/v1/logs", "", kLogRequestTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json result = Json::parse(*response);
  if (as_json) return ReportSuccess(as_json, result, "");
  std::vector<std::vector<std::string>> rows = {{"LOG", "BYTES", "MODIFIED"}};
  for (const Json& log : result.at("logs"))
    rows.push_back({log.value("name", ""), fmt::format("{}", log.value("bytes", uint64_t{0})),
                    LocalTime(log.value("written", int64_t{0}) * 1000)});
  PrintTable(rows);
  return 0;
}

int LogCommands::Read(const ClusterConfig& cluster, bool as_json) const {
  std::string text;  // Accumulates the output for --json.
  for (uint64_t from = 0;;) {
    const std::string part = all_ ? fmt::format("from={}", from) : fmt::format("bytes={}", bytes_);
    const auto response =
        CallApi(cluster.ApiSocket(), {"GET", fmt::format("{}{}?{}", kLogPath, name_, part), ""},
                kLogRequestTimeoutMs);
    if (!response.ok()) return ReportFailure(MessageOf(response.status()));
    if (response->http_status != 200) {
      const Json refusal = Json::parse(response->body, nullptr, /*allow_exceptions=*/false);
      return ReportFailure(refusal.is_object() ? refusal.value("error", response->body)
                                               : response->body);
    }
    if (as_json) {
      text += response->body;
    } else {
      std::fwrite(response->body.data(), 1, response->body.size(), stdout);
    }
    from += response->body.size();
    if (!all_ || response->body.empty()) break;
  }
  return as_json ? ReportSuccess(as_json, Json{{"ok", true}, {"name", name_}, {"text", text}}, "")
                 : 0;
}

}  // namespace sixfold::control
