#include "core/migrate/source_server.h"

#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <fmt/format.h>

namespace sixfold::migrate {

SourceServer SourceServer::Read(Connection& source) {
  SourceServer server;
  for (const auto& row : source.Query("SHOW GLOBAL VARIABLES")) server.variables[row[0]] = row[1];
  const std::string version = server.Variable("version");
  server.is_mariadb = version.contains("MariaDB");
  std::vector<std::string> parts = absl::StrSplit(version, '.');
  parts.resize(3);
  for (const std::string& part : parts) server.version = server.version * 100 + ToNumber(part);
  return server;
}

std::string SourceServer::Variable(const std::string& name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? "" : found->second;
}

std::string SourceServer::Title() const {
  return fmt::format("{} {}.{}.{}", is_mariadb ? "MariaDB" : "MySQL", version / 10000,
                     version / 100 % 100, version % 100);
}

std::string SourceServer::Identity() const {
  if (!is_mariadb) return "server_uuid " + Variable("server_uuid");
  return fmt::format("server_id {} on {}:{}", Variable("server_id"), Variable("hostname"),
                     Variable("port"));
}

std::optional<std::vector<UpstreamChannel>> UpstreamChannel::ReadAll(
    Connection& source, const SourceServer& server) try {
  const char* const statement = server.is_mariadb        ? "SHOW ALL SLAVES STATUS"
                                : server.version < 80022 ? "SHOW SLAVE STATUS"
                                                         : "SHOW REPLICA STATUS";
  std::vector<UpstreamChannel> channels;
  for (const Record& row : source.QueryRecords(statement)) {
    Record status;
    for (const auto& [column, value] : row)
      status[absl::StrReplaceAll(column, {{"Master", "Source"}, {"Slave", "Replica"}})] = value;
    channels.push_back({.address = status["Source_Host"] + ":" + status["Source_Port"],
                        .is_running = status["Replica_IO_Running"] == "Yes" &&
                                      status["Replica_SQL_Running"] == "Yes",
                        .has_caught_up = status["Seconds_Behind_Source"] == "0" &&
                                         status["SQL_Remaining_Delay"].empty()});
  }
  return channels;
} catch (const MigrationError& error) {
  if (!error.is_refusal()) throw;
  return std::nullopt;
}

std::string BinlogStatusStatement(Connection& source) {
  return source.QueryValue("SELECT 0 /*!80200 + 1 */") == "1" ? "SHOW BINARY LOG STATUS"
                                                              : "SHOW MASTER STATUS";
}

BinlogPosition BinlogPosition::Current(Connection& source) {
  auto status = source.QueryRecord(BinlogStatusStatement(source));
  std::erase(status["Executed_Gtid_Set"], '\n');
  return {status["File"], ToNumber(status["Position"]), status["Executed_Gtid_Set"]};
}

bool BinlogPosition::IsAtOrAfter(const BinlogPosition& other) const {
  const auto order = [](const BinlogPosition& position) {
    return std::pair(ToNumber(position.file.substr(position.file.rfind('.') + 1)), position.offset);
  };
  return order(*this) >= order(other);
}

std::string BinlogPosition::ToString() const { return fmt::format("{}:{}", file, offset); }

}  // namespace sixfold::migrate
