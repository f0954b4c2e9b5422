// The East Asian character sets, which use one byte for ASCII and up to four bytes for other
// characters. Their tables are built from ICU's converters on first use and are immutable
// afterwards.
//
// As in MySQL, the byte ranges alone determine character boundaries. A sequence that is in range
// but unassigned decodes as kInvalidBase plus a value derived from its bytes.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace sixfold::types {

struct Charset;

/// Converts between one East Asian character set and Unicode.
class MultiByteMap {
 public:
  /// Returns the shared map of a kMultiByte character set. This function is thread-safe.
  static const MultiByteMap& Of(const Charset& charset);

  /// Decodes the character at `p` and returns its length in bytes, or 0 if it is ill-formed.
  /// Requires p < end.
  int Decode(const unsigned char* p, const unsigned char* end, uint32_t* code_point) const;
  /// Appends the encoding of `code_point`. Returns false if the character set cannot represent it.
  bool Encode(uint32_t code_point, std::string* out) const;

 private:
  /// The byte ranges of the well-formed characters of one character set.
  struct Rule;
  static const Rule& RuleOf(const Charset& charset);

  explicit MultiByteMap(const Charset& charset);
  /// Decodes `bytes` with the ICU converter. If they are one non-ASCII character, stores its code
  /// point in `*slot` and records the reverse mapping.
  void Add(void* converter, std::initializer_list<unsigned char> bytes, uint32_t* slot);
  void FillPairs(void* converter);
  void FillTriples(void* converter);
  void FillQuads(void* converter);
  /// Returns the position of the four-byte character at `p` in `quads_`.
  static uint32_t QuadIndex(const unsigned char* p);

  const Rule& rule_;
  /// Code points of non-ASCII single bytes. In all four tables, 0 means unassigned.
  std::array<uint32_t, 256> singles_{};
  std::vector<uint32_t> pairs_;    // Indexed by (lead - 0x80) * 256 + trail.
  std::vector<uint32_t> triples_;  // EUC-JP's 8F xx yy, indexed by xx * 256 + yy.
  /// GB 18030's four-byte characters below U+10000, indexed by QuadIndex().
  std::vector<uint32_t> quads_;
  /// Maps a code point to its bytes, packed with the first byte most significant.
  std::unordered_map<uint32_t, uint32_t> from_unicode_;
};

}  // namespace sixfold::types
