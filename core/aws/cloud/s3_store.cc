#include "core/aws/cloud/s3_store.h"

#include <algorithm>
#include <cctype>
#include <ctime>

#include "core/aws/cloud/aws_signature.h"
#include "core/aws/cloud/object_name.h"
#include "core/aws/cloud/s3_response.h"
#include "core/aws/signature/signature_v4.h"

namespace sixfold::cloud {

bool IsBucketName(std::string_view name) {
  return CheckObjectName(name).ok() && std::ranges::all_of(name, [](unsigned char c) {
           return std::isalnum(c) || c == '-' || c == '.' || c == '_';
         });
}

StatusOr<S3Location> ParseS3Url(std::string_view url) {
  constexpr std::string_view kScheme = "s3://";
  if (url.find('@') != url.npos)
    return InvalidArgument("an S3 URL must not contain '@'; put credentials in the aws section");
  std::string_view rest = url.starts_with(kScheme) ? url.substr(kScheme.size()) : "";
  while (rest.ends_with('/')) rest.remove_suffix(1);
  const size_t slash = rest.find('/');
  S3Location location{.bucket = std::string(rest.substr(0, slash))};
  if (slash != rest.npos) location.prefix = fmt::format("{}/", rest.substr(slash + 1));
  if (!IsBucketName(location.bucket) || !CheckObjectPrefix(location.prefix).ok())
    return InvalidArgument("'{}' is not a valid S3 location; use s3://bucket/prefix", url);
  return location;
}

HttpRequest AddressS3Object(const AwsSettings& settings, const std::string& bucket,
                            const std::string& key) {
  const std::string path = "/" + signature::PercentEncode(key, /*keep_slashes=*/true);
  std::string endpoint = settings.endpoint;
  if (endpoint.empty()) {
    const std::string host = AmazonHost("s3", settings.region);
    // Amazon's wildcard certificate does not cover a bucket whose name contains a dot.
    if (bucket.find('.') == bucket.npos)
      return {.origin = fmt::format("https://{}.{}", bucket, host), .path = path};
    endpoint = "https://" + host;
  }
  const size_t end = std::min(endpoint.find('/', endpoint.find("//") + 2), endpoint.size());
  return {.origin = endpoint.substr(0, end),
          .path = fmt::format("{}/{}{}", endpoint.substr(end), bucket, key.empty() ? "" : path)};
}

S3Store::S3Store(S3Location location, AwsConfig config, Environment environment,
                 HttpOptions options)
    : location_(std::move(location)),
      config_(std::move(config)),
      environment_(std::move(environment)),
      http_(std::move(options)) {}

std::string S3Store::url() const {
  std::string url = fmt::format("s3://{}/{}", location_.bucket, location_.prefix);
  url.pop_back();
  return url;
}

Status S3Store::Put(const std::string& name, std::string_view bytes) {
  RETURN_IF_ERROR(CheckObjectName(name));
  return Describe(Send({.method = "PUT", .name = name, .body = bytes}).status(), "write", name);
}

Status S3Store::PutIfAbsent(const std::string& name, std::string_view bytes) {
  RETURN_IF_ERROR(CheckObjectName(name));
  bool retried = false;
  const Status status =
      Send({.method = "PUT", .name = name, .body = bytes, .if_absent = true}, &retried).status();
  if (!absl::IsAlreadyExists(status)) return Describe(status, "write", name);
  if (retried) {
    // The object may come from an attempt of this call whose response was lost.
    const StatusOr<std::string> existing = Get(name);
    if (!existing.ok() && !absl::IsNotFound(existing.status())) return existing.status();
    if (existing.ok() && *existing == bytes) return OkStatus();
  }
  return AlreadyExists("{}/{} already exists", url(), name);
}

StatusOr<std::string> S3Store::Get(const std::string& name) {
  RETURN_IF_ERROR(CheckObjectName(name));
  StatusOr<std::string> bytes = Send({.method = "GET", .name = name});
  if (absl::IsNotFound(bytes.status())) return NotFound("{}/{} does not exist", url(), name);
  RETURN_IF_ERROR(Describe(bytes.status(), "read", name));
  return bytes;
}

StatusOr<std::vector<ObjectInfo>> S3Store::List(const std::string& prefix) {
  RETURN_IF_ERROR(CheckObjectPrefix(prefix));
  std::vector<ObjectInfo> objects;
  RETURN_IF_ERROR(Describe(ListPages(prefix, &objects), "list", prefix));
  std::ranges::sort(objects, {}, &ObjectInfo::name);
  return objects;
}

Status S3Store::ListPages(const std::string& prefix, std::vector<ObjectInfo>* objects) {
  const std::string key_prefix = location_.prefix + prefix;
  Call call{.method = "GET", .query = {{"list-type", "2"}, {"prefix", key_prefix}}};
  for (;;) {
    ASSIGN_OR_RETURN(const std::string xml, Send(call));
    ASSIGN_OR_RETURN(S3ListPage page, ParseS3ListPage(xml));
    for (ObjectInfo& object : page.objects) {
      if (!object.name.starts_with(key_prefix)) continue;
      object.name.erase(0, location_.prefix.size());
      // Other tools create keys such as "directory/", which are not objects of this store.
      if (CheckObjectName(object.name).ok()) objects->push_back(std::move(object));
    }
    if (page.continuation_token.empty()) return OkStatus();
    if (std::exchange(call.query["continuation-token"], page.continuation_token) ==
        page.continuation_token)
      return Unavailable("the server repeats the same page of the list");
  }
}

Status S3Store::Delete(const std::string& name) {
  RETURN_IF_ERROR(CheckObjectName(name));
  const Status status = Send({.method = "DELETE", .name = name}).status();
  return absl::IsNotFound(status) ? OkStatus() : Describe(status, "delete", name);
}

StatusOr<std::string> S3Store::Send(const Call& call, bool* retried) {
  ASSIGN_OR_RETURN(const AwsSettings settings, ResolveAwsSettings(config_, environment_));
  const auto build = [&] {
    HttpRequest request = AddressS3Object(settings, location_.bucket,
                                          call.name.empty() ? "" : location_.prefix + call.name);
    request.method = call.method;
    request.query = signature::CanonicalQuery(call.query);
    request.body = call.body;
    if (call.if_absent) request.headers["if-none-match"] = "*";
    SignAwsRequest(settings, "s3", std::time(nullptr), &request);
    return request;
  };
  const auto is_temporary = [](const HttpResponse& response) {
    return absl::IsUnavailable(StatusOfS3Response(response));
  };
  ASSIGN_OR_RETURN(HttpResponse response, http_.SendWithRetries(build, is_temporary));
  if (retried != nullptr) *retried = response.retried;
  const Status status = StatusOfS3Response(response);
  if (status.ok()) return std::move(response.body);
  return Status(status.code(), WithoutCredentials(MessageOf(status), settings.credentials));
}

Status S3Store::Describe(const Status& status, std::string_view verb, std::string_view name) const {
  return WithContext(status, fmt::format("cannot {} {}/{}", verb, url(), name));
}

}  // namespace sixfold::cloud
