// Implements VolumeHistory with requests to the read servers. Thread-safe.
#pragma once

#include "storage/client/volume_history.h"
#include "storage/client/whole_az_wait.h"

namespace sixfold::storage::remote {

struct ReaderParts;

class RemoteHistory final : public VolumeHistory {
 public:
  /// `parts` must outlive this object.
  explicit RemoteHistory(ReaderParts& parts) : parts_(parts) {}

  /// Returns the start of the longest window among the AZs whose owners all answer. Fails with
  /// Unavailable if there is no such AZ.
  StatusOr<CommitPoint> Earliest(Lsn now) override;
  StatusOr<Lsn> LsnAt(int64_t time_us, Lsn now) override;
  StatusOr<std::unique_ptr<ReadView>> OpenPastView(Lsn lsn) override;
  Status VisitChangedKeys(Lsn since, Lsn now, std::string_view begin, std::string_view end,
                          const KeyVisitor& visit) override;
  /// Returns the sum over the nodes of one AZ. If each AZ has a node out of service, returns the
  /// largest sum over the remaining nodes, which is a lower bound.
  StatusOr<uint64_t> Bytes() override;

 private:
  ReaderParts& parts_;
  WholeAzWait wait_;
};

}  // namespace sixfold::storage::remote
