// Watches the groups of the base that this AZ serves. Those that have outgrown their limit are to
// be cut into parts of half of it; those that have next to nothing left are to go into the one
// before them, so that their files go away. The writer is asked to log it. All copies do it then,
// wherever they stand; a second daemon that asks for the same is too late (Regroup::known).
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "storage/node/checkpoint/drainer.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Those that are to be merged into the one before them, by their places, given the bytes of all
/// groups. What a split leaves is far from it.
std::vector<size_t> GroupsToMerge(const std::vector<uint64_t>& bytes, uint64_t limit_bytes);

class GroupGrowth {
 public:
  using Ask = std::function<void(const Regroup&)>;

  /// `limit_bytes`: of a group.
  GroupGrowth(Drainer& drainer, uint64_t limit_bytes, Ask ask)
      : drainer_(drainer), limit_bytes_(limit_bytes), ask_(std::move(ask)) {}

  /// Now and then, with the slot whose base is served; null: none is.
  void Tick(const CopySlot* served, uint64_t now_ms);

 private:
  void Look(const BaseStore& base);
  void FindCutsOf(const BaseStore& base, const std::vector<uint64_t>& bytes);
  void AskFor(Lsn known, std::vector<Regroup::Change> changes);

  Drainer& drainer_;
  const uint64_t limit_bytes_;
  Ask ask_;
  uint64_t looked_ms_ = 0;
};

}  // namespace sixfold::storage
