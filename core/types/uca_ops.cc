// Collations of the Unicode Collation Algorithm (UTS #10): weights on up to three levels, of single
// characters or, in some languages, of several.
#include <algorithm>
#include <span>

#include "core/types/collation.h"
#include "core/types/collation_ops.h"
#include "core/types/unicode_weights.h"
#include "core/types/weight_keys.h"

namespace sixfold::types {
namespace {

const UcaWeights& UcaWeightsOf(const Collation& collation) {
  // The root order is by far the most used: no lock on its way.
  static const UcaWeights& root = SharedUcaWeights("", 3);
  if (*collation.locale == '\0') return root;
  thread_local const char* last_locale = nullptr;
  thread_local const UcaWeights* last = nullptr;
  if (collation.locale != last_locale) {
    last = &SharedUcaWeights(collation.locale, 3);
    last_locale = collation.locale;
  }
  return *last;
}

// Collations made before supplementary characters had weights (UCA 5.2.0) give them all one.
bool FoldsSupplementary(const Collation& collation) {
  return collation.pad_space && collation.sortlen == 8 && collation.locale[0] != '5';
}

class UcaCursor {
 public:
  static constexpr int kBytes = 2;
  static constexpr bool kByCharacter = true;  // the weights of one do not depend on the next
  UcaCursor(const Collation& collation, std::string_view text, int level = 0)
      : UcaCursor(collation, UcaWeightsOf(collation), text, level) {}
  UcaCursor(const Collation& collation, const UcaWeights& weights, std::string_view text, int level)
      : charset_(collation.charset),
        weights_(&weights),
        folds_supplementary_(FoldsSupplementary(collation)),
        level_(level),
        at_(text.data()),
        end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    while (pending_.empty()) {
      if (at_ == end_) return false;
      const uint32_t code_point = DecodeChar(*charset_, &at_, end_);
      if (code_point < kInvalidBase && !(folds_supplementary_ && code_point > 0xFFFF)) {
        pending_ = weights_->Of(code_point, level_);
      } else if (level_ == 0) {
        *weight = code_point < kInvalidBase ? 0xFFFD : 0xFF00 + (code_point & 0xFF);
        return true;
      }
    }
    *weight = pending_.front();
    pending_ = pending_.subspan(1);
    return true;
  }
  static uint32_t Space(const Collation& collation) { return UcaWeightsOf(collation).space(); }

 private:
  const Charset* charset_;
  const UcaWeights* weights_;
  bool folds_supplementary_;
  int level_;
  std::span<const uint16_t> pending_;
  const char* at_;
  const char* end_;
};

/// The same for languages that have letters of several characters.
class ContractingCursor {
 public:
  static constexpr int kBytes = 2;
  static constexpr bool kByCharacter = false;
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
    char32_t letter[UcaWeights::kMostCharacters];
    const char* ends[UcaWeights::kMostCharacters];
    letter[0] = DecodeChar(*collation_.charset, &at, end);
    ends[0] = at;
    size_t characters = 1;
    if (weights_.BeginsContraction(letter[0])) {
      size_t read = 1;
      for (; read < UcaWeights::kMostCharacters && at != end; ++read) {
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
  UcaCursor single_;  // over one character
  std::span<const uint16_t> pending_;
  std::string_view rest_;
};

// Skips over ASCII that is alike on the first level; true when that decided, with the answer.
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
int CompareUca(const Collation& collation, std::string_view a, std::string_view b) {
  const UcaWeights& weights = UcaWeightsOf(collation);
  std::string_view rest_a = a;
  std::string_view rest_b = b;
  int order = 0;
  if (Cursor::kByCharacter && collation.charset->IsUtf8() &&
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

template <typename Cursor>
uint64_t HashUca(const Collation& collation, std::string_view text) {
  const UcaWeights& weights = UcaWeightsOf(collation);
  WeightHash hash(collation.pad_space, weights.space());
  size_t i = 0;
  if (Cursor::kByCharacter && collation.charset->IsUtf8()) {
    for (; i < text.size() && static_cast<unsigned char>(text[i]) < 0x80; ++i) {
      if (const uint16_t weight = weights.ascii(text[i])) hash.Add(weight);
    }
  }
  Cursor cursor(collation, weights, text.substr(i), 0);
  for (uint32_t weight; cursor.Next(&weight);) hash.Add(weight);
  return hash.Finish();
}

template <typename Cursor>
void AppendUcaKey(const Collation& collation, std::string_view text, std::string* out) {
  const UcaWeights& weights = UcaWeightsOf(collation);
  if (collation.pad_space) {
    AppendPaddedKey(Cursor(collation, weights, text, 0), weights.space(), out);
    return;
  }
  for (int level = 0; level < collation.levels; ++level) {
    size_t i = 0;
    if (Cursor::kByCharacter && level == 0 && collation.charset->IsUtf8()) {
      for (; i < text.size() && static_cast<unsigned char>(text[i]) < 0x80; ++i) {
        if (const uint16_t weight = weights.ascii(text[i])) PutWeight<2>(weight, out);
      }
    }
    Cursor cursor(collation, weights, text.substr(i), level);
    for (uint32_t weight; cursor.Next(&weight);) PutWeight<2>(weight, out);
    PutWeight<2>(0, out);
  }
}

template <typename Cursor>
void AppendUcaWeights(const Collation& collation, std::string_view text, std::string* out) {
  const UcaWeights& weights = UcaWeightsOf(collation);
  for (int level = 0; level < collation.levels; ++level) {
    if (level > 0) PutWeight<2>(0, out);
    AppendBareWeights(Cursor(collation, weights, text, level), out);
  }
}

bool HaveSameWeights(const UcaWeights& weights, int levels, uint32_t a, uint32_t b) {
  for (int level = 0; level < levels; ++level) {
    if (!std::ranges::equal(weights.Of(a, level), weights.Of(b, level))) return false;
  }
  return true;
}

/// For each ASCII character the first one with its weights in the root order, by the levels that
/// count.
class AsciiClasses {
 public:
  AsciiClasses() {
    const UcaWeights& root = SharedUcaWeights("", 3);
    for (int levels = 1; levels <= 3; ++levels)
      for (uint8_t c = 0; c < 128; ++c)
        for (uint8_t& same = first_[levels - 1][c]; !HaveSameWeights(root, levels, same, c);)
          ++same;
  }
  bool AreSame(int levels, uint32_t a, uint32_t b) const {
    return first_[levels - 1][a] == first_[levels - 1][b];
  }

 private:
  uint8_t first_[3][128] = {};
};

bool SameUcaChar(const Collation& collation, uint32_t a, uint32_t b) {
  if (a == b) return true;
  const std::string_view locale = collation.locale;
  if ((a | b) < 128 && (locale.empty() || locale == "4:" || locale == "5:")) {
    static const AsciiClasses classes;
    return classes.AreSame(collation.levels, a, b);
  }
  if (a >= kInvalidBase || b >= kInvalidBase) return false;
  if (FoldsSupplementary(collation) && (a > 0xFFFF || b > 0xFFFF)) return a > 0xFFFF && b > 0xFFFF;
  return HaveSameWeights(UcaWeightsOf(collation), collation.levels, a, b);
}

template <typename Cursor>
constexpr CollationOps UcaOps() {
  return {CompareUca<Cursor>, HashUca<Cursor>, AppendUcaKey<Cursor>, SameUcaChar,
          AppendUcaWeights<Cursor>};
}

}  // namespace

constexpr CollationOps kUcaOps = UcaOps<UcaCursor>();
constexpr CollationOps kContractingOps = UcaOps<ContractingCursor>();

}  // namespace sixfold::types
