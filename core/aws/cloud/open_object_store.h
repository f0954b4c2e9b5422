// Creates the object store that a URL names.
#pragma once

#include <memory>
#include <string>

#include "core/aws/cloud/object_store.h"
#include "core/base/status.h"
#include "core/cluster/config/services/aws_config.h"

namespace sixfold::cloud {

/// Returns the store for "file:///directory", "/directory" or "s3://bucket/prefix". Fails with
/// InvalidArgument for any other URL. Performs no I/O, so a missing directory, bucket or credential
/// is reported by the first call to the store.
StatusOr<std::unique_ptr<ObjectStore>> OpenObjectStore(const std::string& url,
                                                       const AwsConfig& aws);

}  // namespace sixfold::cloud
