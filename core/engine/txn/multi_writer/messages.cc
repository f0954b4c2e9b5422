#include "core/engine/txn/multi_writer/messages.h"

#include "core/engine/txn/encoding/keyspace.h"

namespace sixfold::txn {
namespace {

/// A frame must hold a commit, which has a write set and the events of the binary log.
constexpr uint64_t kMaxLockFrameBytes = uint64_t{8} << 30;
constexpr size_t kRetainedFrameBufferBytes = 1 << 20;

bool IsIntentionMode(LockMode mode) {
  return mode == LockMode::kIntendShared || mode == LockMode::kIntendExclusive;
}

}  // namespace

bool IsWeakLock(const LockRequest& request) {
  return IsIntentionMode(request.mode) && request.kind == LockRequest::Kind::kRecord &&
         IsMetadataLockPrefix(request.prefix);
}

bool IsStrongLock(const LockRequest& request) {
  return !IsIntentionMode(request.mode) && IsMetadataLockPrefix(request.prefix);
}

StatusOr<LockRequest> RecordLockRequest(std::string_view key, LockMode mode) {
  std::string_view rest = key;
  uint64_t table = 0, index = 0;
  if (!TakeOrderedVarint(&rest, &table) || !TakeOrderedVarint(&rest, &index))
    return InvalidArgument("the key of a lock has no index prefix");
  return LockRequest{LockRequest::Kind::kRecord, IndexPrefixOf(key), {}, key, mode};
}

Status ValidateLockRequest(const LockRequest& request) {
  using Kind = LockRequest::Kind;
  const bool is_gap = request.kind == Kind::kGap;
  const bool is_range = is_gap || request.kind == Kind::kNextKey;
  if (request.kind > Kind::kGap || request.mode > LockMode::kExclusive ||
      (!is_gap && (request.mode == LockMode::kNone || request.key.empty()))) {
    return InvalidArgument("a lock request has an invalid kind or mode");
  }
  ASSIGN_OR_RETURN(const LockRequest record,
                   RecordLockRequest(is_range ? request.prefix : request.key, request.mode));
  if (record.prefix != request.prefix)
    return InvalidArgument("a lock request names the wrong index");
  return OkStatus();
}

Status FrameBuffer::Receive(std::string_view bytes, OnFrame on_frame) {
  const bool continues = !partial_.empty();
  if (continues) bytes = partial_.append(bytes);
  while (bytes.size() >= sizeof(uint64_t)) {
    const auto length = LoadFixed<uint64_t>(bytes.data());
    if (length == 0 || length > kMaxLockFrameBytes)
      return InvalidArgument("a frame has the invalid length {}", length);
    if (bytes.size() - sizeof(uint64_t) < length) break;
    ByteReader body(bytes.substr(sizeof(uint64_t), length));
    const auto type = body.Fixed<MessageType>();
    RETURN_IF_ERROR(on_frame(type, &body));
    bytes.remove_prefix(sizeof(uint64_t) + length);
  }
  if (!continues) {
    partial_ = bytes;
  } else if (bytes.size() < partial_.size()) {
    partial_.erase(0, partial_.size() - bytes.size());
    if (partial_.capacity() > kRetainedFrameBufferBytes) partial_.shrink_to_fit();
  }
  return OkStatus();
}

}  // namespace sixfold::txn
