#include "core/postgres/postmaster/admin_statements.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/postgres/postmaster/settings.h"

namespace sixfold::postgres {
namespace {

/// The line breaks of json_agg() must go, because a reply is one line. The name of a role or a
/// database has the encoding of the database in which it was created, so it may be invalid.
StatusOr<std::string> AsReply(const StatusOr<std::string>& json) {
  RETURN_IF_ERROR(json.status());
  const std::string valid = ParseJsonText(FormatJsonLossy(nlohmann::json(*json)));
  const auto reply = TryParseJsonText<nlohmann::ordered_json>(valid);
  if (reply.is_discarded()) return Internal("PostgreSQL has returned invalid JSON");
  return FormatJson(reply);
}

/// They read a file that the instance keeps current. pg_dump ignores them, as it does all objects
/// of pg_catalog. Unless pg_temp is listed last, a caller's temporary types take precedence.
Status CreateAuroraFunctions(AdminSession& session) {
  const std::string body = fmt::format(
      "LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ "
      "WITH file AS (SELECT pg_read_file('{}{}')::json AS json)",
      kConfigDirectory, kInstancesFile);
  constexpr char kColumns[] =
      "server_id text, session_id text, durable_lsn bigint, highest_lsn_rcvd bigint, "
      "current_read_lsn bigint, cur_replay_latency_in_usec bigint, active_txns integer, "
      "is_current boolean, last_transport_error integer, last_error_timestamp timestamptz, "
      "last_update_timestamp timestamptz, feedback_xmin xid, feedback_epoch integer, "
      "replica_lag_in_msec real, log_stream_speed_in_kib_per_second real, "
      "log_buffer_sequence_number bigint, oldest_read_view_trx_id bigint, "
      "oldest_read_view_lsn bigint, pending_read_ios bigint, read_ios bigint, iops integer, cpu "
      "real";
  RETURN_IF_ERROR(
      session
          .Execute(fmt::format(
              "CREATE FUNCTION pg_catalog.aurora_replica_status() RETURNS TABLE ({0}) {1} "
              "SELECT each.* FROM file, json_to_recordset(json -> 'instances') each ({0}) $$",
              kColumns, body))
          .status());
  return session
      .Execute(
          fmt::format("CREATE FUNCTION pg_catalog.aurora_db_instance_identifier() RETURNS text {} "
                      "SELECT json ->> 'self' FROM file $$",
                      body))
      .status();
}

Status PrepareTemplate(const ClientChannel& channel, const std::string& directory) {
  ASSIGN_OR_RETURN(AdminSession session,
                   AdminSession::Open(channel, directory, {.database = "template1"}));
  return CreateAuroraFunctions(session);
}

}  // namespace

Status InitializeDatabases(const ClientChannel& channel, const std::string& directory,
                           const ClusterConfig& cluster) {
  RETURN_IF_ERROR(PrepareTemplate(channel, directory));
  ASSIGN_OR_RETURN(AdminSession session,
                   AdminSession::Open(channel, directory, {.database = "postgres"}));
  RETURN_IF_ERROR(CreateAuroraFunctions(session));
  const std::string& user = cluster.master_user;
  RETURN_IF_ERROR(ResetMasterPassword(session, user, cluster.master_password).status());
  RETURN_IF_ERROR(session.ExecuteFormatted("ALTER DATABASE postgres OWNER TO %I", user));
  if (cluster.database_name.empty() || cluster.database_name == "postgres") return OkStatus();
  return session.ExecuteFormatted("CREATE DATABASE %I OWNER %I", cluster.database_name, user);
}

StatusOr<std::string> ResetMasterPassword(AdminSession& session, const std::string& user,
                                          const std::string& password) {
  if (password.empty() || password.find('\0') != password.npos)
    return InvalidArgument("the password must not be empty or contain a NUL character");
  ASSIGN_OR_RETURN(const std::string verifier, session.HashPassword(password));
  ASSIGN_OR_RETURN(const std::string verb,
                   session.Execute("SELECT 'ALTER' FROM pg_roles WHERE rolname = $1", {user}));
  RETURN_IF_ERROR(session.ExecuteFormatted(
      (verb.empty() ? "CREATE" : verb) +
          " ROLE %I SUPERUSER CREATEDB CREATEROLE REPLICATION BYPASSRLS LOGIN CONNECTION LIMIT -1 "
          "VALID UNTIL 'infinity' PASSWORD %L",
      user, verifier));
  // These settings of a role can prevent its login.
  for (const char* setting : {"session_preload_libraries", "local_preload_libraries"})
    RETURN_IF_ERROR(session.ExecuteFormatted("ALTER ROLE %I RESET %I", user, setting));
  return FormatJsonLossy(
      nlohmann::ordered_json{{"ok", true}, {"account", user}, {"notes", nlohmann::json::array()}});
}

StatusOr<std::string> ListSessions(AdminSession& session, uint64_t after) {
  return AsReply(session.Execute(R"(
      WITH page AS (
        SELECT pid AS id, coalesce(usename, '') AS "user",
               coalesce(host(client_addr) || ':' || client_port, 'localhost') AS host,
               datname AS database, state AS command,
               greatest(0, extract(epoch FROM now() - state_change))::bigint AS time_s,
               coalesce(wait_event_type || ':' || wait_event, '') AS state,
               abs(extract(epoch FROM now() - xact_start))::bigint AS transaction_s,
               (SELECT json_build_object(
                    'session', l.pid, 'lock', locktype,
                    'time_s', greatest(0, extract(epoch FROM now() - waitstart))::bigint,
                    'blocked_by', pg_blocking_pids(l.pid))
                FROM pg_locks l WHERE wait_event_type = 'Lock' AND l.pid = a.pid AND NOT granted
                LIMIT 1) AS lock_wait,
               CASE WHEN state = 'idle' THEN ''
                    ELSE regexp_replace(left(readable, 500), '(password).*', '\1 <secret>', 'i')
               END AS statement
        FROM pg_stat_activity a,
             LATERAL (SELECT CASE WHEN (SELECT pg_encoding_to_char(encoding) = 'UTF8'
                                        FROM pg_database WHERE oid = datid) THEN query
                                  ELSE encode(textsend(query), 'escape') END AS readable) q
        WHERE backend_type = 'client backend' AND pid > $1::numeric
              AND usename IS DISTINCT FROM user
        ORDER BY pid LIMIT 200)
      SELECT json_build_object('ok', true, 'sessions', coalesce(json_agg(page), '[]'),
                               'more', count(*) = 200)
      FROM page)",
                                 {std::to_string(after)}));
}

