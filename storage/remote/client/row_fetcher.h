// RowFetcher requests rows from the read servers, and checks that each reply answers its request.
// Thread-safe.
#pragma once

#include <atomic>
#include <vector>

#include "storage/remote/client/request_router.h"
#include "storage/remote/client/row_block.h"

namespace sixfold::storage::remote {

/// A decoded RowsReply.
struct FetchedRows {
  KeyRange covered;
  RowList rows;
};

class RowFetcher {
 public:
  /// The references must outlive the fetcher.
  RowFetcher(const Clock& clock, RequestRouter& router) : clock_(clock), router_(router) {}

  /// Returns a block that contains the position at which the scan starts.
  StatusOr<RowBlockPtr> Scan(const ScanRequest& request);
  /// Returns one block for each of the first keys of the request, and at least one.
  StatusOr<std::vector<RowBlockPtr>> Get(const GetRequest& request);
  /// Returns the changed keys at the start of the request's range.
  StatusOr<FetchedRows> ListChangedKeys(const ChangedKeysRequest& request);

  /// Appends the samples of all nodes that hold a part of the range to `*sample`.
  Status Sample(SampleRequest request, KeySample* sample);
  /// Sets the counters that concern requests.
  void FillCounters(RemoteReaderCounters* counters) const;

 private:
  template <typename Request>
  StatusOr<FetchedRows> Fetch(const Request& request, const KeyPosition& position);

  const Clock& clock_;
  RequestRouter& router_;
  std::atomic<uint64_t> requests_ = 0;
  std::atomic<uint64_t> duration_ns_ = 0;
  std::atomic<uint64_t> received_bytes_ = 0;
};

}  // namespace sixfold::storage::remote
