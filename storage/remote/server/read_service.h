// ReadService answers the requests of the read protocol (docs/internals/formats/read-protocol.md)
// from a VolumeReader on a storage host. It has no sockets or threads: ReadListener supplies them,
// and the simulator calls it directly.
//
// Its only state is the snapshot leases of the instances. Any server that stores a key can
// therefore answer any request for it, and an instance may repeat a request elsewhere.
//
// Thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/clock.h"
#include "storage/client/volume.h"
#include "storage/remote/protocol/messages.h"

namespace sixfold::storage::remote {

class SnapshotLeases;

struct ReadServiceOptions {
  std::string cluster_id;
  Uuid volume;
  /// Returns the row versions in (from, to]. Bind it to ReadRecentChanges() (recent_changes.h).
  /// Without it, every commit empties the caches of the instances that follow this server.
  std::function<ChangeSet(Lsn from, Lsn to)> read_changes;
  /// Returns the result of a pushed-down request, whose LSN is applied and whose range is stored
  /// here. It is called on many threads at once. Without it, such requests fail with Unimplemented.
  std::function<StatusOr<std::string>(const EvaluateRequest& request)> evaluate;
  /// Returns the range that contains `position`, and the node of this AZ that stores it. If it
  /// names no node, `view` must be able to read that range. Without it, this server stores all
  /// keys.
  std::function<StatusOr<KeyLocation>(ReadView& view, const KeyPosition& position)> locate;
  /// The time for which a read waits until its LSN is applied. The client then asks another AZ.
  uint64_t apply_wait_us = 50'000;
};

/// The totals of a ReadService since its start.
struct ReadServiceCounters {
  uint64_t requests = 0;
  uint64_t errors = 0;
  uint64_t sent_bytes = 0;
  uint64_t leases = 0;  // The number of instances that have a lease now.
};

class ReadService {
 public:
  /// `reader` and `clock` must outlive the service.
  ReadService(VolumeReader& reader, const Clock& clock, ReadServiceOptions options);
  ~ReadService();

  /// Answers one request. Stores the body of the reply in `*reply`, and returns its type. It may
  /// wait for the log as long as the request allows. A malformed request gets an error reply.
  ReplyType Handle(uint16_t type, std::string_view body, std::string* reply);
  /// Releases the snapshots of instances that have not renewed their leases. Call it every second.
  void ExpireLeases();
  ReadServiceCounters counters() const;

 private:
  Status CheckHeader(const RequestHeader& header, RequestType type) const;
  StatusOr<ReplyType> Dispatch(RequestType type, std::string_view body, std::string* reply);
  template <typename Request>
  StatusOr<ReplyType> DecodeAndAnswer(std::string_view body, std::string* reply);
  StatusOr<ReplyType> Answer(const LeaseRequest& request, std::string* reply);
  StatusOr<ReplyType> Answer(const ChangesRequest& request, std::string* reply);
  StatusOr<ReplyType> Answer(const GetRequest& request, std::string* reply);
  StatusOr<ReplyType> Answer(ScanRequest request, std::string* reply);
  StatusOr<ReplyType> Answer(const DescribeRequest& request, std::string* reply);
  StatusOr<ReplyType> Answer(ChangedKeysRequest request, std::string* reply);
  StatusOr<ReplyType> Answer(EvaluateRequest request, std::string* reply);
  StatusOr<ReplyType> Answer(const SampleRequest& request, std::string* reply);
  StatusOr<DescribeReply> Describe(const DescribeRequest& request);

  using Read = absl::FunctionRef<Status(ReadView& view, const KeyRange& stored)>;
  /// Calls `read` with a view and the range around `position` that is stored here, or redirects
  /// the request.
  StatusOr<ReplyType> ReadIfStored(const ReadPoint& point, const KeyPosition& position,
                                   std::string* reply, Read read);
  Status AwaitApplied(Lsn lsn);
  StatusOr<std::unique_ptr<ReadView>> OpenView(const ReadPoint& point);
  StatusOr<VolumeHistory*> History();
  ServerProgress SampleProgress() const;

  VolumeReader& reader_;
  const Clock& clock_;
  const ReadServiceOptions options_;
  const std::unique_ptr<SnapshotLeases> leases_;
  std::atomic<uint64_t> requests_ = 0;
  std::atomic<uint64_t> errors_ = 0;
  std::atomic<uint64_t> sent_bytes_ = 0;
};

}  // namespace sixfold::storage::remote
