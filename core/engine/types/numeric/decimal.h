// Defines Decimal, an exact number with the semantics of MySQL's DECIMAL. It has a fixed size and
// is trivially copyable.
//
// A Decimal consists of twelve words of nine decimal digits each, least significant first. The
// decimal point is fixed between words 3 and 4, so there are 72 digits before it and 36 after it,
// and addition and comparison need no alignment. The scale is the number of fractional digits that
// are printed. SQL columns hold at most 65 digits, of which at most 30 are fractional; intermediate
// results may hold more.
//
// Invariants:
// 1. Every word is less than 1e9.
// 2. Digits beyond the scale are zero, except in values derived from Divide(), which can compute 36
//    digits while the scale is limited to 30.
// 3. Zero is never negative.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold::types {

enum class DecimalStatus : uint8_t { kOk, kTruncated, kOverflow, kDivisionByZero };
enum class DecimalRounding : uint8_t { kHalfUp, kTruncate, kCeiling, kFloor };

class Decimal {
 public:
  static constexpr int kMaxPrecision = 65;
  static constexpr int kMaxScale = 30;
  static constexpr int kWords = 12;
  /// The index of the first word before the decimal point.
  static constexpr int kPointWord = 4;
  static constexpr uint32_t kBase = 1000000000;
  /// The largest scale that ToScaled() accepts.
  static constexpr int kMaxScaledPlaces = 9;

  constexpr Decimal() = default;
  static Decimal FromInt(int64_t value);
  static Decimal FromUint(uint64_t value);
  /// Returns `units` / 10^scale with that scale, which must be between 0 and kMaxScale.
  static Decimal FromScaled(__int128 units, int scale);
  /// Converts a double to the shortest decimal that parses back to the same double. If the value is
  /// too large, clamps it and returns kOverflow.
  static DecimalStatus FromDouble(double value, Decimal* out);
  /// Parses `[sign] digits [. digits] [e exponent]` at the start of `text`. Sets `*consumed` to the
  /// length of the number in bytes. If there is no number, both `*consumed` and the result are 0.
  /// Returns kTruncated if digits beyond `max_scale` decimal places were rounded away, and
  /// kOverflow if the result was clamped to 65 nines.
  static DecimalStatus FromString(std::string_view text, Decimal* out, size_t* consumed,
                                  int max_scale = kMaxScale);
  /// Parses a numeric literal of a statement, which keeps up to 36 decimal places.
  static Decimal FromLiteral(std::string_view text);
  /// Returns the largest value of DECIMAL(precision, scale), negated if `negative` is true.
  static Decimal Max(int precision, int scale, bool negative);

  bool is_negative() const { return negative_; }
  bool is_zero() const;
  int scale() const { return scale_; }
  void set_scale(int scale) { scale_ = static_cast<uint8_t>(scale); }
  /// Returns the number of digits before the decimal point, without leading zeros: 0 for 0.5.
  int IntegerDigits() const;
  /// Returns IntegerDigits() plus the scale, but at least 1.
  int Precision() const;

  Decimal Negated() const;
  Decimal Abs() const { return negative_ ? Negated() : *this; }

  /// Add(), Subtract() and Multiply() store their result in `*out`, which may be one of the
  /// operands. On overflow, they clamp the result and return kOverflow.
  static DecimalStatus Add(const Decimal& a, const Decimal& b, Decimal* out);
  static DecimalStatus Subtract(const Decimal& a, const Decimal& b, Decimal* out);
  static DecimalStatus Multiply(const Decimal& a, const Decimal& b, Decimal* out);
  /// Computes a / b to at least `increment` more decimal places than `a` has. As in MySQL, the
  /// quotient is truncated to a whole number of words, which is its scale (at most 30). Returns
  /// kDivisionByZero or kOverflow on failure.
  static DecimalStatus Divide(const Decimal& a, const Decimal& b, int increment, Decimal* out);
  /// Computes a % b. The result has the sign of `a` and the larger of the two scales. Returns
  /// kDivisionByZero if `b` is zero.
  static DecimalStatus Modulo(const Decimal& a, const Decimal& b, Decimal* out);

