#include "storage/remote/server/read_service.h"

#include <algorithm>

#include "storage/client/volume_history.h"
#include "storage/lmdb/version_key.h"
#include "storage/remote/server/row_replies.h"
#include "storage/remote/server/snapshot_leases.h"

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kMaxChangeWaitUs = 1'000'000;

template <typename Reply>
ReplyType Result(const Reply& result, std::string* reply) {
  EncodeMessage(result, reply);
  return ReplyType::kResult;
}

Status CheckRequestedRange(const KeyRange& range) {
  if (std::max(range.begin.size(), range.end.size()) > kMaxUserKeyBytes)
    return InvalidArgument("a bound of the requested range is longer than any key");
  return range.empty() ? InvalidArgument("the requested key range is empty") : OkStatus();
}

}  // namespace

ReadService::ReadService(VolumeReader& reader, const Clock& clock, ReadServiceOptions options)
    : reader_(reader),
      clock_(clock),
      options_(std::move(options)),
      leases_(std::make_unique<SnapshotLeases>(reader, clock)) {}

ReadService::~ReadService() = default;

void ReadService::ExpireLeases() { leases_->Expire(); }

ReadServiceCounters ReadService::counters() const {
  return {requests_.load(), errors_.load(), sent_bytes_.load(), leases_->size()};
}

ReplyType ReadService::Handle(uint16_t type, std::string_view body, std::string* reply) {
  reply->clear();
  const StatusOr<ReplyType> answer = Dispatch(static_cast<RequestType>(type), body, reply);
  if (!answer.ok()) {
    errors_.fetch_add(1, std::memory_order_relaxed);
    reply->clear();
    EncodeMessage(ErrorReply{answer.status().code(), std::string(MessageOf(answer.status()))},
                  reply);
  }
  requests_.fetch_add(1, std::memory_order_relaxed);
  sent_bytes_.fetch_add(reply->size(), std::memory_order_relaxed);
  return answer.value_or(ReplyType::kError);
}

Status ReadService::CheckHeader(const RequestHeader& header, RequestType type) const {
  if (header.version != kReadProtocolVersion) {
    return FailedPrecondition("this read server supports protocol version {}, not version {}",
                              kReadProtocolVersion, header.version);
  }
  if (header.volume == options_.volume || (header.volume.IsNil() && type == RequestType::kLease))
    return OkStatus();
  return FailedPrecondition("this read server has volume {}, not volume {}",
                            options_.volume.ToString(), header.volume.ToString());
}

template <typename Request>
StatusOr<ReplyType> ReadService::DecodeAndAnswer(std::string_view body, std::string* reply) {
  ASSIGN_OR_RETURN(Request request, DecodeMessage<Request>(body));
  return Answer(std::move(request), reply);
}

StatusOr<ReplyType> ReadService::Dispatch(RequestType type, std::string_view body,
                                          std::string* reply) {
  ASSIGN_OR_RETURN(const RequestHeader header, TakeMessage<RequestHeader>(&body));
  RETURN_IF_ERROR(CheckHeader(header, type));
  switch (type) {
    case RequestType::kLease:
      return DecodeAndAnswer<LeaseRequest>(body, reply);
    case RequestType::kChanges:
      return DecodeAndAnswer<ChangesRequest>(body, reply);
    case RequestType::kGet:
      return DecodeAndAnswer<GetRequest>(body, reply);
    case RequestType::kScan:
      return DecodeAndAnswer<ScanRequest>(body, reply);
    case RequestType::kDescribe:
      return DecodeAndAnswer<DescribeRequest>(body, reply);
    case RequestType::kChangedKeys:
      return DecodeAndAnswer<ChangedKeysRequest>(body, reply);
    case RequestType::kSample:
      return DecodeAndAnswer<SampleRequest>(body, reply);
    case RequestType::kEvaluate:
      return DecodeAndAnswer<EvaluateRequest>(body, reply);
  }
  return MakeStatus(StatusCode::kUnimplemented, "this read server does not know request type {}",
                    static_cast<uint16_t>(type));
}

// ---- progress ----

