#include "storage/remote/client/remote_volume_reader.h"

#include "storage/remote/client/background_requests.h"
#include "storage/remote/client/remote_history.h"
#include "storage/remote/client/remote_read_view.h"

namespace sixfold::storage::remote {

StatusOr<std::unique_ptr<RemoteVolumeReader>> RemoteVolumeReader::Open(
    const RemoteReaderOptions& options) {
  ASSIGN_OR_RETURN(auto reader, OpenOn(MakeSocketTransport(options.tls), options));
  reader->background_ = std::make_unique<BackgroundRequests>(*reader->parts_);
  return reader;
}

StatusOr<std::unique_ptr<RemoteVolumeReader>> RemoteVolumeReader::OpenOn(
    std::unique_ptr<Transport> transport, const RemoteReaderOptions& options) {
  ASSIGN_OR_RETURN(auto parts, ReaderParts::Open(std::move(transport), options));
  return std::unique_ptr<RemoteVolumeReader>(new RemoteVolumeReader(std::move(parts)));
}

RemoteVolumeReader::RemoteVolumeReader(std::unique_ptr<ReaderParts> parts)
    : parts_(std::move(parts)), history_(std::make_unique<RemoteHistory>(*parts_)) {}

RemoteVolumeReader::~RemoteVolumeReader() = default;

VolumeProgress RemoteVolumeReader::Progress() const { return parts_->progress.Load(); }

bool RemoteVolumeReader::WaitApplied(Lsn lsn, uint64_t timeout_us) {
  return parts_->progress.WaitApplied(lsn, timeout_us);
}

StatusOr<std::unique_ptr<ReadView>> RemoteVolumeReader::OpenView(Lsn lsn) {
  auto view = std::make_unique<RemoteReadView>(*parts_, /*in_window=*/false);
  RETURN_IF_ERROR(view->Renew(lsn));
  return view;
}

StatusOr<VolumeSize> RemoteVolumeReader::Size() {
  AzReplies last;
  RETURN_IF_ERROR(parts_->DescribeAzs({DescribeRequest::Subject::kSize}, [&](const AzReplies& az) {
    last = az;
    return !az.status.ok();
  }));
  RETURN_IF_ERROR(last.status);
  VolumeSize size;
  for (const DescribeReply& node : last.nodes) {
    size.groups += node.groups;
    size.bytes += node.bytes;
  }
  return size;
}

StatusOr<std::unique_ptr<SnapshotHold>> RemoteVolumeReader::Hold(Lsn lsn, ConnectionId owner) {
  if (lsn == Lsn(0)) return InvalidArgument("cannot register a snapshot at LSN 0");
  return parts_->snapshots->Hold(lsn, owner);
}

VolumeHistory* RemoteVolumeReader::history() { return history_.get(); }

StatusOr<EvaluateReply> RemoteVolumeReader::Evaluate(const EvaluateRequest& request) {
  const KeyPosition start = request.range.Start(/*backward=*/false);
  const std::unique_ptr<SnapshotHold> hold = parts_->snapshots->Hold(request.lsn, ConnectionId(0));
  ASSIGN_OR_RETURN(const std::string body, parts_->router.Send(request, start));
  ASSIGN_OR_RETURN(EvaluateReply reply, DecodeMessage<EvaluateReply>(body));
  if (!request.range.Covers(reply.covered) || !reply.covered.Contains(start))
    return Corrupt("a read server has evaluated a range that was not requested");
  return reply;
}

void RemoteVolumeReader::SetServers(const std::vector<ReadServerAddress>& servers) {
  parts_->servers->SetServers(servers);
  if (background_ != nullptr) background_->UpdateServers();
}

void RemoteVolumeReader::SetCacheBytes(uint64_t bytes) { parts_->cache.set_max_bytes(bytes); }

Uuid RemoteVolumeReader::volume() const { return parts_->volume; }

RemoteReaderCounters RemoteVolumeReader::counters() const {
  RemoteReaderCounters counters;
  parts_->fetcher.FillCounters(&counters);
  counters.hits = parts_->hits.load();
  counters.switches = parts_->follower.switches();
  counters.cached_bytes = parts_->cache.bytes();
  counters.evictions = parts_->cache.evictions();
  counters.server = parts_->follower.source();
  return counters;
}

Status RemoteVolumeReader::FollowChanges() {
  return parts_->follower.Follow(/*wait_us=*/0, [] { return true; });
}

void RemoteVolumeReader::RenewLeases() {
  for (const ServerLinkPtr& link : parts_->servers->links())
    parts_->RenewLease(*link, [] { return true; }).IgnoreError();
}

}  // namespace sixfold::storage::remote
