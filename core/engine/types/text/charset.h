// Character sets: their MySQL names, the decoding and encoding of single characters, conversion
// between sets, and the character counting that CHAR(n), SUBSTRING and LIKE need.
//
// All encodings are stateless, so a character is decoded from its own bytes alone. A byte that does
// not start a well-formed character decodes as a one-byte character with the value kInvalidBase
// plus that byte. Invalid input therefore still has a length, an order and a hash.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::types {

/// The encoding scheme of a character set. The kinds from kUtf8mb3 on are the Unicode encodings.
enum class CharsetKind : uint8_t {
  kBinary,
  kAscii,
  kEightBit,
  kNationalSevenBit,  // swe7, in which some ASCII codes represent national letters.
  kMultiByte,         // The East Asian sets; see core/engine/types/text/multibyte.h.
  kUtf8mb3,
  kUtf8mb4,
  kUcs2,
  kUtf16,
  kUtf16le,
  kUtf32
};

/// Describes a character set. Instances are immutable and are compared by address.
struct Charset {
  const char* name;
  const char* description;
  const char* default_collation;
  CharsetKind kind;
  /// The minimum number of bytes per character.
  uint8_t mbminlen;
  /// The maximum number of bytes per character.
  uint8_t mbmaxlen;
  const char* converter;  // The name of the ICU converter for a kMultiByte set, otherwise null.

  bool IsUtf8() const { return kind == CharsetKind::kUtf8mb3 || kind == CharsetKind::kUtf8mb4; }
  /// Returns true if every character is one byte long.
  bool IsSingleByte() const { return mbmaxlen == 1; }
  /// Returns true if a byte below 128 at the start of a character is always that ASCII character.
  bool IsAsciiBased() const { return mbminlen == 1 && kind != CharsetKind::kNationalSevenBit; }
  /// Returns true if the bytes of one character never occur inside another, so that text can be
  /// searched bytewise.
  bool IsSelfSynchronizing() const { return IsAsciiBased() && kind != CharsetKind::kMultiByte; }
};

/// The first value above all Unicode code points. Invalid bytes decode to values from here on.
inline constexpr uint32_t kInvalidBase = 0x110000;

/// Returns the named character set, or null if there is none. Ignores letter case and accepts
/// "utf8" as an alias of utf8mb3.
const Charset* FindCharset(std::string_view name);
/// Returns the array of all character sets, in the order of SHOW CHARACTER SET, and sets `*count`
/// to its length.
const Charset* AllCharsets(size_t* count);

extern const Charset& kUtf8mb4Charset;
extern const Charset& kBinaryCharset;

/// Returns the code point of the character at `*at` and advances `*at` past it. Requires *at < end.
uint32_t DecodeChar(const Charset& charset, const char** at, const char* end);
/// Appends the encoding of `code_point`. Returns false and appends nothing if `charset` cannot
/// represent it.
bool EncodeChar(const Charset& charset, uint32_t code_point, std::string* out);

/// Returns the number of characters in `text`.
size_t CharLength(const Charset& charset, std::string_view text);
/// Returns the length in bytes of the first `chars` characters, or text.size() if there are fewer.
size_t PrefixBytes(const Charset& charset, std::string_view text, size_t chars);
/// Returns the length in bytes of the longest well-formed prefix of `text`.
size_t WellFormedBytes(const Charset& charset, std::string_view text);
/// Returns true if all bytes of `text` are below 128.
bool IsAscii(std::string_view text);

/// Converts `text` and appends it to `out`. Characters that are invalid or that `to` cannot
/// represent become '?'. Returns the number of such characters. If the sets are the same or either
/// is binary, the bytes are copied unchanged.
size_t ConvertCharset(std::string_view text, const Charset& from, const Charset& to,
                      std::string* out);

enum class CaseMapping : uint8_t { kUpper, kLower };
/// Appends `text` in upper or lower case. As in MySQL, each character maps to exactly one
/// character. Binary strings are copied unchanged.
void MapCase(const Charset& charset, std::string_view text, CaseMapping mapping, std::string* out);

/// Returns `text` without trailing spaces. A space is `mbminlen` bytes long.
std::string_view TrimTrailingSpaces(const Charset& charset, std::string_view text);

}  // namespace sixfold::types
