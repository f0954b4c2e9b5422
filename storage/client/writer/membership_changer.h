// Decides which membership record the writer logs next (storage/quorum/membership.h).
//
// A rebuilt copy that has caught up replaces a member in two records: the first names the old and
// the new set, and the second names only the new set. A copy that was declared lost and has
// returned takes its vacant place in the same way.
//
// Invariant: no record is proposed until the previous one is durable.
//
// Must be used only on the writer's thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "storage/client/writer/daemon_link.h"
#include "storage/quorum/membership.h"

namespace sixfold::storage {

/// Returns true for a copy that is being rebuilt, or that has returned after it was declared lost.
bool SeeksAdmission(const Membership& membership, const CopyReport& report);

/// Proposes the membership records that admit copies to the volume.
class MembershipChanger {
 public:
  /// `links` are the writer's connections to the storage daemons. They must outlive this object.
  explicit MembershipChanger(const std::vector<std::unique_ptr<DaemonLink>>& links)
      : links_(links) {}

  /// Returns the record that should follow `current`, given that the log is durable up to `vdl`, or
  /// nothing if none is due. The caller must log the record and then call OnRecordSent().
  std::optional<Membership> NextRecord(const Membership& current, Lsn vdl) const;
  /// Records that a membership record was sent in the batch that ends at `end`.
  void OnRecordSent(Lsn end);

 private:
  std::optional<Membership> AdmitNewcomer(const Membership& current, Lsn vdl) const;
  bool AnyMemberMissedRecord(const Membership& current, Lsn vdl) const;

  const std::vector<std::unique_ptr<DaemonLink>>& links_;
  Lsn record_end_;  // The end of the batch that holds the newest membership record.
};

}  // namespace sixfold::storage
