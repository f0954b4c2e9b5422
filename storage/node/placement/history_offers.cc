#include "storage/node/placement/history_offers.h"

namespace sixfold::storage {

Status HistoryOffers::Consider(const Offer& offer) {
  if (!offer.repair && offer.floor == kMaxLsn)
    return Unavailable("their source is of a release that sends no backtrack window; upgrade it");
  Offers& offers = chunks_[offer.first_key];
  const Lsn floor = offers.floors.try_emplace(offer.source, offer.floor).first->second;
  if (!offer.repair && offer.backtracking)
    return Unavailable("they would shorten the window of the backtrack that is in progress");
  offers.count = offer.repair ? offers.count + 1 : 0;
  for (const std::string& source : offer.sources) {
    const auto other = offers.floors.find(source);
    const bool waits = other == offers.floors.end()
                           ? offers.count <= kOffersPerRepair
                           : other->second < floor && offers.count <= 2 * kOffersPerRepair;
    if (waits)
      return Unavailable(
          "their source cannot send their whole backtrack window, and the node at {} may have more "
          "of it",
          source);
  }
  return OkStatus();
}

}  // namespace sixfold::storage
