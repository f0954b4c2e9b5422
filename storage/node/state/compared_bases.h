// This AZ's bases as they were at one LSN, for a peer that compares its own with them. Holds read
// transactions.
#pragma once

#include <memory>
#include <vector>

#include "storage/node/disk/copy_slot.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

class ComparedBases {
 public:
  /// Those that serve and are furthest. Null: there are none, or a drain is under way.
  static std::shared_ptr<ComparedBases> Of(const std::vector<std::unique_ptr<CopySlot>>& slots);

  Lsn at() const { return at_; }
  /// Blocks; one call at a time.
  void Answer(const Compare& question, CompareReply* reply) const;

 private:
  std::vector<CopyId> copies_;
  std::vector<std::unique_ptr<BaseExport>> bases_;
  Lsn at_;
};

}  // namespace sixfold::storage
