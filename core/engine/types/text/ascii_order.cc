#include "core/engine/types/text/ascii_order.h"

#include <map>
#include <memory>
#include <numeric>
#include <string>

#include "core/base/mutex.h"
#include "core/engine/types/text/collation_ops.h"

namespace sixfold::types {
namespace {

std::string PrintableAscii() {
  std::string characters('~' - ' ' + 1, '\0');
  std::iota(characters.begin(), characters.end(), ' ');
  return characters;
}

bool HasAsciiOrder(const Collation& collation) {
  if (!collation.charset->IsAsciiBased() || collation.levels > 1 || HasContractions(collation))
    return false;
  const auto weight_bytes = [&collation](char character) {
    std::string weights;
    collation.AppendWeights({&character, 1}, &weights);
    return weights.size();
  };
  return std::ranges::all_of(PrintableAscii(),
                             [&](char c) { return weight_bytes(c) == weight_bytes('0'); });
}

/// The orders that have been built. A null entry stands for a collation that has none.
struct AsciiOrderCache {
  Mutex mutex;
  std::map<const Collation*, std::unique_ptr<AsciiOrder>> orders ABSL_GUARDED_BY(mutex);
};

}  // namespace

AsciiOrder::AsciiOrder(const Collation& collation) : collation_(collation) {
  const auto less = [&](char a, char b) { return collation.Compare({&a, 1}, {&b, 1}) < 0; };
  std::string sorted = PrintableAscii();
  std::ranges::sort(sorted, less);
  uint8_t rank = 0;
  for (size_t i = 0; i < sorted.size(); ++i) {
    if (i == 0 || less(sorted[i - 1], sorted[i])) ++rank;
    ranks_[static_cast<uint8_t>(sorted[i])] = rank;
  }
}

const AsciiOrder* AsciiOrder::Of(const Collation& collation) {
  thread_local const Collation* last_collation = nullptr;
  thread_local const AsciiOrder* last_order = nullptr;
  if (&collation == last_collation) return last_order;
  static AsciiOrderCache& cache = *new AsciiOrderCache;
  MutexLock lock(cache.mutex);
  auto found = cache.orders.find(&collation);
  if (found == cache.orders.end()) {
    std::unique_ptr<AsciiOrder> order(HasAsciiOrder(collation) ? new AsciiOrder(collation)
                                                               : nullptr);
    found = cache.orders.emplace(&collation, std::move(order)).first;
  }
  last_collation = &collation;
  return last_order = found->second.get();
}

}  // namespace sixfold::types
