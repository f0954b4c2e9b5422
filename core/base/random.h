// Defines the Random interface. Code obtains random numbers through a Random so that the simulator
// can replay them from a seed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace sixfold {

/// Generates random numbers and bytes.
class Random {
 public:
  virtual ~Random() = default;
  virtual uint64_t Next64() = 0;

  /// Returns a number in [0, bound). `bound` must be positive.
  uint64_t Uniform(uint64_t bound) { return Next64() % bound; }
  /// Returns `count` random bytes.
  std::string Bytes(size_t count);
};

/// Reads from the kernel's secure generator. It is suitable for salts and UUIDs.
class SystemRandom final : public Random {
 public:
  uint64_t Next64() override;
};

/// Generates a reproducible sequence from a seed with SplitMix64. It is not cryptographically
/// secure.
class SeededRandom final : public Random {
 public:
  explicit SeededRandom(uint64_t seed) : state_(seed) {}
  uint64_t Next64() override;

 private:
  uint64_t state_;
};

}  // namespace sixfold
