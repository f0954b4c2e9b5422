// Implements the collations based on the Unicode Collation Algorithm (UTS #10). Each character or
// contraction has weights on up to three levels.
#include <algorithm>
#include <bit>
#include <span>

#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/collation_ops.h"
#include "core/engine/types/text/weight_keys.h"
#include "core/engine/types/weights/uca_weights.h"

namespace sixfold::types {
namespace {

// Returns true if the collation gives all supplementary characters the same weight, as collations
// older than UCA 5.2.0 do.
bool FoldsSupplementary(const Collation& collation) {
  return collation.pad_space && collation.sortlen == 8 && collation.locale[0] != '5';
}

const UcaWeights& IcuWeightsOf(const Collation& collation) {
  thread_local const Collation* last_collation = nullptr;
  thread_local const UcaWeights* last = nullptr;
  if (&collation != last_collation) {
    last = &SharedIcuWeights({.locale = collation.locale,
                              .contracts = collation.ops == &kIcuContractingOps,
                              .folds_supplementary = FoldsSupplementary(collation)});
    last_collation = &collation;
  }
  return *last;
}

const UcaWeights& UcaWeightsOf(const Collation& collation) {
  if (collation.ops != &kUcaOps) return IcuWeightsOf(collation);
  static std::array<std::atomic<const UcaWeights*>, kLastCollationId + 1> by_id{};
  const UcaWeights* weights = by_id[collation.id].load(std::memory_order_acquire);
  if (weights == nullptr) [[unlikely]] {
    weights = &SharedTableWeights(collation.locale);
    by_id[collation.id].store(weights, std::memory_order_release);
  }
  return *weights;
}

/// Yields the weights of a string on one level, without applying contractions.
class UcaCursor {
 public:
  static constexpr int kBytes = 2;
  static constexpr bool kIsPlain = true;  // See UcaWeights::is_plain().
  UcaCursor(const Collation& collation, const UcaWeights& weights, std::string_view text, int level)
      : charset_(collation.charset),
        weights_(&weights),
        level_(level),
        at_(text.data()),
        end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    while (pending_.empty()) {
      if (at_ == end_) return false;
      const uint32_t code_point = DecodeChar(*charset_, &at_, end_);
      if (code_point < kInvalidBase) {
        pending_ = weights_->Of(code_point, level_);
      } else if (level_ == 0) {
        *weight = 0xFF00 + (code_point & 0xFF);
        return true;
      }
    }
    *weight = pending_.front();
    pending_ = pending_.subspan(1);
    return true;
  }

 private:
  const Charset* charset_;
  const UcaWeights* weights_;
  int level_;
  std::span<const uint16_t> pending_;
  const char* at_;
  const char* end_;
};

/// Yields the weights of a string on one level and applies contractions. It works for any collation
/// but is slower than UcaCursor.
class ContractingCursor {
 public:
  static constexpr int kBytes = 2;
  static constexpr bool kIsPlain = false;
  ContractingCursor(const Collation& collation, const UcaWeights& weights, std::string_view text,
                    int level)
      : collation_(collation),
        weights_(weights),
        level_(level),
        single_(collation, weights, {}, level),
        rest_(text) {}
  bool Next(uint32_t* weight) {
    while (pending_.empty()) {
      if (single_.Next(weight)) return true;
      if (rest_.empty()) return false;
      TakeLetter();
    }
    *weight = pending_.front();
    pending_ = pending_.subspan(1);
    return true;
  }

 private:
  void TakeLetter() {
    const char* at = rest_.data();
    const char* const end = at + rest_.size();
    char32_t letter[kMaxContractionChars];
    const char* ends[kMaxContractionChars];
    letter[0] = DecodeChar(*collation_.charset, &at, end);
    ends[0] = at;
    size_t characters = 1;
    if (weights_.BeginsContraction(letter[0])) {
      size_t read = 1;
      for (; read < kMaxContractionChars && at != end; ++read) {
        letter[read] = DecodeChar(*collation_.charset, &at, end);
        ends[read] = at;
      }
      const auto* found = weights_.FindContraction({letter, read}, &characters);
      if (found != nullptr) pending_ = (*found)[level_];
    }
    const size_t bytes = static_cast<size_t>(ends[characters - 1] - rest_.data());
    if (characters == 1) single_ = UcaCursor(collation_, weights_, rest_.substr(0, bytes), level_);
    rest_.remove_prefix(bytes);
  }

