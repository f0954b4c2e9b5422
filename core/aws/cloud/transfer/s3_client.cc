#include "core/aws/cloud/transfer/s3_client.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <utility>

#include "core/aws/cloud/s3_response.h"
#include "core/base/uuid.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxListingPages = 10'000;

/// Converts a path to lower case, because a server on some file systems ignores case.
std::string FoldS3Path(std::string path) {
  for (char& c : path) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return path;
}

/// Returns true if `path` contains "{heads|volumes}/<cluster>/<volume>/<timeline>", as the data of
/// every backup does (docs/internals/formats/backup.md). This protects the locations that no
/// configuration names, such as those of snapshot copies.
bool IsInBackupTimeline(const std::string& path) {
  constexpr size_t kTimelineDigits = 20;
  const std::vector<std::string> segments = absl::StrSplit(path, '/');
  for (size_t i = 0; i + 3 < segments.size(); ++i) {
    const std::string& timeline = segments[i + 3];
    if ((segments[i] == "heads" || segments[i] == "volumes") && Uuid::Parse(segments[i + 2]) &&
        timeline.size() == kTimelineDigits && std::ranges::all_of(timeline, absl::ascii_isdigit))
      return true;
  }
  return false;
}

}  // namespace

S3Client::S3Client(AwsClient& aws, const std::vector<std::string>& backup_urls) : aws_(aws) {
  constexpr std::string_view kScheme = "s3://";
  for (std::string_view url : backup_urls) {
    if (!url.starts_with(kScheme)) continue;
    url.remove_prefix(kScheme.size());
    while (url.ends_with('/')) url.remove_suffix(1);
    backups_.push_back(FoldS3Path(fmt::format("{}/", url)));
  }
}

Status S3Client::CheckBucket(const S3Uri& uri) const {
  RETURN_IF_ERROR(CheckS3Uri(uri));
  const auto& allowed = aws_.config().allowed_buckets;
  // The alias of an access point is a second name for a bucket, which may hold the backups.
  const bool is_alias = uri.bucket.ends_with("-s3alias") || uri.bucket.ends_with("--ol-s3");
  if (allowed ? std::ranges::contains(*allowed, uri.bucket) : !is_alias) return OkStatus();
  return MakeStatus(StatusCode::kPermissionDenied,
                    "the bucket '{}' is not allowed; add it to aws.allowed_buckets", uri.bucket);
}

Status S3Client::CheckObject(const S3Uri& object) const {
  RETURN_IF_ERROR(CheckBucket(object));
  if (object.key.empty())
    return InvalidArgument("{} names no object; add a key after the bucket", ToString(object));
  // On some servers, an object named like a directory above a backup location hides the backups.
  return CheckOutsideBackups(object, object.key.ends_with('/') ? "" : "/");
}

Status S3Client::CheckPrefix(const S3Uri& prefix) const {
  RETURN_IF_ERROR(CheckBucket(prefix));
  return CheckOutsideBackups(prefix, "");
}

Status S3Client::CheckOutsideBackups(const S3Uri& uri, std::string_view suffix) const {
  const std::string path = FoldS3Path(fmt::format("{}/{}{}", uri.bucket, uri.key, suffix));
  const auto overlaps = [&](const std::string& backup) {
    return path.starts_with(backup) || backup.starts_with(path);
  };
  if (std::ranges::any_of(backups_, overlaps) || IsInBackupTimeline(path)) {
    return MakeStatus(StatusCode::kPermissionDenied,
                      "{} overlaps a backup location, which imports and exports must not use; "
                      "choose another bucket or prefix",
                      ToString(uri));
  }
  return OkStatus();
}

StatusOr<HttpResponse> S3Client::Send(std::string_view verb, const S3Uri& object,
                                      AwsCall call) const {
  RETURN_IF_ERROR(CheckObject(object));
  call.service = AwsService::kS3;
  call.region = object.region;
  call.bucket = object.bucket;
  call.key = object.key;
  StatusOr<HttpResponse> response = aws_.Call(call);
  if (response.ok()) return response;
  // WithContext() would drop the payload from which AwsErrorType() reads.
  Status error(response.status().code(), fmt::format("cannot {} {}: {}", verb, ToString(object),
                                                     MessageOf(response.status())));
  response.status().ForEachPayload(
      [&](auto type, const auto& payload) { error.SetPayload(type, payload); });
  return error;
}

StatusOr<std::vector<ObjectInfo>> S3Client::List(const S3Uri& prefix,
                                                 const CallLimits& limits) const {
  RETURN_IF_ERROR(CheckPrefix(prefix));
  const std::string context = fmt::format("cannot list {}", ToString(prefix));
  AwsCall call{.method = "GET",
               .bucket = prefix.bucket,
               .region = prefix.region,
               .query = {{"list-type", "2"}, {"prefix", prefix.key}},
               .idempotent = true,
               .limits = limits};
  std::vector<ObjectInfo> objects;
  for (size_t pages = 0; pages < kMaxListingPages && objects.size() <= kMaxListedObjects; ++pages) {
    const StatusOr<HttpResponse> response = aws_.Call(call);
    RETURN_IF_ERROR(WithContext(response.status(), context));
    StatusOr<S3ListPage> page = ParseS3ListPage(response->body);
    RETURN_IF_ERROR(WithContext(page.status(), context));
    for (ObjectInfo& object : page->objects) {
      if (!object.name.starts_with(prefix.key) || object.name.size() > kMaxS3KeyBytes)
        return Unavailable("{}: the server listed a key that does not belong there", context);
      if (!object.name.ends_with('/')) objects.push_back(std::move(object));
    }
    const std::string& token = page->continuation_token;
    if (token.empty() && objects.size() <= kMaxListedObjects) {
      std::ranges::sort(objects, {}, &ObjectInfo::name);
      if (std::ranges::adjacent_find(objects, {}, &ObjectInfo::name) != objects.end())
        return Unavailable("{}: the server listed a key twice", context);
      return objects;
    }
    if (!token.empty() && std::exchange(call.query["continuation-token"], token) == token)
      return Unavailable("{}: the server repeats the same page", context);
  }
  return ResourceExhausted("{}: it has more than {} objects or {} pages; use a longer prefix",
                           context, kMaxListedObjects, kMaxListingPages);
}

Status S3Client::Delete(const S3Uri& object, const CallLimits& limits) const {
  const Status status =
      Send("delete", object, {.method = "DELETE", .idempotent = true, .limits = limits}).status();
  return absl::IsNotFound(status) ? OkStatus() : status;
}

}  // namespace sixfold::cloud
