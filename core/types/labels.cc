#include "core/types/labels.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/types/text/charset.h"
#include "core/types/text/collation.h"

namespace sixfold::types {
namespace {

const Collation& LabelCollation(const DataType& type) {
  return type.collation != nullptr ? *type.collation : kUtf8mb4Collation;
}

std::string Converted(std::string_view text, const Charset& from, const Charset& to) {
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

void SetLabels(const std::vector<std::string>& texts, DataType* type) {
  std::vector<std::string> labels;
  for (const std::string& text : texts)
    labels.push_back(Converted(text, kUtf8mb4Charset, *LabelCollation(*type).charset));
  type->labels = std::make_shared<const std::vector<std::string>>(std::move(labels));
}

std::vector<std::string> LabelTexts(const DataType& type) {
  std::vector<std::string> texts;
  for (const std::string& label : *type.labels)
    texts.push_back(Converted(label, *LabelCollation(type).charset, kUtf8mb4Charset));
  return texts;
}

Value EnumValue(const DataType& type, uint16_t index) {
  if (index == 0 || type.labels == nullptr || index > type.labels->size())
    return Value::String("", 0);
  return Value::String((*type.labels)[index - 1], index);
}

uint16_t FindLabel(const DataType& type, std::string_view text) {
  const Collation& collation = LabelCollation(type);
  if (!collation.IsBinary()) text = TrimTrailingSpaces(*collation.charset, text);
  for (size_t i = 0; i < type.labels->size(); ++i) {
    if (collation.Equal((*type.labels)[i], text)) return static_cast<uint16_t>(i + 1);
  }
  return 0;
}

uint64_t SetBits(const DataType& type, std::string_view text, bool* unknown) {
  const Charset& charset = *LabelCollation(type).charset;
  uint64_t bits = 0;
  while (!text.empty()) {
    const size_t comma = FindComma(charset, text);
    const uint16_t index = FindLabel(type, text.substr(0, comma));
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
  const Charset& charset = *LabelCollation(type).charset;
  std::string text;
  for (size_t i = 0; i < type.labels->size(); ++i) {
    if ((bits >> i & 1) == 0) continue;
    if (!text.empty()) EncodeChar(charset, ',', &text);
    text += (*type.labels)[i];
  }
  return arena->Copy(text);
}

}  // namespace sixfold::types
