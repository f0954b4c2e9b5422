// Sends the S3 requests of imports and exports, and decides which objects they may reach.
//
// 1. Every request is checked here, wherever its key came from: a statement, a listing or a
//    manifest.
// 2. A bucket must be in `aws.allowed_buckets`, if that list exists.
// 3. A backup location is never read, written or listed, whatever region the URI names.
//
// The client is thread-safe. Errors are those of AwsClient, with the URI added to the message.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/aws_client.h"
#include "core/aws/cloud/object_store.h"
#include "core/aws/cloud/transfer/s3_uri.h"

namespace sixfold::cloud {

class S3Client {
 public:
  static constexpr size_t kMaxListedObjects = 100'000;

  /// `aws` must outlive the client. `backup_urls` may include locations that are not in S3.
  S3Client(AwsClient& aws, const std::vector<std::string>& backup_urls);

  /// Fails with PermissionDenied if the object may not be used, or as CheckS3Uri() does.
  Status CheckObject(const S3Uri& object) const;
  /// Checks all keys that start with `prefix.key`, as CheckObject() does.
  Status CheckPrefix(const S3Uri& prefix) const;

  /// Sends a request about one object, and fills in its service, region, bucket and key. `verb`,
  /// such as "read", is for the error message.
  StatusOr<HttpResponse> Send(std::string_view verb, const S3Uri& object, AwsCall call) const;

  /// Returns the complete keys and the sizes of the objects under `prefix`, sorted by key. It omits
  /// directory markers, whose keys end with "/". Fails with ResourceExhausted if there are more
  /// than kMaxListedObjects. `limits` applies to each page.
  StatusOr<std::vector<ObjectInfo>> List(const S3Uri& prefix, const CallLimits& limits) const;

  /// Deletes an object. It succeeds if the object does not exist.
  Status Delete(const S3Uri& object, const CallLimits& limits) const;

 private:
  Status CheckBucket(const S3Uri& uri) const;
  Status CheckOutsideBackups(const S3Uri& uri, std::string_view suffix) const;

  AwsClient& aws_;
  std::vector<std::string> backups_;  // Each is "bucket/" or "bucket/prefix/", in lower case.
};

}  // namespace sixfold::cloud
