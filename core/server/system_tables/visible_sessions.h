// Enumerates and groups the sessions that a session can see in performance_schema. A session with
// the PROCESS privilege sees all sessions. Any other session sees only those of its own user.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "core/server/session/session.h"

namespace sixfold::server {

class VirtualRow;

/// Calls `visit` for each logged-in session that `session` can see. A mutex is held during the
/// calls, so `visit` must not send rows. It may use only the thread-safe parts of Session.
void ForEachVisibleSession(Session& session, const std::function<void(Session&)>& visit);

/// Returns the result of `extract` for each visible session, keyed by connection id. The
/// restrictions of ForEachVisibleSession() apply to `extract`.
template <typename Extract>
auto MapVisibleSessions(Session& session, Extract extract) {
  std::map<uint64_t, decltype(extract(session))> all;
  ForEachVisibleSession(
      session, [&](Session& other) { all[other.connection_id().value()] = extract(other); });
  return all;
}

/// The key by which a summary table groups sessions. The key's columns come first in the table.
enum class Grouping : uint8_t { kAll, kThread, kAccount, kUser, kHost };

/// The key of one group. Members that are not part of the Grouping are 0 or empty.
struct SessionGroup {
  uint64_t thread = 0;
  std::string user, host;

  auto operator<=>(const SessionGroup&) const = default;
};
/// The connection counts and statement statistics of one group.
struct GroupTotals {
  uint64_t current_connections = 0, total_connections = 0;
  StatsByEvent stats;
};

/// Returns the totals of the visible sessions for each group. Closed sessions are included, except
/// with kThread. With kAll, all sessions are included, regardless of privileges.
std::map<SessionGroup, GroupTotals> TotalsBy(Grouping grouping, Session& session);
/// Appends the key columns of `group` to `row`. An empty user or host becomes NULL.
void PutGroup(Grouping grouping, const SessionGroup& group, VirtualRow& row);

}  // namespace sixfold::server
