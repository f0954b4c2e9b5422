#include "storage/remote/client/request_router.h"

#include <algorithm>

#include "core/base/blocking.h"
#include "core/base/memory_account.h"
#include "core/base/sim_hooks.h"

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

StatusOr<DescribeReply> RequestRouter::Describe(ServerLink& link, std::string_view request,
                                                Wait& wait) {
  ASSIGN_OR_RETURN(const ServerReply reply, Ask(link, RequestType::kDescribe, request, wait));
  return DecodeMessage<DescribeReply>(reply.body);
}

StatusOr<AzReplies> RequestRouter::DescribeAz(ServerLink& first_node, std::string_view request,
                                              const Placement& placement, Wait& wait) {
  AzReplies az;
  ASSIGN_OR_RETURN(az.nodes.emplace_back(), Describe(first_node, request, wait));
  const PlacedNode* const first = placement.Find(first_node.address().name);
  if (first == nullptr) return az;
  const std::vector<ServerLinkPtr> links = servers_.links();
  for (const PlacedNode& node : placement.nodes) {
    const std::string& name = node.id.name;
    if (node.id.az != first->id.az || node.id.first || placement.OwnedBy(name).empty()) continue;
    const auto link =
        std::ranges::find_if(links, [&](const auto& each) { return each->address().name == name; });
    const bool responds = link != links.end() && !servers_.ShouldAbandon(**link);
    const StatusOr<DescribeReply> reply = responds
                                              ? Describe(**link, request, wait)
                                              : Unavailable("its read server does not respond");
    if (reply.ok()) {
      az.nodes.push_back(*reply);
    } else {
      az.status = Unavailable("storage node {}: {}", name, MessageOf(reply.status()));
    }
  }
  return az;
}

Status RequestRouter::DescribeAzs(const DescribeRequest& request, const Placement& placement,
                                  absl::FunctionRef<bool(const AzReplies&)> visit) {
  const std::string encoded = EncodeRequest(volume_, request);
  return TryAzs(std::nullopt, [&](const ServerLinkPtr& first_node, Wait& wait) -> Status {
    ASSIGN_OR_RETURN(const AzReplies preferred, DescribeAz(*first_node, encoded, placement, wait));
    if (!visit(preferred)) return OkStatus();
    for (const auto& [link, health] : servers_.Rank(std::nullopt)) {
      if (link == first_node || health == ServerLink::Health::kUnresponsive) continue;
      const StatusOr<AzReplies> other = DescribeAz(*link, encoded, placement, wait);
      if (other.ok() && !visit(*other)) break;
    }
    return OkStatus();
  });
}

}  // namespace sixfold::storage::remote
