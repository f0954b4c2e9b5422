#include "core/server/system_tables/visible_sessions.h"

#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

bool HasUser(Grouping by) { return by == Grouping::kAccount || by == Grouping::kUser; }
bool HasHost(Grouping by) { return by == Grouping::kAccount || by == Grouping::kHost; }

bool CanSeeAllSessions(Session& session) {
  return session.server().accounts().HasGlobal(session, catalog::Privilege::kProcess);
}

void ForEachSession(Session& session, bool all, const std::function<void(Session&)>& visit) {
  session.server().connections().ForEachSession([&](Session& other, bool logged_in) {
    if (logged_in && (all || other.activity().Describe().user == session.user())) visit(other);
  });
}

}  // namespace

void ForEachVisibleSession(Session& session, const std::function<void(Session&)>& visit) {
  ForEachSession(session, CanSeeAllSessions(session), visit);
}

std::map<SessionGroup, GroupTotals> TotalsBy(Grouping grouping, Session& session) {
  std::map<SessionGroup, GroupTotals> groups;
  const auto group_of = [&](uint64_t thread, const std::string& user, const std::string& host) {
    return &groups[{grouping == Grouping::kThread ? thread : 0, HasUser(grouping) ? user : "",
                    HasHost(grouping) ? host : ""}];
  };
  const bool all = grouping == Grouping::kAll || CanSeeAllSessions(session);
  MutexLock lock(session.server().connections().totals_mutex());
  for (const auto& [account, past] : session.server().monitoring().past_statements().accounts()) {
    if (grouping == Grouping::kThread || (!all && account.first != session.user())) continue;
    GroupTotals* totals = group_of(0, account.first, account.second);
    totals->total_connections += past.connections;
    AddStats(&totals->stats, past.stats);
  }
  ForEachSession(session, all, [&](Session& other) {
    GroupTotals* totals =
        group_of(other.connection_id().value(), other.activity().Describe().user, other.host());
    ++totals->current_connections;
    ++totals->total_connections;
    other.activity().WithHistory(
        [&](StatementHistory& history) { AddStats(&totals->stats, history.stats()); });
  });
  return groups;
}

void PutGroup(Grouping grouping, const SessionGroup& group, VirtualRow& row) {
  if (grouping == Grouping::kThread) row.Uint(group.thread);
  if (HasUser(grouping)) row.TextOrNull(group.user);
  if (HasHost(grouping)) row.TextOrNull(group.host);
}

}  // namespace sixfold::server
