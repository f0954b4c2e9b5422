// Executes SHOW PROFILES and SHOW PROFILE from the profiles that the session has recorded
// (monitor/statement_profiles.h).
#include <algorithm>

#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {
namespace {

/// The columns of each profile type, in display order. MEMORY has no columns.
constexpr std::pair<std::string_view, std::string_view> kProfileColumns[] = {
    {"cpu",
     "CAST(CPU_USER AS DECIMAL(9, 6)) AS CPU_user, "
     "CAST(CPU_SYSTEM AS DECIMAL(9, 6)) AS CPU_system"},
    {"context switches",
     "CONTEXT_VOLUNTARY AS Context_voluntary, CONTEXT_INVOLUNTARY AS Context_involuntary"},
    {"block io", "BLOCK_OPS_IN AS Block_ops_in, BLOCK_OPS_OUT AS Block_ops_out"},
    {"ipc", "MESSAGES_SENT AS Messages_sent, MESSAGES_RECEIVED AS Messages_received"},
    {"page faults",
     "PAGE_FAULTS_MAJOR AS Page_faults_major, PAGE_FAULTS_MINOR AS Page_faults_minor"},
    {"swaps", "SWAPS AS Swaps"},
    {"source",
     "SOURCE_FUNCTION AS Source_function, SOURCE_FILE AS Source_file, SOURCE_LINE AS Source_line"},
};

std::string LimitClause(StatementContext& context, const sql::Limit& limit) {
  const auto number = [&](const sql::Expression* written, uint64_t otherwise) {
    if (written == nullptr) return otherwise;
    return EvaluateConstant(context.runner, *written, context.text).AsUint();
  };
  return fmt::format("LIMIT {}, {}", number(limit.offset, 0), number(limit.count, INT64_MAX));
}

}  // namespace

exec::StatementResult ShowProfiles(StatementContext& context) {
  context.session.profiles().Cancel();
  ResultRows rows(
      context.sink,
      {{"Query_ID", 11, ResultType::kInt}, {"Duration", 9, ResultType::kSeconds}, {"Query", 300}});
  for (const StatementProfiles::Profile& profile : context.session.profiles().all()) {
    uint64_t took_ns = 0;
    for (const StatementProfiles::Stage& stage : profile.stages) took_ns += stage.duration_ns;
    rows.Add({profile.id, took_ns, profile.text});
  }
  return rows.Finish();
}

exec::StatementResult ShowProfile(StatementContext& context, const sql::ShowStatement& show) {
  StatementProfiles& profiles = context.session.profiles();
  profiles.Cancel();
  const auto requested = [&show](std::string_view type) {
    return std::ranges::contains(show.profile_types, type);
  };
  std::string columns = "STATE AS Status, CAST(DURATION AS DECIMAL(9, 6)) AS Duration";
  for (const auto& [type, more] : kProfileColumns) {
    if (requested(type) || requested("all")) columns.append(", ").append(more);
  }
  const uint64_t last_id = profiles.all().empty() ? 0 : profiles.all().back().id;
  return context.runner.RunInternal(
      fmt::format("SELECT {} FROM information_schema.PROFILING WHERE QUERY_ID = {} ORDER BY SEQ {}",
                  columns, show.query_id != 0 ? show.query_id : last_id,
                  LimitClause(context, show.limit)),
      context.sink);
}

}  // namespace sixfold::server
