// The rules for declaring copies lost (docs/internals/quorum.md, "Declaring copies lost"). These
// functions perform no I/O.
//
// A declaration is the newest membership record (membership.h), with the places of the lost copies
// vacant. The write quorum of the three survivors is then all three of them.
//
// Invariants
// 1. The survivors are a read quorum of each set of the record, so they intersect every write
//    quorum of that record. A declaration therefore adds a quorum without splitting the volume.
// 2. A declaration is older than every record that a writer logs later (Membership::Without), so a
//    declaration that only some copies stored never overrides a later change.
//
// Because of these invariants, a declaration is safe whichever copies store it, and whether or not
// the lost copies return. It does not fence any writer or change any log. The next instance that
// opens the volume for writing does both, as in any recovery.
#pragma once

#include <set>
#include <span>

#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// A planned declaration of lost copies.
struct LossDeclaration {
  Membership membership;       // The record that the survivors must store.
  std::set<CopyId> survivors;  // The members that replied.
  std::set<CopyId> uncertain;  // The survivors whose log ends in a torn or corrupt batch.
};

/// Returns the declaration that the copies in `lost` are gone, given the reports of all reachable
/// copies. Repeating a declaration that is already in force succeeds and returns the current
/// record. Fails with FailedPrecondition, naming the remedy, if a named copy is alive, a write
/// quorum exists, fewer than three members are reachable, or `lost` is not exactly the set of
/// missing members.
StatusOr<LossDeclaration> PlanLossDeclaration(std::span<const CopyReport> reports,
                                              const std::set<CopyId>& lost);

/// Returns true if `reported` declares copies lost that a writer using `current` still counts.
bool DeclaresLoss(const Membership& reported, const Membership& current);

}  // namespace sixfold::storage
