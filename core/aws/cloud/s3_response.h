// Interprets the XML responses of S3. They are untrusted input.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/http_client.h"
#include "core/aws/cloud/object_store.h"
#include "core/base/status.h"

namespace sixfold::cloud {

/// Holds one page of the result of ListObjectsV2.
struct S3ListPage {
  std::vector<ObjectInfo> objects;  // The names are complete keys.
  std::string continuation_token;   // It is empty on the last page.
};

/// Parses a page. Fails with Unavailable if it is malformed or incomplete, so that a partial list
/// is never taken for the whole.
StatusOr<S3ListPage> ParseS3ListPage(std::string_view xml);

/// Returns OK for a successful response, and otherwise an error with a code of the ObjectStore
/// interface. Only a missing object gives NotFound; a missing bucket gives FailedPrecondition.
Status StatusOfS3Response(const HttpResponse& response);

}  // namespace sixfold::cloud
