// Decides whether the disks of a write quorum have room for a commit, before it gets an LSN. A
// commit that is refused at that point is rolled back cleanly. One that ran out of space later
// would stay undecided and block every later commit.
//
// This is a pure state machine, used on the writer's thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "storage/quorum/membership.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Tracks how many more bytes of log each copy can store. A copy without a report is unlimited.
class SpaceBudget {
 public:
  /// Replaces the budget of a copy. `pending_bytes` have been sent, but are not in its report yet.
  void OnReport(const SpaceReport::Copy& report, uint64_t pending_bytes);
  /// Charges bytes of log to every copy.
  void Spend(uint64_t bytes);
  /// Forgets the budgets of all copies that are not in `connected`. A daemon sends a new report
  /// when it reconnects.
  void RetainOnly(const std::set<CopyId>& connected);
  /// Returns true if every copy has room for `bytes`.
  bool FitsEverywhere(uint64_t bytes) const;

  /// Returns the directory of a copy that lacks room for `bytes`, if a lack of room is the only
  /// reason why `following` is not a write quorum. Returns nothing in all other cases. `following`
  /// are the connected copies that accept the writer's batches.
  std::optional<std::string> FindFullDisk(uint64_t bytes, const Membership& membership,
                                          std::set<CopyId> following) const;
  /// Returns the most bytes for which FindFullDisk() finds nothing, or UINT64_MAX.
  uint64_t QuorumRoom(const Membership& membership, const std::set<CopyId>& following) const;

 private:
  std::map<CopyId, SpaceReport::Copy> limits_;
};

}  // namespace sixfold::storage
