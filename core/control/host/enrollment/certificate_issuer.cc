#include "core/control/host/enrollment/certificate_issuer.h"

#include <algorithm>

#include "core/aws/signature/signature_v4.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {
namespace {

/// A certificate is backdated by this much, for hosts whose clocks are behind.
constexpr int64_t kCertificateBackdatingS = 3'600;

}  // namespace

void CertificateIssuer::Poll() {
  const bool wanted = std::ranges::any_of(ReadHostRecords(specs_.store()),
                                          [this](const auto& entry) {
                                            return entry.second.token_expires_s > NowSeconds();
                                          }) &&
                      HasCaKey(config_.tls);
  if (!wanted && server_ != nullptr && !server_->has_clients()) server_.reset();
  if (!wanted || server_ != nullptr) return;
  auto server = JoinServer::Open(loop_, config_, std::bind_front(&CertificateIssuer::Redeem, this));
  if (std::exchange(problem_, server.status()) != problem_ && !server.ok())
    log::Warning("hosts cannot join through this host: {}", MessageOf(problem_));
  if (server.ok()) server_ = *std::move(server);
}

Status CertificateIssuer::CheckInvitation(const HostRecord& record,
                                          const JoinRequest& request) const {
  // The comparison of digests reveals nothing useful about the secret through its timing.
  if (record.token_expires_s > NowSeconds() &&
      record.token_sha256 == signature::Sha256Hex(request.secret))
    return OkStatus();
  return FailedPrecondition(
      "the token has expired, was used or was replaced; get another with `sixfoldctl host add`");
}

StatusOr<JoinReply> CertificateIssuer::MakeReply(const HostRecord& record,
                                                 const JoinRequest& request) const {
  const HostConfig* const host = config_.FindHost(request.host);
  if (host == nullptr)
    return Unavailable("host {} has not applied the addition of {} yet; try again",
                       config_.this_host, request.host);
  const int64_t valid_from_s = std::max(NowSeconds() - kCertificateBackdatingS, record.removed_s);
  ASSIGN_OR_RETURN(std::string certificate,
                   IssueHostCertificate(config_.tls, *host, request.public_key, valid_from_s));
  ASSIGN_OR_RETURN(std::string ca, ReadTextFile(config_.tls.ca));
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, specs_.Find(config_.id));
  StoredSpec stored{.spec = WithoutScaledReaders(cluster->stored.spec)};
  const std::string& id = specs_.file().first().id;
  stored.SetIds(id, config_.storage_id());
  SpecValue file = specs_.file().Export(id, stored);
  file.erase("rds_api");  // Its address, certificate and keys belong to this host.
  return JoinReply{std::move(ca), std::move(certificate), FormatYaml(file)};
}

void CertificateIssuer::Redeem(const JoinRequest& request, const ResultCallback<JoinReply>& reply) {
  const auto result = std::make_shared<JoinReply>();
  const auto use_invitation = [this, request, result](StoreTransaction& transaction) {
    HostRecord record = ReadHostRecords(specs_.store())[request.host];
    RETURN_IF_ERROR(CheckInvitation(record, request));
    ASSIGN_OR_RETURN(*result, MakeReply(record, request));
    record.token_expires_s = 0;
    PutHostRecord(transaction, request.host, record);
    return OkStatus();
  };
  // A stranger must not be able to fill the queue of requests to etcd.
  if (const Status valid = CheckInvitation(ReadHostRecords(specs_.store())[request.host], request);
      !valid.ok())
    return reply(valid);
  specs_.store().Update(use_invitation, [this, request, result, reply](const Status& used) {
    if (!used.ok()) return reply(used);
    log::Info("issued a certificate to host {}", request.host);
    events_.RecordCluster(config_.id, EventCategory::kConfigurationChange,
                          fmt::format("Host {} has received its certificate.", request.host),
                          EventScope::kThisHost);
    reply(*result);
  });
}

}  // namespace sixfold::control
