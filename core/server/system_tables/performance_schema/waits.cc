// performance_schema.events_waits_current and the wait summaries. Times are in picoseconds. Without
// the PROCESS privilege, a user sees only that user's own sessions, except in the global summary.
#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <optional>

#include "core/base/clock.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_sessions.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kWaitSchema = "performance_schema";

constexpr Column kWaitSummaryColumns[] = {
    {"EVENT_NAME", Type::kText, 128, false},   {"COUNT_STAR", Type::kUint, 0, false},
    {"SUM_TIMER_WAIT", Type::kUint, 0, false}, {"MIN_TIMER_WAIT", Type::kUint, 0, false},
    {"AVG_TIMER_WAIT", Type::kUint, 0, false}, {"MAX_TIMER_WAIT", Type::kUint, 0, false}};

template <size_t N>
constexpr auto WithSummaryColumns(const Column (&columns)[N]) {
  std::array<Column, N + std::size(kWaitSummaryColumns)> all{};
  std::copy(std::begin(kWaitSummaryColumns), std::end(kWaitSummaryColumns),
            std::copy_n(columns, N, all.begin()));
  return all;
}

constexpr Column kWaitingThread[] = {{"THREAD_ID", Type::kUint, 0, false}};
constexpr Column kWaitingAccount[] = {{"USER", Type::kText, 32}, {"HOST", Type::kText, 255}};
constexpr Column kWaitingUser[] = {{"USER", Type::kText, 32}};
constexpr Column kWaitingHost[] = {{"HOST", Type::kText, 255}};
constexpr auto kThreadWaits = WithSummaryColumns(kWaitingThread);
constexpr auto kAccountWaits = WithSummaryColumns(kWaitingAccount);
constexpr auto kUserWaits = WithSummaryColumns(kWaitingUser);
constexpr auto kHostWaits = WithSummaryColumns(kWaitingHost);
constexpr Column kLatencies[] = {
    {"thd_id", Type::kUint, 0, false},   {"lock_latency", Type::kUint, 0, false},
    {"statement_latency", Type::kUint},  {"trx_latency", Type::kUint},
    {"last_statement", Type::kLongText}, {"last_statement_latency", Type::kUint},
    {"rows_examined", Type::kUint},      {"rows_sent", Type::kUint},
    {"rows_affected", Type::kUint},      {"tmp_tables", Type::kUint},
    {"tmp_disk_tables", Type::kUint},    {"full_scan"}};

/// Converts nanoseconds to picoseconds. The result saturates at the column's maximum, about 213
/// days.
uint64_t PicosOf(uint64_t ns) { return std::min(ns, UINT64_MAX / 1000) * 1000; }

/// Sends one row for each wait event, even if its count is 0. `prefix` appends the columns that
/// precede EVENT_NAME.
template <typename Prefix>
void SendWaits(const WaitsByKind& waits, VirtualRow& row, Prefix prefix) {
  std::map<std::string_view, WaitStats> events;
  for (size_t kind = 1; kind < waits.size(); ++kind)
    events[WaitEvent(static_cast<txn::WaitFor>(kind))].Add(waits[kind]);
  for (const auto& [name, stats] : events) {
    prefix();
    row.Text(name).Uint(stats.count).Uint(PicosOf(stats.total_ns));
    row.Uint(stats.count == 0 ? 0 : PicosOf(stats.min_ns));
    row.Uint(stats.count == 0 ? 0 : PicosOf(stats.total_ns / stats.count));
    row.Uint(PicosOf(stats.max_ns)).Send();
  }
}

void FillAllWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  SendWaits(AllWaits(session.server().monitoring().past_waits(), session.server().connections()),
            row, [] {});
}

void FillThreadWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  std::map<uint64_t, WaitsByKind> threads;
  ForEachVisibleSession(session, [&](const Session& other) {
    threads[other.connection_id().value()] = other.activity().waits().stats();
  });
  for (const auto& [id, waits] : threads) SendWaits(waits, row, [&, id = id] { row.Uint(id); });
}

void FillWaitsBy(bool by_user, bool by_host, Session& session, VirtualRow& row) {
  std::map<PastWaits::Account, WaitsByKind> accounts;
  const auto add = [&](const std::string& user, const std::string& host, const WaitsByKind& waits) {
    AddWaits(&accounts[{by_user ? user : "", by_host ? host : ""}], waits);
  };
  const bool all = session.server().accounts().HasGlobal(session, catalog::Privilege::kProcess);
  MutexLock totals(session.server().connections().totals_mutex());
  session.server().monitoring().past_waits().ForEach(
      [&](const PastWaits::Account& account, const WaitsByKind& waits) {
        if (all || account.first == session.user()) add(account.first, account.second, waits);
      });
  session.server().connections().ForEachSession([&](const Session& other, bool logged_in) {
    const std::string user = other.activity().user();
    if (logged_in && (all || user == session.user()))
      add(user, other.host(), other.activity().waits().stats());
  });
  totals.Unlock();
  for (const auto& [account, waits] : accounts) {
    SendWaits(waits, row, [&, &account = account] {
      if (by_user) row.TextOrNull(account.first);
      if (by_host) row.TextOrNull(account.second);
    });
  }
}

void FillAccountWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  FillWaitsBy(/*by_user=*/true, /*by_host=*/true, session, row);
}
void FillUserWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  FillWaitsBy(/*by_user=*/true, /*by_host=*/false, session, row);
}
void FillHostWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  FillWaitsBy(/*by_user=*/false, /*by_host=*/true, session, row);
}

/// Sends the rows of sys.x$session_latencies: the age of each session's current statement and
/// transaction, or NULL if there is none. For an idle session, the row also has the statistics of
/// its last statement.
void FillLatencies(Session& session, const VirtualHints&, VirtualRow& row) {
  struct Latencies {
    uint64_t lock_ns = 0;
    std::optional<uint64_t> statement_ns, transaction_ns;
    FinishedStatement last;
  };
  std::map<uint64_t, Latencies> all;
  const uint64_t now_ms = session.server().clock().MonotonicMillis();
  const int64_t now_us = session.server().clock().WallMicros();
  ForEachVisibleSession(session, [&](const Session& other) {
    Latencies& latencies = all[other.connection_id().value()];
    latencies.lock_ns = other.activity().waits().statement_lock_ns();
    const ProcessInfo process = other.activity().DescribeActive();
    if (process.has_info)
      latencies.statement_ns = (now_ms - std::min(now_ms, process.since_ms)) * 1'000'000;
    else
      latencies.last = other.activity().DescribeLast();
    if (const int64_t since_us = other.activity().transaction_since_us(); since_us != 0)
      latencies.transaction_ns =
          static_cast<uint64_t>(std::max<int64_t>(now_us - since_us, 0)) * 1000;
  });
  const auto latency = [&row](const std::optional<uint64_t>& ns) {
    ns ? row.Uint(PicosOf(*ns)) : row.Null();
  };
  for (const auto& [id, latencies] : all) {
    row.Uint(id).Uint(PicosOf(latencies.lock_ns));
    latency(latencies.statement_ns);
    latency(latencies.transaction_ns);
    if (latencies.last.text.empty()) {
      row.Nulls(8);
    } else {
      const StatementRun& run = latencies.last.run;
      row.Text(latencies.last.text).Uint(PicosOf(run.elapsed_us * 1000));
      row.Uint(run.work.rows_examined).Uint(run.rows_sent).Uint(run.rows_affected);
      row.Uint(run.work.internal_tables).Uint(run.work.internal_tables_on_disk);
      row.Text(run.work.scanned_whole_index ? "YES" : "NO");
    }
    row.Send();
  }
}

/// Truncates the global summary. As in MySQL, this also resets the summaries by thread, account,
/// user and host.
void TruncateWaitSummaries(Session& session) {
  session.server().monitoring().past_waits().Reset();
  session.server().connections().ForEachConnection(
      [](Connection& connection) { connection.session().activity().waits().Reset(); });
}

constexpr VirtualTableSpec kWaitTables[] = {
    {kWaitSchema, "events_waits_summary_global_by_event_name", kWaitSummaryColumns, FillAllWaits,
     TruncateWaitSummaries},
    {kWaitSchema, "events_waits_summary_by_thread_by_event_name", kThreadWaits, FillThreadWaits},
    {kWaitSchema, "events_waits_summary_by_account_by_event_name", kAccountWaits, FillAccountWaits},
    {kWaitSchema, "events_waits_summary_by_user_by_event_name", kUserWaits, FillUserWaits},
    {kWaitSchema, "events_waits_summary_by_host_by_event_name", kHostWaits, FillHostWaits},
    {"sys", "x$session_latencies", kLatencies, FillLatencies},  // Used by sys.processlist.
};

}  // namespace

std::span<const VirtualTableSpec> WaitInformation() { return kWaitTables; }

void FillCurrentWaits(Session& session, const VirtualHints&, VirtualRow& row) {
  std::map<uint64_t, WaitMeter::Wait> waits;
  ForEachVisibleSession(session, [&](const Session& other) {
    const WaitMeter::Wait wait = other.activity().waits().last();
    if (wait.what != txn::WaitFor::kNothing) waits[other.connection_id().value()] = wait;
  });
  const uint64_t start_ns = session.server().started_ms() * 1'000'000;
  for (const auto& [id, wait] : waits) {
    const uint64_t began_ns = wait.began_ns - start_ns;
    const std::string_view event = WaitEvent(wait.what);
    // The start time serves as the EVENT_ID, because it is unique within a session.
    row.Uint(id).Uint(began_ns);
    wait.in_progress ? row.Null() : row.Uint(began_ns);
    row.Text(event).Null().Uint(PicosOf(began_ns)).Uint(PicosOf(began_ns + wait.duration_ns));
    row.Uint(PicosOf(wait.duration_ns)).Nulls(5).Uint(0).Nulls(2);
    row.Text(event.starts_with("wait/lock") ? "metadata lock"
             : event.starts_with("wait/io") ? "sync"
                                            : "timed_wait");
    row.Nulls(2).Send();
  }
}

}  // namespace sixfold::server
