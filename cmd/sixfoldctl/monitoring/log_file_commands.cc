#include "cmd/sixfoldctl/monitoring/log_file_commands.h"

#include <absl/time/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/monitoring/log_follower.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/input/spelling.h"
#include "core/control/api/api_server.h"
#include "core/control/host/access/admin_audit_log.h"
#include "core/control/store/state/log_files.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLogChunkBytes = 1 << 20;

constexpr unsigned kRemoteLogPollUs = 500'000;

struct HostLog : LogFileInfo {
  std::string host;  // Empty for a file that is read directly.
};

std::vector<HostLog> LocalLogs(const ClusterConfig& cluster) {
  std::vector<HostLog> logs;
  for (const LogFileInfo& log : ListLogFiles(cluster.LogDir())) logs.push_back({log, ""});
  return logs;
}

/// Asks sixfoldd for the logs of `host`, or of all hosts if it is empty.
StatusOr<std::vector<HostLog>> RequestLogs(const ClusterConfig& cluster, const std::string& host) {
  ASSIGN_OR_RETURN(const Json response, RequestJson(cluster, "GET", OnHost("/v1/logs", host)));
  std::vector<HostLog> logs;
  for (const Json& log : response.at("logs"))
    logs.push_back({{log.at("name"), log.at("bytes"), log.at("written")}, log.value("host", host)});
  return logs;
}

StatusOr<std::string> ReadLog(const ClusterConfig& cluster, const HostLog& log, uint64_t offset,
                              uint64_t bytes) {
  if (log.host.empty()) return ReadLogFile(cluster.LogDir(), log.name, offset, bytes);
  const std::string path = fmt::format("{}{}?from={}&bytes={}", kLogPath, log.name, offset, bytes);
  ASSIGN_OR_RETURN(const ApiResponse response,
                   CallApi(cluster, {"GET", OnHost(path, log.host)}, kDefaultRequestTimeoutMs));
  if (response.http_status == 200) return response.body;
  return Unavailable("cannot read {} on host {}: {}", log.name, log.host, response.body);
}

int ListLogs(const Invocation& call, const std::string& host) {
  const bool is_local = host.empty() && !call.cluster.is_multi_host();
  auto found = is_local ? LocalLogs(call.cluster) : RequestLogs(call.cluster, host);
  if (!found.ok()) {
    if (!host.empty()) return ReportFailure(found.status());
    fmt::print(stderr, "warning: only this host's logs are listed: {}\n",
               MessageOf(found.status()));
    found = LocalLogs(call.cluster);
  }
  Json logs = Json::array();
  std::vector<std::vector<std::string>> rows = {{"LOG", "BYTES", "MODIFIED"}};
  if (!is_local) rows[0].push_back("HOST");
  for (const HostLog& log : *found) {
    logs.push_back({{"name", log.name}, {"bytes", log.bytes}, {"written", log.written_s}});
    rows.push_back({log.name, std::to_string(log.bytes),
                    absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixSeconds(log.written_s),
                                     absl::LocalTimeZone())});
    if (log.host.empty()) continue;
    logs.back()["host"] = log.host;
    rows.back().push_back(log.host);
  }
  call.as_json ? PrintJson(Json{{"ok", true}, {"logs", logs}}) : PrintTable(rows);
  return 0;
}

/// Finds a log by its file name, by that name without ".log", or by the name of an instance or AZ.
StatusOr<HostLog> FindLog(const StatusOr<std::vector<HostLog>>& logs, const std::string& name) {
  RETURN_IF_ERROR(logs.status());
  for (const std::string& file :
       {name, name + ".log", "compute-" + name + ".log", "storage-" + name + ".log"}) {
    const auto found = std::ranges::find(*logs, file, &HostLog::name);
    if (found != logs->end()) return *found;
  }
  std::vector<std::string> names;
  for (const HostLog& log : *logs) names.push_back(log.name.substr(0, log.name.rfind(".log")));
  return NotFound("there is no log {}; `sixfoldctl log list` shows the logs{}", name,
                  DidYouMean(ClosestName(name.substr(0, name.rfind(".log")), names)));
}

