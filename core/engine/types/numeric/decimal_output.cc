// Converts decimals to text and to sort prefixes.
#include <algorithm>
#include <charconv>

#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

constexpr int kPrintedWordDigits = 9;
/// The value of the last of n fractional digits of a word, indexed by n.
constexpr uint32_t kLastDigitUnits[] = {1000000000, 100000000, 10000000, 1000000, 100000,
                                        10000,      1000,      100,      10,      1};

/// Writes `number` as exactly `digits` digits, and returns their end.
char* PrintFixedDigits(uint32_t number, int digits, char* to) {
  for (int i = digits - 1; i >= 0; --i, number /= 10) to[i] = static_cast<char>('0' + number % 10);
  return to + digits;
}

/// Returns true if the fractional words have only zeros after the first `scale` digits.
bool EndsAtScale(const uint32_t* words, int scale) {
  const int word = Decimal::kPointWord - 1 - scale / kPrintedWordDigits;
  if (word < 0) return true;
  return words[word] % kLastDigitUnits[scale % kPrintedWordDigits] == 0 &&
         std::all_of(words, words + word, [](uint32_t digits) { return digits == 0; });
}

char* PrintDecimalWords(const uint32_t* words, int scale, bool negative, char* to) {
  if (negative) *to++ = '-';
  int word = Decimal::kWords - 1;
  while (word > Decimal::kPointWord && words[word] == 0) --word;
  to = std::to_chars(to, to + kPrintedWordDigits, words[word]).ptr;
  for (--word; word >= Decimal::kPointWord; --word)
    to = PrintFixedDigits(words[word], kPrintedWordDigits, to);
  if (scale > 0) *to++ = '.';
  for (; scale > 0 && word >= 0; scale -= kPrintedWordDigits, --word) {
    const int digits = std::min(scale, kPrintedWordDigits);
    to = PrintFixedDigits(words[word] / kLastDigitUnits[digits], digits, to);
  }
  return to;
}

}  // namespace

char* Decimal::Print(char* to) const {
  if (EndsAtScale(words_.data(), scale_))
    return PrintDecimalWords(words_.data(), scale_, negative_ && !is_zero(), to);
  const Decimal rounded = Rounded(scale_);
  return PrintDecimalWords(rounded.words_.data(), scale_, rounded.negative_, to);
}

void Decimal::AppendTo(std::string* out) const {
  char text[kMaxTextBytes];
  out->append(text, Print(text) - text);
}

int64_t Decimal::OrderedPrefix() const {
  constexpr int64_t kMillion = 1'000'000, kLimit = kMillion * kMillion;
  const int64_t whole = words_[kPointWord] + int64_t{kBase} * words_[kPointWord + 1];
  const bool is_large =
      whole >= kLimit || std::any_of(words_.begin() + kPointWord + 2, words_.end(),
                                     [](uint32_t word) { return word != 0; });
  const int64_t magnitude =
      is_large ? kLimit * kMillion : whole * kMillion + words_[kPointWord - 1] / (kBase / kMillion);
  return negative_ ? -magnitude : magnitude;
}

}  // namespace sixfold::types
