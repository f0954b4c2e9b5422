// Authenticates a request by its Authorization header, with AWS Signature Version 4. The signature
// covers the method, the path, the query, the body and the headers that the client lists. Presigned
// URLs and temporary credentials are not supported.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/cluster/config/rds_api_config.h"
#include "core/control/api/api_server.h"

namespace sixfold::rds {

/// Returns the valid key with this ID, if there is one. It is called on several threads.
using KeySource = std::function<std::optional<AccessKey>(const std::string& access_key)>;

struct Signer {
  AccessKey key;
  std::string region;
  std::string service;  // The signing name of the service, such as "rds" or "monitoring".
};

/// Returns who signed the request. Throws AwsError if the signature is missing, wrong, or more than
/// 15 minutes away from the Unix time `now_s`.
Signer VerifySignature(const control::ApiRequest& request, const KeySource& keys, int64_t now_s);

}  // namespace sixfold::rds
