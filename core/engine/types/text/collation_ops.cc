// Implements all collation families except those based on the UCA, which are in uca_ops.cc.
#include "core/engine/types/text/collation_ops.h"

#include <algorithm>
#include <array>

#include "core/base/checksum.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/eight_bit.h"
#include "core/engine/types/text/weight_keys.h"
#include "core/engine/types/weights/uca_weights.h"

namespace sixfold::types {
namespace {

using ByteTable = std::array<uint8_t, 256>;

constexpr ByteTable MakeAsciiUpperTable() {
  ByteTable table{};
  for (int c = 0; c < 256; ++c) table[c] = c >= 'a' && c <= 'z' ? c - 32 : c;
  return table;
}

// Returns the weights of latin1_swedish_ci. It ignores accents, except that Å, Ä and Ö sort after Z
// and Ü sorts as Y.
constexpr ByteTable MakeLatin1SwedishTable() {
  constexpr uint8_t kUpperHalf[32] = {'A', 'A', 'A', 'A', '\\', '[', '\\', 'C', 'E', 'E', 'E',
                                      'E', 'I', 'I', 'I', 'I',  'D', 'N',  'O', 'O', 'O', 'O',
                                      ']', 215, 216, 'U', 'U',  'U', 'Y',  'Y', 222, 223};
  ByteTable table = MakeAsciiUpperTable();
  for (int i = 0; i < 32; ++i) {
    table[0xC0 + i] = kUpperHalf[i];
    table[0xE0 + i] = kUpperHalf[i];
  }
  table[0xF7] = 247;
  table[0xFF] = 255;
  return table;
}

// Returns the first weight of each byte in latin1_german2_ci, which is the letter without its
// accent.
constexpr ByteTable MakeLatin1PhonebookTable() {
  constexpr uint8_t kUpperHalf[32] = {'A', 'A', 'A', 'A', 'A', 'A', '\\', 'C', 'E', 'E', 'E',
                                      'E', 'I', 'I', 'I', 'I', 'D', 'N',  'O', 'O', 'O', 'O',
                                      'O', 215, 216, 'U', 'U', 'U', 'U',  'Y', 222, 'S'};
  ByteTable table = MakeAsciiUpperTable();
  for (int i = 0; i < 32; ++i) {
    table[0xC0 + i] = kUpperHalf[i];
    table[0xE0 + i] = kUpperHalf[i];
  }
  table[0xF7] = 247;
  table[0xFF] = 'Y';
  return table;
}

// Returns the sort position of a byte in the original latin1_general_ci and latin1_general_cs. An
// accented letter sorts directly after its base letter.
constexpr int Latin1GeneralKey(int c, bool case_sensitive) {
  constexpr char kBase[] = "AAAAAAACEEEEIIIIDNOOOOO*OUUUUY*S";
  const bool lower = (c >= 'a' && c <= 'z') || (c >= 0xE0 && c != 0xF7);
  const int upper = lower && c != 0xFF ? c - 32 : c;
  int base = upper;
  if (c == 0xFF) base = 'Y';
  if (upper >= 0xC0 && upper < 0xE0 && kBase[upper - 0xC0] != '*')
    base = static_cast<unsigned char>(kBase[upper - 0xC0]);
  const int accent = base == upper ? 0 : upper;
  return (base * 256 + accent) * 2 + (case_sensitive && lower ? 1 : 0);
}

constexpr ByteTable MakeLatin1GeneralTable(bool case_sensitive) {
  std::array<int, 256> keys{};
  for (int c = 0; c < 256; ++c) keys[c] = Latin1GeneralKey(c, case_sensitive);
  std::array<int, 256> sorted = keys;
  std::sort(sorted.begin(), sorted.end());
  const auto end = std::unique(sorted.begin(), sorted.end());
  ByteTable table{};
  for (int c = 0; c < 256; ++c)
    table[c] = std::lower_bound(sorted.begin(), end, keys[c]) - sorted.begin();
  return table;
}

constexpr ByteTable kLatin1GeneralCi = MakeLatin1GeneralTable(false);
constexpr ByteTable kLatin1GeneralCs = MakeLatin1GeneralTable(true);
static_assert(kLatin1GeneralCi[' '] == ' ' && kLatin1GeneralCs[' '] == ' ');

constexpr ByteTable kAsciiUpper = MakeAsciiUpperTable();
constexpr ByteTable kLatin1Phonebook = MakeLatin1PhonebookTable();
constexpr ByteTable kLatin1Swedish = MakeLatin1SwedishTable();

// Yields the weights of a string one at a time, from a table fixed at compile time. In every cursor
// class, kBytes is the size of one weight in a sort key.

template <const ByteTable& kTable>
class TableCursor {
 public:
  static constexpr int kBytes = 1;
  TableCursor(const Collation&, std::string_view text)
      : at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    *weight = kTable[static_cast<unsigned char>(*at_++)];
    return true;
  }
  static uint32_t Space(const Collation&) { return ' '; }
  static bool SameChar(const Collation&, uint32_t a, uint32_t b) {
    auto fold = [](uint32_t c) -> uint32_t { return c < 256 ? kTable[c] : c; };
    return fold(a) == fold(b);
  }

