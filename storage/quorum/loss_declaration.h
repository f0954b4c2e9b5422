// The rules for declaring copies lost (docs/quorum.md, "Declaring copies lost"). Pure.
//
// A declaration is the newest membership record with the places of the lost copies vacant. The
// write quorum of the three survivors is then all three of them.
//
// Invariants
//  1. The survivors are a read quorum of each set of the record, so they intersect every write
//     quorum of that record. A declaration therefore adds a quorum without splitting the volume.
//  2. A declaration is older than every record that a writer logs later (Membership::Without), so
//     a declaration that only some copies stored never overrides a later change.
//
// By these two, a declaration is safe whichever copies store it and whether or not the lost copies
// return. It fences nobody and changes no log: the next candidate does both, as in any recovery.
#pragma once

#include <set>
#include <span>

#include "storage/quorum/messages.h"

namespace sixfold::storage {

struct LossDeclaration {
  Membership membership;       // the record that the survivors are to store
  std::set<CopyId> survivors;  // the members that answered
  std::set<CopyId> uncertain;  // the survivors whose log ends in a torn or corrupt batch
};

/// Returns the declaration that `lost` are gone, given the reports of all copies that answer.
/// Repeating a declaration that is already in force succeeds and returns the current record.
/// Fails with FailedPrecondition, naming the remedy, if a named copy is alive, a write quorum
/// exists, fewer than three members answer, or `lost` is not exactly the set of missing members.
StatusOr<LossDeclaration> PlanLossDeclaration(std::span<const CopyReport> reports,
                                              const std::set<CopyId>& lost);

/// Returns true if `reported` declares copies lost that a writer using `current` still counts.
bool DeclaresLoss(const Membership& reported, const Membership& current);

}  // namespace sixfold::storage
