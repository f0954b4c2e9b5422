// Implements the order-preserving binary encoding of decimals.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

constexpr int kGroupDigits = 9;
// The size in bytes of a group, indexed by its number of digits.
constexpr int kGroupBytes[kGroupDigits + 1] = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
constexpr uint32_t kGroupPowers[] = {1,      10,      100,      1000,      10000,
                                     100000, 1000000, 10000000, 100000000, 1000000000};

int BytesOfDigits(int digits) {
  return digits / kGroupDigits * 4 + kGroupBytes[digits % kGroupDigits];
}

void PutGroup(uint32_t group, int bytes, std::string* out) {
  for (int i = bytes - 1; i >= 0; --i) out->push_back(static_cast<char>(group >> (8 * i)));
}

/// Reads the groups of an encoded decimal in order, and undoes the inversion of its bits.
class GroupReader {
 public:
  explicit GroupReader(const char* from)
      : at_(reinterpret_cast<const uint8_t*>(from)), inverted_((*at_ & 0x80) == 0 ? ~0u : 0u) {}

  bool is_negative() const { return inverted_ != 0; }
  /// Returns the next group, which takes one to four bytes.
  uint32_t Next(int bytes) {
    uint32_t group = uint32_t{at_[0]} << 24;
    if (bytes > 1) group |= uint32_t{at_[1]} << 16;
    if (bytes > 2) group |= uint32_t{at_[2]} << 8;
    if (bytes > 3) group |= at_[3];
    at_ += bytes;
    group ^= inverted_ ^ std::exchange(sign_bit_, 0);
    return std::min(group >> (32 - 8 * bytes), Decimal::kBase - 1);
  }

 private:
  const uint8_t* at_;
  const uint32_t inverted_;
  uint32_t sign_bit_ = 1u << 31;  // Only the first group has it.
};

}  // namespace

int Decimal::EncodedBytes(int precision, int scale) {
  return BytesOfDigits(precision - scale) + BytesOfDigits(scale);
}

void Decimal::AppendEncoded(int precision, int scale, std::string* out) const {
  const size_t start = out->size();
  const int integer_digits = precision - scale;
  CHECK_LE(IntegerDigits(), integer_digits);
  int word = kPointWord + integer_digits / kGroupDigits;
  if (const int leading = integer_digits % kGroupDigits; leading > 0)
    PutGroup(words_[word], kGroupBytes[leading], out);
  for (--word; word >= kPointWord; --word) PutGroup(words_[word], 4, out);
  int fraction = scale;
  for (; fraction >= kGroupDigits; fraction -= kGroupDigits, --word) PutGroup(words_[word], 4, out);
  if (fraction > 0)
    PutGroup(words_[word] / kGroupPowers[kGroupDigits - fraction], kGroupBytes[fraction], out);
  if (negative_) {
    for (size_t i = start; i < out->size(); ++i) (*out)[i] = static_cast<char>(~(*out)[i]);
  }
  (*out)[start] = static_cast<char>((*out)[start] ^ 0x80);
}

Decimal Decimal::Decode(const char* from, int precision, int scale) {
  Decimal result;
  GroupReader groups(from);
  const int integer_digits = precision - scale;
  int word = kPointWord + integer_digits / kGroupDigits;
  if (const int leading = integer_digits % kGroupDigits; leading > 0)
    result.words_[word] = groups.Next(kGroupBytes[leading]);
  for (--word; word >= kPointWord; --word) result.words_[word] = groups.Next(4);
  int fraction = scale;
  for (; fraction >= kGroupDigits; fraction -= kGroupDigits, --word)
    result.words_[word] = groups.Next(4);
  if (fraction > 0) {
    const uint32_t group = std::min(groups.Next(kGroupBytes[fraction]), kGroupPowers[fraction] - 1);
    result.words_[word] = group * kGroupPowers[kGroupDigits - fraction];
  }
  result.scale_ = static_cast<uint8_t>(scale);
  result.negative_ = groups.is_negative() && !result.is_zero();
  return result;
}

}  // namespace sixfold::types
