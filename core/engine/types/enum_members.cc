#include "core/engine/types/enum_members.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

const Collation& MemberCollation(const DataType& type) {
  return type.collation != nullptr ? *type.collation : kUtf8mb4Collation;
}

std::string ConvertMemberName(std::string_view text, const Charset& from, const Charset& to) {
  // Malformed text comes from a hexadecimal literal and is already in the column's character set.
  if (WellFormedBytes(from, text) != text.size()) return std::string(text);
  std::string converted;
  ConvertCharset(text, from, to, &converted);
  return converted;
}

/// Returns the offset of the first comma, or text.size() if there is none.
size_t FindComma(const Charset& charset, std::string_view text) {
  if (charset.IsAsciiBased()) return std::min(text.find(','), text.size());
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at < end) {
    const char* const start = at;
    if (DecodeChar(charset, &at, end) == ',') return static_cast<size_t>(start - text.data());
  }
  return text.size();
}

}  // namespace

void AssignMembers(const std::vector<std::string>& names, DataType* type) {
  std::vector<std::string> members;
  for (const std::string& text : names)
    members.push_back(ConvertMemberName(text, kUtf8mb4Charset, *MemberCollation(*type).charset));
  type->members = std::make_shared<const std::vector<std::string>>(std::move(members));
}

std::vector<std::string> MemberNames(const DataType& type) {
  std::vector<std::string> names;
  for (const std::string& member : *type.members)
    names.push_back(ConvertMemberName(member, *MemberCollation(type).charset, kUtf8mb4Charset));
  return names;
}

Value EnumValue(const DataType& type, uint16_t index) {
  if (index == 0 || type.members == nullptr || index > type.members->size())
    return Value::String("", 0);
  return Value::String((*type.members)[index - 1], index);
}

uint16_t FindMemberIndex(const DataType& type, std::string_view text) {
  const Collation& collation = MemberCollation(type);
  if (!collation.IsBinary()) text = TrimTrailingSpaces(*collation.charset, text);
  // In MySQL, a UCA collation treats a malformed character as the end of the string.
  if (!std::string_view(collation.locale).empty() && collation.charset->IsUtf8())
    text = text.substr(0, WellFormedBytes(*collation.charset, text));
  for (size_t i = 0; i < type.members->size(); ++i) {
    if (collation.Equal((*type.members)[i], text)) return static_cast<uint16_t>(i + 1);
  }
  return 0;
}

uint64_t SetBits(const DataType& type, std::string_view text, bool* unknown) {
  const Charset& charset = *MemberCollation(type).charset;
  uint64_t bits = 0;
  if (text.empty()) return bits;
  while (true) {
    const size_t comma = FindComma(charset, text);
    const uint16_t index = FindMemberIndex(type, text.substr(0, comma));
    if (index > 0) {
      bits |= uint64_t{1} << (index - 1);
    } else if (unknown != nullptr) {
      *unknown = true;
    }
    if (comma == text.size()) break;
    text.remove_prefix(comma + charset.mbminlen);
  }
  return bits;
}

std::string_view SetText(const DataType& type, uint64_t bits, Arena* arena) {
  const Charset& charset = *MemberCollation(type).charset;
  std::string text;
  for (size_t i = 0; i < type.members->size(); ++i) {
    if ((bits >> i & 1) == 0) continue;
    if (!text.empty()) EncodeChar(charset, ',', &text);
    text += (*type.members)[i];
  }
  return arena->Copy(text);
}

}  // namespace sixfold::types
