// Describes the validity of the certificates that a host uses, and judges it for the health report.
#pragma once

#include "core/base/utc_time.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/health/health.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {

struct CertificateStatus {
  /// One of server, client_ca, host, host_ca, region, region_ca and rds_api.
  std::string name;
  std::string file;
  int64_t valid_from_s = 0;  // Both are Unix times.
  int64_t expires_s = 0;
  /// One of valid, expiring (within 30 days), expired and not_yet_valid.
  std::string state;
};
JSON_STRUCT(CertificateStatus) {
  JSON_REQUIRED(name, file, state);
  json.Computed("expires", FormatUtcTime(value.expires_s * 1'000'000));
}

/// Describes the period in which all of `chain`, which must not be empty, is valid.
CertificateStatus DescribeCertificate(std::string name, std::string file,
                                      const std::vector<protocol::Certificate>& chain,
                                      int64_t now_s);

/// Adds a reason if the certificate has expired, and a warning for any other state but valid.
void ReportCertificate(const CertificateStatus& certificate, Health* health);

}  // namespace sixfold::control
