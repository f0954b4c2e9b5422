// How a family of collations compares, hashes and makes keys: one table of functions per family.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::types {

struct Collation;

struct CollationOps {
  int (*compare)(const Collation&, std::string_view, std::string_view);
  uint64_t (*hash)(const Collation&, std::string_view);
  void (*sort_key)(const Collation&, std::string_view, std::string*);
  bool (*same_char)(const Collation&, uint32_t, uint32_t);
  void (*weights)(const Collation&, std::string_view, std::string*);
};

extern const CollationOps kByteOps;           // bytes decide: binary, *_bin of byte-ordered sets
extern const CollationOps kCodePointOps;      // *_bin of UTF-16
extern const CollationOps kAsciiCiOps;        // ascii_general_ci
extern const CollationOps kLatin1SwedishOps;  // latin1_swedish_ci
extern const CollationOps kLatin1GeneralCiOps;
extern const CollationOps kLatin1GeneralCsOps;
extern const CollationOps kByteOrderOps;
extern const CollationOps kPhonebookOps;
extern const CollationOps kGeneralOps;      // *_general_ci of Unicode: capitals without accents
extern const CollationOps kMultiByteCiOps;  // *_chinese_ci …: ASCII letters alike, bytes decide
extern const CollationOps kUcaOps;          // UCA, by the table that Collation::locale names

// By ICU's data (weights/weight_source.h).
extern const CollationOps kIcuCapitalsOps;
extern const CollationOps kIcuOps;
extern const CollationOps kIcuContractingOps;  // with letters of several characters

inline bool IsUca(const CollationOps* ops) {
  return ops == &kUcaOps || ops == &kIcuOps || ops == &kIcuContractingOps;
}

/// Letters of several characters: the weights of a text need not begin with those of its beginning.
bool HasContractions(const Collation& collation);
/// The characters before the first that may be part of one, in any text that begins like this.
std::string_view BeforeContractions(const Collation& collation, std::string_view beginning);

inline constexpr uint16_t kLastCollationId = 323;

}  // namespace sixfold::types
