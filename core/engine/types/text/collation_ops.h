// The implementations of collations. Each family of collations shares one table of functions. See
// collation.h for weights and sort keys.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::types {

struct Collation;

/// The functions that implement the methods of Collation for one family of collations.
struct CollationOps {
  int (*compare)(const Collation&, std::string_view, std::string_view);
  uint64_t (*hash)(const Collation&, std::string_view);
  void (*sort_key)(const Collation&, std::string_view, std::string*);
  bool (*same_char)(const Collation&, uint32_t, uint32_t);
  void (*weights)(const Collation&, std::string_view, std::string*);
};

/// Compares bytes: binary, and the _bin collations of most character sets.
extern const CollationOps kByteOps;
/// Compares code points: the _bin collations of ucs2, utf16, utf16le and utf32.
extern const CollationOps kCodePointOps;
extern const CollationOps kAsciiCiOps;        // ascii_general_ci
extern const CollationOps kLatin1SwedishOps;  // latin1_swedish_ci
extern const CollationOps kLatin1GeneralCiOps;
extern const CollationOps kLatin1GeneralCsOps;
/// Uses a per-collation table with one weight for each byte (see EightBitWeightsOf()).
extern const CollationOps kEightBitOps;
/// latin1_german2_ci
extern const CollationOps kPhonebookOps;
/// The Unicode _general_ci collations, which compare upper-case letters without accents.
extern const CollationOps kGeneralOps;
/// The East Asian _ci collations, which ignore the case of ASCII letters and otherwise compare
/// bytes.
extern const CollationOps kMultiByteCiOps;
/// The Unicode Collation Algorithm (UCA), with the weight table that Collation::locale names.
extern const CollationOps kUcaOps;

// These families take their weights from ICU (core/engine/types/weights/weight_source.h).
extern const CollationOps kIcuGeneralOps;
extern const CollationOps kIcuOps;
extern const CollationOps kIcuContractingOps;  // Also applies contractions.

/// Returns true if `ops` implements the Unicode Collation Algorithm.
inline bool IsUca(const CollationOps* ops) {
  return ops == &kUcaOps || ops == &kIcuOps || ops == &kIcuContractingOps;
}

/// Returns true if the collation has contractions: sequences of characters that sort as one letter,
/// such as Czech "ch". With contractions, the weights of a string do not always start with the
/// weights of its prefix.
bool HasContractions(const Collation& collation);
/// Returns `prefix` up to the first character that could be part of a contraction, either within
/// `prefix` or together with characters that follow it.
std::string_view PrefixBeforeContractions(const Collation& collation, std::string_view prefix);

inline constexpr uint16_t kLastCollationId = 323;

}  // namespace sixfold::types
