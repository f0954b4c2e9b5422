#include "storage/remote/client/request_router.h"

#include "core/base/blocking.h"
#include "core/base/memory_account.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/group/held_ranges.h"

namespace sixfold::storage::remote {
namespace {

// One thread of a server can hang on a disk while the others answer.
constexpr uint64_t kRowAttemptMs = 5'000;
constexpr uint64_t kLongAttemptMs = 20'000;
constexpr uint64_t kPauseBetweenRoundsUs = 20'000;
constexpr int kMaxRedirections = 4;

/// Returns true if every server would give the same error.
bool IsFaultOfRequest(const Status& status) {
  return absl::IsInvalidArgument(status) || absl::IsUnimplemented(status) ||
         absl::IsCancelled(status);
}

}  // namespace

/// The waiting of one thread for one answer.
class RequestRouter::Wait {
 public:
  Wait(const Clock& clock, uint64_t timeout_ms)
      : clock_(clock), deadline_ms_(clock.MonotonicMillis() + timeout_ms) {}

  bool expired() const { return clock_.MonotonicMillis() >= deadline_ms_; }
  /// Lets another thread take over the other sessions of this one. That costs more than a quick
  /// round trip.
  void Block() {
    if (!blocking_.has_value()) blocking_.emplace();
  }

 private:
  const Clock& clock_;
  const uint64_t deadline_ms_;
  std::optional<BlockingScope> blocking_;
};

StatusOr<ServerReply> RequestRouter::Ask(ServerLink& link, RequestType type,
                                         std::string_view request, Wait& wait) {
  const bool reads_rows = type == RequestType::kScan || type == RequestType::kGet;
  if (!reads_rows || !link.replies_quickly()) wait.Block();
  const Wait attempt(transport_.clock(), reads_rows ? kRowAttemptMs : kLongAttemptMs);
  return link.Call(type, request, [&] {
    wait.Block();
    return !wait.expired() && !attempt.expired() && !servers_.ShouldAbandon(link);
  });
}

StatusOr<std::string> RequestRouter::AskAz(ServerLinkPtr link, RequestType type,
                                           std::string_view request,
                                           const std::optional<KeyPosition>& position, Wait& wait) {
  const std::string az = link->address().az;
  for (int redirections = 0; link != nullptr && redirections <= kMaxRedirections; ++redirections) {
    StatusOr<ServerReply> reply = Ask(*link, type, request, wait);
    if (!reply.ok()) {
      if (!link->is_first_node()) servers_.ForgetRoutes(*link);  // The keys may have moved.
      return reply.status();
    }
    if (!reply->redirect.has_value()) return std::move(reply->body);
    if (!position.has_value() || !reply->redirect->range.Contains(*position))
      return Corrupt("read server {} sent a wrong redirection", link->address().name);
    link = servers_.Learn(az, *reply->redirect);
  }
  return Unavailable("no known storage node of AZ {} serves the requested keys", az);
}

Status RequestRouter::TryAzs(const std::optional<KeyPosition>& position, Attempt attempt) {
  const SharedWorkScope shared;  // Connections and routes outlive the statement.
  for (Wait wait(transport_.clock(), timeout_ms_);; transport_.Sleep(kPauseBetweenRoundsUs)) {
    Status lasting;
    Status temporary = Unavailable("no read server is configured");
    for (ServerDirectory::Candidate& candidate : servers_.Rank(position)) {
      if (!lasting.ok() && candidate.health == ServerLink::Health::kUnresponsive) break;
      Status status = attempt(std::move(candidate.link), wait);
      if (status.ok() || IsFaultOfRequest(status)) return status;
      SIM_MARK("a remote read is repeated in another AZ");
      if (absl::IsUnavailable(status)) {
        temporary = status;
      } else {
        lasting.Update(status);
      }
    }
    RETURN_IF_ERROR(lasting);
    if (wait.expired()) {
      return Unavailable(
          "no AZ has answered a read for {} ms; `sixfoldctl status` shows the "
          "state of the storage hosts. The last error was: {}",
          timeout_ms_, MessageOf(temporary));
    }
    wait.Block();
  }
}

StatusOr<std::string> RequestRouter::SendEncoded(RequestType type, std::string_view request,
                                                 const std::optional<KeyPosition>& position) {
  std::string body;
  RETURN_IF_ERROR(TryAzs(position, [&](ServerLinkPtr link, Wait& wait) -> Status {
    ASSIGN_OR_RETURN(body, AskAz(std::move(link), type, request, position, wait));
    return OkStatus();
  }));
  return body;
}

StatusOr<std::vector<DescribeReply>> RequestRouter::DescribeNodes(const DescribeRequest& request) {
  const std::string encoded = EncodeRequest(volume_, request);
  std::vector<DescribeReply> replies;
  RETURN_IF_ERROR(TryAzs(std::nullopt, [&](const ServerLinkPtr& first_node, Wait& wait) -> Status {
    replies.clear();
    for (const ServerLinkPtr& link : servers_.links()) {
      if (link->address().az != first_node->address().az) continue;
      const StatusOr<ServerReply> reply = Ask(*link, request.kType, encoded, wait);
      if (link != first_node && IsNotHeld(reply.status())) continue;  // It has no rows yet.
      RETURN_IF_ERROR(reply.status());
      ASSIGN_OR_RETURN(replies.emplace_back(), DecodeMessage<DescribeReply>(reply->body));
    }
    return OkStatus();
  }));
  return replies;
}

}  // namespace sixfold::storage::remote
