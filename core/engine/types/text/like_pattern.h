// Splits a LIKE pattern into its tokens, and matches one pattern against many strings.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/text/collation.h"

namespace sixfold::types {

/// Splits a LIKE pattern into literal characters and the unescaped wildcards '_' and '%'.
class PatternCursor {
 public:
  enum class Token { kEnd, kChar, kOne, kMany };

  /// `escape` is the code point of the escape character, or 0 for none.
  PatternCursor(const Charset& charset, std::string_view pattern, uint32_t escape)
      : charset_(&charset), escape_(escape), at_(pattern.data()), end_(at_ + pattern.size()) {}

  Token Next() {
    if (at_ == end_) return Token::kEnd;
    char_ = DecodeChar(*charset_, &at_, end_);
    if (char_ == escape_ && escape_ != 0) {
      if (at_ < end_) char_ = DecodeChar(*charset_, &at_, end_);
      return Token::kChar;
    }
    return char_ == '%' ? Token::kMany : char_ == '_' ? Token::kOne : Token::kChar;
  }
  /// Returns the code point of the last kChar token.
  uint32_t character() const { return char_; }

 private:
  const Charset* charset_;
  uint32_t escape_;
  uint32_t char_ = 0;
  const char* at_;
  const char* end_;
};

/// A LIKE pattern that is prepared for ASCII text. The parts between its '%' wildcards become
/// sequences of byte tests, which are searched for eight positions at a time. Other text, and
/// patterns that byte tests cannot express, are left to Collation::Like().
class LikePattern {
 public:
  /// `pattern` is in the character set of `collation`. `escape` is as for PatternCursor.
  LikePattern(const Collation& collation, std::string_view pattern, uint32_t escape);

  /// Returns the same as Collation::Like().
  bool Matches(std::string_view text) const;

 private:
  /// Accepts the bytes that equal `value` once the bits of `ignored` are set.
  struct ByteTest {
    uint8_t ignored = 0;
    uint8_t value = 0;
    bool Accepts(char byte) const { return (static_cast<uint8_t>(byte) | ignored) == value; }
  };
  using Part = std::vector<ByteTest>;

  /// Fills `parts_`. Returns false if the pattern cannot be expressed by byte tests.
  bool Compile();
  /// Appends the test for the ASCII characters that equal `character` to the last part. Returns
  /// false if no byte test accepts exactly those.
  bool AppendTest(uint32_t character);
  bool MatchesAscii(std::string_view text) const;
  static bool IsAt(const Part& part, const char* text);
  /// Returns the offset of the first match of a nonempty `part` in `text`, or npos.
  static size_t Find(const Part& part, std::string_view text);

  const Collation& collation_;
  const std::string pattern_;
  const uint32_t escape_;
  /// The first part must start the text, and the last part must end it. Only these can be empty.
  /// There are no parts if the pattern was not compiled.
  std::vector<Part> parts_;
};

}  // namespace sixfold::types
