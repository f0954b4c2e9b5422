#include "core/migrate/checks.h"

#include <absl/strings/str_replace.h>
#include <fmt/ranges.h>

#include "core/engine/sql/token_editor.h"
#include "core/engine/types/text/mapping_differences.h"

namespace sixfold::migrate {
namespace {

std::set<std::string> GlobalPrivileges(Connection& source) {
  std::set<std::string> privileges;
  for (const auto& row : source.Query("SHOW GRANTS")) {
    if (const auto grant = ParseGrant(row[0]); grant && grant->object == "*.*")
      privileges.insert(grant->items.begin(), grant->items.end());
  }
  return privileges;
}

void CheckBinaryLog(Connection& source, const SourceServer& server, Report& report) {
  const auto require = [&](bool holds, std::string_view problem) {
    if (!holds)
      report.Error(fmt::format("{}, or copy without replication by using --no-follow", problem));
  };
  if (server.Variable("log_bin") != "ON")
    return require(false, "the source has no binary log. Restart it with log_bin and server_id");
  require(server.Variable("binlog_format") == "ROW",
          "the source's binlog_format is not ROW. Set it, and reconnect the application");
  require(!server.is_mariadb || server.Variable("binlog_row_image") == "FULL",
          "the source's binlog_row_image is not FULL, so MariaDB does not log all columns that "
          "REPLACE changes. Set it, and reconnect the application");
  require(server.Variable("server_id") != "0", "the source's server_id is 0. Set it");
  const auto channels = UpstreamChannel::ReadAll(source, server);
  require(server.Variable("log_slave_updates") != "OFF" || !channels || channels->empty(),
          "the source is a replica that does not log what it applies. Restart it with "
          "log_slave_updates");
  for (const auto& status : source.TryQuery(BinlogStatusStatement(source)).value_or(Rows())) {
    if (status.at(2).empty() && status.at(3).empty()) continue;
    report.Warning(
        "the source filters its binary log with binlog_do_db or binlog_ignore_db. "
        "Changes that it does not log will not reach the cluster");
  }
}

/// Returns a value in a form that does not depend on the version of the server.
std::string ComparableSetting(const std::string& name, const std::string& value) {
  std::vector<std::string> unknown;
  if (name != "sql_mode") return absl::StrReplaceAll(value, {{"utf8_", "utf8mb3_"}});
  const std::string known = KnownSqlModes(value, &unknown);
  return unknown.empty() ? known : value;
}

void CheckCharacterSets(const Definitions& definitions, Report& report) {
  std::set<std::string> names;
  for (const Table& table : definitions.tables)
    for (const Column& column : table.columns) names.insert(column.charset);
  for (const std::string& name : names) {
    const types::Charset* const charset = types::FindCharset(name);
    if (charset == nullptr || !types::HasMappingDifferences(*charset)) continue;
    report.Warning(fmt::format(
        "the bytes of {} columns are copied exactly, but Sixfold converts some rare characters to "
        "Unicode differently. See \"Character sets\" in docs/reference/compatibility.md",
        name));
  }
}

}  // namespace

void RequireNoPartialRevokes(Connection& source, const Request& request, Report& report) {
  const auto errors_before = report.error_count();
  for (const auto& row : source.Query("SHOW GRANTS")) {
    const sql::TokenEditor tokens(row[0]);
    const size_t on = tokens.Find("ON", 0);
    const std::string schema = tokens.Unquoted(on + 1);
    if (tokens.Word(0) != "REVOKE" || IsSystemDatabase(schema) ||
        (!request.databases.empty() && !request.databases.contains(schema)))
      continue;
    for (size_t i = 1; i < on; ++i) {
      if (tokens.IsAnyOf(i, {"ALL", "SELECT", "SHOW", "TRIGGER", "EVENT"}))
        report.Error(fmt::format(
            "the source account cannot see all of database {}, because of a partial revoke. Grant "
            "the privileges again, or select other databases with --database",
            QuoteName(schema)));
    }
  }
  if (report.error_count() != errors_before)
    throw MigrationError("the source account lacks privileges");
}

void CheckSourcePrivileges(Connection& source, const Request& request, Report& report) {
  const std::set<std::string> held = GlobalPrivileges(source);
  if (held.contains("ALL PRIVILEGES")) return;
  for (const char* privilege : {"SELECT", "SHOW VIEW", "TRIGGER", "EVENT"}) {
    if (held.contains(privilege)) continue;
    const std::string text = fmt::format(
        "the source account lacks {} on *.*, so it may not see all objects. Grant that privilege",
        privilege);
    request.databases.empty() ? report.Error(text) : report.Warning(text);
  }
  if (!held.contains("RELOAD") && !held.contains("LOCK TABLES") && request.databases.empty())
    report.Error("the source account cannot take a snapshot. Grant RELOAD and LOCK TABLES on *.*");
  for (const char* privilege : {"REPLICATION SLAVE", "REPLICATION CLIENT"}) {
    if (request.follow && !held.contains(privilege))
      report.Error(
          fmt::format("the source account cannot read the binary log. Grant {} on *.*", privilege));
  }
}

void CheckSource(Connection& source, const SourceServer& server, const Request& request,
                 Report& report) {
  const bool supported = server.is_mariadb ? server.version >= 100400
                                           : server.version >= 50708 && server.version < 80500;
  if (!supported) {
    throw MigrationError(
        fmt::format("the source is {}, but it must be MySQL 5.7 to 8.4, or MariaDB "
                    "10.4 or later. Move the data with mysqldump instead",
                    server.Title()));
  }
  CheckSourcePrivileges(source, request, report);
  if (request.follow) CheckBinaryLog(source, server, report);
  for (const auto& row : source.TryQuery("SELECT name FROM mysql.func").value_or(Rows()))
    report.Warning(fmt::format("loadable function {} is not copied: Sixfold has no plugins",
                               QuoteName(row[0])));
}

void CheckTarget(Connection& target, const Definitions& definitions, const MigrationState& state,
                 Report& report) {
  if (target.QueryValue("SELECT @@local_infile") != "1")
    report.Error("the cluster has local_infile turned off. Turn it on while the rows are copied");
  for (const auto& [schema, collation] : definitions.collations) {
    if (!state.Has("database", schema) && !ListObjects(target, schema).empty()) {
      report.Error(
          fmt::format("database {} already exists in the cluster and is not empty. Drop "
                      "it, or select other databases with --database",
                      QuoteName(schema)));
    }
    if (target.TryExecute("SET collation_database = " + QuoteString(collation))) {
      report.Error(
          fmt::format("database {} has the collation {}, which Sixfold lacks. Change it "
                      "with ALTER DATABASE",
                      QuoteName(schema), collation));
    }
  }
}

void CheckExtraDatabases(Connection& target, const Definitions& definitions, Report& report) {
  for (const auto& row : target.Query("SHOW DATABASES")) {
    if (!IsSystemDatabase(row[0]) && !definitions.collations.contains(row[0]) &&
        !ListObjects(target, row[0]).empty())
      report.Warning(fmt::format("database {} exists only in the cluster", QuoteName(row[0])));
  }
}

void CheckSettings(const SourceServer& server, Connection& target, Report& report) {
  const SourceServer cluster = SourceServer::Read(target);
  std::vector<std::string> differences;
  for (const std::string name :
       {"sql_mode", "collation_server", "time_zone", "transaction_isolation",
        "explicit_defaults_for_timestamp", "group_concat_max_len", "auto_increment_increment",
        "event_scheduler"}) {
    const std::string value =
        server.Variable(server.variables.contains(name) ? name : "tx_isolation");
    if (ComparableSetting(name, value) != ComparableSetting(name, cluster.Variable(name)))
      differences.push_back(fmt::format("{}={}", name, ComparableSetting(name, value)));
  }
  if (!differences.empty()) {
    report.Warning(fmt::format(
        "parameters are not copied. If the application depends on these values of the "
        "source, set them with `sixfoldctl parameter set{}`: {}",
        server.version < 80000 ? " --preset mysql-5.7` or `sixfoldctl parameter set" : "",
        fmt::join(differences, " ")));
  }
  if (server.Variable("time_zone") == "SYSTEM" &&
      server.Variable("system_time_zone") != cluster.Variable("system_time_zone")) {
    report.Warning(fmt::format(
        "the source's system time zone is {}, and the cluster's is {}. Set the parameter time_zone",
        server.Variable("system_time_zone"), cluster.Variable("system_time_zone")));
  }
}

void CheckClocks(Connection& source, Connection& target, const Definitions& definitions,
                 Report& report) {
  const auto is_event = [](const Program& program) { return program.name.kind == "EVENT"; };
  if (std::ranges::none_of(definitions.programs, is_event)) return;
  const auto now_s = [](Connection& side) {
    return ToNumber(side.QueryValue("SELECT UNIX_TIMESTAMP()"));
  };
  const uint64_t before_s = now_s(target), source_s = now_s(source), after_s = now_s(target);
  constexpr uint64_t kToleranceS = 1;
  if (source_s + kToleranceS >= before_s && source_s <= after_s + kToleranceS) return;
  report.Warning(fmt::format(
      "the cluster's clock is {} the source's, so an event can {}. Synchronize the clocks",
      source_s > after_s ? "behind" : "ahead of",
      source_s > after_s ? "run on both sides" : "run early or miss a run"));
}

void CheckCascades(const Definitions& definitions, const std::set<ObjectName>& skipped,
                   const Request& request, Report& report) {
  for (const Table& table : definitions.tables) {
    for (const Cascade& cascade : table.cascades) {
      const bool is_selected =
          request.databases.empty() || request.databases.contains(cascade.parent.schema);
      if (skipped.contains(table.name) || (is_selected && !skipped.contains(cascade.parent)))
        continue;
      const std::string text = fmt::format(
          "{} has a cascading foreign key to {}, which is not migrated. The changes that it causes "
          "cannot be replicated",
          table.name.Title(), cascade.parent.Title());
      request.allow_outside_cascades
          ? report.Warning(text)
          : report.Error(text +
                         ". Migrate that table too, by naming its database with --database, or add "
                         "--allow-outside-cascades");
    }
  }
}

void CheckDefinitions(const Definitions& definitions, const Request& request, Report& report) {
  for (const std::string& schema : request.databases) {
    if (!definitions.collations.contains(schema))
      report.Error(fmt::format("the source has no user database {}", QuoteName(schema)));
  }
  CheckCharacterSets(definitions, report);
  for (const Table& table : definitions.tables) {
    const auto warn = [&](std::string_view text) {
      report.Warning(fmt::format("{} {}", table.name.Title(), text));
    };
    if (!table.is_transactional() && table.has_own_rows())
      warn(fmt::format("uses the {} engine, so writes to it wait while it is copied or verified",
                       table.engine == "MYISAM" ? "MyISAM" : table.engine));
    if (!table.has_unique_key && table.has_own_rows())
      warn(
          "has no unique key, so one thread copies it, and replicating its updates and deletions "
          "is slow");
    for (const Column& column : table.columns) {
      if (column.depends_on_reader)
        warn(fmt::format(
            "has the virtual column {}, which depends on the time zone or locale. Sixfold computes "
            "it when a row is written, and in UTC for the copied rows. It is not verified. To keep "
            "its values, make it STORED on the source",
            QuoteName(column.name)));
    }
    if (table.definition.encrypted)
      warn("loses its encryption option. Sixfold encrypts whole clusters instead");
  }
  for (const Program& program : definitions.programs) {
    if (program.unknown_sql_modes.empty()) continue;
    report.Warning(fmt::format("{} loses the SQL modes {}, which Sixfold lacks",
                               program.name.Title(), fmt::join(program.unknown_sql_modes, ", ")));
  }
}

}  // namespace sixfold::migrate
