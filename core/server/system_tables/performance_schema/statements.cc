// performance_schema.events_statements_summary_by_digest. Times are in picoseconds.
#include "core/engine/sql/digest_text.h"
#include "core/server/monitor/statement_digests.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/performance_schema/statement_stats_columns.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr Column kDigests[] = {{"SCHEMA_NAME"},
                               {"DIGEST"},
                               {"DIGEST_TEXT", Type::kLongText},
                               {"COUNT_STAR", Type::kUint, 0, false},
                               {"SUM_TIMER_WAIT", Type::kUint, 0, false},
                               {"MIN_TIMER_WAIT", Type::kUint, 0, false},
                               {"AVG_TIMER_WAIT", Type::kUint, 0, false},
                               {"MAX_TIMER_WAIT", Type::kUint, 0, false},
                               {"SUM_LOCK_TIME", Type::kUint, 0, false},
                               {"SUM_ERRORS", Type::kUint, 0, false},
                               {"SUM_WARNINGS", Type::kUint, 0, false},
                               {"SUM_ROWS_AFFECTED", Type::kUint, 0, false},
                               {"SUM_ROWS_SENT", Type::kUint, 0, false},
                               {"SUM_ROWS_EXAMINED", Type::kUint, 0, false},
                               {"SUM_CREATED_TMP_DISK_TABLES", Type::kUint, 0, false},
                               {"SUM_CREATED_TMP_TABLES", Type::kUint, 0, false},
                               {"SUM_SELECT_FULL_JOIN", Type::kUint, 0, false},
                               {"SUM_SELECT_FULL_RANGE_JOIN", Type::kUint, 0, false},
                               {"SUM_SELECT_RANGE", Type::kUint, 0, false},
                               {"SUM_SELECT_RANGE_CHECK", Type::kUint, 0, false},
                               {"SUM_SELECT_SCAN", Type::kUint, 0, false},
                               {"SUM_SORT_MERGE_PASSES", Type::kUint, 0, false},
                               {"SUM_SORT_RANGE", Type::kUint, 0, false},
                               {"SUM_SORT_ROWS", Type::kUint, 0, false},
                               {"SUM_SORT_SCAN", Type::kUint, 0, false},
                               {"SUM_NO_INDEX_USED", Type::kUint, 0, false},
                               {"SUM_NO_GOOD_INDEX_USED", Type::kUint, 0, false},
                               {"SUM_CPU_TIME", Type::kUint, 0, false},
                               {"MAX_CONTROLLED_MEMORY", Type::kUint, 0, false},
                               {"MAX_TOTAL_MEMORY", Type::kUint, 0, false},
                               {"COUNT_SECONDARY", Type::kUint, 0, false},
                               {"FIRST_SEEN", Type::kDatetime6},
                               {"LAST_SEEN", Type::kDatetime6},
                               {"QUANTILE_95", Type::kUint, 0, false},
                               {"QUANTILE_99", Type::kUint, 0, false},
                               {"QUANTILE_999", Type::kUint, 0, false},
                               {"QUERY_SAMPLE_TEXT", Type::kLongText},
                               {"QUERY_SAMPLE_SEEN", Type::kDatetime6},
                               {"QUERY_SAMPLE_TIMER_WAIT", Type::kUint}};

void FillDigests(Session& session, const VirtualHints&, VirtualRow& row) {
  session.server().monitoring().statement_digests().ForEach([&](const StatementDigest& digest) {
    const StatementDigest::Stats stats = digest.stats();
    if (stats.runs == 0) return;
    const auto picos = [&row](uint64_t us) { row.Uint(us * kPicosPerMicro); };
    const auto time = [&](int64_t us) { row.Datetime(LocalDatetimeOfMicros(session, us)); };
    row.TextOrNull(digest.schema());
    digest.text().empty() ? row.Nulls(2)
                          : row.Text(sql::DigestOf(digest.text())).Text(digest.text());
    PutStats(stats, row);
    time(stats.first_us);
    time(stats.last_us);
    for (const double share : {0.95, 0.99, 0.999}) picos(stats.Quantile(share));
    row.TextOrNull(digest.sample());
    time(stats.first_us);
    row.Uint(0).Send();
  });
}

void TruncateDigests(Session& session) {
  session.server().monitoring().statement_digests().Reset();
}

constexpr VirtualTableSpec kStatementTables[] = {
    {"performance_schema", "events_statements_summary_by_digest", kDigests, FillDigests,
     TruncateDigests},
};

}  // namespace

std::span<const VirtualTableSpec> StatementInformation() { return kStatementTables; }

}  // namespace sixfold::server
