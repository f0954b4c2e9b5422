#include "storage/stream/log_reader.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {
namespace {

constexpr size_t kMaxLaggingReplies = 3;

StatusOr<LogReply> DecodeFetchedLog(std::string_view body) {
  ASSIGN_OR_RETURN(FetchReply reply, FetchReply::Decode(body));
  return LogReply{.result = reply.result,
                  .batches = std::move(reply.batches),
                  .vdl = reply.vdl,
                  .log_start = reply.log_start};
}

StatusOr<LogReply> DecodeFollowedLog(std::string_view body) {
  ASSIGN_OR_RETURN(FollowLogReply reply, FollowLogReply::Decode(body));
  return LogReply{.result = reply.result,
                  .batches = std::move(reply.batches),
                  .vdl = reply.vdl,
                  .epoch = reply.epoch,
                  .has_writer = reply.has_writer};
}

}  // namespace

LogReader::LogReader(PeerLinks& links, const Clock& clock, LogReaderOptions options)
    : links_(links),
      clock_(clock),
      options_(std::move(options)),
      current_(options_.first_daemon),
      avoid_until_ms_(links.peers().size()) {
  CHECK_GT(options_.timeout_ms, 0u);
  links_.AddClient(*this);
}

void LogReader::Read(Lsn from, Done done, uint64_t max_bytes) {
  CHECK(!options_.follows || !busy());  // A daemon keeps one waiting request for each connection.
  if (options_.return_after_ms != 0 && clock_.MonotonicMillis() >= return_at_ms_)
    Prefer(options_.first_daemon);
  Request request{from, max_bytes, std::move(done), DaemonsInOrder()};
  if (ChooseDaemon(request)) return Send(std::move(request));
  requests_.emplace(links_.NewTag(), std::move(request));  // The next tick fails it.
}

std::deque<size_t> LogReader::DaemonsInOrder() const {
  const uint64_t now_ms = clock_.MonotonicMillis();
  std::deque<size_t> daemons(links_.peers().size());
  for (size_t i = 0; i < daemons.size(); ++i) daemons[i] = (current_ + i) % daemons.size();
  std::stable_partition(daemons.begin(), daemons.end(),
                        [&](size_t daemon) { return now_ms >= avoid_until_ms_[daemon]; });
  return daemons;
}

bool LogReader::ChooseDaemon(Request& request) {
  while (!request.untried.empty()) {
    const size_t daemon = request.untried.front();
    request.untried.pop_front();
    PeerLinks::Peer& peer = *links_.peers()[daemon];
    if (!peer.greeted || (options_.is_usable && !options_.is_usable(peer))) continue;
    request.peer = &peer;
    request.daemon = daemon;
    return true;
  }
  return false;
}

void LogReader::Send(Request request) {
  if (options_.before_request) options_.before_request(request.daemon);
  const uint64_t tag = links_.NewTag();
  request.deadline_ms = clock_.MonotonicMillis() +
                        (options_.timeout_ms << std::min(timeouts_, options_.timeout_doublings));
  if (options_.follows) {
    PeerLinks::SendRequest(*request.peer, MessageType::kFollowLog, FollowLog{tag, request.from});
  } else {
    PeerLinks::SendRequest(*request.peer, MessageType::kFetch,
                           Fetch{.tag = tag, .from = request.from, .max_bytes = request.max_bytes});
  }
  requests_.emplace(tag, std::move(request));
}

bool LogReader::OnReply(PeerLinks::Peer& peer, MessageType, uint64_t tag, std::string_view body) {
  const auto found = requests_.find(tag);
  if (found == requests_.end() || found->second.peer != &peer) return false;
  Request request = std::move(requests_.extract(found).mapped());
  timeouts_ = 0;
  StatusOr<LogReply> decoded = options_.follows ? DecodeFollowedLog(body) : DecodeFetchedLog(body);
  if (!decoded.ok())
    log::Warning("discarded log from {}: {}", peer.address, ToString(decoded.status()));
  LogReply reply = decoded.ok() ? std::move(*decoded) : LogReply();
  reply.answered = decoded.ok();
  reply.daemon = request.daemon;
  StayOrLeave(reply, request.from);
  RetryOrFinish(std::move(request), std::move(reply));
  return true;
}

void LogReader::StayOrLeave(const LogReply& reply, Lsn from) {
  const bool empty = reply.batches.empty();
  lagging_replies_ = empty && reply.vdl > from ? lagging_replies_ + 1 : 0;
  const bool stale = (empty && !reply.has_writer) || lagging_replies_ >= kMaxLaggingReplies;
  if (reply.result != FetchResult::kOk || stale) return Leave(reply.daemon);
  Prefer(reply.daemon);
}

void LogReader::Leave(size_t daemon) {
  current_ = daemon + 1;
  lagging_replies_ = 0;
  return_at_ms_ = clock_.MonotonicMillis() + options_.return_after_ms;
}

void LogReader::RetryOrFinish(Request request, LogReply reply) {
  if (reply.result == FetchResult::kRecycled) ++request.recycled;
  if (reply.result != FetchResult::kOk && options_.tries_all && ChooseDaemon(request))
    return Send(std::move(request));
  reply.recycled = request.recycled;
  request.done(std::move(reply));
}

void LogReader::OnDisconnect(PeerLinks::Peer& peer) {
  for (auto& [tag, request] : requests_) {
    if (request.peer == &peer) request.deadline_ms = 0;
  }
}

void LogReader::Tick() {
  std::vector<uint64_t> expired;  // The callbacks may start and cancel reads.
  for (const auto& [tag, request] : requests_) {
    if (clock_.MonotonicMillis() >= request.deadline_ms) expired.push_back(tag);
  }
  for (const uint64_t tag : expired) {
    if (auto request = requests_.extract(tag)) Expire(std::move(request.mapped()));
  }
}

void LogReader::Expire(Request request) {
  if (request.peer == nullptr) return request.done(LogReply());
  avoid_until_ms_[request.daemon] = clock_.MonotonicMillis() + options_.avoid_ms;
  if (request.deadline_ms == 0) {
    Prefer(request.daemon + 1);  // A lost connection does not show that the daemon is slow.
  } else {
    ++timeouts_;
    Leave(request.daemon);
  }
  RetryOrFinish(std::move(request), LogReply());
}

}  // namespace sixfold::storage
