// Reads and writes the manifests of LOAD DATA FROM S3 and SELECT ... INTO OUTFILE S3, in the format
// of Amazon Aurora:
//
//   {"entries": [{"url": "s3://bucket/key", "mandatory": true}]}
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/transfer/s3_uri.h"

namespace sixfold::cloud {

inline constexpr size_t kMaxS3ManifestBytes = size_t{8} << 20;

struct S3ManifestEntry {
  S3Uri object;
  bool mandatory = false;  // If false, a load skips the object when it does not exist.
};

/// Parses a manifest. Fails with InvalidArgument if it is malformed or too large.
StatusOr<std::vector<S3ManifestEntry>> ParseS3Manifest(std::string_view text);

std::string FormatS3Manifest(const std::vector<S3ManifestEntry>& entries);

}  // namespace sixfold::cloud
