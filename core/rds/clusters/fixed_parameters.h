// Checks the parameters for which Sixfold can honor only one value. Clients such as Terraform send
// the default values of many options, so these parameters cannot simply be unsupported.
#pragma once

#include <string>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

inline constexpr char kProvisionedMode[] = "provisioned";
inline constexpr char kMultimasterMode[] = "multimaster";
inline constexpr char kStorageType[] = "aurora";
/// The identifier under which the CA of the deployment appears.
inline constexpr char kCaIdentifier[] = "rds-ca-rsa2048-g1";
inline constexpr char kNetworkType[] = "IPV4";
inline constexpr char kLicenseModel[] = "general-public-license";
inline constexpr char kDatabaseInsightsMode[] = "standard";
inline constexpr int kPerformanceInsightsRetentionDays = 7;

/// Throws InvalidParameterValue if the request has another value for one of these parameters.
void CheckFixedParameters(const Parameters& parameters);

}  // namespace sixfold::rds
