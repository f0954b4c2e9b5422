// Signs HTTP requests with AWS Signature Version 4. libcurl has a signer of its own,
// but its results for S3 depend on the libcurl version.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/aws/cloud/aws_settings.h"
#include "core/aws/cloud/http_client.h"

namespace sixfold::cloud {

/// Adds the headers that authenticate `request` at the Unix time `now_s`. The signature covers the
/// body and all headers of the request, whose query must come from signature::CanonicalQuery().
void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request);

}  // namespace sixfold::cloud
