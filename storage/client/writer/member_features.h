// Tracks the feature levels that the storage daemons have announced for their copies.
//
// Every member must be able to apply every durable record. The writer may therefore log a record
// that needs a feature only after all members have announced it. A member that is offline keeps the
// level that it announced to this writer, and one that has announced none has the initial level.
//
// Must be used only on the writer's thread.
#pragma once

#include <map>

#include "storage/quorum/messages.h"

namespace sixfold::storage {

class MemberFeatures {
 public:
  /// Records the level of the copies in a daemon's reply.
  void OnHello(const HelloReply& hello);
  /// Returns the highest level that this program and all members of `membership` support.
  FeatureLevel CommonLevel(const Membership& membership) const;

 private:
  std::map<CopyId, FeatureLevel> levels_;
};

}  // namespace sixfold::storage
