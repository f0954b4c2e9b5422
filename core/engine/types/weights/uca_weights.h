// The lookup tables for the weights of a Unicode collation. Character weights are stored in pages
// of 256 code points, which are built on first use and are immutable afterwards. All threads share
// the tables. Only building a page takes a lock.
#pragma once

#include <array>
#include <atomic>
#include <span>

#include "core/base/mutex.h"
#include "core/engine/types/weights/weight_source.h"

namespace sixfold::types {

/// Caches the weights and contractions (character sequences that sort as one letter) of a
/// WeightSource. This class is thread-safe.
class UcaWeights {
 public:
  explicit UcaWeights(std::unique_ptr<WeightSource> source);
  ~UcaWeights();

  /// Returns the weights of `code_point` on `level`: 0 for base letters (the primary weights), 1
  /// for accents and 2 for case. The span is empty if the character is ignored on that level.
  /// `code_point` must not exceed 0x10FFFF.
  std::span<const uint16_t> Of(uint32_t code_point, int level) const {
    const Page* page = pages_[code_point >> 8].load(std::memory_order_acquire);
    if (page == nullptr) [[unlikely]]
      page = BuildPage(code_point >> 8);
    const uint32_t at = code_point & 0xFF;
    const uint16_t* const values = page->weights[level].data();
    return {values + page->offsets[level][at], values + page->offsets[level][at + 1]};
  }
  /// Returns true if the code points `a` and `b` have the same weights on the first `levels`
  /// levels.
  bool AreEquivalent(uint32_t a, uint32_t b, int levels) const {
    if ((a | b) < kAscii)
      return first_equivalent_[levels - 1][a] == first_equivalent_[levels - 1][b];
    return HaveSameWeights(a, b, levels);
  }

  /// Returns true if there are no contractions and no ASCII character has more than one primary
  /// weight. This enables the fast paths for ASCII text.
  bool is_plain() const { return is_plain_; }
  /// Returns the first primary weight of an ASCII character, or 0 if it has none.
  uint16_t ascii(unsigned char c) const { return ascii_[c]; }
  uint16_t space() const { return ascii_[' ']; }

  /// Returns true if some contraction starts with `code_point`.
  bool BeginsContraction(uint32_t code_point) const {
    return code_point < starts_contraction_.size() && starts_contraction_[code_point];
  }
  /// Returns the weights of the longest contraction at the start of `text` and sets `*characters`
  /// to its length. Returns null if there is none.
  const LevelWeights* FindContraction(std::u32string_view text, size_t* characters) const;
  const Contractions& contractions() const { return contractions_; }

 private:
  struct Page {
    /// For each level, the position in `weights` at which each character's weights start.
    std::array<std::array<uint16_t, 257>, 3> offsets;
    LevelWeights weights;
  };
  static constexpr size_t kPages = 0x110000 / 256;
  static constexpr uint32_t kAscii = 128;

  const Page* BuildPage(uint32_t number) const;
  bool HaveSameWeights(uint32_t a, uint32_t b, int levels) const;

  const Contractions contractions_;
  std::vector<bool>
      starts_contraction_;  // Indexed by code point; true if a contraction starts with it.
  bool is_plain_;
  std::array<uint16_t, kAscii> ascii_;
  /// For each number of levels, maps an ASCII character to the lowest character with the same
  /// weights.
  uint8_t first_equivalent_[3][kAscii] = {};

  mutable Mutex mutex_;
  const std::unique_ptr<WeightSource> source_ ABSL_PT_GUARDED_BY(mutex_);
  mutable std::array<std::atomic<const Page*>, kPages> pages_{};
};

/// Returns the weights of the named table, which are loaded on first use and never freed. Takes a
/// lock. The characters of `name` must remain valid until the program exits.
const UcaWeights& SharedTableWeights(std::string_view name);
/// Returns the weights of an ICU order, which are loaded on first use and never freed. Takes a
/// lock. The characters of `order.locale` must remain valid until the program exits.
const UcaWeights& SharedIcuWeights(const IcuOrder& order);

}  // namespace sixfold::types