/// Prints the log of another host from `offset` on, and returns only after an error.
Status FollowRemoteLog(const ClusterConfig& cluster, const HostLog& log, uint64_t offset) {
  while (true) {
    const auto current = FindLog(RequestLogs(cluster, log.host), log.name);
    if (!absl::IsNotFound(current.status())) RETURN_IF_ERROR(current.status());
    const uint64_t bytes = current.ok() ? current->bytes : 0;
    if (bytes < offset) offset = 0;  // The log was rotated.
    if (bytes == offset) {
      ::usleep(kRemoteLogPollUs);
      continue;
    }
    ASSIGN_OR_RETURN(const std::string part, ReadLog(cluster, log, offset, kLogChunkBytes));
    offset += std::fwrite(part.data(), 1, part.size(), stdout);
    if (std::fflush(stdout) != 0) return ErrnoStatus(errno, "write to standard output");
  }
}

/// Returns the offset of the first whole line among the last `bytes` of a log.
StatusOr<uint64_t> TailOffset(const ClusterConfig& cluster, const HostLog& log, uint64_t bytes) {
  if (log.bytes <= bytes) return 0;
  const uint64_t before = log.bytes - bytes - 1;
  ASSIGN_OR_RETURN(const std::string text, ReadLog(cluster, log, before, bytes));
  const size_t line_end = text.find('\n');
  return before + 1 + (line_end == text.npos ? 0 : line_end);
}

int PrintLog(const ClusterConfig& cluster, const HostLog& log, uint64_t offset, bool as_json) {
  std::string text;  // Accumulates the output for --json.
  while (offset < log.bytes) {
    const auto part = ReadLog(cluster, log, offset, std::min(kLogChunkBytes, log.bytes - offset));
    if (!part.ok()) return ReportFailure(part.status());
    if (part->empty()) break;  // The log was truncated.
    if (as_json) {
      text += *part;
    } else {
      std::fwrite(part->data(), 1, part->size(), stdout);
    }
    offset += part->size();
  }
  return ReportSuccess(as_json, Json{{"ok", true}, {"name", log.name}, {"text", text}}, "");
}

}  // namespace

LogFileCommands::LogFileCommands(CLI::App& app)
    : log_(app.add_subcommand("log", "List, print or follow the log files")) {
  log_->require_subcommand(1);
  CLI::App* const list = log_->add_subcommand("list", "List the log files");
  CLI::App* const show = log_->add_subcommand("show", "Print the end of a log file");
  show->add_option("name", name_, "Name of a log file, an instance or an AZ")->required();
  for (CLI::App* const command : {list, show})
    command->add_option("--host", host_, "Use the log files of this host");
  AcceptUnits(show->add_option("--bytes", bytes_, "Print this much from the end (default: 16KiB)"),
              units::kBytes)
      ->check(CLI::Range(uint64_t{1}, kLogChunkBytes));
  show->add_flag("--all", all_, "Print the whole log file");
  show->add_flag("-f,--follow", follow_, "Keep printing new lines, also after a rotation");
}

int LogFileCommands::Run(const Invocation& call) {
  const std::string directory = call.cluster.LogDir();
  if (::access(directory.c_str(), R_OK | X_OK) != 0)
    return ReportFailure(
        fmt::format("{}. The cluster must have run on this host, and sixfoldctl must run as root "
                    "or as the user that runs sixfoldd",
                    MessageOf(ErrnoStatus(errno, "read " + directory))));
  if (fscrypt::IsLocked(directory))
    return ReportFailure(
        "the logs are encrypted, and locked while sixfoldd is stopped. Run `sixfoldctl encryption "
        "unlock` first");
  if (follow_ && call.as_json) return ReportFailure("--follow cannot be combined with --json");
  if (name_.starts_with(kAdminAuditProgram)) return Show({{call.owner}, call.as_json});
  return log_->got_subcommand("list") ? ListLogs(call, host_) : Show(call);
}

int LogFileCommands::Show(const Invocation& call) const {
  const std::string directory = call.cluster.LogDir();
  auto log = FindLog(LocalLogs(call.cluster), name_);
  if (!host_.empty() || (!log.ok() && call.cluster.is_multi_host()))
    log = FindLog(RequestLogs(call.cluster, host_), name_);
  if (!log.ok()) return ReportFailure(log.status());
  const auto offset = TailOffset(call.cluster, *log, all_ ? log->bytes : bytes_);
  if (!offset.ok()) return ReportFailure(offset.status());
  if (follow_ && !log->host.empty())
    return ReportFailure(FollowRemoteLog(call.cluster, *log, *offset));
  if (follow_) return ReportFailure(FollowLog(directory + "/" + log->name, *offset));
  return PrintLog(call.cluster, *log, *offset, call.as_json);
}

}  // namespace sixfold::control