 private:
  const char* at_;
  const char* end_;
};

// Yields weights from the collation's table in eight_bit_orders.cc.
class EightBitCursor {
 public:
  static constexpr int kBytes = 1;
  EightBitCursor(const Collation& collation, std::string_view text)
      : weights_(EightBitWeightsOf(collation.id)), at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    *weight = weights_[static_cast<unsigned char>(*at_++)];
    return true;
  }
  static uint32_t Space(const Collation& collation) {
    return EightBitWeightsOf(collation.id)[uint8_t{' '}];
  }
  static bool SameChar(const Collation& collation, uint32_t a, uint32_t b) {
    if (a == b) return true;
    std::string x, y;
    const unsigned char* weights = EightBitWeightsOf(collation.id);
    return EncodeChar(*collation.charset, a, &x) && EncodeChar(*collation.charset, b, &y) &&
           weights[static_cast<unsigned char>(x[0])] == weights[static_cast<unsigned char>(y[0])];
  }

 private:
  const unsigned char* weights_;
  const char* at_;
  const char* end_;
};

// Yields the weights of latin1_german2_ci, the German phone book order: ä sorts as ae, and ß as ss.
class PhonebookCursor {
 public:
  static constexpr int kBytes = 1;
  PhonebookCursor(const Collation&, std::string_view text)
      : at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (second_ != 0) {
      *weight = second_;
      second_ = 0;
      return true;
    }
    if (at_ == end_) return false;
    const auto c = static_cast<unsigned char>(*at_++);
    second_ = SecondOf(c);
    *weight = kLatin1Phonebook[c];
    return true;
  }
  static uint32_t Space(const Collation&) { return ' '; }
  static bool SameChar(const Collation&, uint32_t a, uint32_t b) {
    auto fold = [](uint32_t c) -> uint32_t {
      return c < 256 ? kLatin1Phonebook[c] << 8 | SecondOf(static_cast<unsigned char>(c)) : c << 16;
    };
    return fold(a) == fold(b);
  }

 private:
  static uint32_t SecondOf(unsigned char c) {
    switch (c) {
      case 0xC4:
      case 0xD6:
      case 0xDC:
      case 0xE4:
      case 0xF6:
      case 0xFC:
        return 'E';
      case 0xDF:
        return 'S';
      default:
        return 0;
    }
  }

  const char* at_;
  const char* end_;
  uint32_t second_ = 0;
};

const UcaWeights& GeneralTable() {
  static const UcaWeights& weights = SharedTableWeights("general");
  return weights;
}

const UcaWeights& GeneralByIcu() {
  static const UcaWeights& weights = *new UcaWeights(OpenIcuGeneralWeights());
  return weights;
}

