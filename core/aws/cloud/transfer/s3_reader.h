// Reads an S3 object as a stream, and decompresses it according to the suffix of its key.
//
// 1. The object is fetched in ranges. A thread fetches the next range while the caller works on the
//    current one, so at most two ranges are in memory, and no connection waits for the caller.
// 2. All ranges come from the version that the first one came from. If the object is replaced, the
//    read fails.
// 3. The end is reported only after every byte has arrived and a compressed stream is complete.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/aws/cloud/transfer/s3_client.h"
#include "core/aws/cloud/transfer/stream_compression.h"

namespace sixfold::cloud {

class S3Reader {
 public:
  static constexpr size_t kRangeBytes = size_t{4} << 20;
  static constexpr size_t kChunkBytes = size_t{256} << 10;

  /// `client` must outlive the reader.
  S3Reader(const S3Client& client, S3Uri object);
  /// Cancels the read-ahead and waits for its thread.
  ~S3Reader();

  /// Waits for the next range. Call it first, and whenever Next() returns nullopt. Fails with
  /// NotFound only on the first call, if the object or its bucket does not exist.
  Status Fetch(const CallLimits& limits);

  /// Returns up to kChunkBytes of the contents without blocking, an empty string at the end, or
  /// nullopt if it needs Fetch(). Fails with InvalidArgument on corrupt or truncated compression.
  StatusOr<std::optional<std::string>> Next();

  /// Returns the next chunk, or an empty string at the end. It calls Fetch() as needed.
  StatusOr<std::string> Read(const CallLimits& limits);

  /// Returns the stored size of the object, which is known after the first Fetch().
  uint64_t size() const { return size_; }
  /// Returns the number of stored bytes that Next() has consumed.
  uint64_t position() const { return fetched_ - unread_.size(); }
  /// Returns the version ID of the object, or an empty string if the bucket has no versioning.
  const std::string& version() const { return version_; }

 private:
  class ReadAhead;

  AwsCall NextRangeCall() const;
  Status FetchFirstRange(const CallLimits& limits);
  Status AcceptRange(HttpResponse response);

  const S3Client& client_;
  const S3Uri object_;
  const std::unique_ptr<Decompressor> decompressor_;
  bool opened_ = false;
  std::string etag_;
  std::string version_;
  uint64_t size_ = 0;
  uint64_t fetched_ = 0;
  std::string range_;
  std::string_view unread_;  // It points into `range_`.
  std::unique_ptr<ReadAhead> read_ahead_;
};

}  // namespace sixfold::cloud
