#include "core/control/host/enrollment/certificate_issuer.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/aws/signature/signature_v4.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/enrollment/host_ports.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kJoinStepTimeoutMs = 15'000;

Status CheckReachesPorts(const ClusterConfig& config, const HostConfig& host) {
  ASSIGN_OR_RETURN(const PortProbe probe, ProbePorts(host, InternalPortsOf(config, host)));
  if (probe.not_open.empty()) return OkStatus();
  return FailedPrecondition(
      "host {} cannot connect to these TCP ports of host {}: {}. Open them in the firewall",
      config.this_host, host.name, fmt::join(probe.not_open, ", "));
}

/// Blocks on the disk and on the network.
StatusOr<JoinReply> MakeJoinReply(const ClusterConfig& config, const JoinRequest& request,
                                  int64_t valid_from_s, uint64_t serial, JoinReply reply) {
  const HostConfig* const host = config.FindHost(request.host);
  if (host == nullptr)
    return Unavailable("host {} has not applied the addition of {} yet; try again",
                       config.this_host, request.host);
  ASSIGN_OR_RETURN(Config file, ParseConfigText(reply.configuration, "the configuration"));
  RETURN_IF_ERROR(file.clusters.front().SelectHost(config.this_host));
  if (request.step == JoinStep::kProbe)
    RETURN_IF_ERROR(CheckReachesPorts(file.clusters.front(), *host));
  if (request.step != JoinStep::kRedeem) return reply;

  ASSIGN_OR_RETURN(reply.certificate, IssueHostCertificate(config.tls, *host, request.public_key,
                                                           valid_from_s, serial));
  ASSIGN_OR_RETURN(reply.ca, ReadTextFile(config.tls.ca));
  for (const auto& [purpose, path] : SharedSecretFiles(file, host->name)) {
    ASSIGN_OR_RETURN(reply.secrets[purpose], ReadTextFile(path));
  }
  return reply;
}

}  // namespace

void CertificateIssuer::Poll() {
  const bool wanted = std::ranges::any_of(ReadHostRecords(specs_.store()),
                                          [this](const auto& entry) {
                                            return entry.second.token_expires_s > NowSeconds();
                                          }) &&
                      HasCaKey(config_.tls);
  if (!wanted && server_ != nullptr && !server_->has_clients()) server_.reset();
  if (!wanted || server_ != nullptr) return;
  auto server = JoinServer::Open(loop_, config_, std::bind_front(&CertificateIssuer::Answer, this));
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

StatusOr<JoinReply> CertificateIssuer::Describe() const {
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, specs_.Find(config_.id));
  SpecValue file = ExportHostFile(specs_.file(), cluster->stored.spec);
  file.erase("rds_api");  // Its address, certificate and keys belong to this host.
  return JoinReply{.configuration = FormatYaml(file),
                   .time_us = clock_.WallMicros(),
                   .growth = cluster->stored.growth,
                   .volume = cluster->stored.volume};
}

void CertificateIssuer::Answer(const JoinRequest& request, const ResultCallback<JoinReply>& reply) {
  const HostRecord record = ReadHostRecords(specs_.store())[request.host];
  const Status invited = CheckInvitation(record, request);
  const auto description = invited.ok() ? Describe() : invited;
  if (!description.ok()) return reply(description.status());
  const int64_t valid_from_s = std::max(NowSeconds() - kCertificateBackdatingS, record.removed_s);
  calls_.Run("the reply to host " + request.host, kJoinStepTimeoutMs,
             std::bind_front(MakeJoinReply, config_, request, valid_from_s,
                             HostSerial(request.host, record.removals), *description),
             [=, this](const StatusOr<JoinReply>& result) {
               result.ok() && request.step == JoinStep::kRedeem ? Redeem(request, *result, reply)
                                                                : reply(result);
             });
}

void CertificateIssuer::Redeem(const JoinRequest& request, const JoinReply& result,
                               const ResultCallback<JoinReply>& reply) {
  const auto use_invitation = [this, request](StoreTransaction& transaction) {
    HostRecord record = ReadHostRecords(specs_.store())[request.host];
    RETURN_IF_ERROR(CheckInvitation(record, request));
    record.token_expires_s = 0;
    PutHostRecord(transaction, request.host, record);
    return OkStatus();
  };
  specs_.store().Update(use_invitation, [this, request, result, reply](const Status& used) {
    if (!used.ok()) return reply(used);
    log::Info("issued a certificate to host {}", request.host);
    events_.RecordCluster(config_.id, EventCategory::kConfigurationChange,
                          fmt::format("Host {} has received its certificate.", request.host),
                          EventScope::kThisHost);
    reply(result);
  });
}

}  // namespace sixfold::control
