#include "core/aws/cloud/transfer/s3_reader.h"

#include <atomic>
#include <charconv>
#include <chrono>
#include <future>
#include <utility>

namespace sixfold::cloud {
namespace {

constexpr std::chrono::milliseconds kReadAheadPollInterval(50);

/// Returns the size of the object from the header "bytes FIRST-LAST/SIZE", or nullopt unless the
/// header describes `bytes` bytes at `offset`.
std::optional<uint64_t> SizeInContentRange(std::string_view header, uint64_t offset, size_t bytes) {
  const std::string expected = fmt::format("bytes {}-{}/", offset, offset + bytes - 1);
  if (bytes == 0 || !header.starts_with(expected)) return std::nullopt;
  uint64_t size = 0;
  const char* const end = header.data() + header.size();
  const auto parsed = std::from_chars(header.data() + expected.size(), end, size);
  if (parsed.ec != std::errc() || parsed.ptr != end || size < offset + bytes) return std::nullopt;
  return size;
}

Status ObjectChanged(const S3Uri& object) {
  return Aborted("{} was replaced or deleted while it was being read; try again", ToString(object));
}

}  // namespace

/// Runs one request on a thread of its own.
class S3Reader::ReadAhead {
 public:
  ReadAhead(const S3Client& client, const S3Uri& object, AwsCall call) {
    call.limits.cancelled = [this] { return cancelled_.load(); };
    // If no thread can be started, the request is deferred until Take().
    response_ = std::async(std::launch::async | std::launch::deferred,
                           [&client, &object, call] { return client.Send("read", object, call); });
  }
  ~ReadAhead() { cancelled_ = true; }  // The destructor of `response_` waits for the thread.

  StatusOr<HttpResponse> Take(const CallLimits& limits) {
    while (response_.wait_for(kReadAheadPollInterval) == std::future_status::timeout) {
      if (limits.cancelled && limits.cancelled()) cancelled_ = true;
    }
    return response_.get();
  }

 private:
  std::atomic<bool> cancelled_ = false;
  std::future<StatusOr<HttpResponse>> response_;
};

S3Reader::S3Reader(const S3Client& client, S3Uri object)
    : client_(client),
      object_(std::move(object)),
      decompressor_(Decompressor::Create(CompressionOfName(object_.key))) {}

S3Reader::~S3Reader() = default;

AwsCall S3Reader::NextRangeCall() const {
  AwsCall call{.method = "GET", .idempotent = true};
  call.headers["range"] = fmt::format("bytes={}-{}", fetched_, fetched_ + kRangeBytes - 1);
  if (opened_) call.headers["if-match"] = etag_;
  return call;
}

Status S3Reader::Fetch(const CallLimits& limits) {
  if (!opened_) {
    RETURN_IF_ERROR(FetchFirstRange(limits));
  } else {
    if (read_ahead_ == nullptr) return Internal("{} has no further range", ToString(object_));
    StatusOr<HttpResponse> response = std::exchange(read_ahead_, nullptr)->Take(limits);
    const Status& status = response.status();
    if (absl::IsAlreadyExists(status) || absl::IsNotFound(status) || absl::IsOutOfRange(status))
      return ObjectChanged(object_);
    RETURN_IF_ERROR(status);
    RETURN_IF_ERROR(AcceptRange(*std::move(response)));
  }
  if (fetched_ == size_) return OkStatus();
  if (etag_.empty())
    return Unavailable("cannot read {}: the server sent no ETag", ToString(object_));
  AwsCall call = NextRangeCall();
  call.limits.timeout_ms = limits.timeout_ms;
  read_ahead_ = std::make_unique<ReadAhead>(client_, object_, std::move(call));
  return OkStatus();
}

Status S3Reader::FetchFirstRange(const CallLimits& limits) {
  AwsCall call = NextRangeCall();
  call.limits = limits;
  StatusOr<HttpResponse> response = client_.Send("read", object_, call);
  if (absl::IsOutOfRange(response.status())) {  // An empty object has no range.
    call.headers.erase("range");
    response = client_.Send("read", object_, call);
  }
  RETURN_IF_ERROR(response.status());
  etag_ = response->headers["etag"];
  version_ = response->headers["x-amz-version-id"];
  return AcceptRange(*std::move(response));
}

Status S3Reader::AcceptRange(HttpResponse response) {
  // A server may ignore the range and send the whole object.
  const std::optional<uint64_t> size =
      response.code == 200 && !opened_ && !response.headers.contains("content-range")
          ? response.body.size()
          : SizeInContentRange(response.headers["content-range"], fetched_, response.body.size());
  if (opened_ && response.headers["etag"] != etag_) return ObjectChanged(object_);
  if (!size || (opened_ && *size != size_)) {
    return Unavailable("cannot read {}: the server sent other bytes than those requested",
                       ToString(object_));
  }
  opened_ = true;
  size_ = *size;
  range_ = std::move(response.body);
  unread_ = range_;
  fetched_ += range_.size();
  return OkStatus();
}

StatusOr<std::optional<std::string>> S3Reader::Next() {
  std::optional<std::string> chunk;
  if (!opened_) return chunk;
  if (decompressor_ == nullptr) {
    chunk.emplace(unread_.substr(0, kChunkBytes));
    unread_.remove_prefix(chunk->size());
  } else {
    StatusOr<std::string> output = decompressor_->Decompress(&unread_, kChunkBytes);
    if (!output.ok()) return WithContext(output.status(), "cannot read " + ToString(object_));
    chunk = *std::move(output);
  }
  if (!chunk->empty()) return chunk;
  if (fetched_ < size_) return std::optional<std::string>();
  if (decompressor_ != nullptr && !decompressor_->complete())
    return InvalidArgument("cannot read {}: the compressed data is truncated", ToString(object_));
  return chunk;
}

StatusOr<std::string> S3Reader::Read(const CallLimits& limits) {
  for (;;) {
    ASSIGN_OR_RETURN(std::optional<std::string> chunk, Next());
    if (chunk) return *std::move(chunk);
    RETURN_IF_ERROR(Fetch(limits));
  }
}

}  // namespace sixfold::cloud
