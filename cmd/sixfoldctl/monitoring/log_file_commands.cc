#include "cmd/sixfoldctl/monitoring/log_file_commands.h"

#include <absl/time/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/monitoring/log_follower.h"
#include "core/base/disk/fscrypt.h"
#include "core/control/store/state/log_files.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLogChunkBytes = 1 << 20;

int ListLogs(const std::string& directory, bool as_json) {
  Json logs = Json::array();
  std::vector<std::vector<std::string>> rows = {{"LOG", "BYTES", "MODIFIED"}};
  for (const LogFileInfo& log : ListLogFiles(directory)) {
    logs.push_back({{"name", log.name}, {"bytes", log.bytes}, {"written", log.written_s}});
    rows.push_back({log.name, std::to_string(log.bytes),
                    absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixSeconds(log.written_s),
                                     absl::LocalTimeZone())});
  }
  as_json ? PrintJson(Json{{"ok", true}, {"logs", logs}}) : PrintTable(rows);
  return 0;
}

/// Finds a log by its file name, by that name without ".log", or by the name of an instance or AZ.
StatusOr<LogFileInfo> FindLog(const std::string& directory, const std::string& name) {
  const std::vector<LogFileInfo> logs = ListLogFiles(directory);
  for (const std::string& file :
       {name, name + ".log", "compute-" + name + ".log", "storage-" + name + ".log"}) {
    const auto found = std::ranges::find(logs, file, &LogFileInfo::name);
    if (found != logs.end()) return *found;
  }
  return NotFound("there is no log {} on this host; `sixfoldctl log list` shows the logs", name);
}

/// Returns the offset of the first whole line among the last `bytes` of a log.
StatusOr<uint64_t> TailOffset(const std::string& directory, const LogFileInfo& log,
                              uint64_t bytes) {
  if (log.bytes <= bytes) return 0;
  const uint64_t before = log.bytes - bytes - 1;
  ASSIGN_OR_RETURN(const std::string text, ReadLogFile(directory, log.name, before, bytes));
  const size_t line_end = text.find('\n');
  return before + 1 + (line_end == text.npos ? 0 : line_end);
}

int PrintLog(const std::string& directory, const LogFileInfo& log, uint64_t offset, bool as_json) {
  std::string text;  // Accumulates the output for --json.
  while (offset < log.bytes) {
    const auto part =
        ReadLogFile(directory, log.name, offset, std::min(kLogChunkBytes, log.bytes - offset));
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
    : log_(app.add_subcommand("log", "List, print or follow the log files on this host")),
      logs_(app.add_subcommand("logs", "Short for `log list`, or with a name for `log show`")) {
  constexpr char kNameHelp[] = "Name of a log file, an instance or an AZ";
  log_->require_subcommand(1);
  log_->add_subcommand("list", "List the log files");
  CLI::App* const show = log_->add_subcommand("show", "Print the end of a log file");
  show->add_option("name", name_, kNameHelp)->required();
  logs_->add_option("name", name_, kNameHelp);
  for (CLI::App* const command : {show, logs_}) {
    command->add_option("--bytes", bytes_, "Print this many bytes from the end (default: 16384)")
        ->check(CLI::Range(uint64_t{1}, kLogChunkBytes));
    command->add_flag("--all", all_, "Print the whole log file");
    command->add_flag("-f,--follow", follow_, "Keep printing new lines, also after a rotation");
  }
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
  if (follow_ && name_.empty())
    return ReportFailure(
        "--follow requires the name of a log; `sixfoldctl log list` shows the logs");
  if (follow_ && call.as_json) return ReportFailure("--follow cannot be combined with --json");
  return name_.empty() ? ListLogs(directory, call.as_json) : Show(call);
}

int LogFileCommands::Show(const Invocation& call) const {
  const std::string directory = call.cluster.LogDir();
  const auto log = FindLog(directory, name_);
  if (!log.ok()) return ReportFailure(log.status());
  const auto offset = TailOffset(directory, *log, all_ ? log->bytes : bytes_);
  if (!offset.ok()) return ReportFailure(offset.status());
  if (follow_) return ReportFailure(FollowLog(directory + "/" + log->name, *offset));
  return PrintLog(directory, *log, *offset, call.as_json);
}

}  // namespace sixfold::control
