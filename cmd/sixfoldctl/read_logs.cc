#include "cmd/sixfoldctl/read_logs.h"

#include <absl/time/time.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/apply_config.h"
#include "cmd/sixfoldctl/outcome.h"
#include "cmd/sixfoldctl/table.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kReadLimitMs = 10'000;
constexpr uint64_t kMaxBytes = 1 << 20;  // The limit for one response.

std::string LocalTime(int64_t ms) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixMillis(ms), absl::LocalTimeZone());
}

}  // namespace

LogCommands::LogCommands(CLI::App& app)
    : logs_(app.add_subcommand("logs", "List the log files on this host, or print one")),
      events_(app.add_subcommand("events", "Show sixfoldd's recent events")) {
  logs_->add_option("name", name_, "Name of the log file to print");
  logs_->add_option("--bytes", bytes_, "Print this many bytes from the end (default: 16384)")
      ->check(CLI::Range(uint64_t{1}, kMaxBytes));
  logs_->add_flag("--all", all_, "Print the whole log file");
}

int LogCommands::Run(const ClusterConfig& cluster, bool as_json) const {
  if (logs_->parsed()) return name_.empty() ? List(cluster, as_json) : Read(cluster, as_json);
  const auto answer = AskApi(cluster, "GET", "/v1/events", "", kReadLimitMs);
  if (!answer.ok()) return Fail(MessageOf(answer.status()));
  const Json seen = Json::parse(*answer);
  std::string text;
  for (const Json& event : seen.at("events"))
    text += fmt::format("{}{}  {:<7}  {}", text.empty() ? "" : "\n",
                        LocalTime(event.value("at_ms", int64_t{0})), event.value("level", ""),
                        event.value("text", ""));
  return Done(as_json, seen, text);
}

int LogCommands::List(const ClusterConfig& cluster, bool as_json) const {
  const auto answer = AskApi(cluster, "GET", "/v1/logs", "", kReadLimitMs);
  if (!answer.ok()) return Fail(MessageOf(answer.status()));
  const Json seen = Json::parse(*answer);
  if (as_json) return Done(as_json, seen, "");
  std::vector<std::vector<std::string>> rows = {{"LOG", "BYTES", "MODIFIED"}};
  for (const Json& log : seen.at("logs"))
    rows.push_back({log.value("name", ""), fmt::format("{}", log.value("bytes", uint64_t{0})),
                    LocalTime(log.value("written", int64_t{0}) * 1000)});
  PrintTable(rows);
  return 0;
}

int LogCommands::Read(const ClusterConfig& cluster, bool as_json) const {
  std::string text;  // Accumulates the output for --json.
  for (uint64_t from = 0;;) {
    const std::string part = all_ ? fmt::format("from={}", from) : fmt::format("bytes={}", bytes_);
    const auto answer =
        CallApi(cluster.ApiSocket(), {"GET", fmt::format("{}{}?{}", kLogPath, name_, part), ""},
                kReadLimitMs);
    if (!answer.ok()) return Fail(MessageOf(answer.status()));
    if (answer->http_status != 200) {
      const Json refusal = Json::parse(answer->body, nullptr, /*allow_exceptions=*/false);
      return Fail(refusal.is_object() ? refusal.value("error", answer->body) : answer->body);
    }
    if (as_json) {
      text += answer->body;
    } else {
      std::fwrite(answer->body.data(), 1, answer->body.size(), stdout);
    }
    from += answer->body.size();
    if (!all_ || answer->body.empty()) break;
  }
  return as_json ? Done(as_json, Json{{"ok", true}, {"name", name_}, {"text", text}}, "") : 0;
}

}  // namespace sixfold::control
