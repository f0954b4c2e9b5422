// The components of a RemoteVolumeReader, which its views and threads share.
#pragma once

#include <atomic>
#include <memory>

#include "storage/remote/client/change_follower.h"
#include "storage/remote/client/held_snapshots.h"
#include "storage/remote/client/range_cache.h"
#include "storage/remote/client/request_router.h"
#include "storage/remote/client/row_fetcher.h"

namespace sixfold::storage::remote {

struct ReaderParts {
  /// Asks each AZ for the identity and the progress of the volume, and starts at the highest LSN.
  /// Fails if no AZ answers.
  static StatusOr<std::unique_ptr<ReaderParts>> Open(std::unique_ptr<Transport> transport,
                                                     const RemoteReaderOptions& options);

  /// Renews the lease on one server. For each server, one thread at a time may call it.
  Status RenewLease(ServerLink& link, KeepWaiting keep_waiting);
  /// Calls RequestRouter::DescribeAzs() with the current placement.
  Status DescribeAzs(const DescribeRequest& request,
                     absl::FunctionRef<bool(const AzReplies&)> visit);

  const std::unique_ptr<Transport> transport;
  const std::unique_ptr<ServerDirectory> servers;
  const std::unique_ptr<HeldSnapshots> snapshots;
  const Uuid volume;
  StreamProgress progress;
  RangeCache cache;
  RequestRouter router;
  RowFetcher fetcher;
  ChangeFollower follower;
  std::atomic<uint64_t> hits = 0;

 private:
  ReaderParts(std::unique_ptr<Transport> transport, std::unique_ptr<ServerDirectory> servers,
              std::unique_ptr<HeldSnapshots> snapshots, const LeaseReply& start,
              const RemoteReaderOptions& options);

  std::atomic<uint64_t> highest_applied_ = 0;  // The highest LSN that a server has reported.
};

}  // namespace sixfold::storage::remote
