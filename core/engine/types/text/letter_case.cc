// Converts the case of Unicode text. A letter is converted only if both of its forms exist in the
// Unicode version on which the collation is based.
#include "core/engine/types/text/letter_case.h"

#include <unicode/uchar.h>

namespace sixfold::types {
namespace {

constexpr uint32_t kLunateSigma = 0x3F2;  // Before Unicode 4.0, its upper-case form was Sigma.
constexpr uint32_t kSigma = 0x3A3;
constexpr uint32_t kDottedI = 0x130;
constexpr uint32_t kDotlessI = 0x131;

// Returns the Unicode version of the collation, encoded as major * 16 + minor.
int UnicodeVersionOf(const Collation& collation) {
  const std::string_view name = collation.name;
  if (name.contains("_0900_")) return 0x90;
  return name.contains("_520_") ? 0x52 : 0x30;
}

int AgeOf(uint32_t code_point) {
  UVersionInfo age;
  u_charAge(static_cast<UChar32>(code_point), age);
  return age[0] << 4 | age[1];
}

uint32_t MapCodePointCase(uint32_t c, CaseMapping mapping, int unicode, bool is_turkish) {
  const bool upper = mapping == CaseMapping::kUpper;
  if (is_turkish) {
    if (c == 'i' || c == kDotlessI) return upper ? (c == 'i' ? kDottedI : 'I') : c;
    if (c == 'I' || c == kDottedI) return upper ? c : (c == 'I' ? kDotlessI : 'i');
  }
  if (c == kLunateSigma && unicode < 0x40) return upper ? kSigma : c;
  const auto mapped = static_cast<uint32_t>(upper ? u_toupper(static_cast<UChar32>(c))
                                                  : u_tolower(static_cast<UChar32>(c)));
  return mapped == c || AgeOf(c) > unicode || AgeOf(mapped) > unicode ? c : mapped;
}

}  // namespace

void MapCase(const Collation& collation, std::string_view text, CaseMapping mapping,
             std::string* out) {
  const Charset& charset = *collation.charset;
  const std::string_view locale = collation.locale;
  const bool is_turkish = collation.pad_space && (locale == "turkish" || locale == "tr");
  if (charset.kind < CharsetKind::kUtf8mb3 || (IsAscii(text) && charset.IsUtf8() && !is_turkish))
    return MapCase(charset, text, mapping, out);
  const int unicode = UnicodeVersionOf(collation);
  // As in MySQL, the length of the result is limited: usually to that of the input for UTF-8, and
  // otherwise to twice that. The result is truncated at the first character that exceeds the limit.
  const size_t longest =
      out->size() + (charset.IsUtf8() && !is_turkish ? text.size() : 2 * text.size());
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at < end) {
    const char* const start = at;
    const size_t mapped = out->size();
    const uint32_t code_point = DecodeChar(charset, &at, end);
    if (code_point >= kInvalidBase ||
        !EncodeChar(charset, MapCodePointCase(code_point, mapping, unicode, is_turkish), out))
      out->append(start, at);
    if (out->size() > longest) return out->resize(mapped);
  }
}

}  // namespace sixfold::types
