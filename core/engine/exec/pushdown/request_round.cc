#include "core/engine/exec/pushdown/request_round.h"

#include <algorithm>
#include <atomic>
#include <latch>

#include "core/base/blocking.h"
#include "core/base/work_monitor.h"
#include "core/engine/plan/parallel_workers.h"
#include "core/engine/plan/services/read_servers.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::exec::pushdown {
namespace {

/// Returns true if every key is greater than the one before it and lies inside `range`. Otherwise
/// the scan would repeat rows or never end.
bool DivideRange(const std::vector<std::string>& keys, const txn::KeySlice& range) {
  return keys.empty() || (keys.front() > range.begin && keys.back() < range.end &&
                          std::ranges::adjacent_find(keys, std::greater_equal()) == keys.end());
}

/// The state that the threads share. A thread that starts late may be its last owner.
struct RequestRound {
  StatusOr<ScanReply> Send(const txn::KeySlice& range) const {
    ASSIGN_OR_RETURN(plan::PartialEvaluation evaluation,
                     servers.Evaluate(lsn, range.begin, range.end, request));
    ASSIGN_OR_RETURN(ScanReply reply, DecodeReply(evaluation.result));
    if (!evaluation.resume_key.empty())
      reply.resume_keys.push_back(std::move(evaluation.resume_key));
    if (!DivideRange(reply.resume_keys, range)) return Corrupt("a resume key is out of range");
    return reply;
  }

  bool has_unclaimed() const { return next < ranges.size(); }

  void SendNext() {
    // The session's thread must not leave a request that it has claimed unanswered.
    const UninterruptibleScope uninterruptible;
    const size_t claimed = next++;
    if (claimed >= ranges.size()) return;
    replies[claimed] = Send(ranges[claimed]);
    unanswered.count_down();
  }

  plan::ReadServers& servers;
  const Lsn lsn;
  const std::vector<txn::KeySlice> ranges;
  const std::string request;
  std::vector<StatusOr<ScanReply>> replies{ranges.size()};
  std::atomic<size_t> next = 0;
  std::latch unanswered{std::ssize(ranges)};
};

}  // namespace

std::vector<StatusOr<ScanReply>> SendRound(SessionContext& session, Lsn lsn,
                                           std::vector<txn::KeySlice> ranges, std::string request,
                                           uint32_t threads) {
  const std::shared_ptr<RequestRound> round(
      new RequestRound{*session.read_servers(), lsn, std::move(ranges), std::move(request)});
  const auto help = [round] {
    while (round->has_unclaimed()) round->SendNext();
  };
  const BlockingScope blocking;
  for (uint32_t working = 1; round->has_unclaimed(); round->SendNext()) {
    // A thread may become available at any time, in particular one of the previous round.
    while (working < std::min<size_t>(threads, round->ranges.size()) &&
           round->next + 1 < round->ranges.size() && session.parallel_workers()->TryStart(help))
      ++working;
  }
  round->unanswered.wait();
  return std::move(round->replies);
}

}  // namespace sixfold::exec::pushdown