ServerProgress ReadService::SampleProgress() const {
  const VolumeProgress now = reader_.Progress();
  // One sample may combine the catalog LSN from before a commit with the applied LSN after it.
  const Lsn catalog = reader_.Progress().catalog;
  const uint64_t now_ns = clock_.MonotonicNanos();
  ServerProgress progress = {now.epoch, std::max(now.durable, now.applied), now.applied, catalog};
  if (now.heartbeat_ns != 0)
    progress.heartbeat_age_us = (now_ns - std::min(now.heartbeat_ns, now_ns)) / 1000;
  progress.lag_us = now.lag_us;
  progress.fault_remaining_us = (std::max(now.fault_until_ns, now_ns) - now_ns) / 1000;
  progress.fault_percent_millis = now.fault_percent_millis;
  progress.fault_reader = now.fault_reader;
  return progress;
}

StatusOr<ReplyType> ReadService::Answer(const LeaseRequest& request, std::string* reply) {
  if (request.cluster_id != options_.cluster_id) {
    return FailedPrecondition("this read server belongs to cluster {}, not to cluster {}",
                              options_.cluster_id, request.cluster_id);
  }
  RETURN_IF_ERROR(leases_->Renew(request));
  return Result(LeaseReply{options_.volume, SampleProgress()}, reply);
}

StatusOr<ReplyType> ReadService::Answer(const ChangesRequest& request, std::string* reply) {
  const uint64_t arrived_ns = clock_.MonotonicNanos();
  if (request.wait_us > 0 && request.from < kMaxLsn)
    reader_.WaitApplied(request.from + 1, std::min(request.wait_us, kMaxChangeWaitUs));
  ChangesReply result = {SampleProgress(), (clock_.MonotonicNanos() - arrived_ns) / 1000};
  if (const Lsn to = result.progress.applied; to > request.from) {
    result.changes =
        options_.read_changes ? options_.read_changes(request.from, to) : ChangeSet::Unknown();
  }
  return Result(result, reply);
}

// ---- rows ----

Status ReadService::AwaitApplied(Lsn lsn) {
  if (lsn == kMaxLsn) return InvalidArgument("a remote read needs the LSN of a snapshot");
  if (reader_.Progress().applied >= lsn || reader_.WaitApplied(lsn, options_.apply_wait_us))
    return OkStatus();
  return Unavailable("cannot read at LSN {}: the storage node has not applied it yet", lsn);
}

StatusOr<VolumeHistory*> ReadService::History() {
  if (VolumeHistory* const history = reader_.history()) return history;
  return FailedPrecondition("the volume has no backtrack window");
}

StatusOr<std::unique_ptr<ReadView>> ReadService::OpenView(const ReadPoint& point) {
  RETURN_IF_ERROR(AwaitApplied(point.lsn));
  if (point.in_window) {
    ASSIGN_OR_RETURN(VolumeHistory* const history, History());
    return history->OpenPastView(point.lsn);
  }
  auto view = reader_.OpenView(point.lsn);
  // A daemon that has lost its shared memory applies the log again, which is no lasting error.
  if (absl::IsFailedPrecondition(view.status())) return Unavailable("{}", MessageOf(view.status()));
  return view;
}

StatusOr<ReplyType> ReadService::ReadIfStored(const ReadPoint& point, const KeyPosition& position,
                                              std::string* reply, Read read) {
  ASSIGN_OR_RETURN(const std::unique_ptr<ReadView> view, OpenView(point));
  KeyLocation location;
  if (options_.locate) {
    ASSIGN_OR_RETURN(location, options_.locate(*view, position));
    if (!location.range.Contains(position)) return Internal("a key was located in a wrong range");
  }
  if (!location.node.empty()) {
    EncodeMessage(location, reply);
    return ReplyType::kRedirect;
  }
  RETURN_IF_ERROR(read(*view, location.range));
  RETURN_IF_ERROR(view->Verify());
  return ReplyType::kResult;
}

StatusOr<ReplyType> ReadService::Answer(const GetRequest& request, std::string* reply) {
  if (request.keys.empty()) return InvalidArgument("the request has no keys");
  const auto read = [&](ReadView& view, const KeyRange& stored) {
    return ReplyToGet(view, request.keys, stored, reply);
  };
  return ReadIfStored(request.point, {request.keys.front()}, reply, read);
}

