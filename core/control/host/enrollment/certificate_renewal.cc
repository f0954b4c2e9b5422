#include "core/control/host/enrollment/certificate_renewal.h"

#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/host/enrollment/host_certificates.h"

namespace sixfold::control {
namespace {

constexpr int64_t kRenewBeforeExpiryS = 90 * 86'400;
constexpr uint64_t kRenewalCheckUs = 10'000'000;
constexpr uint64_t kRenewalTimeoutMs = 5'000;

/// Asks a host with the CA's key to extend a certificate. The reply is the new certificate.
struct ExtendCertificateCommand {
  static constexpr char kCommand[] = "extend_certificate";
  std::string certificate;
};
JSON_STRUCT(ExtendCertificateCommand) { JSON_REQUIRED(certificate); }

Status InstallRenewedCertificate(const TlsFiles& files, const std::string& former,
                                 const StatusOr<std::string>& renewed, int64_t now_s) {
  RETURN_IF_ERROR(renewed.status());
  if (ExpiresBefore(*renewed, now_s + kRenewBeforeExpiryS))
    return FailedPrecondition("the clock of the issuing host is behind that of this host");
  RETURN_IF_ERROR(ReplaceFileIf(files.cert, former, *renewed));
  log::Info("renewed the certificate {}", files.cert);
  return OkStatus();
}

}  // namespace

StatusOr<std::string> RenewWithOwnCaKey(const TlsFiles& files, int64_t now_s) {
  ASSIGN_OR_RETURN(std::string certificate, ReadTextFile(files.cert));
  if (!ExpiresBefore(certificate, now_s + kRenewBeforeExpiryS)) return "";
  if (!HasCaKey(files)) return certificate;
  RETURN_IF_ERROR(InstallRenewedCertificate(
      files, certificate, ExtendHostCertificate(files, certificate, now_s), now_s));
  return "";
}

CertificateRenewal::CertificateRenewal(EventLoop& loop, const Clock& clock, TlsFiles files,
                                       PeerHosts& peers)
    : clock_(clock),
      files_(std::move(files)),
      peers_(peers),
      disk_(loop),
      timer_(loop.Every(kRenewalCheckUs, [this] { Poll(); })) {
  peers.AddCommand<ExtendCertificateCommand>([this](const auto& command, const Call::Done& answer) {
    disk_.Run("the renewal of a certificate", kRenewalTimeoutMs,
              std::bind_front(ExtendHostCertificate, files_, command.certificate, NowSeconds()),
              answer);
  });
}

void CertificateRenewal::Poll() {
  if (!disk_.idle()) return;
  disk_.Run("the check", kRenewalTimeoutMs,
            std::bind_front(RenewWithOwnCaKey, files_, NowSeconds()),
            [this](const StatusOr<std::string>& due) {
              due.value_or("").empty() ? Finish(due.status()) : AskIssuer(*due);
            });
}

void CertificateRenewal::AskIssuer(const std::string& certificate) {
  std::vector<std::string> issuers;
  for (const std::string& host : peers_.Names())
    if (const HostReport* const report = peers_.report(host);
        report != nullptr && report->has_ca_key)
      issuers.push_back(host);
  if (issuers.empty()) return Finish(Unavailable("no reachable host has the key of the CA"));
  const auto install = [=, this](const StatusOr<std::string>& renewed) {
    disk_.Run(
        "the write", kRenewalTimeoutMs,
        std::bind_front(InstallRenewedCertificate, files_, certificate, renewed, NowSeconds()),
        std::bind_front(&CertificateRenewal::Finish, this));
  };
  peers_.CallHost(issuers[attempts_++ % issuers.size()],
                  EncodeCommand(ExtendCertificateCommand{certificate}), kRenewalTimeoutMs, install);
}

void CertificateRenewal::Finish(const Status& outcome) {
  if (std::exchange(problem_, outcome) != outcome && !outcome.ok())
    log::Warning("cannot renew the certificate {}: {}", files_.cert, MessageOf(outcome));
}

}  // namespace sixfold::control
