#include "storage/remote/client/reader_parts.h"

#include "storage/client/logged_placement.h"
#include "storage/remote/client/remote_read_view.h"

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kFirstContactTimeoutMs = 1'000;
constexpr uint64_t kRenewalTimeoutMs = 2'000;

/// Returns the reply of the most advanced AZ. The servers must agree on the volume.
StatusOr<LeaseReply> ContactServers(const Clock& clock, const ServerDirectory& servers,
                                    HeldSnapshots& snapshots) {
  StatusOr<LeaseReply> best = Unavailable("no read server is configured");
  for (const ServerDirectory::Candidate& candidate : servers.Rank(std::nullopt)) {
    const uint64_t deadline_ms = clock.MonotonicMillis() + kFirstContactTimeoutMs;
    const StatusOr<LeaseReply> reply =
        candidate.link->RenewLease(EncodeRequest(Uuid(), snapshots.NextLease(Lsn())), Lsn(),
                                   [&] { return clock.MonotonicMillis() < deadline_ms; });
    if (best.ok() && reply.ok() && reply->volume != best->volume) {
      return FailedPrecondition("the read servers have different volumes: {} and {}",
                                best->volume.ToString(), reply->volume.ToString());
    }
    if (!best.ok() || (reply.ok() && reply->progress.applied > best->progress.applied))
      best = reply;
  }
  return best;
}

}  // namespace

StatusOr<std::unique_ptr<ReaderParts>> ReaderParts::Open(std::unique_ptr<Transport> transport,
                                                         const RemoteReaderOptions& options) {
  auto servers = std::make_unique<ServerDirectory>(*transport, options.az);
  servers->SetServers(options.servers);
  auto snapshots =
      std::make_unique<HeldSnapshots>(options.cluster_id, Uuid::Generate(transport->random()));
  ASSIGN_OR_RETURN(const LeaseReply start,
                   ContactServers(transport->clock(), *servers, *snapshots));
  return std::unique_ptr<ReaderParts>(new ReaderParts(std::move(transport), std::move(servers),
                                                      std::move(snapshots), start, options));
}

ReaderParts::ReaderParts(std::unique_ptr<Transport> own_transport,
                         std::unique_ptr<ServerDirectory> own_servers,
                         std::unique_ptr<HeldSnapshots> own_snapshots, const LeaseReply& start,
                         const RemoteReaderOptions& options)
    : transport(std::move(own_transport)),
      servers(std::move(own_servers)),
      snapshots(std::move(own_snapshots)),
      volume(start.volume),
      progress(transport->clock()),
      cache(options.cache_bytes, start.progress.applied),
      router(*transport, *servers, volume, options.read_timeout_ms),
      fetcher(transport->clock(), router),
      follower(transport->clock(), *servers, volume, cache, progress) {
  progress.Publish(start.progress, transport->clock().MonotonicNanos());
}

Status ReaderParts::RenewLease(ServerLink& link, KeepWaiting keep_waiting) {
  const Clock& clock = transport->clock();
  const uint64_t deadline_ms = clock.MonotonicMillis() + kRenewalTimeoutMs;
  const Lsn position = progress.applied();
  ASSIGN_OR_RETURN(const LeaseReply reply,
                   link.RenewLease(EncodeRequest(volume, snapshots->NextLease(position)),
                                   std::max(position, Lsn(highest_applied_.load())), [&] {
                                     return keep_waiting() && clock.MonotonicMillis() < deadline_ms;
                                   }));
  // If two threads race, the next renewal corrects the value.
  if (reply.progress.applied.value() > highest_applied_)
    highest_applied_ = reply.progress.applied.value();
  return OkStatus();
}

Status ReaderParts::DescribeAzs(const DescribeRequest& request,
                                absl::FunctionRef<bool(const AzReplies&)> visit) {
  RemoteReadView view(*this, /*in_window=*/false);
  RETURN_IF_ERROR(view.Renew(progress.applied()));
  ASSIGN_OR_RETURN(const LoggedPlacement logged, ReadLoggedPlacement(view, volume));
  return router.DescribeAzs(request, logged.placement, visit);
}

}  // namespace sixfold::storage::remote
