#include "core/rds/clusters/certificate_actions.h"

#include <absl/strings/escaping.h>
#include <openssl/x509.h>

#include "core/protocol/certificate.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kCertificateNotFound{"CertificateNotFound", 404};

/// The clusters share the CA, but only one that is running reports it.
protocol::Certificate ReadCaCertificate(const Call& call) {
  for (const Json& cluster : call.control.ListClusters()) {
    if (cluster.at("state") != "available") continue;
    const Json response = call.control.Send(
        cluster.at("id"), {.path = "/v1/ca_certificate", .not_found = kCertificateNotFound});
    const auto chain = protocol::Certificate::ParseAll(response.value("certificate", ""));
    if (!chain.empty()) return chain.front();
  }
  throw AwsError(kCertificateNotFound, "The CA cannot be read while no cluster is running.");
}

/// Returns the SHA-1 digest of a certificate in hexadecimal, or null if it cannot be computed.
Json ThumbprintOf(const protocol::Certificate& certificate) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int bytes = 0;
  if (X509_digest(certificate.get(), EVP_sha1(), digest, &bytes) != 1) return nullptr;
  return absl::BytesToHexString(std::string(digest, digest + bytes));
}

Json DescribeCertificates(const Call& call) {
  const Filters none(call.parameters, {});
  if (call.parameters.Text("CertificateIdentifier").value_or(kCaIdentifier) != kCaIdentifier)
    throw AwsError(kCertificateNotFound, "The only certificate is {}.", kCaIdentifier);
  const protocol::Certificate ca = ReadCaCertificate(call);
  const Account without_id{.id = "", .region = call.account.region};
  KeyedItems items;
  items[kCaIdentifier] = {{"CertificateIdentifier", kCaIdentifier},
                          {"CertificateType", "CA"},
                          {"Thumbprint", ThumbprintOf(ca)},
                          {"ValidFrom", Timestamp(ca.valid_from_s() * 1'000'000)},
                          {"ValidTill", Timestamp(ca.expires_s() * 1'000'000)},
                          {"CertificateArn", without_id.ArnOf("cert", kCaIdentifier)},
                          {"CustomerOverride", false}};
  Json result = Paginate(call.parameters, items, "Certificates", "Certificate");
  result["DefaultCertificateForNewLaunches"] = kCaIdentifier;
  return result;
}

}  // namespace

void AddCertificateActions(ActionTable& table) {
  table.Add(Service::kRds, {{"DescribeCertificates",
                             ApiRole::kViewer,
                             {"CertificateIdentifier", "Filters", "Marker", "MaxRecords"},
                             DescribeCertificates}});
}

}  // namespace sixfold::rds