  const Collation& collation_;
  const UcaWeights& weights_;
  const int level_;
  UcaCursor single_;  // Yields the weights of the current single character.
  std::span<const uint16_t> pending_;
  std::string_view rest_;
};

// Compares the leading ASCII characters on the primary level. If they determine the order, sets
// `*order` and returns true. Otherwise, removes the equal prefix from both strings and returns
// false.
bool CompareAsciiPrefix(const UcaWeights& weights, std::string_view* a, std::string_view* b,
                        int* order) {
  size_t i = 0;
  const size_t common = std::min(a->size(), b->size());
  for (; i < common; ++i) {
    const auto x = static_cast<unsigned char>((*a)[i]);
    const auto y = static_cast<unsigned char>((*b)[i]);
    if ((x | y) >= 0x80) break;
    if (x == y) continue;
    const uint32_t weight_x = weights.ascii(x);
    const uint32_t weight_y = weights.ascii(y);
    if (weight_x == 0 || weight_y == 0) break;
    if (weight_x != weight_y) {
      *order = Sign(weight_x, weight_y);
      return true;
    }
  }
  a->remove_prefix(i);
  b->remove_prefix(i);
  return false;
}

template <typename Cursor>
int CompareUca(const Collation& collation, const UcaWeights& weights, std::string_view a,
               std::string_view b) {
  std::string_view rest_a = a;
  std::string_view rest_b = b;
  int order = 0;
  if (Cursor::kIsPlain && collation.charset->IsUtf8() &&
      CompareAsciiPrefix(weights, &rest_a, &rest_b, &order))
    return order;
  order =
      CompareCursors(Cursor(collation, weights, rest_a, 0), Cursor(collation, weights, rest_b, 0),
                     collation.pad_space, weights.space());
  if (order == 0 && collation.pad_space) {
    a = TrimSpaces(a);
    b = TrimSpaces(b);
  }
  for (int level = 1; order == 0 && level < collation.levels; ++level) {
    order = CompareCursors(Cursor(collation, weights, a, level),
                           Cursor(collation, weights, b, level), false, 0);
  }
  return order;
}

/// Adds the primary weights of the leading ASCII characters to `hash`, and returns their number.
inline size_t HashAsciiPrefix(const UcaWeights& weights, std::string_view text, WeightHash* hash) {
  const auto* bytes = reinterpret_cast<const uint8_t*>(text.data());
  size_t i = 0;
  for (; i + 4 <= text.size() && (LoadFixed<uint32_t>(&text[i]) & 0x80808080) == 0; i += 4) {
    const uint16_t a = weights.ascii(bytes[i]), b = weights.ascii(bytes[i + 1]);
    const uint16_t c = weights.ascii(bytes[i + 2]), d = weights.ascii(bytes[i + 3]);
    if (a == 0 || b == 0 || c == 0 || d == 0) break;  // An ignorable character has no weight.
    hash->AddFour(a, b, c, d);
  }
  for (; i < text.size() && bytes[i] < 0x80; ++i) {
    if (const uint16_t weight = weights.ascii(bytes[i])) hash->Add(weight);
  }
  return i;
}

template <typename Cursor>
uint64_t HashUca(const Collation& collation, const UcaWeights& weights, std::string_view text) {
  WeightHash hash(collation.pad_space, weights.space());
  const bool has_ascii_weights = Cursor::kIsPlain && collation.charset->IsUtf8();
  const size_t i = has_ascii_weights ? HashAsciiPrefix(weights, text, &hash) : 0;
  if (i == text.size()) return hash.Finish();
  Cursor cursor(collation, weights, text.substr(i), 0);
  for (uint32_t weight; cursor.Next(&weight);) hash.Add(weight);
  return hash.Finish();
}

// Appends the primary weights of the leading ASCII characters, and returns their number.
size_t AppendAsciiPrefixWeights(const UcaWeights& weights, std::string_view text,
                                std::string* out) {
  size_t end = out->size();
  out->resize(end + 2 * text.size());
  char* const to = out->data();
  size_t i = 0;
  for (; i < text.size() && static_cast<unsigned char>(text[i]) < 0x80; ++i) {
    const uint16_t weight = weights.ascii(text[i]);
    StoreFixed(to + end, std::byteswap(weight));
    end += weight != 0 ? 2 : 0;
  }
  out->resize(end);
  return i;
}

template <typename Cursor>
void AppendUcaKey(const Collation& collation, const UcaWeights& weights, std::string_view text,
                  std::string* out) {
  if (collation.pad_space) {
    AppendPaddedKey(Cursor(collation, weights, text, 0), weights.space(), out);
    return;
  }
  for (int level = 0; level < collation.levels; ++level) {
    size_t i = 0;
    if (Cursor::kIsPlain && level == 0 && collation.charset->IsUtf8())
      i = AppendAsciiPrefixWeights(weights, text, out);
    Cursor cursor(collation, weights, text.substr(i), level);
    for (uint32_t weight; cursor.Next(&weight);) PutWeight<2>(weight, out);
    PutWeight<2>(0, out);
  }
}

template <typename Cursor>
void AppendUcaWeights(const Collation& collation, const UcaWeights& weights, std::string_view text,
                      std::string* out) {
  for (int level = 0; level < collation.levels; ++level) {
    if (level > 0) PutWeight<2>(0, out);
    AppendBareWeights(Cursor(collation, weights, text, level), out);
  }
}

bool SameUcaChar(const Collation& collation, uint32_t a, uint32_t b) {
  if (a == b) return true;
  if (a >= kInvalidBase || b >= kInvalidBase) return false;
  return UcaWeightsOf(collation).AreEquivalent(a, b, collation.levels);
}

/// Calls kPlain if the collation's weights are plain (see UcaWeights::is_plain()), and kAny
/// otherwise.
template <auto kPlain, auto kAny, typename... Args>
auto WithWeights(const Collation& collation, Args... args) {
  const UcaWeights& weights = UcaWeightsOf(collation);
  return (weights.is_plain() ? kPlain : kAny)(collation, weights, args...);
}

constexpr CollationOps kAnyUcaOps = {
    WithWeights<CompareUca<UcaCursor>, CompareUca<ContractingCursor>>,
    WithWeights<HashUca<UcaCursor>, HashUca<ContractingCursor>>,
    WithWeights<AppendUcaKey<UcaCursor>, AppendUcaKey<ContractingCursor>>, SameUcaChar,
    WithWeights<AppendUcaWeights<UcaCursor>, AppendUcaWeights<ContractingCursor>>};

}  // namespace

bool HasContractions(const Collation& collation) {
  return IsUca(collation.ops) && !UcaWeightsOf(collation).contractions().empty();
}

std::string_view PrefixBeforeContractions(const Collation& collation, std::string_view prefix) {
  if (!HasContractions(collation)) return prefix;
  const char* const end = prefix.data() + prefix.size();
  const auto may_match_at = [&](const char* at, const std::u32string& contraction) {
    return std::ranges::all_of(contraction, [&](char32_t character) {
      return at == end ||
             SameUcaChar(collation, character, DecodeChar(*collation.charset, &at, end));
    });
  };
  for (const char* at = prefix.data(); at != end; DecodeChar(*collation.charset, &at, end)) {
    for (const auto& [contraction, weights] : UcaWeightsOf(collation).contractions()) {
      if (may_match_at(at, contraction)) return {prefix.data(), at};
    }
  }
  return prefix;
}

// The three tables are identical. UcaWeightsOf() uses their addresses to select the source of the
// weights.
constexpr CollationOps kUcaOps = kAnyUcaOps;
constexpr CollationOps kIcuOps = kAnyUcaOps;
constexpr CollationOps kIcuContractingOps = kAnyUcaOps;

}  // namespace sixfold::types
