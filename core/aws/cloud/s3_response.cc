#include "core/aws/cloud/s3_response.h"

#include <charconv>
#include <pugixml.hpp>

#include "core/aws/cloud/xml_text.h"
#include "core/base/text.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxS3MessageBytes = 300;

StatusCode CodeOfS3Error(int http_code, std::string_view error) {
  if (error == "NoSuchKey") return StatusCode::kNotFound;
  if (http_code == 412) return StatusCode::kAlreadyExists;
  if (http_code == 507 || error.ends_with("QuotaExceeded") || error.ends_with("StorageFull"))
    return StatusCode::kResourceExhausted;
  if (http_code == 401 || http_code == 403 || error == "ExpiredToken" || error == "InvalidToken")
    return StatusCode::kPermissionDenied;
  if ((http_code >= 500 && http_code != 501) || http_code == 408 || http_code == 409 ||
      http_code == 429 || error == "RequestTimeout" || error == "IncompleteBody" ||
      error == "XAmzContentSHA256Mismatch")
    return StatusCode::kUnavailable;
  return StatusCode::kFailedPrecondition;
}

std::string_view RemedyForS3Error(StatusCode code, std::string_view error) {
  if (error == "NoSuchBucket") return "; create the bucket";
  if (error == "RequestTimeTooSkewed") return "; correct the clock of this host";
  if (error == "PermanentRedirect" || error == "AuthorizationHeaderMalformed")
    return "; set aws.region to the region of the bucket";
  if (code == StatusCode::kPermissionDenied) return "; check the credentials and their permissions";
  if (code == StatusCode::kResourceExhausted)
    return "; free space in the bucket or raise its quota";
  return "";
}

}  // namespace

StatusOr<S3ListPage> ParseS3ListPage(std::string_view xml) {
  const Status malformed = Unavailable("the server's list of objects is malformed");
  pugi::xml_document document;
  // A key can consist of spaces.
  if (!document.load_buffer(xml.data(), xml.size(),
                            pugi::parse_default | pugi::parse_ws_pcdata_single))
    return malformed;
  const pugi::xml_node result = document.child("ListBucketResult");
  const std::string_view truncated = result.child_value("IsTruncated");
  if (truncated != "true" && truncated != "false") return malformed;
  S3ListPage page;
  if (truncated == "true") {
    page.continuation_token = result.child_value("NextContinuationToken");
    if (page.continuation_token.empty()) return malformed;
  }
  for (const pugi::xml_node contents : result.children("Contents")) {
    ObjectInfo object{.name = contents.child_value("Key")};
    const std::string size = contents.child_value("Size");
    const auto parsed = std::from_chars(size.data(), size.data() + size.size(), object.bytes);
    if (object.name.empty() || parsed.ec != std::errc()) return malformed;
    page.objects.push_back(std::move(object));
  }
  return page;
}

Status StatusOfS3Response(const HttpResponse& response) {
  if (response.code == 200 || response.code == 204) return OkStatus();
  const std::string error(
      TruncateUtf8(XmlElementText(response.body, "Code").value_or(""), kMaxS3MessageBytes));
  const StatusCode code = CodeOfS3Error(response.code, error);
  if (error.empty()) return MakeStatus(code, "the server answered HTTP {}", response.code);
  // The other elements are left out, because they can repeat the request's credentials.
  std::string message(
      TruncateUtf8(XmlElementText(response.body, "Message").value_or(""), kMaxS3MessageBytes));
  if (message.ends_with('.')) message.pop_back();
  return MakeStatus(code, "{} (HTTP {}): {}{}", error, response.code, message,
                    RemedyForS3Error(code, error));
}

}  // namespace sixfold::cloud