/// Yields the weights of the Unicode _general_ci collations, one for each character.
template <const UcaWeights& (*kWeights)()>
class GeneralCursor {
 public:
  static constexpr int kBytes = 2;
  GeneralCursor(const Collation& collation, std::string_view text)
      : charset_(*collation.charset),
        weights_(kWeights()),
        at_(text.data()),
        end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    const auto c = static_cast<unsigned char>(*at_);
    if (c < 0x80 && charset_.IsAsciiBased()) {
      ++at_;
      *weight = kAsciiUpper[c];
      return true;
    }
    *weight = WeightOf(weights_, DecodeChar(charset_, &at_, end_));
    return true;
  }
  static uint32_t Space(const Collation&) { return ' '; }
  static bool SameChar(const Collation&, uint32_t a, uint32_t b) {
    return WeightOf(kWeights(), a) == WeightOf(kWeights(), b);
  }

 private:
  static uint32_t WeightOf(const UcaWeights& weights, uint32_t code_point) {
    if (code_point < 0x80) return kAsciiUpper[code_point];
    if (code_point > 0xFFFF) return 0xFFFD;
    const auto own = weights.Of(code_point, 0);
    // ucs2 may contain surrogates, which have no weights.
    return own.empty() ? code_point : own[0];
  }

  const Charset& charset_;
  const UcaWeights& weights_;
  const char* at_;
  const char* end_;
};

// Yields the weights of the East Asian _ci collations. The encodings already follow the order of
// the national standards, so only the case of ASCII letters is folded. The four-byte characters of
// GB 18030 are packed into three-byte weights that sort after all two-byte characters.
class MultiByteCursor {
 public:
  static constexpr int kBytes = 3;
  MultiByteCursor(const Collation& collation, std::string_view text)
      : charset_(*collation.charset), at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    const char* const start = at_;
    const uint32_t code_point = DecodeChar(charset_, &at_, end_);
    if (code_point < 0x80) {
      *weight = kAsciiUpper[code_point];
      return true;
    }
    uint32_t bytes = 0;
    for (const char* p = start; p < at_; ++p) bytes = bytes << 8 | static_cast<unsigned char>(*p);
    if (at_ - start == 4)
      bytes = 0x900000 + (bytes >> 24 & 0x7F) * 12'600 + (bytes >> 16 & 0x0F) * 1'260 +
              (bytes >> 8 & 0x7F) * 10 + (bytes & 0x0F);
    *weight = bytes;
    return true;
  }
  static uint32_t Space(const Collation&) { return ' '; }
  static bool SameChar(const Collation&, uint32_t a, uint32_t b) {
    return a == b || (a < 0x80 && b < 0x80 && kAsciiUpper[a] == kAsciiUpper[b]);
  }

 private:
  const Charset& charset_;
  const char* at_;
  const char* end_;
};

class CodePointCursor {
 public:
  static constexpr int kBytes = 3;
  CodePointCursor(const Collation& collation, std::string_view text)
      : charset_(*collation.charset), at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    *weight = DecodeChar(charset_, &at_, end_);
    return true;
  }
  static uint32_t Space(const Collation&) { return ' '; }
  static bool SameChar(const Collation&, uint32_t a, uint32_t b) { return a == b; }

 private:
  const Charset& charset_;
  const char* at_;
  const char* end_;
};

class ByteCursor {
 public:
  static constexpr int kBytes = 1;
  ByteCursor(const Collation&, std::string_view text) : at_(text.data()), end_(at_ + text.size()) {}
  bool Next(uint32_t* weight) {
    if (at_ == end_) return false;
    *weight = static_cast<unsigned char>(*at_++);
    return true;
  }

 private:
  const char* at_;
  const char* end_;
};

/// Implements the CollationOps of a PAD SPACE collation in terms of its cursor.
template <typename Cursor>
struct CursorOps {
  static int Compare(const Collation& collation, std::string_view a, std::string_view b) {
    return CompareCursors(Cursor(collation, a), Cursor(collation, b), true,
                          Cursor::Space(collation));
  }
  static uint64_t Hash(const Collation& collation, std::string_view text) {
    WeightHash hash(true, Cursor::Space(collation));
    Cursor cursor(collation, text);
    for (uint32_t weight; cursor.Next(&weight);) hash.Add(weight);
    return hash.Finish();
  }
  static void SortKey(const Collation& collation, std::string_view text, std::string* out) {
    AppendPaddedKey(Cursor(collation, text), Cursor::Space(collation), out);
  }
  static void Weights(const Collation& collation, std::string_view text, std::string* out) {
    AppendBareWeights(Cursor(collation, text), out);
  }
  static constexpr CollationOps Table() {
    return {Compare, Hash, SortKey, Cursor::SameChar, Weights};
  }
};

