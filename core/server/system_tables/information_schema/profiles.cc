// information_schema.PROFILING and OPTIMIZER_TRACE, which describe the session's own statements.
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/table_text.h"

namespace sixfold::server {
namespace {

void FillProfiling(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto seconds = [&row](auto us) { row.Double(static_cast<double>(us) / 1e6); };
  for (const StatementProfiles::Profile& profile : session.profiles().all()) {
    int64_t sequence = 1;  // In MySQL, SEQ starts at 2.
    for (const StatementProfiles::Stage& stage : profile.stages) {
      row.Int(static_cast<int64_t>(profile.id)).Int(++sequence).Text(stage.state);
      seconds((stage.duration_ns + 500) / 1000);
      seconds(stage.usage.user_us);
      seconds(stage.usage.system_us);
      for (const int64_t count : stage.usage.counts) row.Int(count);
      row.Nulls(3).Send();
    }
  }
}

void FillOptimizerTrace(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const OptimizerTraces::Trace& trace : session.traces().Read()) {
    row.Text(trace.query).Text(trace.json).Int(static_cast<int64_t>(trace.missing_bytes));
    row.Int(trace.hidden ? 1 : 0).Send();
  }
}

constexpr TableText kProfileTables[] = {
    {"PROFILING",
     "QUERY_ID:I SEQ:I STATE:T DURATION:S CPU_USER:s CPU_SYSTEM:s CONTEXT_VOLUNTARY:i "
     "CONTEXT_INVOLUNTARY:i BLOCK_OPS_IN:i BLOCK_OPS_OUT:i MESSAGES_SENT:i MESSAGES_RECEIVED:i "
     "PAGE_FAULTS_MAJOR:i PAGE_FAULTS_MINOR:i SWAPS:i SOURCE_FUNCTION:t SOURCE_FILE:t "
     "SOURCE_LINE:i",
     FillProfiling},
    {"OPTIMIZER_TRACE",
     "QUERY:L TRACE:L MISSING_BYTES_BEYOND_MAX_MEM_SIZE:I INSUFFICIENT_PRIVILEGES:I",
     FillOptimizerTrace},
};

}  // namespace

std::span<const VirtualTableSpec> ProfileInformation() {
  static const TextTables kTables(kInformationSchema, kProfileTables);
  return kTables.specs();
}

}  // namespace sixfold::server
