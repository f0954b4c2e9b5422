#include "core/postgres/postmaster/admin_statements.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::postgres {
namespace {

/// The line breaks of json_agg() must go, because a reply is one line.
StatusOr<std::string> AsReply(const StatusOr<std::string>& json) {
  RETURN_IF_ERROR(json.status());
  return FormatJsonLossy(TryParseJsonText<nlohmann::ordered_json>(*json));
}

}  // namespace

Status CreateMasterUser(AdminSession& session, const ClusterConfig& cluster) {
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
        SELECT pid AS id, usename AS "user",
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
                    ELSE regexp_replace(left(query, 500), '(password).*', '\1 <secret>', 'i')
               END AS statement
        FROM pg_stat_activity a
        WHERE backend_type = 'client backend' AND pid > $1::numeric AND pid <> pg_backend_pid()
        ORDER BY pid LIMIT 200)
      SELECT json_build_object('ok', true, 'sessions', coalesce(json_agg(page), '[]'),
                               'more', count(*) = 200)
      FROM page)",
                                 {std::to_string(after)}));
}

StatusOr<std::string> KillSession(AdminSession& session, uint64_t id, bool query_only) {
  ASSIGN_OR_RETURN(
      const std::string signaled,
      session.Execute(fmt::format("SELECT {}(pid) FROM pg_stat_activity WHERE pid = {} AND "
                                  "backend_type = 'client backend' AND pid <> pg_backend_pid()",
                                  query_only ? "pg_cancel_backend" : "pg_terminate_backend", id)));
  if (signaled != "t")
    return NotFound("there is no session {}; `sixfoldctl session list` lists them", id);
  return FormatJson(
      nlohmann::ordered_json{{"ok", true}, {"session", id}, {"query_only", query_only}});
}

StatusOr<bool> HasOpenTransactions(AdminSession& session) {
  ASSIGN_OR_RETURN(const std::string count,
                   session.Execute("SELECT count(xact_start) FROM pg_stat_activity WHERE "
                                   "backend_type = 'client backend' AND pid <> pg_backend_pid()"));
  return count != "0";
}

StatusOr<std::string> ListSettings(AdminSession& session, const TextMap& sources,
                                   const std::vector<std::string>& pending) {
  return AsReply(session.Execute(
      R"(
      SELECT json_build_object('ok', true, 'parameters', json_agg(json_build_object(
          'name', lower(name),
          'value', CASE WHEN source = 'session' THEN reset_val ELSE current_setting(name) END,
          'source', coalesce($1::jsonb ->> lower(name), CASE
              WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'alter system' ELSE 'default' END),
          'dynamic', false, 'pending', pending_restart OR $2::jsonb ? lower(name),
          'allowed', coalesce(min_val || '-' || max_val, array_to_string(enumvals, ','), ''),
          'has_effect', true) ORDER BY lower(name)))
      FROM pg_settings)",
      {FormatJsonLossy(nlohmann::json(sources)), FormatJsonLossy(nlohmann::json(pending))}));
}

}  // namespace sixfold::postgres
