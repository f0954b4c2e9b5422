#include "core/rds/clusters/fixed_parameters.h"

#include <absl/strings/match.h>

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

struct FixedParameter {
  const char* name;
  const char* value;
  const char* reason;
};

constexpr FixedParameter kFixedParameters[] = {
    {"CACertificateIdentifier", kCaIdentifier, "Sixfold has one CA, whose key is RSA 2048"},
    {"ClusterScalabilityType", "standard", "Sixfold has no limitless databases"},
    {"DeleteAutomatedBackups", "true", "the continuous backup is deleted with its cluster"},
    {"EnableLimitlessDatabase", "false", "Sixfold has no limitless databases"},
    {"ForceFailover", "false", "a failover is requested with FailoverDBCluster"},
    {"LicenseModel", kLicenseModel, "Sixfold has no other license model"},
    {"MasterUserAuthenticationType", "password", "the master user always has a password"},
    {"MultiAZ", "false", "each instance of a cluster runs in one Availability Zone"},
    {"NetworkType", kNetworkType, "each endpoint has one address"},
};

}  // namespace

void CheckFixedParameters(const Parameters& parameters) {
  for (const auto& [name, value, reason] : kFixedParameters)
    if (!absl::EqualsIgnoreCase(parameters.Text(name).value_or(value), value))
      throw AwsError(kInvalidParameterValue, "The parameter {} must be {}, because {}.", name,
                     value, reason);
}

}  // namespace sixfold::rds
