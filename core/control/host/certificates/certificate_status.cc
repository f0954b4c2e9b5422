#include "core/control/host/certificates/certificate_status.h"

#include "core/base/check.h"
#include "core/control/host/certificates/tls_directory.h"

namespace sixfold::control {
namespace {

constexpr int64_t kExpiryWarningS = 30 * kCertificateDayS;

}  // namespace

CertificateStatus DescribeCertificate(std::string name, std::string file,
                                      const std::vector<protocol::Certificate>& chain,
                                      int64_t now_s) {
  CHECK(!chain.empty());
  int64_t from_s = INT64_MIN, until_s = INT64_MAX;
  for (const protocol::Certificate& certificate : chain) {
    from_s = std::max(from_s, certificate.valid_from_s());
    until_s = std::min(until_s, certificate.expires_s());
  }
  const char* const state = now_s >= until_s                     ? "expired"
                            : now_s < from_s                     ? "not_yet_valid"
                            : now_s >= until_s - kExpiryWarningS ? "expiring"
                                                                 : "valid";
  return {std::move(name), std::move(file), from_s, until_s, state};
}

void ReportCertificate(const CertificateStatus& certificate, Health* health) {
  const std::string subject = fmt::format("the {} certificate", certificate.name);
  const auto text = [&](std::string_view event, int64_t at_s, std::string_view remedy) {
    return fmt::format("{} {} at {}; {}", subject, event, FormatUtcTime(at_s * 1'000'000), remedy);
  };
  const std::string renew =
      certificate.name == "client_ca"
          ? "run `sixfoldctl certificate renew`, and give the new one to the clients"
          : "replace " + certificate.file;
  if (certificate.state == "expired")
    health->Add({ReasonKind::kCertificate, subject, text("expired", certificate.expires_s, renew)});
  if (certificate.state == "expiring")
    health->warnings.push_back(text("expires", certificate.expires_s, renew));
  if (certificate.state == "not_yet_valid")
    health->warnings.push_back(text("becomes valid only", certificate.valid_from_s,
                                    "correct this host's clock, or " + renew));
}

}  // namespace sixfold::control
