#include "core/server/auth/iam_authentication.h"

#include "core/aws/signature/iam_token.h"
#include "core/base/log.h"
#include "core/cluster/topology/access_files.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// Returns the ID of the key that authorizes the login.
StatusOr<std::string> AuthorizeIamLogin(const ClusterConfig& cluster, std::string_view user,
                                        std::string_view token, int64_t now_s) {
  ASSIGN_OR_RETURN(const topology::ClusterAccess access,
                   topology::ReadClusterAccess(topology::ClusterAccessFile(cluster.RunDir())));
  if (!access.iam_authentication)
    return FailedPrecondition("iam_authentication is false in the configuration of this cluster");
  ASSIGN_OR_RETURN(const topology::ValidAccessKeys valid,
                   topology::ReadAccessKeys(access.keys_file));
  return signature::VerifyIamToken(token,
                                   {user, access.addresses, valid.region, valid.keys, now_s});
}

void LogIamRefusal(const Session& session, std::string_view reason) {
  log::Warning("IAM authentication of '{}'@'{}' failed: {}", session.user(), session.host(),
               reason);
}

}  // namespace

protocol::TokenCheck MakeIamTokenCheck(const ClusterConfig& cluster, const Clock& clock,
                                       Session& session) {
  if (session.security().tls() == nullptr) {
    LogIamRefusal(session, "the connection does not use TLS");
    return nullptr;
  }
  return [&cluster, &clock, &session](std::string_view token) {
    const auto key =
        AuthorizeIamLogin(cluster, session.user(), token, clock.WallMicros() / 1'000'000);
    if (!key.ok()) LogIamRefusal(session, MessageOf(key.status()));
    return key.ok();
  };
}

}  // namespace sixfold::server
