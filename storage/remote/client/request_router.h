// RequestRouter gets the answer to a request from whichever AZ can give it.
//
// It tries the AZs in the order of their health, and follows redirections within each. It gives up
// on a server that has stopped renewing the lease, or that takes too long for this request. While
// the failures are temporary, it starts again until the read timeout has passed. Any other error,
// such as "snapshot too old", is returned once every responsive AZ has been asked.
//
// All requests are reads, so repeating them is harmless. Thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <optional>
#include <string>
#include <vector>

#include "storage/placement/placement.h"
#include "storage/remote/client/server_directory.h"

namespace sixfold::storage::remote {

/// The replies of the nodes that own the keys of one AZ.
struct AzReplies {
  std::vector<DescribeReply> nodes;
  Status status;  // It is Unavailable if some of them have not answered.
};

class RequestRouter {
 public:
  /// The references must outlive the router.
  RequestRouter(Transport& transport, ServerDirectory& servers, const Uuid& volume,
                uint64_t timeout_ms)
      : transport_(transport), servers_(servers), volume_(volume), timeout_ms_(timeout_ms) {}

  /// Returns the body of the reply from a node that stores `position`, or from a first node if
  /// there is no position.
  template <typename Request>
  StatusOr<std::string> Send(const Request& request, const std::optional<KeyPosition>& position) {
    return SendEncoded(Request::kType, EncodeRequest(volume_, request), position);
  }
  /// Asks the owners in one AZ after another, until `visit` returns false. `placement` names the
  /// owners. Only first nodes are waited for: the call fails if none of them answers.
  Status DescribeAzs(const DescribeRequest& request, const Placement& placement,
                     absl::FunctionRef<bool(const AzReplies&)> visit);

 private:
  class Wait;
  using Attempt = absl::FunctionRef<Status(ServerLinkPtr link, Wait& wait)>;

  StatusOr<std::string> SendEncoded(RequestType type, std::string_view request,
                                    const std::optional<KeyPosition>& position);
  /// Calls `attempt` for one AZ after another until it succeeds.
  Status TryAzs(const std::optional<KeyPosition>& position, Attempt attempt);
  StatusOr<std::string> AskAz(ServerLinkPtr link, RequestType type, std::string_view request,
                              const std::optional<KeyPosition>& position, Wait& wait);
  /// Fails if `first_node` does not answer.
  StatusOr<AzReplies> DescribeAz(ServerLink& first_node, std::string_view request,
                                 const Placement& placement, Wait& wait);
  StatusOr<DescribeReply> Describe(ServerLink& link, std::string_view request, Wait& wait);
  StatusOr<ServerReply> Ask(ServerLink& link, RequestType type, std::string_view request,
                            Wait& wait);

  Transport& transport_;
  ServerDirectory& servers_;
  const Uuid volume_;
  const uint64_t timeout_ms_;
};

}  // namespace sixfold::storage::remote
