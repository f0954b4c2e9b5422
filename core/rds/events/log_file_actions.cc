// The actions that list and download the log files of an instance, under the names that Aurora
// MySQL uses. The marker of a download is an offset in the file.
#include <absl/strings/numbers.h>

#include "core/rds/action/action.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/events/event_actions.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kLogFileNotFound{"DBLogFileNotFoundFault", 404};
constexpr int64_t kDefaultLogLines = 10'000;

struct LogFile {
  std::string cluster;
  std::string native_name;
  uint64_t bytes = 0;
  int64_t written_ms = 0;
  std::string host;  // Empty on a single host.
};

/// Returns the log files of the instance that the request names, by their names in RDS.
std::map<std::string, LogFile> LogFilesOfInstance(const Call& call) {
  const InstanceInCluster found = FindInstance(
      call.control, call.account, call.parameters.RequiredText("DBInstanceIdentifier"));
  const std::string cluster = found.cluster.at("id"), id = found.instance.at("id");
  // A rotated file has a suffix such as ".1" after these names.
  const bool is_mysql = FamilyIn(found.cluster).engine->protocol == ClientProtocol::kMysql;
  const TextMap names = {
      {"compute-" + id + ".log", is_mysql ? "error/mysql-error.log" : "error/postgresql.log"},
      {id + "-slow.log", "slowquery/mysql-slowquery.log"},
      {id + "-general.log", "general/mysql-general.log"},
      {id + "-audit.log", "audit/audit.log"}};
  const Json listing =
      call.control.Send(cluster, {.path = "/v1/logs", .conflict = {"InvalidDBInstanceState"}});
  std::map<std::string, LogFile> files;
  for (const Json& log : listing.at("logs")) {
    const std::string name = log.at("name");
    const LogFile file{cluster, name, log.at("bytes").get<uint64_t>(),
                       log.at("written").get<int64_t>() * 1000, log.value("host", "")};
    for (const auto& [native, aws] : names) {
      if (!name.starts_with(native)) continue;
      // An earlier instance with this ID may have left its logs on another host.
      LogFile& newest = files[aws + name.substr(native.size())];
      if (file.written_ms >= newest.written_ms) newest = file;
    }
  }
  if (files.empty() && listing.contains("unreachable_hosts"))
    throw AwsError(kServiceUnavailable, "No reachable host has the logs of the DB instance: {}.",
                   listing["unreachable_hosts"].front().get<std::string>());
  return files;
}

Json DescribeDBLogFiles(const Call& call) {
  const Filters none(call.parameters, {});
  const std::string part = call.parameters.Text("FilenameContains").value_or("");
  const int64_t since_ms = call.parameters.Integer("FileLastWritten", 0, INT64_MAX).value_or(0);
  const int64_t min_bytes = call.parameters.Integer("FileSize", 0, INT64_MAX).value_or(0);
  KeyedItems items;
  for (const auto& [name, file] : LogFilesOfInstance(call))
    if (name.find(part) != name.npos && file.written_ms >= since_ms / 1000 * 1000 &&
        std::cmp_greater_equal(file.bytes, min_bytes))
      items[name] = {{"LogFileName", name}, {"LastWritten", file.written_ms}, {"Size", file.bytes}};
  return Paginate(call.parameters, items, "DescribeDBLogFiles", "DescribeDBLogFilesDetails");
}

std::string ReadLogPart(const Call& call, const LogFile& file, uint64_t offset) {
  std::map<std::string, std::string> query{{"from", std::to_string(offset)}};
  if (!file.host.empty()) query["target_host"] = file.host;
  return call.control.SendForText(file.cluster, {.path = "/v1/logs/" + file.native_name,
                                                 .query = query,
                                                 .not_found = kLogFileNotFound,
                                                 .conflict = {"InvalidDBInstanceState"}});
}

/// Returns up to `lines` lines from `offset`. A line is split only if it exceeds one response.
Json LinesFrom(const Call& call, const LogFile& file, uint64_t offset, int64_t lines) {
  std::string text = ReadLogPart(call, file, offset);
  size_t end = 0;
  for (size_t next; lines > 0 && (next = text.find('\n', end)) != text.npos; --lines)
    end = next + 1;
  if (end != 0) text.resize(end);
  offset += text.size();
  return {{"LogFileData", text},
          {"Marker", std::to_string(offset)},
          {"AdditionalDataPending", offset < file.bytes}};
}

/// Returns the last `lines` lines, as far as they fit into one response.
Json LastLines(const Call& call, const LogFile& file, int64_t lines) {
  constexpr uint64_t kMaxPartBytes = 1 << 20;
  const uint64_t offset = file.bytes - std::min(file.bytes, kMaxPartBytes);
  const std::string text = ReadLogPart(call, file, offset);
  size_t begin = text.size();
  for (; lines > 0 && begin > 0; --lines) {
    const size_t newline = begin < 2 ? text.npos : text.rfind('\n', begin - 2);
    if (newline == text.npos && offset != 0 && begin != text.size()) break;  // A partial line.
    begin = newline == text.npos ? 0 : newline + 1;
  }
  return {{"LogFileData", text.substr(begin)},
          {"Marker", std::to_string(offset + text.size())},
          {"AdditionalDataPending", false}};
}

Json DownloadDBLogFilePortion(const Call& call) {
  const std::string name = call.parameters.RequiredText("LogFileName");
  const std::string marker = call.parameters.Text("Marker").value_or("");
  int64_t lines = call.parameters.Integer("NumberOfLines", 0, INT32_MAX).value_or(0);
  if (lines == 0) lines = kDefaultLogLines;
  const auto files = LogFilesOfInstance(call);
  const auto file = files.find(name);
  if (file == files.end())
    throw AwsError(kLogFileNotFound, "The DB instance has no log file {}.", name);
  if (marker.empty()) return LastLines(call, file->second, lines);
  uint64_t offset = 0;
  if (!absl::SimpleAtoi(marker, &offset))
    throw AwsError(kInvalidParameterValue, "Marker must be 0 or come from an earlier response.");
  // A file that is shorter than the marker has been rotated, and its text is new.
  return LinesFrom(call, file->second, offset > file->second.bytes ? 0 : offset, lines);
}

}  // namespace

void AddLogFileActions(ActionTable& table) {
  table.Add(Service::kRds, {{"DescribeDBLogFiles",
                             ApiRole::kOperator,
                             {"DBInstanceIdentifier", "FilenameContains", "FileLastWritten",
                              "FileSize", "Filters", "MaxRecords", "Marker"},
                             DescribeDBLogFiles},
                            {"DownloadDBLogFilePortion",
                             ApiRole::kOperator,
                             {"DBInstanceIdentifier", "LogFileName", "Marker", "NumberOfLines"},
                             DownloadDBLogFilePortion}});
}

}  // namespace sixfold::rds