StatusOr<std::string> KillSession(AdminSession& session, uint64_t id, bool query_only) {
  ASSIGN_OR_RETURN(const std::string signaled,
                   session.Execute(fmt::format(
                       "SELECT {}(pid) FROM pg_stat_activity WHERE pid = {} AND "
                       "backend_type = 'client backend' AND usename IS DISTINCT FROM user",
                       query_only ? "pg_cancel_backend" : "pg_terminate_backend", id)));
  if (signaled != "t")
    return NotFound("there is no session {}; `sixfoldctl session list` lists them", id);
  return FormatJson(
      nlohmann::ordered_json{{"ok", true}, {"session", id}, {"query_only", query_only}});
}

StatusOr<bool> HasOpenTransactions(AdminSession& session) {
  ASSIGN_OR_RETURN(
      const std::string count,
      session.Execute("SELECT count(xact_start) FROM pg_stat_activity WHERE "
                      "backend_type = 'client backend' AND usename IS DISTINCT FROM user"));
  return count != "0";
}

StatusOr<std::string> ReadCounters(AdminSession& session) {
  return session.Execute(R"(
      SELECT json_build_object(
          'commits', commits, 'deadlocks', deadlocks, 'aborted_clients', aborted_clients,
          'active_transactions', active, 'blocked_transactions', blocked,
          'shared_memory_bytes', pg_size_bytes(current_setting('shared_memory_size')),
          'used_transaction_ids', (SELECT max(age(datfrozenxid)) FROM pg_database))
      FROM (SELECT sum(xact_commit) commits, sum(deadlocks) deadlocks,
                   sum(sessions_abandoned) aborted_clients FROM pg_stat_database) totals,
           (SELECT count(xact_start) active, count(*) FILTER (WHERE wait_event_type = 'Lock') blocked
            FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND usename IS DISTINCT FROM user) sessions
      )");
}

StatusOr<std::string> ListSettings(AdminSession& session, const TextMap& sources,
                                   const std::vector<std::string>& pending) {
  // Where this session overrides a setting, the configuration files show what other sessions get.
  return AsReply(session.Execute(
      R"(
      WITH files AS MATERIALIZED (
          SELECT DISTINCT ON (1) lower(name) AS key, setting AS file_value, sourcefile AS file
          FROM pg_file_settings ORDER BY 1, seqno DESC)
      SELECT json_build_object('ok', true, 'parameters', json_agg(json_build_object(
          'name', lower(name),
          'value', CASE WHEN is_own THEN coalesce(file_value, boot_val) ELSE current_setting(name) END,
          'source', CASE WHEN CASE WHEN is_own THEN file ELSE sourcefile END
                              LIKE '%/postgresql.auto.conf' THEN 'alter system'
                         ELSE coalesce($1::jsonb ->> lower(name), 'default') END,
          'dynamic', context NOT IN ('postmaster', 'internal'),
          'pending', pending_restart OR $2::jsonb ? lower(name),
          'allowed', coalesce(min_val || '-' || max_val, array_to_string(enumvals, ','), ''),
          'has_effect', true) ORDER BY lower(name)))
      FROM pg_settings LEFT JOIN files ON key = lower(name),
           LATERAL (SELECT source IN ('client', 'session') AS is_own) own)",
      {FormatJsonLossy(nlohmann::json(sources)), FormatJsonLossy(nlohmann::json(pending))}));
}

}  // namespace sixfold::postgres
