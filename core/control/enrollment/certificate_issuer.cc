#include "core/control/enrollment/certificate_issuer.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "core/aws/signature/signature_v4.h"
#include "core/base/log.h"
#include "core/control/enrollment/host_certificates.h"
#include "core/control/events/event_history.h"
#include "core/control/revisions/cluster_section.h"

namespace sixfold::control {
namespace {

/// A certificate is backdated by this much, for hosts whose clocks are behind.
constexpr int64_t kCertificateBackdatingS = 3'600;

}  // namespace

void CertificateIssuer::Poll() {
  const bool wanted = std::ranges::any_of(store_.record().invitations,
                                          [this](const auto& entry) {
                                            return entry.second.expires_s > NowSeconds();
                                          }) &&
                      HasCaKey(config_.tls);
  if (!wanted && server_ != nullptr && !server_->has_clients()) server_.reset();
  if (!wanted || server_ != nullptr) return;
  auto server = JoinServer::Open(loop_, config_, std::bind_front(&CertificateIssuer::Redeem, this));
  if (std::exchange(problem_, server.status()) != problem_ && !server.ok())
    log::Warning("hosts cannot join through this host: {}", MessageOf(problem_));
  if (server.ok()) server_ = *std::move(server);
}

Status CertificateIssuer::CheckInvitation(const RevisionRecord& record,
                                          const JoinRequest& request) const {
  const auto found = record.invitations.find(request.host);
  // The comparison of digests reveals nothing useful about the secret through its timing.
  if (found != record.invitations.end() && found->second.expires_s > NowSeconds() &&
      found->second.secret_sha256 == signature::Sha256Hex(request.secret))
    return OkStatus();
  return FailedPrecondition(
      "the token has expired, was used or was replaced; get another with `sixfoldctl host add`");
}

StatusOr<JoinReply> CertificateIssuer::MakeReply(const RevisionRecord& record,
                                                 const JoinRequest& request) const {
  const HostConfig* const host = config_.FindHost(request.host);
  if (host == nullptr)
    return Unavailable("host {} has not applied the addition of {} yet; try again",
                       config_.this_host, request.host);
  int64_t valid_from_s = NowSeconds() - kCertificateBackdatingS;
  if (const auto removed = record.removed_s.find(host->name); removed != record.removed_s.end())
    valid_from_s = std::max(valid_from_s, removed->second);
  ASSIGN_OR_RETURN(std::string certificate,
                   IssueHostCertificate(config_.tls, *host, request.public_key, valid_from_s));
  std::ostringstream ca;
  ca << std::ifstream(config_.tls.ca).rdbuf();
  return JoinReply{std::move(ca).str(), std::move(certificate),
                   WithRevision(record.section, config_.id, record.revision)};
}

void CertificateIssuer::Redeem(const JoinRequest& request, const ResultCallback<JoinReply>& reply) {
  const auto result = std::make_shared<JoinReply>();
  const auto use_invitation = [this, request, result](RevisionRecord& record) {
    RETURN_IF_ERROR(CheckInvitation(record, request));
    ASSIGN_OR_RETURN(*result, MakeReply(record, request));
    record.invitations.erase(request.host);
    return OkStatus();
  };
  // A stranger must not be able to fill the queue of requests to etcd.
  if (const Status valid = CheckInvitation(store_.record(), request); !valid.ok())
    return reply(valid);
  store_.Update(use_invitation, "", [this, request, result, reply](const Status& used) {
    if (!used.ok()) return reply(used);
    log::Info("issued a certificate to host {}", request.host);
    events_.RecordCluster(config_.id, EventCategory::kConfigurationChange,
                          fmt::format("Host {} has received its certificate.", request.host),
                          EventScope::kThisHost);
    reply(*result);
  });
}

}  // namespace sixfold::control
