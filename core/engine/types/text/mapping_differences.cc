#include "core/engine/types/text/mapping_differences.h"

#include <algorithm>
#include <string>

namespace sixfold::types {
namespace {

/// A range of characters, whose bytes are packed with the first byte most significant.
struct MappingDifference {
  std::string_view charset;
  uint32_t first, last;
};

// clang-format off
constexpr MappingDifference kMappingDifferences[] = {
    {"big5", 0xA145, 0xA145}, {"big5", 0xA14E, 0xA14E}, {"big5", 0xA15A, 0xA15A},
    {"big5", 0xA1C2, 0xA1C3}, {"big5", 0xA1C5, 0xA1C5}, {"big5", 0xA1E3, 0xA1E3},
    {"big5", 0xA1F2, 0xA1F3}, {"big5", 0xA1FE, 0xA242}, {"big5", 0xA244, 0xA244},
    {"big5", 0xA246, 0xA247}, {"big5", 0xA2CC, 0xA2CC}, {"big5", 0xA2CE, 0xA2CE},
    {"big5", 0xA3E1, 0xA3E1}, {"big5", 0xC6A1, 0xC8FE}, {"big5", 0xF9DD, 0xF9FE},
    {"eucjpms", 0xF5A1, 0xFEFE}, {"eucjpms", 0x8FA2C3, 0x8FA2C3}, {"eucjpms", 0x8FF3A1, 0x8FFEFE},
    {"gb18030", 0x8431A437, 0x8431A437},
    {"gb2312", 0xA3A7, 0xA3A7},
    {"sjis", 0x815F, 0x815F}, {"sjis", 0x8740, 0x879C}, {"sjis", 0xED40, 0xFC4B},
    {"ujis", 0xA1C0, 0xA1C0}, {"ujis", 0xADA1, 0xADFC}, {"ujis", 0xF5A1, 0xFEFE},
    {"ujis", 0x8FA2B7, 0x8FA2B7}, {"ujis", 0x8FF3A1, 0x8FFEFE},
};
// clang-format on

/// Returns true if ICU maps characters to the Private Use Area that MySQL leaves unassigned.
bool HasExtraPrivateUse(std::string_view charset) {
  return charset == "euckr" || charset == "gb2312" || charset == "gbk";
}

/// `bytes` is one character, which Sixfold decodes as `code_point`.
bool MySqlDecodesDifferently(const Charset& charset, std::string_view bytes, uint32_t code_point) {
  if (code_point >= 0xE000 && code_point <= 0xF8FF && HasExtraPrivateUse(charset.name)) return true;
  uint32_t packed = 0;
  for (const unsigned char byte : bytes) packed = packed << 8 | byte;
  return std::ranges::any_of(kMappingDifferences, [&](const MappingDifference& range) {
    return packed >= range.first && packed <= range.last && range.charset == charset.name;
  });
}

bool MySqlEncodesDifferently(const Charset& charset, uint32_t code_point) {
  const std::string_view name = charset.name;
  // MySQL ignores the plane of a supplementary character here.
  if (name == "tis620") return code_point >= 0xFFFD;
  if (charset.kind != CharsetKind::kMultiByte) return false;
  std::string bytes;
  if (code_point >= kInvalidBase || !EncodeChar(charset, code_point, &bytes)) return true;
  const char* at = bytes.data();
  return DecodeChar(charset, &at, at + bytes.size()) != code_point ||
         MySqlDecodesDifferently(charset, bytes, code_point) ||
         (code_point == '\\' && name == "sjis");
}

}  // namespace

bool HasMappingDifferences(const Charset& charset) {
  return HasExtraPrivateUse(charset.name) ||
         std::ranges::contains(kMappingDifferences, std::string_view(charset.name),
                               &MappingDifference::charset);
}

bool MySqlConvertsDifferently(std::string_view text, const Charset& from, const Charset& to) {
  const bool is_east_asian = from.kind == CharsetKind::kMultiByte;
  if (&from == &to || from.kind == CharsetKind::kBinary || to.kind == CharsetKind::kBinary ||
      (!is_east_asian && to.IsUtf8()))
    return false;
  for (const char *at = text.data(), *const end = at + text.size(); at < end;) {
    const char* const start = at;
    const uint32_t code_point = DecodeChar(from, &at, end);
    if ((is_east_asian && MySqlDecodesDifferently(from, {start, at}, code_point)) ||
        MySqlEncodesDifferently(to, code_point))
      return true;
  }
  return false;
}

}  // namespace sixfold::types
