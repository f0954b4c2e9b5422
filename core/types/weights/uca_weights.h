// The weights of a Unicode collation, ready to be looked up: those of characters in pages of 256,
// which are built on first use and are immutable from then on, and those of contractions. Shared by
// all threads; only the building of a page takes a lock.
#pragma once

#include <array>
#include <atomic>
#include <span>

#include "core/base/mutex.h"
#include "core/types/weights/weight_source.h"

namespace sixfold::types {

class UcaWeights {
 public:
  explicit UcaWeights(std::unique_ptr<WeightSource> source);
  ~UcaWeights();

  std::span<const uint16_t> Of(uint32_t code_point, int level) const {
    const Page* page = pages_[code_point >> 8].load(std::memory_order_acquire);
    if (page == nullptr) [[unlikely]]
      page = BuildPage(code_point >> 8);
    const uint32_t at = code_point & 0xFF;
    const uint16_t* const values = page->weights[level].data();
    return {values + page->offsets[level][at], values + page->offsets[level][at + 1]};
  }
  /// Whether they weigh the same on the first `levels` levels.
  bool AreAlike(uint32_t a, uint32_t b, int levels) const {
    if ((a | b) < kAscii) return first_alike_[levels - 1][a] == first_alike_[levels - 1][b];
    return HaveSameWeights(a, b, levels);
  }

  /// There are no contractions, and no ASCII character has more than one primary weight.
  bool is_plain() const { return is_plain_; }
  /// The first primary weight; zero: it has none.
  uint16_t ascii(unsigned char c) const { return ascii_[c]; }
  uint16_t space() const { return ascii_[' ']; }

  bool BeginsContraction(uint32_t code_point) const {
    return code_point < begins_.size() && begins_[code_point];
  }
  /// The longest one that the text begins with; null: none.
  const LevelWeights* FindContraction(std::u32string_view text, size_t* characters) const;
  const Contractions& contractions() const { return contractions_; }

 private:
  struct Page {
    std::array<std::array<uint16_t, 257>, 3> offsets;
    LevelWeights weights;
  };
  static constexpr size_t kPages = 0x110000 / 256;
  static constexpr uint32_t kAscii = 128;

  const Page* BuildPage(uint32_t number) const;
  bool HaveSameWeights(uint32_t a, uint32_t b, int levels) const;

  const Contractions contractions_;
  std::vector<bool> begins_;  // by code point
  bool is_plain_;
  std::array<uint16_t, kAscii> ascii_;
  uint8_t first_alike_[3][kAscii] = {};  // by the levels that count

  mutable Mutex mutex_;
  const std::unique_ptr<WeightSource> source_ ABSL_PT_GUARDED_BY(mutex_);
  mutable std::array<std::atomic<const Page*>, kPages> pages_{};
};

/// Made on first use and kept for good. Both take a lock.
const UcaWeights& SharedTableWeights(std::string_view name);
const UcaWeights& SharedIcuWeights(const IcuOrder& order);

}  // namespace sixfold::types