// The following functions implement the collations that compare bytes.

int CompareBytes(const Collation& collation, std::string_view a, std::string_view b) {
  const size_t common = std::min(a.size(), b.size());
  if (common > 0) {
    if (const int order = std::memcmp(a.data(), b.data(), common); order != 0)
      return order < 0 ? -1 : 1;
  }
  if (a.size() == b.size()) return 0;
  if (!collation.pad_space) return a.size() < b.size() ? -1 : 1;
  return CompareCursors(ByteCursor(collation, a.substr(common)),
                        ByteCursor(collation, b.substr(common)), true, ' ');
}

uint64_t HashBytes(const Collation& collation, std::string_view text) {
  return Checksum64(collation.pad_space ? TrimSpaces(text) : text);
}

void AppendBytesKey(const Collation& collation, std::string_view text, std::string* out) {
  if (collation.pad_space) {
    AppendPaddedKey(ByteCursor(collation, text), ' ', out);
    return;
  }
  while (!text.empty()) {
    const size_t zero = text.find('\0');
    if (zero == std::string_view::npos) break;
    out->append(text.substr(0, zero + 1));
    out->push_back('\xFF');
    text.remove_prefix(zero + 1);
  }
  out->append(text);
  out->append(2, '\0');
}

// Appends the WEIGHT_STRING of a binary collation. For PAD SPACE Unicode collations, the weights
// are code points, in as many bytes as the largest code point of the character set needs. Otherwise
// they are the bytes of the text.
void AppendBytes(const Collation& collation, std::string_view text, std::string* out) {
  const Charset& charset = *collation.charset;
  if (charset.kind < CharsetKind::kUtf8mb3 || !collation.pad_space) {
    out->append(text);
    return;
  }
  const bool is_basic_plane =
      charset.kind == CharsetKind::kUtf8mb3 || charset.kind == CharsetKind::kUcs2;
  CodePointCursor cursor(collation, text);
  for (uint32_t weight; cursor.Next(&weight);)
    is_basic_plane ? PutWeight<2>(weight, out) : PutWeight<3>(weight, out);
}

// Appends ASCII characters in upper case and all other characters unchanged.
void AppendMultiByteWeights(const Collation& collation, std::string_view text, std::string* out) {
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at < end) {
    const char* const start = at;
    const uint32_t code_point = DecodeChar(*collation.charset, &at, end);
    if (code_point < 0x80) {
      out->push_back(static_cast<char>(kAsciiUpper[code_point]));
    } else {
      out->append(start, at);
    }
  }
}

constexpr CollationOps MultiByteOps() {
  CollationOps ops = CursorOps<MultiByteCursor>::Table();
  ops.weights = AppendMultiByteWeights;
  return ops;
}

bool SameCodePoint(const Collation&, uint32_t a, uint32_t b) { return a == b; }

}  // namespace

constexpr CollationOps kByteOps = {CompareBytes, HashBytes, AppendBytesKey, SameCodePoint,
                                   AppendBytes};
constexpr CollationOps kCodePointOps = CursorOps<CodePointCursor>::Table();
constexpr CollationOps kAsciiCiOps = CursorOps<TableCursor<kAsciiUpper>>::Table();
constexpr CollationOps kLatin1SwedishOps = CursorOps<TableCursor<kLatin1Swedish>>::Table();
constexpr CollationOps kLatin1GeneralCiOps = CursorOps<TableCursor<kLatin1GeneralCi>>::Table();
constexpr CollationOps kLatin1GeneralCsOps = CursorOps<TableCursor<kLatin1GeneralCs>>::Table();
constexpr CollationOps kEightBitOps = CursorOps<EightBitCursor>::Table();
constexpr CollationOps kPhonebookOps = CursorOps<PhonebookCursor>::Table();
constexpr CollationOps kGeneralOps = CursorOps<GeneralCursor<GeneralTable>>::Table();
constexpr CollationOps kIcuGeneralOps = CursorOps<GeneralCursor<GeneralByIcu>>::Table();
constexpr CollationOps kMultiByteCiOps = MultiByteOps();

}  // namespace sixfold::types