  /// Rounds to `scale` decimal places; a negative scale rounds to tens, hundreds and so on. The
  /// scale of the result is `scale` clamped to the range 0 to 30. Returns kOverflow if the result
  /// does not fit.
  static DecimalStatus Round(const Decimal& value, int scale, DecimalRounding rounding,
                             Decimal* out);
  /// Returns the value rounded half away from zero to `scale` decimal places.
  Decimal Rounded(int scale) const;

  std::strong_ordering Compare(const Decimal& other) const;
  bool operator==(const Decimal& other) const { return Compare(other) == 0; }
  std::strong_ordering operator<=>(const Decimal& other) const { return Compare(other); }
  /// Returns a hash that is the same for equal numbers, regardless of their scales.
  uint64_t Hash() const;

  std::string ToString() const;
  void AppendTo(std::string* out) const;
  /// The maximum length of the text of a decimal, with its sign and its point.
  static constexpr int kMaxTextBytes = kWords * 9 + 2;
  /// Writes the text to `to`, which must have room for kMaxTextBytes, and returns its end.
  char* Print(char* to) const;
  /// Returns a number that never decreases when the decimal increases. It tells decimals apart by
  /// their first 6 fractional digits, provided that they have at most 12 integer digits.
  int64_t OrderedPrefix() const;
  double ToDouble() const;
  /// Converts to an integer, rounding half away from zero. If the value is out of range, clamps it
  /// and returns kOverflow.
  DecimalStatus ToInt64(int64_t* out) const;
  DecimalStatus ToUint64(uint64_t* out) const;
  /// Returns the value times 10^scale. Returns nullopt if that is not an integer, or if it has more
  /// than 18 digits. `scale` must be between 0 and kMaxScaledPlaces.
  std::optional<int64_t> ToScaled(int scale) const;

  /// Returns the size in bytes of the encoded form of a DECIMAL(precision, scale) value.
  static int EncodedBytes(int precision, int scale);
  /// Appends the fixed-size encoded form, whose memcmp order is the numeric order. The value must
  /// fit in DECIMAL(precision, scale).
  ///
  /// This is also MySQL's row format. The digits before and after the decimal point are stored in
  /// groups of nine, each in four big-endian bytes; a partial group takes only as many bytes as it
  /// needs. All bytes of a negative number are inverted. Finally, the first bit is inverted for
  /// every number.
  void AppendEncoded(int precision, int scale, std::string* out) const;
  /// Decodes a value written by AppendEncoded(). `from` must point to EncodedBytes() bytes.
  static Decimal Decode(const char* from, int precision, int scale);

 private:
  static int CompareMagnitude(const Decimal& a, const Decimal& b);
  /// Adds the absolute values. Returns false if the sum overflows.
  static bool AddMagnitude(const Decimal& a, const Decimal& b, Decimal* out);
  static void SubtractMagnitude(const Decimal& larger, const Decimal& smaller, Decimal* out);
  /// Stores the absolute value, rounded to an integer, in `*out`. Returns kOverflow if it does not
  /// fit.
  DecimalStatus ToMagnitude(uint64_t* out) const;
  /// Returns the digit at 10^power, where `power` is between -36 and 71.
  int DigitAt(int power) const;
  /// Adds `digit` times 10^power, without carrying.
  void AddDigit(int power, int digit);
  /// Turns a negative zero into zero.
  void Normalize();

  std::array<uint32_t, kWords> words_{};
  uint8_t scale_ = 0;
  bool negative_ = false;
};

inline std::optional<int64_t> Decimal::ToScaled(int scale) const {
  static constexpr std::array<uint64_t, kMaxScaledPlaces + 1> kTens = {
      1, 10, 100, 1000, 10000, 100000, 1000000, 10000000, 100000000, 1000000000};
  uint32_t other_words = words_[0] | words_[1] | words_[2];
  for (int i = kPointWord + 2; i < kWords; ++i) other_words |= words_[i];
  // The divisor is a constant, so the compiler needs no division instruction.
  const uint64_t fraction = words_[kPointWord - 1] * kTens[scale];
  if (other_words != 0 || fraction % kBase != 0) return std::nullopt;
  if (words_[kPointWord + 1] >= kTens[kMaxScaledPlaces - scale]) return std::nullopt;
  const uint64_t whole = uint64_t{words_[kPointWord + 1]} * kBase + words_[kPointWord];
  const auto units = static_cast<int64_t>(whole * kTens[scale] + fraction / kBase);
  return negative_ ? -units : units;
}

}  // namespace sixfold::types
