#include "core/control/host/certificates/certificate_keeper.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/host/certificates/server_names.h"
#include "core/protocol/key_pair.h"

namespace sixfold::control {
namespace {

using protocol::Certificate;
using protocol::Signer;

constexpr uint64_t kInspectionIntervalMs = 10'000;
constexpr uint64_t kInspectionTimeoutMs = 30'000;

/// Runs one inspection. It owns everything that it uses.
struct CertificateInspection {
  StatusOr<CertificateFindings> operator()() {
    InspectServer();
    InspectIdentity("host", config.tls);
    InspectEtcdAddress();
    InspectIdentity("region", config.region.tls);
    if (!rds_api_certificate.empty()) InspectFile("rds_api", rds_api_certificate);
    return std::move(findings);
  }

  Status Renew(const TlsDirectory& directory) {
    // Run-time clusters used to have a CA each. On a single host, their clients still rely on it.
    if (!of_deployment && !config.is_multi_host()) {
      const StatusOr<Signer> own = directory.ReadCa(now_s);
      if (!absl::IsNotFound(own.status())) RETURN_IF_ERROR(own.status());
      if (own.ok()) ca = std::make_shared<Signer>(*own);
    }
    RETURN_IF_ERROR(directory.WriteCa(*ca, /*with_key=*/of_deployment));
    return directory.Renew(*ca, CertificateNames(config), now_s);
  }

  void InspectServer() {
    const TlsDirectory directory(config);
    if (const Status renewed = ca != nullptr ? Renew(directory) : OkStatus(); !renewed.ok())
      findings.problems.push_back(
          fmt::format("the server certificate cannot be updated: {}", MessageOf(renewed)));
    const std::vector<Certificate> chain = ReadCertificates(directory.certificate_file());
    if (chain.empty() || chain[0].subject() == protocol::kProvisionalName) {
      findings.pending = ca == nullptr;
      return;
    }
    Add("server", directory.certificate_file(), chain);
    if (ca != nullptr && chain[0].IsSignedBy(ca->certificate)) {
      Add("client_ca", directory.ca_file(), {ca->certificate});
      findings.ca_pem = ca->certificate.ToPem();
    } else {
      for (const Certificate& other : ReadCertificates(directory.ca_file()))
        findings.ca_pem += other.ToPem();
    }
  }

  void InspectIdentity(const std::string& name, const TlsFiles& files) {
    if (files.cert.empty()) return;
    const std::vector<Certificate> chain = InspectFile(name, files.cert);
    if (chain.empty()) return;
    // During a change of the CA, the file also has certificates whose expiry does not matter.
    std::vector<Certificate> signers = ReadCertificates(files.ca);
    std::erase_if(signers, [&](const Certificate& one) { return !chain.back().IsSignedBy(one); });
    if (signers.empty())
      return findings.problems.push_back(fmt::format(
          "no certificate in {} has signed {}; replace one of the files", files.ca, files.cert));
    Add(name + "_ca", files.ca, {std::ranges::max(signers, {}, &Certificate::expires_s)});
  }

  /// Open connections would hide such an error until the next restart.
  void InspectEtcdAddress() {
    if (!config.is_multi_host() || !RunsEtcdMember(config, config.this_host)) return;
    const std::string& address = config.FindHost(config.this_host)->address;
    const std::vector<Certificate> chain = ReadCertificates(config.tls.cert);
    if (!chain.empty() && !chain[0].IsValidFor(address))
      findings.problems.push_back(
          fmt::format("{} does not name the host's address {}, so new connections to its etcd "
                      "fail; replace the certificate",
                      config.tls.cert, address));
  }

  std::vector<Certificate> InspectFile(const std::string& name, const std::string& file) {
    std::vector<Certificate> chain = ReadCertificates(file);
    if (chain.empty()) {
      findings.problems.push_back(fmt::format(
          "the {} certificate is unreadable; check the owner and the contents of {}", name, file));
    } else {
      Add(name, file, chain);
    }
    return chain;
  }

  void Add(const std::string& name, const std::string& file,
           const std::vector<Certificate>& chain) {
    findings.certificates.push_back(DescribeCertificate(name, file, chain, now_s));
  }

  ClusterConfig config;
  std::shared_ptr<const Signer> ca;
  bool of_deployment;
  std::string rds_api_certificate;
  int64_t now_s;
  CertificateFindings findings = {};
};

}  // namespace

void CertificateKeeper::Refresh() {
  due_ms_ = 0;
  Poll();
}

void CertificateKeeper::Poll() {
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  if (!calls_.idle() || (now_ms < due_ms_ && signer_ == parts_.ca.signer())) return;
  due_ms_ = now_ms + kInspectionIntervalMs;
  signer_ = parts_.ca.signer();
  calls_.Run(
      "the check of the certificates", kInspectionTimeoutMs,
      CertificateInspection{parts_.config, signer_, parts_.of_deployment,
                            parts_.rds_api_certificate(), parts_.clock.WallMicros() / 1'000'000},
      std::bind_front(&CertificateKeeper::Record, this));
}

void CertificateKeeper::Record(StatusOr<CertificateFindings> findings) {
  if (!findings.ok())
    findings = CertificateFindings{.problems = {std::string(MessageOf(findings.status()))}};
  for (const std::string& problem : findings->problems)
    if (!std::ranges::contains(findings_.problems, problem))
      log::Warning("cluster {}: {}", parts_.config.id, problem);
  findings_ = *std::move(findings);
}

void CertificateKeeper::Report(Health* health) const {
  if (findings_.pending)
    health->AddMissing({ReasonKind::kCertificate, "the server certificate",
                        "the server certificate is not ready yet"});
  for (const CertificateStatus& certificate : findings_.certificates)
    ReportCertificate(certificate, health);
  health->warnings.insert(health->warnings.end(), findings_.problems.begin(),
                          findings_.problems.end());
}

}  // namespace sixfold::control
