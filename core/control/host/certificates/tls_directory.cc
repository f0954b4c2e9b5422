#include "core/control/host/certificates/tls_directory.h"

#include <sys/stat.h>

#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/protocol/key_pair.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::control {
namespace {

using protocol::Certificate;
using protocol::PrivateKey;
using protocol::Signer;

constexpr char kGeneratedCaName[] = "sixfold-auto-generated-ca";
constexpr char kGeneratedServerName[] = "sixfold-auto-generated";
constexpr int64_t kClientCaLifetimeS = 3'650 * kCertificateDayS;
constexpr int64_t kServerLifetimeS = 365 * kCertificateDayS;

bool IsGenerated(const Certificate& server) {
  return server.subject() == protocol::kProvisionalName ||
         (server.subject() == kGeneratedServerName && server.issuer() == kGeneratedCaName);
}

bool IsCurrent(const Certificate& server, const protocol::CertificateRequest& wanted,
               const Signer& ca) {
  return server.IsSignedBy(ca.certificate) && server.HasNames(wanted.names) &&
         server.valid_from_s() == wanted.valid_from_s &&
         server.expires_s() > wanted.expires_s - kServerLifetimeS / 2;
}

}  // namespace

StatusOr<Signer> MakeClientCa(const PrivateKey& key, int64_t now_s) {
  const protocol::CertificateRequest request{.common_name = kGeneratedCaName,
                                             .is_ca = true,
                                             .valid_from_s = now_s - kCertificateDayS,
                                             .expires_s = now_s + kClientCaLifetimeS};
  ASSIGN_OR_RETURN(Certificate certificate, Certificate::Issue(request, key));
  return Signer{std::move(certificate), key};
}

std::vector<Certificate> ReadCertificates(const std::string& file) {
  return Certificate::ParseAll(ReadTextFile(file).value_or(""));
}

std::string TlsDirectory::certificate_file() const {
  return path_ + protocol::kServerCertificateFile;
}

std::string TlsDirectory::ca_file() const { return path_ + protocol::kCaFile; }

StatusOr<Signer> TlsDirectory::ReadCa(int64_t now_s) const {
  ASSIGN_OR_RETURN(const std::string pem, ReadTextFile(ca_key_file()));
  const auto key = PrivateKey::Parse(pem);
  if (!key.ok()) return NotFound("{} is not a generated key", ca_key_file());
  for (const Certificate& certificate : ReadCertificates(ca_file())) {
    if (!certificate.HasKey(*key)) continue;
    if (certificate.subject() == kGeneratedCaName) return Signer{certificate, *key};
    return NotFound("{} is not a generated CA", ca_file());
  }
  // The administrator has replaced ca.pem, but clients may still have the generated one.
  const std::vector<Certificate> chain = ReadCertificates(certificate_file());
  const bool is_in_use = !chain.empty() && chain[0].issuer() == kGeneratedCaName;
  return MakeClientCa(*key, is_in_use ? chain[0].valid_from_s() + kCertificateDayS : now_s);
}

Status TlsDirectory::WriteCa(const Signer& ca, bool with_key) const {
  ::mkdir(path_.c_str(), 0700);
  const StatusOr<std::string> text = ReadTextFile(ca_file());
  if (!absl::IsNotFound(text.status())) RETURN_IF_ERROR(text.status());
  const std::vector<Certificate> present = Certificate::ParseAll(text.value_or(""));
  if (text.ok() && (present.size() != 1 || present[0].subject() != kGeneratedCaName))
    return OkStatus();
  if (text.ok() && !present[0].HasKey(ca.key)) {  // It may have signed the certificates of clients.
    for (const std::string& file : {ca_file(), ca_key_file()}) {
      const StatusOr<std::string> former = ReadTextFile(file);
      if (former.ok() && *former != ca.key.ToPem())
        RETURN_IF_ERROR(UpdateTextFile(file + ".previous", *former));
    }
  }
  if (with_key) RETURN_IF_ERROR(UpdateTextFile(ca_key_file(), ca.key.ToPem()));
  return UpdateTextFile(ca_file(), ca.certificate.ToPem());
}

Status TlsDirectory::Renew(const Signer& ca, const std::set<std::string>& names,
                           int64_t now_s) const {
  const std::string file = certificate_file();
  const StatusOr<std::string> text = ReadTextFile(file);
  if (!absl::IsNotFound(text.status())) RETURN_IF_ERROR(text.status());
  const std::vector<Certificate> chain = Certificate::ParseAll(text.value_or(""));
  if (text.ok() && (chain.empty() || !IsGenerated(chain[0])))
    return protocol::LoadServerTlsContext(file, path_ + protocol::kServerKeyFile, ca_file())
        .status();

  ASSIGN_OR_RETURN(const PrivateKey key, protocol::LoadOrCreateServerKey(path_));
  // Starting with the CA keeps the certificate valid for clients if this host's clock is ahead.
  const int64_t valid_from_s = ca.certificate.valid_from_s();
  const protocol::CertificateRequest wanted{
      .common_name = kGeneratedServerName,
      .names = names,
      .valid_from_s = valid_from_s,
      .expires_s = std::max(now_s, valid_from_s) + kServerLifetimeS};
  if (text.ok() && chain[0].HasKey(key) && IsCurrent(chain[0], wanted, ca)) return OkStatus();
  ASSIGN_OR_RETURN(const Certificate issued, Certificate::Issue(wanted, key, &ca));
  RETURN_IF_ERROR(text.ok() ? ReplaceFileIf(file, *text, issued.ToPem())
                            : ReplaceFile(file, issued.ToPem()));
  log::Info("issued the certificate {} for {}", file, fmt::join(names, ", "));
  return OkStatus();
}

}  // namespace sixfold::control
