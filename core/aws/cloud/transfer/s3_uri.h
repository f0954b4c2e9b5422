// Parses the addresses of objects in SQL statements, manifests and snapshot exports.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::cloud {

inline constexpr size_t kMaxS3KeyBytes = 1024;

/// Names an object, or a prefix of the keys in a bucket.
struct S3Uri {
  std::string region;  // Empty means the configured region.
  std::string bucket;
  std::string key;  // It is taken literally: "%2F" is three characters.

  /// Returns this URI with `suffix` appended to the key.
  S3Uri WithSuffix(std::string_view suffix) const {
    return {region, bucket, key + std::string(suffix)};
  }
};

/// Parses `s3[-region]://bucket[/key]`. Fails with InvalidArgument as CheckS3Uri() does.
StatusOr<S3Uri> ParseS3Uri(std::string_view text);

/// Fails with InvalidArgument if a part is malformed. It also refuses keys that some servers
/// normalize, because they could reach another object than they name: those with a backslash, a
/// control character, or a segment that is empty, "." or "..".
Status CheckS3Uri(const S3Uri& uri);

std::string ToString(const S3Uri& uri);

}  // namespace sixfold::cloud
