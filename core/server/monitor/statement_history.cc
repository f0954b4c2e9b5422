#include "core/server/monitor/statement_history.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace sixfold::server {

void AddStats(StatsByEvent* all, const StatsByEvent& more) {
  for (const auto& [event, stats] : more) (*all)[event].Add(stats);
}

void StatementHistory::Add(FinishedStatement* statement) {
  DCHECK(statement->event_id == last_id_ + 1);
  last_id_ = statement->event_id;
  stats_[statement->event].Add(statement->run);
  if (const auto found = prepared_.find(statement->prepared); found != prepared_.end())
    found->second.stats.Add(statement->run);
  std::swap(recent_[last_id_ % kMaxRecent], *statement);
  statement->event_id = 0;
}

std::vector<FinishedStatement> StatementHistory::Recent() const {
  const uint64_t count = std::min<uint64_t>(last_id_ - cleared_id_, kMaxRecent);
  std::vector<FinishedStatement> recent;
  for (uint64_t id = last_id_ - count + 1; id <= last_id_; ++id)
    recent.push_back(recent_[id % kMaxRecent]);
  return recent;
}

}  // namespace sixfold::server
