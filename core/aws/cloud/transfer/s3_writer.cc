#include "core/aws/cloud/transfer/s3_writer.h"

#include <pugixml.hpp>
#include <utility>

#include "core/aws/cloud/xml_text.h"
#include "core/base/log.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxUploadParts = 10'000;
constexpr size_t kMaxUploadTokenBytes = 1024;  // This limits an upload ID and an ETag.
constexpr int64_t kAbortUploadTimeoutMs = 2'000;
constexpr size_t kWriteSliceBytes = size_t{512} << 10;

}  // namespace

S3Writer::S3Writer(const S3Client& client, S3Uri object, bool overwrite)
    : client_(client),
      object_(std::move(object)),
      overwrite_(overwrite),
      compressor_(Compressor::Create(CompressionOfName(object_.key))) {}

Status S3Writer::Append(std::string_view bytes) {
  // Growth by doubling would take twice the size of a part.
  if (part_.size() > kWriteSliceBytes) part_.reserve(kPartBytes + 2 * kWriteSliceBytes);
  if (compressor_ != nullptr) return compressor_->Compress(bytes, /*last=*/false, &part_);
  part_ += bytes;
  return OkStatus();
}

Status S3Writer::Write(std::string_view bytes, const CallLimits& limits) {
  for (size_t offset = 0; offset < bytes.size(); offset += kWriteSliceBytes) {
    RETURN_IF_ERROR(Append(bytes.substr(offset, kWriteSliceBytes)));
    if (part_is_full()) RETURN_IF_ERROR(UploadPart(limits));
  }
  return OkStatus();
}

Status S3Writer::BeginUpload(const CallLimits& limits) {
  AwsCall call{.query = {{"uploads", ""}}, .idempotent = true, .limits = limits};
  call.headers["content-type"] = "application/octet-stream";
  ASSIGN_OR_RETURN(const HttpResponse response, client_.Send("write", object_, std::move(call)));
  std::string id = XmlElementText(response.body, "UploadId").value_or("");
  if (id.empty() || id.size() > kMaxUploadTokenBytes)
    return Unavailable("cannot write {}: the server sent no valid upload ID", ToString(object_));
  upload_id_ = std::move(id);
  return OkStatus();
}

Status S3Writer::UploadPart(const CallLimits& limits) {
  if (part_etags_.size() == kMaxUploadParts) {
    return ResourceExhausted("cannot write {}: it needs more than {} parts; write several objects",
                             ToString(object_), kMaxUploadParts);
  }
  if (upload_id_.empty()) RETURN_IF_ERROR(BeginUpload(limits));
  AwsCall call{.method = "PUT", .body = part_, .idempotent = true, .limits = limits};
  call.query = {{"partNumber", std::to_string(part_etags_.size() + 1)}, {"uploadId", upload_id_}};
  ASSIGN_OR_RETURN(HttpResponse response, client_.Send("write", object_, std::move(call)));
  const std::string& etag = response.headers["etag"];
  if (etag.empty() || etag.size() > kMaxUploadTokenBytes || etag.find_first_of("<&") != etag.npos)
    return Unavailable("cannot write {}: the server sent no valid ETag", ToString(object_));
  part_etags_.push_back(etag);
  uploaded_bytes_ += part_.size();
  part_.clear();
  return OkStatus();
}

StatusOr<HttpResponse> S3Writer::Publish(AwsCall call) const {
  if (!overwrite_) call.headers["if-none-match"] = "*";
  StatusOr<HttpResponse> response = client_.Send("write", object_, std::move(call));
  if (!absl::IsAlreadyExists(response.status())) return response;
  return AlreadyExists("{} already exists", ToString(object_));
}

Status S3Writer::CompleteUpload(const CallLimits& limits) {
  pugi::xml_document document;
  pugi::xml_node upload = document.append_child("CompleteMultipartUpload");
  for (size_t i = 0; i < part_etags_.size(); ++i) {
    pugi::xml_node part = upload.append_child("Part");
    part.append_child("PartNumber").text() = i + 1;
    part.append_child("ETag").text() = part_etags_[i].c_str();
  }
  const std::string xml = FormatXml(upload);
  AwsCall call{.query = {{"uploadId", upload_id_}}, .body = xml, .limits = limits};
  call.headers["content-type"] = "application/xml";
  ASSIGN_OR_RETURN(const HttpResponse response, Publish(std::move(call)));
  // S3 sends the code 200 before it does the work, and reports a later failure in the body.
  if (!XmlElementText(response.body, "CompleteMultipartUploadResult"))
    return Unavailable("cannot write {}: the server did not complete the upload",
                       ToString(object_));
  upload_id_.clear();
  return OkStatus();
}

Status S3Writer::Finish(const CallLimits& limits) {
  if (compressor_ != nullptr) RETURN_IF_ERROR(compressor_->Compress("", /*last=*/true, &part_));
  if (!upload_id_.empty()) {
    if (!part_.empty()) RETURN_IF_ERROR(UploadPart(limits));
    return CompleteUpload(limits);
  }
  // A conditional request is not repeated, because it would find the object of its first attempt.
  AwsCall call{.method = "PUT", .body = part_, .idempotent = overwrite_, .limits = limits};
  call.headers["content-type"] = "application/octet-stream";
  RETURN_IF_ERROR(Publish(std::move(call)).status());
  uploaded_bytes_ = part_.size();
  return OkStatus();
}

void S3Writer::Abort() {
  if (upload_id_.empty()) return;
  AwsCall call{.method = "DELETE",
               .query = {{"uploadId", std::exchange(upload_id_, "")}},
               .idempotent = true,
               .limits = {.timeout_ms = kAbortUploadTimeoutMs}};
  const Status status = client_.Send("abort the upload of", object_, std::move(call)).status();
  if (!status.ok() && !absl::IsNotFound(status))
    log::Warning("{}; its parts remain in the bucket", MessageOf(status));
}

}  // namespace sixfold::cloud
