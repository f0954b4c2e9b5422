#include "core/migrate/replication.h"

#include <absl/strings/str_replace.h>
#include <absl/time/clock.h>
#include <fmt/ranges.h>

#include "core/migrate/report.h"

namespace sixfold::migrate {
namespace {

constexpr double kLagReportIntervalS = 5;
constexpr double kReconnectTimeoutS = 30;

std::string EscapeWildcards(const std::string& name) {
  return absl::StrReplaceAll(name, {{"\\", "\\\\"}, {"%", "\\%"}, {"_", "\\_"}});
}

BinlogPosition AppliedPosition(std::map<std::string, std::string>& status) {
  return {status["Relay_Source_Log_File"], ToNumber(status["Exec_Source_Log_Pos"])};
}

[[noreturn]] void ThrowReplicationError(std::map<std::string, std::string>& status) {
  const std::string& error =
      status[status["Last_SQL_Error"].empty() ? "Last_IO_Error" : "Last_SQL_Error"];
  throw MigrationError(fmt::format(
      "replication from the source has stopped at {}: {}\nRemove the cause and run the command "
      "again. A migration can also continue from a new snapshot with --resync",
      AppliedPosition(status).ToString(), error.empty() ? "it was stopped or reset" : error));
}

}  // namespace

bool Replication::IsConfigured() { return !target_.Query("SHOW REPLICA STATUS").empty(); }

void Replication::Configure(const ServerAddress& address, bool uses_tls,
                            const BinlogPosition& start, const ReplicationScope& scope) {
  std::string position = fmt::format("SOURCE_LOG_FILE = {}, SOURCE_LOG_POS = {}",
                                     QuoteString(start.file), start.offset);
  if (source_.uses_gtids()) {
    const std::string missing = target_.QueryValue(
        fmt::format("SELECT GTID_SUBTRACT({}, @@GLOBAL.gtid_executed)", QuoteString(start.gtids)));
    if (!missing.empty()) target_.Execute("SET GLOBAL gtid_purged = " + QuoteString("+" + missing));
    position = "SOURCE_AUTO_POSITION = 1";
  }
  // The password comes first, because a syntax error quotes the text that follows it.
  target_.Execute(fmt::format(
      "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = {}, SOURCE_USER = {}, SOURCE_HOST = {}, "
      "SOURCE_PORT = {}, SOURCE_SSL = {:d}, SOURCE_SSL_CA = {}, SOURCE_SSL_VERIFY_SERVER_CERT = "
      "{:d}, "
      "GET_SOURCE_PUBLIC_KEY = 1, SOURCE_CONNECT_RETRY = 5, {}",
      QuoteString(address.password), QuoteString(address.user), QuoteString(address.host),
      address.port, uses_tls, QuoteString(address.ca_file), address.tls == TlsMode::kVerifyIdentity,
      position));
  SetFilters(scope);
}

void Replication::SetFilters(const ReplicationScope& scope) {
  const auto patterns = [](const std::set<std::string>& schemas) {
    std::vector<std::string> items;
    for (const std::string& schema : schemas)
      items.push_back(QuoteString(EscapeWildcards(schema) + ".%"));
    return fmt::format("{}", fmt::join(items, ", "));
  };
  // A rule that names a table takes precedence over the patterns.
  std::vector<std::string> ignored_tables;
  for (const ObjectName& object : scope.skipped)
    if (object.kind == "TABLE" || object.kind == "VIEW") ignored_tables.push_back(object.Quoted());
  target_.Execute(fmt::format(
      "CHANGE REPLICATION FILTER REPLICATE_WILD_DO_TABLE = ({}), REPLICATE_IGNORE_TABLE = ({}), "
      "REPLICATE_WILD_IGNORE_TABLE = ({})",
      patterns(scope.selected), fmt::join(ignored_tables, ", "), patterns(scope.ignored)));
}

void Replication::Start() { target_.Execute("START REPLICA"); }

void Replication::Remove() {
  if (!IsConfigured()) return;
  target_.Execute("STOP REPLICA");
  target_.Execute(
      "CHANGE REPLICATION FILTER REPLICATE_WILD_DO_TABLE = (), REPLICATE_IGNORE_TABLE = (), "
      "REPLICATE_WILD_IGNORE_TABLE = ()");
  target_.Execute("RESET REPLICA ALL");
}

bool Replication::HasApplied(const BinlogPosition& position,
                             std::map<std::string, std::string>& status) {
  if (status["Auto_Position"] != "1") return AppliedPosition(status).IsAtOrAfter(position);
  return target_.QueryValue(fmt::format("SELECT GTID_SUBSET({}, @@GLOBAL.gtid_executed)",
                                        QuoteString(position.gtids))) == "1";
}

bool Replication::WaitFor(const BinlogPosition& position, double timeout_s) {
  const double started_s = MonotonicSeconds();
  double reported_s = started_s, connected_s = started_s;
  while (true) {
    auto status = target_.QueryRecord("SHOW REPLICA STATUS");
    const double now_s = MonotonicSeconds();
    const bool connected = status["Replica_IO_Running"] == "Yes";
    if (connected) connected_s = now_s;
    if (status["Replica_SQL_Running"] != "Yes" || status["Replica_IO_Running"] == "No" ||
        now_s - connected_s > kReconnectTimeoutS)
      ThrowReplicationError(status);
    if (connected && HasApplied(position, status)) return true;
    if (now_s - started_s > timeout_s) return false;
    if (now_s - reported_s >= kLagReportIntervalS) {
      reported_s = now_s;
      fmt::print(stderr, "Replicating: applied {} of {}, {}\n", AppliedPosition(status).ToString(),
                 position.ToString(),
                 connected ? status["Seconds_Behind_Source"] + " s behind the source"
                           : "connecting to the source");
    }
    absl::SleepFor(absl::Milliseconds(now_s - started_s < 1 ? 5 : 50));
  }
}

}  // namespace sixfold::migrate
