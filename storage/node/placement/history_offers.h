// HistoryOffers decides whether a node accepts a chunk that would shorten its backtrack window.
//
// A move waits until every source has offered the chunk, and then takes the longest history. A
// repair restores redundancy, which matters more than the window, so it waits only a few rounds for
// a source that does not answer. Not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

class HistoryOffers {
 public:
  struct Offer {
    std::string first_key;             // It identifies the chunk.
    std::string source;                // The address of the node that has sent it.
    std::vector<std::string> sources;  // The addresses of all nodes that should hold it.
    bool repair = false;
    bool backtracking = false;
    Lsn floor;  // The start of its history; kMaxLsn if the source's release sends none.
  };
  /// After this many offers, a repair takes the best so far. After twice as many, it takes any.
  static constexpr size_t kOffersPerRepair = 6;

  /// Records the offer. Returns OK to accept it, or Unavailable with the reason for the refusal.
  Status Consider(const Offer& offer);

 private:
  struct Offers {
    /// The first floor from each source. Later ones rise with the log, which would make the newest
    /// offer always look the worst.
    std::map<std::string, Lsn> floors;
    size_t count = 0;
  };

  std::map<std::string, Offers> chunks_;
};

}  // namespace sixfold::storage
