#include "storage/remote/client/server_link.h"

#include <algorithm>

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kUnresponsiveAfterNs = 300'000'000;
// It allows for the intervals of the writer's heartbeats and of the renewals.
constexpr uint64_t kStaleHeartbeatNs = 300'000'000;
constexpr uint64_t kAvoidAfterErrorNs = 1'000'000'000;
constexpr uint64_t kQuickRoundTripNs = 120'000;

Status DecodeError(std::string_view body) {
  ASSIGN_OR_RETURN(const ErrorReply error, DecodeMessage<ErrorReply>(body));
  const bool known = error.code > StatusCode::kOk && error.code <= StatusCode::kUnauthenticated;
  return Status(known ? error.code : StatusCode::kUnknown, error.message);
}

}  // namespace

uint64_t HeartbeatTime(const ServerProgress& progress, uint64_t sampled_ns) {
  if (progress.heartbeat_age_us >= sampled_ns / 1000) return 0;
  return sampled_ns - progress.heartbeat_age_us * 1000;
}

Status ServerLink::Unreachable(const Status& cause) {
  failed_ = true;
  return Unavailable("no reply from read server {}: {}", address_.name, MessageOf(cause));
}

StatusOr<ServerReply> ServerLink::Exchange(RequestType type, std::string_view request,
                                           KeepWaiting keep_waiting) {
  ServerReply reply;
  const StatusOr<ReplyType> reply_type = channel_->Call(type, request, &reply.body, keep_waiting);
  if (!reply_type.ok()) return Unreachable(reply_type.status());
  switch (*reply_type) {
    case ReplyType::kResult:
      return reply;
    case ReplyType::kError:
      return DecodeError(reply.body);
    case ReplyType::kRedirect: {
      ASSIGN_OR_RETURN(reply.redirect, DecodeMessage<KeyLocation>(reply.body));
      return reply;
    }
  }
  return Unreachable(Corrupt("its message has an unknown type"));
}

StatusOr<ServerReply> ServerLink::Call(RequestType type, std::string_view request,
                                       KeepWaiting keep_waiting) {
  const uint64_t sent_ns = clock_.MonotonicNanos();
  StatusOr<ServerReply> reply = Exchange(type, request, keep_waiting);
  const uint64_t now_ns = clock_.MonotonicNanos();
  if (absl::IsUnavailable(reply.status()) || absl::IsDataLoss(reply.status())) {
    avoid_until_ns_ = now_ns + kAvoidAfterErrorNs;
  } else if (type == RequestType::kScan) {
    const uint64_t usual_ns = round_trip_ns_.load(std::memory_order_relaxed);
    round_trip_ns_.store(std::min(now_ns - sent_ns, usual_ns + usual_ns / 8 + 1000),
                         std::memory_order_relaxed);
  }
  return reply;
}

StatusOr<LeaseReply> ServerLink::RenewLease(std::string_view request, Lsn highest_applied,
                                            KeepWaiting keep_waiting) {
  const uint64_t sent_ns = clock_.MonotonicNanos();
  renewing_since_ns_ = sent_ns;
  const StatusOr<ServerReply> answer = Exchange(RequestType::kLease, request, keep_waiting);
  StatusOr<LeaseReply> reply =
      answer.ok() ? DecodeMessage<LeaseReply>(answer->body) : answer.status();
  failed_ = !reply.ok();
  renewing_since_ns_ = 0;
  RETURN_IF_ERROR(reply.status());
  lags_ = reply->progress.applied < std::exchange(expected_applied_, highest_applied);
  heartbeat_ns_ = HeartbeatTime(reply->progress, sent_ns);
  return reply;
}

ServerLink::Health ServerLink::HealthAt(uint64_t now_ns, uint64_t newest_heartbeat_ns) const {
  const uint64_t since_ns = renewing_since_ns_.load();
  if (failed_ || (since_ns != 0 && now_ns > since_ns + kUnresponsiveAfterNs))
    return Health::kUnresponsive;
  const bool cut_off = is_first_node() && heartbeat_ns() + kStaleHeartbeatNs < newest_heartbeat_ns;
  return cut_off || lags_ || now_ns < avoid_until_ns_ ? Health::kDegraded : Health::kHealthy;
}

bool ServerLink::replies_quickly() const {
  return round_trip_ns_.load(std::memory_order_relaxed) < kQuickRoundTripNs;
}

}  // namespace sixfold::storage::remote
