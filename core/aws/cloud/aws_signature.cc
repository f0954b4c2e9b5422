#include "core/aws/cloud/aws_signature.h"

#include "core/aws/signature/signature_v4.h"

namespace sixfold::cloud {

void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request) {
  const AwsCredentials& credentials = settings.credentials;
  signature::SignedContent content{.timestamp = signature::SignatureTimestamp(now_s),
                                   .region = settings.region,
                                   .service = std::string(service),
                                   .method = request->method,
                                   .path = request->path,
                                   .query = request->query,
                                   .body_sha256 = signature::Sha256Hex(request->body)};
  // Every service except S3 expects the encoded path to be encoded once more.
  if (service != "s3") content.path = signature::PercentEncode(content.path, /*keep_slashes=*/true);
  request->headers["host"] = request->origin.substr(request->origin.rfind('/') + 1);
  request->headers["x-amz-date"] = content.timestamp;
  request->headers["x-amz-content-sha256"] = content.body_sha256;
  if (!credentials.session_token.empty())
    request->headers["x-amz-security-token"] = credentials.session_token;
  content.headers = request->headers;
  request->headers["authorization"] =
      signature::AuthorizationHeader(credentials.access_key, credentials.secret_key, content);
}

}  // namespace sixfold::cloud
