// Writes an S3 object as a stream, and compresses it according to the suffix of its key.
//
// 1. The writer holds one part in memory. A small object is sent with one request, and a larger one
//    as a multipart upload, which S3 limits to 10,000 parts (78 GiB).
// 2. The object appears whole when Finish() succeeds, and not before.
// 3. An unfinished upload is aborted, so that its parts do not take up space. If the server cannot
//    be reached for that, the parts remain until a lifecycle rule of the bucket removes them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/transfer/s3_client.h"
#include "core/aws/cloud/transfer/stream_compression.h"

namespace sixfold::cloud {

class S3Writer {
 public:
  static constexpr size_t kPartBytes = size_t{8} << 20;

  /// `client` must outlive the writer. Unless `overwrite` is true, Finish() fails with
  /// AlreadyExists if the object exists.
  S3Writer(const S3Client& client, S3Uri object, bool overwrite);
  ~S3Writer() { Abort(); }
  S3Writer(const S3Writer&) = delete;
  S3Writer& operator=(const S3Writer&) = delete;

  /// Adds `bytes` to the current part without blocking. Call UploadPart() once it is full.
  Status Append(std::string_view bytes);
  bool part_is_full() const { return part_.size() >= kPartBytes; }
  Status UploadPart(const CallLimits& limits);

  /// Calls Append() and UploadPart() as needed.
  Status Write(std::string_view bytes, const CallLimits& limits);

  /// Uploads the rest and makes the object visible. After an error, the writer cannot be used.
  Status Finish(const CallLimits& limits);

  /// Discards an unfinished upload. It blocks for at most two seconds.
  void Abort();

  /// Returns the number of bytes that have been uploaded, after compression.
  uint64_t uploaded_bytes() const { return uploaded_bytes_; }

 private:
  Status BeginUpload(const CallLimits& limits);
  Status CompleteUpload(const CallLimits& limits);
  /// Sends the request that makes the object visible.
  StatusOr<HttpResponse> Publish(AwsCall call) const;

  const S3Client& client_;
  const S3Uri object_;
  const bool overwrite_;
  const std::unique_ptr<Compressor> compressor_;
  std::string part_;
  std::string upload_id_;  // It is empty unless a multipart upload is in progress.
  std::vector<std::string> part_etags_;
  uint64_t uploaded_bytes_ = 0;
};

}  // namespace sixfold::cloud
