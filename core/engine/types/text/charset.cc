// Implements decoding, encoding and conversion for all character sets.
#include "core/engine/types/text/charset.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>

#include "core/base/check.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset_table.h"
#include "core/engine/types/text/eight_bit.h"
#include "core/engine/types/text/multibyte.h"

namespace sixfold::types {
namespace {

// The mappings between an eight-bit character set and Unicode, in both directions.
struct EightBitMap {
  const EightBitSet* set = nullptr;
  std::map<uint32_t, uint8_t> from_unicode;
};

constexpr char16_t kUnassigned = 0xFFFF;

std::unique_ptr<const EightBitMap> BuildEightBitMap(const Charset& charset) {
  auto map = std::make_unique<EightBitMap>();
  map->set = FindEightBitSet(charset.name);
  CHECK(map->set != nullptr, "character set {} has no eight-bit table", charset.name);
  for (int byte = 255; byte >= 0; --byte) {
    const char16_t code_point = map->set->to_unicode[byte];
    if (code_point != kUnassigned) map->from_unicode[code_point] = static_cast<uint8_t>(byte);
  }
  return map;
}

// Returns the mappings of `charset`. They are built on first use and immutable afterwards.
const EightBitMap& MapOf(const Charset& charset) {
  static std::array<std::once_flag, std::size(kCharsets)> once;
  static std::array<std::unique_ptr<const EightBitMap>, std::size(kCharsets)> maps;
  const size_t index = &charset - kCharsets;
  std::call_once(once[index], [&] { maps[index] = BuildEightBitMap(charset); });
  return *maps[index];
}

bool IsContinuation(unsigned char byte) { return (byte & 0xC0) == 0x80; }

// Decodes the UTF-8 character at `p` and returns its length in bytes, or 0 if it is ill-formed.
int Utf8Bytes(const unsigned char* p, const unsigned char* end, int longest, uint32_t* code_point) {
  const unsigned char first = p[0];
  if (first < 0x80) {
    *code_point = first;
    return 1;
  }
  if (first < 0xC2 || first > 0xF4) return 0;
  const int length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  if (length > longest || end - p < length) return 0;
  uint32_t value = first & (0x7F >> length);
  for (int i = 1; i < length; ++i) {
    if (!IsContinuation(p[i])) return 0;
    value = value << 6 | (p[i] & 0x3F);
  }
  if (length == 3 && (value < 0x800 || (value >= 0xD800 && value < 0xE000))) return 0;
  if (length == 4 && (value < 0x10000 || value > 0x10FFFF)) return 0;
  *code_point = value;
  return length;
}

int Utf16Bytes(const unsigned char* p, const unsigned char* end, bool little, bool surrogates,
               uint32_t* code_point) {
  auto unit = [&](const unsigned char* at) -> uint32_t {
    return little ? at[0] | at[1] << 8 : at[0] << 8 | at[1];
  };
  if (end - p < 2) return 0;
  const uint32_t high = unit(p);
  if (!surrogates || high < 0xD800 || high >= 0xE000) {  // ucs2 accepts any 16-bit unit.
    *code_point = high;
    return 2;
  }
  if (high >= 0xDC00 || end - p < 4) return 0;
  const uint32_t low = unit(p + 2);
  if (low < 0xDC00 || low >= 0xE000) return 0;
  *code_point = 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
  return 4;
}

int Utf32Bytes(const unsigned char* p, const unsigned char* end, uint32_t* code_point) {
  if (end - p < 4) return 0;
  const uint32_t value = p[0] << 24 | p[1] << 16 | p[2] << 8 | p[3];
  if (value > 0x10FFFF || (value >= 0xD800 && value < 0xE000)) return 0;
  *code_point = value;
  return 4;
}

// Decodes the character at `at` and returns its length in bytes, or 0 if it is ill-formed.
int CharBytes(const Charset& charset, const char* at, const char* end_at, uint32_t* code_point) {
  const auto* p = reinterpret_cast<const unsigned char*>(at);
  const auto* end = reinterpret_cast<const unsigned char*>(end_at);
  switch (charset.kind) {
    case CharsetKind::kUtf8mb4:
      return Utf8Bytes(p, end, 4, code_point);
    case CharsetKind::kUtf8mb3:
      return Utf8Bytes(p, end, 3, code_point);
    case CharsetKind::kUcs2:
      return Utf16Bytes(p, end, false, false, code_point);
    case CharsetKind::kUtf16:
      return Utf16Bytes(p, end, false, true, code_point);
    case CharsetKind::kUtf16le:
      return Utf16Bytes(p, end, true, true, code_point);
    case CharsetKind::kUtf32:
      return Utf32Bytes(p, end, code_point);
    case CharsetKind::kAscii:
      *code_point = *p;
      return *p < 0x80 ? 1 : 0;
    case CharsetKind::kEightBit:
      if (*p < 0x80) {
        *code_point = *p;
        return 1;
      }
      [[fallthrough]];
    case CharsetKind::kNationalSevenBit:
      *code_point = MapOf(charset).set->to_unicode[*p];
      if (*code_point == kUnassigned) *code_point = kInvalidBase + *p;
      return 1;
    case CharsetKind::kMultiByte:
      return MultiByteMap::Of(charset).Decode(p, end, code_point);
    case CharsetKind::kBinary:
      *code_point = *p;
      return 1;
  }
  return 0;
}

void AppendUtf16(uint32_t unit, bool little, std::string* out) {
  const char high = static_cast<char>(unit >> 8);
  const char low = static_cast<char>(unit);
  out->push_back(little ? low : high);
  out->push_back(little ? high : low);
}

bool EncodeUtf8(uint32_t code_point, int longest, std::string* out) {
  if (code_point < 0x80) {
    out->push_back(static_cast<char>(code_point));
  } else if (code_point < 0x800) {
    out->push_back(static_cast<char>(0xC0 | code_point >> 6));
    out->push_back(static_cast<char>(0x80 | (code_point & 0x3F)));
  } else if (code_point < 0x10000) {
    if (code_point >= 0xD800 && code_point < 0xE000) return false;
    out->push_back(static_cast<char>(0xE0 | code_point >> 12));
    out->push_back(static_cast<char>(0x80 | (code_point >> 6 & 0x3F)));
    out->push_back(static_cast<char>(0x80 | (code_point & 0x3F)));
  } else {
    if (longest < 4 || code_point > 0x10FFFF) return false;
    out->push_back(static_cast<char>(0xF0 | code_point >> 18));
    out->push_back(static_cast<char>(0x80 | (code_point >> 12 & 0x3F)));
    out->push_back(static_cast<char>(0x80 | (code_point >> 6 & 0x3F)));
    out->push_back(static_cast<char>(0x80 | (code_point & 0x3F)));
  }
  return true;
}

bool EncodeUtf16(uint32_t code_point, bool little, bool surrogates, std::string* out) {
  if (code_point >= 0x10000) {
    if (!surrogates || code_point > 0x10FFFF) return false;
    AppendUtf16(0xD800 + ((code_point - 0x10000) >> 10), little, out);
    AppendUtf16(0xDC00 + ((code_point - 0x10000) & 0x3FF), little, out);
    return true;
  }
  AppendUtf16(code_point, little, out);
  return true;
}

bool EncodeEightBit(const Charset& charset, uint32_t code_point, std::string* out) {
  if (code_point < 0x80 && charset.IsAsciiBased()) {
    out->push_back(static_cast<char>(code_point));
    return true;
  }
  const auto& map = MapOf(charset).from_unicode;
  const auto found = map.find(code_point);
  if (found == map.end()) return false;
  out->push_back(static_cast<char>(found->second));
  return true;
}

char MapAsciiCase(char c, CaseMapping mapping) {
  if (mapping == CaseMapping::kUpper) return c >= 'a' && c <= 'z' ? c - 32 : c;
  return c >= 'A' && c <= 'Z' ? c + 32 : c;
}

}  // namespace

constinit const Charset& kUtf8mb4Charset = *CharsetNamed("utf8mb4");
constinit const Charset& kBinaryCharset = *CharsetNamed("binary");

const Charset* FindCharset(std::string_view name) {
  if (EqualNames(name, "utf8")) name = "utf8mb3";
  for (const Charset& charset : kCharsets) {
    if (EqualNames(name, charset.name)) return &charset;
  }
  return nullptr;
}

const Charset* AllCharsets(size_t* count) {
  *count = std::size(kCharsets);
  return kCharsets;
}

uint32_t DecodeChar(const Charset& charset, const char** at, const char* end) {
  uint32_t code_point;
  const int bytes = CharBytes(charset, *at, end, &code_point);
  if (bytes > 0) {
    *at += bytes;
    return code_point;
  }
  return kInvalidBase + static_cast<unsigned char>(*(*at)++);
}

bool EncodeChar(const Charset& charset, uint32_t code_point, std::string* out) {
  switch (charset.kind) {
    case CharsetKind::kUtf8mb4:
      return EncodeUtf8(code_point, 4, out);
    case CharsetKind::kUtf8mb3:
      return EncodeUtf8(code_point, 3, out);
    case CharsetKind::kUcs2:
      return EncodeUtf16(code_point, false, false, out);
    case CharsetKind::kUtf16:
      return EncodeUtf16(code_point, false, true, out);
    case CharsetKind::kUtf16le:
      return EncodeUtf16(code_point, true, true, out);
    case CharsetKind::kUtf32:
      if (code_point > 0x10FFFF) return false;
      AppendUtf16(code_point >> 16, false, out);
      AppendUtf16(code_point & 0xFFFF, false, out);
      return true;
    case CharsetKind::kAscii:
      if (code_point >= 0x80) return false;
      out->push_back(static_cast<char>(code_point));
      return true;
    case CharsetKind::kEightBit:
    case CharsetKind::kNationalSevenBit:
      return EncodeEightBit(charset, code_point, out);
    case CharsetKind::kMultiByte:
      return MultiByteMap::Of(charset).Encode(code_point, out);
    case CharsetKind::kBinary:
      if (code_point >= 0x100) return false;
      out->push_back(static_cast<char>(code_point));
      return true;
  }
  return false;
}

bool IsAscii(std::string_view text) {
  if (text.size() < 8)
    return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  const auto is_ascii_at = [&text](size_t at) {
    uint64_t word;
    std::memcpy(&word, text.data() + at, 8);
    return (word & 0x8080808080808080ull) == 0;
  };
  for (size_t at = 0; at + 8 < text.size(); at += 8) {
    if (!is_ascii_at(at)) return false;
  }
  return is_ascii_at(text.size() - 8);
}

size_t CharLength(const Charset& charset, std::string_view text) {
  if (charset.IsSingleByte() || (charset.IsUtf8() && IsAscii(text))) return text.size();
  size_t count = 0;
  const char* at = text.data();
  const char* end = at + text.size();
  for (; at < end; ++count) DecodeChar(charset, &at, end);
  return count;
}

size_t PrefixBytes(const Charset& charset, std::string_view text, size_t chars) {
  if (charset.IsSingleByte()) return std::min(chars, text.size());
  if (chars >= text.size()) return text.size();
  if (charset.IsUtf8() && IsAscii(text.substr(0, chars))) return chars;
  const char* at = text.data();
  const char* end = at + text.size();
  for (; at < end && chars > 0; --chars) DecodeChar(charset, &at, end);
  return at - text.data();
}

size_t WellFormedBytes(const Charset& charset, std::string_view text) {
  if (charset.IsSingleByte() && charset.kind != CharsetKind::kAscii) return text.size();
  if (charset.IsAsciiBased() && IsAscii(text)) return text.size();
  const char* at = text.data();
  const char* end = at + text.size();
  while (at < end) {
    uint32_t code_point;
    const int bytes = CharBytes(charset, at, end, &code_point);
    if (bytes == 0) break;
    at += bytes;
  }
  return at - text.data();
}

size_t ConvertCharset(std::string_view text, const Charset& from, const Charset& to,
                      std::string* out) {
  const bool keeps_bytes = &from == &to || from.kind == CharsetKind::kBinary ||
                           to.kind == CharsetKind::kBinary ||
                           (from.IsAsciiBased() && to.IsAsciiBased() && IsAscii(text)) ||
                           (from.kind == CharsetKind::kUtf8mb3 && to.kind == CharsetKind::kUtf8mb4);
  if (keeps_bytes) {
    out->append(text);
    return 0;
  }
  size_t lost = 0;
  const char* at = text.data();
  const char* end = at + text.size();
  while (at < end) {
    const uint32_t code_point = DecodeChar(from, &at, end);
    if (code_point < kInvalidBase && EncodeChar(to, code_point, out)) continue;
    EncodeChar(to, '?', out);
    ++lost;
  }
  return lost;
}

void MapCase(const Charset& charset, std::string_view text, CaseMapping mapping, std::string* out) {
  if (charset.kind == CharsetKind::kBinary) {
    out->append(text);
    return;
  }
  if (charset.kind == CharsetKind::kEightBit || charset.kind == CharsetKind::kNationalSevenBit) {
    const EightBitSet& set = *MapOf(charset).set;
    const char* mapped = mapping == CaseMapping::kUpper ? set.upper : set.lower;
    for (const char byte : text) out->push_back(mapped[static_cast<unsigned char>(byte)]);
    return;
  }
  const char* at = text.data();
  const char* end = at + text.size();
  while (at < end) {
    if (charset.IsAsciiBased() && static_cast<unsigned char>(*at) < 0x80) {
      out->push_back(MapAsciiCase(*at++, mapping));
      continue;
    }
    const char* start = at;
    const uint32_t code_point = DecodeChar(charset, &at, end);
    if (code_point < kInvalidBase) {
      const uint32_t mapped =
          mapping == CaseMapping::kUpper ? u_toupper(code_point) : u_tolower(code_point);
      if (EncodeChar(charset, mapped, out)) continue;
    }
    out->append(start, at - start);
  }
}

std::string_view TrimTrailingSpaces(const Charset& charset, std::string_view text) {
  const size_t width = charset.mbminlen;
  while (text.size() >= width) {
    const char* last = text.data() + text.size() - width;
    const char* end = last + width;
    uint32_t code_point;
    if (CharBytes(charset, last, end, &code_point) != static_cast<int>(width) || code_point != ' ')
      break;
    text.remove_suffix(width);
  }
  return text;
}

}  // namespace sixfold::types
