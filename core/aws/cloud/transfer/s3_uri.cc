#include "core/aws/cloud/transfer/s3_uri.h"

#include <algorithm>

#include "core/base/text.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxS3LabelBytes = 63;

/// Returns true if `name` consists of lower-case letters and digits, with `punctuation` inside.
bool IsS3Label(std::string_view name, std::string_view punctuation) {
  const auto is_alphanumeric = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
  };
  if (name.empty() || name.size() > kMaxS3LabelBytes) return false;
  if (!is_alphanumeric(name.front()) || !is_alphanumeric(name.back())) return false;
  return std::ranges::all_of(
      name, [&](char c) { return is_alphanumeric(c) || punctuation.find(c) != name.npos; });
}

bool IsNormalizedKey(std::string_view key) {
  if (std::ranges::any_of(key, [](unsigned char c) { return c < ' ' || c == 0x7f || c == '\\'; }))
    return false;
  while (!key.empty()) {
    const std::string_view segment = key.substr(0, key.find('/'));
    // Some servers trim the spaces around a segment before they interpret it.
    const bool only_dots = segment.find_first_not_of(". ") == segment.npos;
    if (only_dots && std::ranges::count(segment, '.') <= 2) return false;
    key.remove_prefix(std::min(key.size(), segment.size() + 1));
  }
  return true;
}

}  // namespace

StatusOr<S3Uri> ParseS3Uri(std::string_view text) {
  const size_t scheme_end = text.find("://");
  const std::string_view scheme = text.substr(0, scheme_end);
  const bool has_region = scheme.starts_with("s3-") && scheme.size() > 3;
  if (scheme_end == text.npos || (scheme != "s3" && !has_region))
    return InvalidArgument("the location is not an S3 URI; use s3[-region]://bucket/key");
  const std::string_view path = text.substr(scheme_end + 3);
  const size_t slash = path.find('/');
  S3Uri uri{.region = std::string(has_region ? scheme.substr(3) : ""),
            .bucket = std::string(path.substr(0, slash)),
            .key = std::string(slash == path.npos ? "" : path.substr(slash + 1))};
  RETURN_IF_ERROR(CheckS3Uri(uri));
  return uri;
}

Status CheckS3Uri(const S3Uri& uri) {
  // The first two messages do not repeat the text, which may have the form key:secret@bucket.
  if (!uri.region.empty() && !IsS3Label(uri.region, "-"))
    return InvalidArgument("the region in the S3 URI is not valid; use a name such as us-east-1");
  if (!IsS3Label(uri.bucket, "-._")) {
    return InvalidArgument(
        "the bucket name in the S3 URI is not valid; use at most {} lower-case letters, digits, "
        "dots and hyphens",
        kMaxS3LabelBytes);
  }
  if (uri.key.size() > kMaxS3KeyBytes)
    return InvalidArgument("the key in the S3 URI is longer than {} bytes", kMaxS3KeyBytes);
  if (IsNormalizedKey(uri.key)) return OkStatus();
  return InvalidArgument(
      "the key '{}' is not allowed; use a key without backslashes, control characters, doubled "
      "slashes, and the segments '.' and '..'",
      TruncateUtf8(uri.key, 200));
}

std::string ToString(const S3Uri& uri) {
  return fmt::format("s3{}{}://{}/{}", uri.region.empty() ? "" : "-", uri.region, uri.bucket,
                     uri.key);
}

}  // namespace sixfold::cloud
