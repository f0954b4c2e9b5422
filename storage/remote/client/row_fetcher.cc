#include "storage/remote/client/row_fetcher.h"

namespace sixfold::storage::remote {
namespace {

Status MismatchedReply() { return Corrupt("a read server's reply does not match the request"); }

/// Checks that `fetched` has the start of `range`, and rows of that part that exist at `lsn`.
Status CheckScanned(const FetchedRows& fetched, const KeyRange& range, bool backward, Lsn lsn) {
  const RowList& rows = fetched.rows;
  bool valid = range.Covers(fetched.covered) && fetched.covered.Contains(range.Start(backward));
  if (!rows.empty()) {
    valid &= fetched.covered.Contains(rows.key(0)) &&
             fetched.covered.Contains(rows.key(rows.size() - 1));
  }
  for (size_t i = 0; i < rows.size(); ++i) valid &= rows.lsn(i) <= lsn && !rows.is_tombstone(i);
  return valid ? OkStatus() : MismatchedReply();
}

}  // namespace

template <typename Request>
StatusOr<FetchedRows> RowFetcher::Fetch(const Request& request, const KeyPosition& position) {
  const uint64_t started_ns = clock_.MonotonicNanos();
  StatusOr<std::string> body = router_.Send(request, position);
  requests_.fetch_add(1, std::memory_order_relaxed);
  duration_ns_.fetch_add(clock_.MonotonicNanos() - started_ns, std::memory_order_relaxed);
  RETURN_IF_ERROR(body.status());
  received_bytes_.fetch_add(body->size(), std::memory_order_relaxed);
  ASSIGN_OR_RETURN(RowsReply reply, DecodeMessage<RowsReply>(*body));
  const size_t offset = reply.rows.empty() ? 0 : reply.rows.data() - body->data();
  ASSIGN_OR_RETURN(RowList rows,
                   RowList::Parse(*std::move(body), offset, reply.rows.size(), position.backward));
  return FetchedRows{std::move(reply.covered), std::move(rows)};
}

StatusOr<RowBlockPtr> RowFetcher::Scan(const ScanRequest& request) {
  ASSIGN_OR_RETURN(FetchedRows fetched, Fetch(request, request.range.Start(request.backward)));
  RETURN_IF_ERROR(CheckScanned(fetched, request.range, request.backward, request.point.lsn));
  return std::make_shared<const RowBlock>(std::move(fetched.covered), std::move(fetched.rows),
                                          request.point.lsn);
}

StatusOr<std::vector<RowBlockPtr>> RowFetcher::Get(const GetRequest& request) {
  ASSIGN_OR_RETURN(const FetchedRows fetched, Fetch(request, {request.keys.front()}));
  const RowList& rows = fetched.rows;
  if (rows.empty() || rows.size() > request.keys.size()) return MismatchedReply();
  std::vector<RowBlockPtr> blocks;
  for (size_t i = 0; i < rows.size(); ++i) {
    if (rows.key(i) != request.keys[i] || rows.lsn(i) > request.point.lsn) return MismatchedReply();
    RowList row;
    if (!rows.is_tombstone(i)) row.Append(rows, i);
    blocks.push_back(std::make_shared<const RowBlock>(KeyRange::Of(rows.key(i)), std::move(row),
                                                      request.point.lsn));
  }
  return blocks;
}

StatusOr<FetchedRows> RowFetcher::ListChangedKeys(const ChangedKeysRequest& request) {
  ASSIGN_OR_RETURN(FetchedRows fetched, Fetch(request, request.range.Start(/*backward=*/false)));
  RETURN_IF_ERROR(CheckScanned(fetched, request.range, /*backward=*/false, request.now));
  return fetched;
}

Status RowFetcher::Sample(SampleRequest request, KeySample* sample) {
  for (KeyRange& rest = request.range; !rest.empty();) {
    ASSIGN_OR_RETURN(const std::string body, router_.Send(request, rest.Start(/*backward=*/false)));
    ASSIGN_OR_RETURN(SampleReply reply, DecodeMessage<SampleReply>(body));
    if (!rest.Covers(reply.covered) || !reply.covered.Contains(rest.begin))
      return MismatchedReply();
    for (SampledKey& sampled : reply.sample) {
      if (!reply.covered.Contains(sampled.key)) return MismatchedReply();
      sample->push_back(std::move(sampled));
    }
    rest.begin = reply.covered.end;
  }
  return OkStatus();
}

void RowFetcher::FillCounters(RemoteReaderCounters* counters) const {
  counters->misses = requests_.load();
  counters->miss_ns = duration_ns_.load();
  counters->received_bytes = received_bytes_.load();
}

}  // namespace sixfold::storage::remote
