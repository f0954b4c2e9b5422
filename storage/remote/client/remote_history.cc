#include "storage/remote/client/remote_history.h"

#include <algorithm>

#include "storage/remote/client/remote_read_view.h"

namespace sixfold::storage::remote {

StatusOr<CommitPoint> RemoteHistory::Earliest(Lsn now) {
  CommitPoint earliest{kMaxLsn};
  Status incomplete;
  const auto visit = [&](const AzReplies& az) {
    const DescribeReply shortest = std::ranges::max(az.nodes, {}, &DescribeReply::lsn);
    if (az.status.ok() && shortest.lsn < earliest.lsn) earliest = {shortest.lsn, shortest.time_us};
    incomplete.Update(az.status);
    return true;
  };
  const auto sleep = [this](uint64_t us) { parts_.transport->Sleep(us); };
  RETURN_IF_ERROR(wait_.Run(parts_.transport->clock(), sleep, [&]() -> Status {
    RETURN_IF_ERROR(parts_.DescribeAzs({DescribeRequest::Subject::kWindowStart, now}, visit));
    return earliest.lsn == kMaxLsn ? incomplete : OkStatus();
  }));
  return earliest;
}

StatusOr<Lsn> RemoteHistory::LsnAt(int64_t time_us, Lsn now) {
  const DescribeRequest request = {DescribeRequest::Subject::kLsnAtTime, now, time_us};
  ASSIGN_OR_RETURN(const std::string body, parts_.router.Send(request, std::nullopt));
  ASSIGN_OR_RETURN(const DescribeReply reply, DecodeMessage<DescribeReply>(body));
  return reply.lsn;
}

StatusOr<std::unique_ptr<ReadView>> RemoteHistory::OpenPastView(Lsn lsn) {
  auto view = std::make_unique<RemoteReadView>(parts_, /*in_window=*/true);
  RETURN_IF_ERROR(view->Renew(lsn));
  return view;
}

Status RemoteHistory::VisitChangedKeys(Lsn since, Lsn now, std::string_view begin,
                                       std::string_view end, const KeyVisitor& visit) {
  ChangedKeysRequest request = {since, now, {std::string(begin), std::string(end)}};
  while (!request.range.empty()) {
    ASSIGN_OR_RETURN(FetchedRows keys, parts_.fetcher.ListChangedKeys(request));
    for (size_t i = 0; i < keys.rows.size(); ++i) {
      ASSIGN_OR_RETURN(const bool more, visit(keys.rows.key(i)));
      if (!more) return OkStatus();
    }
    if (keys.covered.end.empty()) break;
    request.range.begin = std::move(keys.covered.end);
  }
  return OkStatus();
}

StatusOr<uint64_t> RemoteHistory::Bytes() {
  // A node that has fallen behind does not count, because its window no longer shrinks.
  const DescribeRequest request = {DescribeRequest::Subject::kWindowBytes,
                                   parts_.progress.applied()};
  uint64_t bytes = 0;
  RETURN_IF_ERROR(parts_.DescribeAzs(request, [&](const AzReplies& az) {
    uint64_t sum = 0;
    for (const DescribeReply& node : az.nodes) sum += node.bytes;
    bytes = az.status.ok() ? sum : std::max(bytes, sum);
    return !az.status.ok();
  }));
  return bytes;
}

}  // namespace sixfold::storage::remote