StatusOr<ReplyType> ReadService::Answer(ScanRequest request, std::string* reply) {
  RETURN_IF_ERROR(CheckRequestedRange(request.range));
  const auto read = [&](ReadView& view, const KeyRange& stored) {
    request.range = request.range.Intersect(stored);
    return ReplyToScan(view, request, reply);
  };
  return ReadIfStored(request.point, request.range.Start(request.backward), reply, read);
}

StatusOr<ReplyType> ReadService::Answer(EvaluateRequest request, std::string* reply) {
  if (!options_.evaluate)
    return MakeStatus(StatusCode::kUnimplemented, "this read server cannot evaluate queries");
  RETURN_IF_ERROR(CheckRequestedRange(request.range));
  const auto read = [&](ReadView& view, const KeyRange& stored) -> Status {
    request.range = request.range.Intersect(stored);
    view.Release();  // The handler may run for longer than a read transaction should last.
    ASSIGN_OR_RETURN(std::string payload, options_.evaluate(request));
    EncodeMessage(EvaluateReply{request.range, std::move(payload)}, reply);
    return OkStatus();
  };
  return ReadIfStored({request.lsn}, request.range.Start(/*backward=*/false), reply, read);
}

StatusOr<ReplyType> ReadService::Answer(const SampleRequest& request, std::string* reply) {
  RETURN_IF_ERROR(CheckRequestedRange(request.range));
  if (request.range.end.empty()) return InvalidArgument("a sampled range must have an end");
  const auto read = [&](ReadView& view, const KeyRange& stored) -> Status {
    SampleReply result{request.range.Intersect(stored)};
    const size_t keys = std::clamp<uint64_t>(request.keys, 1, SampleRequest::kMaxKeys);
    RETURN_IF_ERROR(view.Sample(result.covered.begin, result.covered.end, keys, &result.sample));
    EncodeMessage(result, reply);
    return OkStatus();
  };
  return ReadIfStored(request.point, request.range.Start(/*backward=*/false), reply, read);
}

// ---- the size and the backtrack window ----

StatusOr<ReplyType> ReadService::Answer(ChangedKeysRequest request, std::string* reply) {
  RETURN_IF_ERROR(CheckRequestedRange(request.range));
  ASSIGN_OR_RETURN(VolumeHistory* const history, History());
  const auto read = [&](ReadView& view, const KeyRange& stored) {
    request.range = request.range.Intersect(stored);
    view.Release();
    return ReplyToChangedKeys(*history, request, reply);
  };
  return ReadIfStored({request.now, /*in_window=*/true}, request.range.Start(/*backward=*/false),
                      reply, read);
}

StatusOr<ReplyType> ReadService::Answer(const DescribeRequest& request, std::string* reply) {
  ASSIGN_OR_RETURN(const DescribeReply result, Describe(request));
  return Result(result, reply);
}

StatusOr<DescribeReply> ReadService::Describe(const DescribeRequest& request) {
  using Subject = DescribeRequest::Subject;
  if (request.subject == Subject::kSize) {
    ASSIGN_OR_RETURN(const VolumeSize size, reader_.Size());
    return DescribeReply{.groups = size.groups, .bytes = size.bytes};
  }
  RETURN_IF_ERROR(AwaitApplied(request.now));
  ASSIGN_OR_RETURN(VolumeHistory* const history, History());
  if (request.subject == Subject::kWindowStart) {
    ASSIGN_OR_RETURN(const CommitPoint earliest, history->Earliest(request.now));
    return DescribeReply{.lsn = earliest.lsn, .time_us = earliest.time_us};
  }
  if (request.subject == Subject::kLsnAtTime) {
    ASSIGN_OR_RETURN(const Lsn lsn, history->LsnAt(request.time_us, request.now));
    return DescribeReply{.lsn = lsn};
  }
  if (request.subject != Subject::kWindowBytes)
    return InvalidArgument("the request has an unknown subject");
  ASSIGN_OR_RETURN(const uint64_t bytes, history->Bytes());
  return DescribeReply{.bytes = bytes};
}

}  // namespace sixfold::storage::remote
