// Signs HTTP requests with AWS Signature Version 4. libcurl has a signer of its own, but its
// results for S3 depend on the libcurl version.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/cloud/aws_settings.h"
#include "core/cloud/http_client.h"

namespace sixfold::cloud {

/// Returns a query string in the canonical form that a signature requires: sorted and encoded.
std::string CanonicalQuery(const std::map<std::string, std::string>& parameters);

/// Adds the headers that authenticate `request` at the Unix time `now_s`. The signature covers the
/// body and all headers of the request, whose query must come from CanonicalQuery().
void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request);

}  // namespace sixfold::cloud
