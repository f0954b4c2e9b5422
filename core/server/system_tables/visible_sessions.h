// The sessions that a session may see in performance_schema: with PROCESS all, else those of its
// user.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "core/server/session/session.h"

namespace sixfold::server {

class VirtualRow;

/// Calls under a lock: no place to send rows. Only what Session has as thread-safe may be used.
void ForEachVisibleSession(Session& session, const std::function<void(Session&)>& visit);

/// What `of` gives for each of them, by connection id.
template <typename Of>
auto OfVisibleSessions(Session& session, Of of) {
  std::map<uint64_t, decltype(of(session))> all;
  ForEachVisibleSession(session,
                        [&](Session& other) { all[other.connection_id().value()] = of(other); });
  return all;
}

/// What rows are summed up by: a column for each part, before the others.
enum class Grouping : uint8_t { kAll, kThread, kAccount, kUser, kHost };

struct SessionGroup {
  uint64_t thread = 0;
  std::string user, host;

  auto operator<=>(const SessionGroup&) const = default;
};
struct GroupTotals {
  uint64_t current_connections = 0, total_connections = 0;
  SumsByEvent sums;
};

/// With the sessions that have gone, but by thread. Those of kAll are of everybody's.
std::map<SessionGroup, GroupTotals> TotalsBy(Grouping grouping, Session& session);
void PutGroup(Grouping grouping, const SessionGroup& group, VirtualRow& row);

}  // namespace sixfold::server
