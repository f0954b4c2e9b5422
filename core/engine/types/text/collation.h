// Collations: MySQL's collation names and IDs, and the comparison, hashing and sort keys of
// strings.
//
// A collation maps a string to a sequence of weights, which defines all of its operations:
// - Compare() orders the sequences lexicographically. Under PAD SPACE, the shorter string is
//   treated as if it were padded with spaces.
// - Hash() returns the same value for strings that compare equal.
// - AppendSortKey() produces keys whose memcmp order matches Compare(). No key is a prefix of
//   another, so further columns can follow a key. weight_keys.h describes the formats.
//
// Collation objects are immutable and are never destroyed. Weights are loaded on first use.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/types/text/charset.h"

namespace sixfold::types {

struct CollationOps;

/// The rules for comparing strings of one character set.
struct Collation {
  uint16_t id;
  const char* name;
  const Charset* charset;
  bool is_default;  // True for the default collation of its character set.
  /// True for PAD SPACE, false for NO PAD.
  bool pad_space;
  uint8_t sortlen;  // The Sortlen column of SHOW COLLATION.
  const CollationOps* ops;
  const char* locale;  // For a UCA collation, the name of its weight table or its ICU locale.
  uint8_t levels;      // The levels compared: 1 for base letters, 2 adds accents, 3 adds case.

  bool IsBinary() const { return charset->kind == CharsetKind::kBinary; }
  /// Returns true if strings are equal only when their bytes are equal, apart from trailing spaces
  /// under PAD SPACE.
  bool ComparesBytes() const;

  /// Returns -1, 0 or 1 if `a` sorts before, equal to or after `b`.
  int Compare(std::string_view a, std::string_view b) const;
  bool Equal(std::string_view a, std::string_view b) const;
  uint64_t Hash(std::string_view text) const;
  void AppendSortKey(std::string_view text, std::string* out) const;

  /// Appends the weights of `text` as WEIGHT_STRING returns them, without the framing of a sort
  /// key.
  void AppendWeights(std::string_view text, std::string* out) const;
  /// Returns the maximum number of bytes that AppendWeights() produces per character.
  uint32_t WeightBytes() const;

  /// Returns true if two code points are equal in this collation, as LIKE, INSTR and REPLACE
  /// compare them.
  bool SameChar(uint32_t a, uint32_t b) const;
  /// Returns true if `text` matches the LIKE pattern. `escape` is the code point of the escape
  /// character, or 0 for none.
  bool Like(std::string_view text, std::string_view pattern, uint32_t escape = '\\') const;
  /// Returns the byte offset of the first occurrence of `needle` at or after offset `from`, or npos
  /// if there is none. Sets `*length` to the length of the match in bytes, which can differ from
  /// the length of `needle` because equal characters can have different encodings.
  size_t Find(std::string_view text, std::string_view needle, size_t from, size_t* length) const;
};

/// Returns the named collation, or null if there is none. Ignores letter case and accepts the
/// prefix "utf8_" as an alias of "utf8mb3_".
const Collation* FindCollation(std::string_view name);
/// Returns the collation with this MySQL ID, or null if there is none.
const Collation* FindCollation(uint16_t id);
/// Returns the ID that the catalog stores for `collation`. It encodes both the MySQL ID and the
/// version of the sort order, because a column keeps the order that it was created with when a
/// later release changes the collation (see collation_versions.cc).
uint32_t StoredCollationId(const Collation& collation);
/// Returns the collation version for an ID from StoredCollationId(), or null if the ID is unknown.
const Collation* CollationOfStoredId(uint32_t id);
const Collation& DefaultCollation(const Charset& charset);
/// Returns the collation of `charset` that compares bytes or code points, such as utf8mb4_bin for
/// utf8mb4.
const Collation& BinCollation(const Charset& charset);
/// Returns the array of all collations, grouped by character set as SHOW COLLATION lists them, and
/// sets `*count` to its length.
const Collation* AllCollations(size_t* count);

extern const Collation& kUtf8mb4Collation;  // utf8mb4_0900_ai_ci
extern const Collation& kUtf8mb4Bin;        // utf8mb4_bin
extern const Collation& kUtf8mb3Collation;  // utf8mb3_general_ci, used for names and metadata.
extern const Collation& kBinaryCollation;   // binary

}  // namespace sixfold::types
