// Implements VolumeHistory for a volume that may be spread over several storage nodes. The
// backtrack window of a range moves with the range, so the present placement routes the reads of
// every LSN. Thread-safe.
#pragma once

#include "storage/client/volume_history.h"
#include "storage/client/whole_az_wait.h"
#include "storage/copy/history/changed_keys.h"
#include "storage/routing/node_routes.h"

namespace sixfold::storage {

class RoutedHistory final : public VolumeHistory {
 public:
  /// The arguments must outlive this object.
  RoutedHistory(MappedVolumeReader& firsts, NodeRoutes& routes, const Clock& clock)
      : firsts_(firsts), routes_(routes), clock_(clock) {}

  /// Returns the earliest point at which one AZ can read all keys. Fails with Unavailable if each
  /// AZ has a node that owns keys and has not applied `now`.
  StatusOr<CommitPoint> Earliest(Lsn now) override;
  /// Asks the first nodes, whose window may begin before Earliest().
  StatusOr<Lsn> LsnAt(int64_t time_us, Lsn now) override;
  StatusOr<std::unique_ptr<ReadView>> OpenPastView(Lsn lsn) override;
  Status VisitChangedKeys(Lsn since, Lsn now, std::string_view begin, std::string_view end,
                          const KeyVisitor& visit) override;
  /// Returns the sum over the nodes of one AZ. If each AZ has a node out of service, returns the
  /// largest sum over the remaining nodes, which is a lower bound.
  StatusOr<uint64_t> Bytes() override;

 private:
  bool IsSpread();
  /// Returns the earliest point, from `bound` on, that all sources of `copy` can read.
  StatusOr<CommitPoint> EarliestOfCopy(const ReadSources& copy, CommitPoint bound, Lsn now);
  StatusOr<ChangedKeySlice> ReadChangedSlice(Lsn since, Lsn now, const KeyRange& range);

  MappedVolumeReader& firsts_;
  NodeRoutes& routes_;
  const Clock& clock_;
  WholeAzWait wait_;
};

}  // namespace sixfold::storage
