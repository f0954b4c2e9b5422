// Stores objects below a prefix in a bucket of Amazon S3 or a compatible service.
//
// 1. Each object is written with one PUT whose signature covers its SHA-256 hash, so the service
//    rejects bytes that were damaged on the way.
// 2. PutIfAbsent() sends "If-None-Match: *", which the service must support.
// 3. Temporary failures are retried. A call to a service that does not answer fails within about
//    30 seconds.
// 4. No message contains a credential.
//
// A custom endpoint is addressed as <endpoint>/<bucket>/<key>, and Amazon S3 as
// https://<bucket>.s3.<region>.amazonaws.com/<key>.
#pragma once

#include <map>
#include <string>

#include "core/aws/cloud/aws_settings.h"
#include "core/aws/cloud/http_client.h"
#include "core/aws/cloud/object_store.h"

namespace sixfold::cloud {

struct S3Location {
  std::string bucket;
  std::string prefix;  // It is empty or ends with "/".
};

/// Returns true if `name` can be the name of a bucket in Amazon S3 or a compatible service.
bool IsBucketName(std::string_view name);

/// Parses "s3://bucket" or "s3://bucket/prefix". Fails with InvalidArgument.
StatusOr<S3Location> ParseS3Url(std::string_view url);

/// Returns a request, without a method, that addresses `key`, or the bucket if `key` is empty.
HttpRequest AddressS3Object(const AwsSettings& settings, const std::string& bucket,
                            const std::string& key);

class S3Store final : public ObjectStore {
 public:
  S3Store(S3Location location, AwsConfig config, Environment environment, HttpOptions options);

  std::string url() const override;
  Status Put(const std::string& name, std::string_view bytes) override;
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override;
  StatusOr<std::string> Get(const std::string& name) override;
  StatusOr<std::vector<ObjectInfo>> List(const std::string& prefix) override;
  Status Delete(const std::string& name) override;
  void Cancel() override { http_.Cancel(); }

 private:
  struct Call {
    std::string method;
    std::string name;  // Empty means the bucket.
    std::map<std::string, std::string> query;
    std::string_view body;
    bool if_absent = false;
  };

  /// Returns the body of the response, or an error that does not yet name the object. If `retried`
  /// is not null, it is set to whether an earlier attempt may have taken effect.
  StatusOr<std::string> Send(const Call& call, bool* retried = nullptr);
  Status ListPages(const std::string& prefix, std::vector<ObjectInfo>* objects);
  /// Adds the action and the name of the object to an error.
  Status Describe(const Status& status, std::string_view verb, std::string_view name) const;

  const S3Location location_;
  const AwsConfig config_;
  const Environment environment_;
  HttpClient http_;
};

}  // namespace sixfold::cloud
