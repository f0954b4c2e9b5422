// Confirmations records when each copy last confirmed some fact, and derives when a quorum did.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "storage/quorum/membership.h"

namespace sixfold::storage {

class Confirmations {
 public:
  using QuorumRule = bool (Membership::*)(const std::set<CopyId>&) const;

  /// Records the reply to a request that was sent at `sent_ms`.
  void Add(const std::vector<CopyId>& copies, uint64_t sent_ms) {
    for (const CopyId copy : copies) confirmed_ms_[copy] = sent_ms;
  }

  /// Returns the latest time at or after which all copies of some quorum have confirmed.
  std::optional<uint64_t> QuorumTime(const Membership& membership, QuorumRule is_quorum) const {
    std::optional<uint64_t> latest_ms;
    for (const auto& [candidate, since_ms] : confirmed_ms_) {
      if (since_ms <= latest_ms) continue;
      std::set<CopyId> confirming;
      for (const auto& [copy, confirmed_ms] : confirmed_ms_)
        if (confirmed_ms >= since_ms) confirming.insert(copy);
      if ((membership.*is_quorum)(confirming)) latest_ms = since_ms;
    }
    return latest_ms;
  }

 private:
  std::map<CopyId, uint64_t> confirmed_ms_;
};

}  // namespace sixfold::storage
