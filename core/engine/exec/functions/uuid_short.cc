#include "core/engine/exec/functions/uuid_short.h"

#include <atomic>

namespace sixfold::exec {
namespace {

struct UuidShortState {
  std::atomic<int> origin{-1};
  std::atomic<uint64_t> counter{0};
};

UuidShortState& ProcessUuidShortState() {
  static UuidShortState state;
  return state;
}

}  // namespace

uint64_t NextUuidShort(uint64_t connection, uint64_t seconds) {
  UuidShortState& state = ProcessUuidShortState();
  const int fixed = state.origin.load();
  const uint64_t origin = fixed < 0 ? connection & 255 : static_cast<uint64_t>(fixed);
  return origin << 56 | seconds << 24 | (++state.counter & 0xffffff);
}

void SetUuidShortOrigin(uint8_t origin, uint64_t random) {
  UuidShortState& state = ProcessUuidShortState();
  if (state.origin.exchange(origin) != origin) state.counter.store(random);
}

}  // namespace sixfold::exec
