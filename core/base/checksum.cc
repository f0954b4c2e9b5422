#include "core/base/checksum.h"

#include <xxhash.h>

// This variant uses the processor's widest vectors. Only some builds of the library have it.
extern "C" [[gnu::weak]] decltype(XXH3_64bits_withSeed) XXH3_64bits_withSeed_dispatch;  // NOLINT

namespace sixfold {

uint64_t Checksum64(std::string_view bytes) { return Checksum64(bytes, /*seed=*/0); }

uint64_t Checksum64(std::string_view bytes, uint64_t seed) {
  if (XXH3_64bits_withSeed_dispatch != nullptr)
    return XXH3_64bits_withSeed_dispatch(bytes.data(), bytes.size(), seed);
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

}  // namespace sixfold
