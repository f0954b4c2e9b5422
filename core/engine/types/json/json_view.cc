#include "core/engine/types/json/json_view.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

void RequireValidBinaryJson(bool holds) {
  if (!holds) throw MakeError(ErrorCode::kInvalidJsonBinaryData);
}

JsonTag TagOfDocument(std::string_view document) {
  RequireValidBinaryJson(!document.empty());
  return static_cast<JsonTag>(document[0]);
}

/// Returns the bytes of the varint-length-prefixed string at the start of `from`.
std::string_view CountedBytes(std::string_view from) {
  ByteReader in(from);
  const std::string_view bytes = in.LengthPrefixed();
  RequireValidBinaryJson(in.ok());
  return bytes;
}

size_t BytesThrough(std::string_view part, std::string_view whole) {
  return static_cast<size_t>(part.data() - whole.data()) + part.size();
}

bool IsEncodedDecimal(std::string_view bytes) {
  if (bytes.size() < 2) return false;
  const int precision = static_cast<uint8_t>(bytes[0]);
  const int scale = static_cast<uint8_t>(bytes[1]);
  return precision > 0 && scale <= precision && scale <= Decimal::kPointWord * 9 &&
         precision - scale <= (Decimal::kWords - Decimal::kPointWord) * 9 &&
         bytes.size() == 2 + static_cast<size_t>(Decimal::EncodedBytes(precision, scale));
}

Json::Type TypeOfField(JsonField field) {
  switch (field) {
    case JsonField::kDate:
      return Json::Type::kDate;
    case JsonField::kTime:
      return Json::Type::kTime;
    case JsonField::kDatetime:
      return Json::Type::kDatetime;
    case JsonField::kTimestamp:
      return Json::Type::kTimestamp;
    case JsonField::kDecimal:
      return Json::Type::kDecimal;
    default:
      return Json::Type::kOpaque;
  }
}

}  // namespace

JsonView::JsonView(std::string_view document)
    : JsonView(TagOfDocument(document), document.substr(std::min<size_t>(1, document.size())), 0) {}

JsonView::JsonView(JsonTag tag, std::string_view rest, int depth)
    : tag_(tag), depth_(static_cast<uint8_t>(depth)) {
  RequireValidBinaryJson(!rest.empty());
  size_t bytes = 0;
  if (tag <= JsonTag::kLargeArray) {
    bytes = ReadContainer(rest);
  } else if (tag == JsonTag::kLiteral) {
    type_ = static_cast<JsonLiteral>(rest[0]) == JsonLiteral::kNull ? Type::kNull : Type::kBool;
    bytes = 1;
    // Integer tags alternate between signed and unsigned, for 2, 4 and 8 bytes.
  } else if (tag <= JsonTag::kUint64) {
    const int ordinal = static_cast<int>(tag) - static_cast<int>(JsonTag::kInt16);
    type_ = ordinal % 2 == 0 ? Type::kInt : Type::kUint;
    bytes = size_t{2} << ordinal / 2;
  } else if (tag == JsonTag::kDouble) {
    type_ = Type::kDouble;
    bytes = sizeof(double);
  } else if (tag == JsonTag::kString) {
    type_ = Type::kString;
    bytes = BytesThrough(CountedBytes(rest), rest);
  } else {
    RequireValidBinaryJson(tag == JsonTag::kOpaque);
    bytes = ReadOpaque(rest);
  }
  RequireValidBinaryJson(bytes <= rest.size());
  bytes_ = rest.substr(0, bytes);
}

size_t JsonView::ReadContainer(std::string_view rest) {
  const JsonHeader empty(tag_, 0);
  RequireValidBinaryJson(depth_ < kMaxJsonDepth && rest.size() >= empty.bytes());
  type_ = empty.is_object ? Type::kObject : Type::kArray;
  count_ = static_cast<uint32_t>(empty.Load(rest.data()));
  const size_t bytes = empty.Load(rest.data() + empty.width);
  RequireValidBinaryJson(header().bytes() <= bytes);
  return bytes;
}

size_t JsonView::ReadOpaque(std::string_view rest) {
  const std::string_view payload = CountedBytes(rest.substr(1));
  type_ = TypeOfField(static_cast<JsonField>(rest[0]));
  RequireValidBinaryJson(!IsTemporal() || payload.size() == sizeof(int64_t));
  RequireValidBinaryJson(type_ != Type::kDecimal || IsEncodedDecimal(payload));
  return BytesThrough(payload, rest);
}

bool JsonView::CountsAsNumber() const {
  if (type_ != Type::kString) return IsNumber() || type_ == Type::kBool;
  size_t consumed;
  ParseDouble(text(), &consumed);
  return consumed > 0 && consumed == text().size();
}

JsonView JsonView::at(size_t i) const {
  DCHECK(i < count_);
  const JsonHeader layout = header();
  const size_t entry = layout.ValueEntry(i);
  const auto tag = static_cast<JsonTag>(bytes_[entry]);
  if (layout.Inlines(tag)) return {tag, bytes_.substr(entry + 1, layout.width), depth_ + 1};
  const size_t offset = layout.Load(bytes_.data() + entry + 1);
  RequireValidBinaryJson(offset >= layout.bytes() && offset <= bytes_.size());
  return {tag, bytes_.substr(offset), depth_ + 1};
}

std::string_view JsonView::key(size_t i) const {
  DCHECK(IsObject() && i < count_);
  const JsonHeader layout = header();
  const char* entry = bytes_.data() + layout.KeyEntry(i);
  const size_t offset = layout.Load(entry);
  const size_t length = LoadFixed<uint16_t>(entry + layout.width);
  RequireValidBinaryJson(offset >= layout.bytes() && offset + length <= bytes_.size());
  return bytes_.substr(offset, length);
}

std::optional<size_t> JsonView::IndexOf(std::string_view wanted) const {
  if (!IsObject()) return std::nullopt;
  size_t low = 0;
  size_t high = count_;
  while (low < high) {
    const size_t middle = low + (high - low) / 2;
    const std::string_view candidate = key(middle);
    if (candidate == wanted) return middle;
    if (JsonKeyLess(candidate, wanted)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return std::nullopt;
}

std::optional<JsonView> JsonView::Member(std::string_view key) const {
  const std::optional<size_t> index = IndexOf(key);
  return index ? std::optional(at(*index)) : std::nullopt;
}

int64_t JsonView::integer() const {
  switch (tag_) {
    case JsonTag::kLiteral:
      return static_cast<JsonLiteral>(bytes_[0]) == JsonLiteral::kTrue;
    case JsonTag::kInt16:
      return LoadFixed<int16_t>(bytes_.data());
    case JsonTag::kUint16:
      return LoadFixed<uint16_t>(bytes_.data());
    case JsonTag::kInt32:
      return LoadFixed<int32_t>(bytes_.data());
    case JsonTag::kUint32:
      return LoadFixed<uint32_t>(bytes_.data());
    case JsonTag::kInt64:
    case JsonTag::kUint64:
      return LoadFixed<int64_t>(bytes_.data());
    default:
      DCHECK(IsTemporal());
      return LoadFixed<int64_t>(text().data());
  }
}

double JsonView::AsDouble() const {
  DCHECK(IsNumber());
  if (type_ == Type::kDouble) return LoadFixed<double>(bytes_.data());
  if (type_ == Type::kDecimal) return AsDecimal().ToDouble();
  return type_ == Type::kInt ? static_cast<double>(integer())
                             : static_cast<double>(static_cast<uint64_t>(integer()));
}

Decimal JsonView::AsDecimal() const {
  DCHECK(IsNumber());
  if (type_ == Type::kInt) return Decimal::FromInt(integer());
  if (type_ == Type::kUint) return Decimal::FromUint(static_cast<uint64_t>(integer()));
  if (type_ == Type::kDecimal) {
    const std::string_view encoded = text();
    return Decimal::Decode(encoded.data() + 2, static_cast<uint8_t>(encoded[0]),
                           static_cast<uint8_t>(encoded[1]));
  }
  Decimal nearest;
  Decimal::FromDouble(AsDouble(), &nearest);
  return nearest;
}

std::string_view JsonView::text() const {
  DCHECK(tag_ == JsonTag::kString || tag_ == JsonTag::kOpaque);
  return CountedBytes(bytes_.substr(tag_ == JsonTag::kOpaque ? 1 : 0));
}

size_t JsonView::FreeBytes() const {
  if (IsScalar()) return 0;
  const JsonHeader layout = header();
  size_t used = layout.bytes();
  for (size_t i = 0; i < count_; ++i) {
    if (IsObject()) used += key(i).size();
    const JsonView value = at(i);
    if (!layout.Inlines(value.tag_)) used += value.bytes_.size() - value.FreeBytes();
  }
  RequireValidBinaryJson(used <= bytes_.size());
  return bytes_.size() - used;
}

Json JsonView::ToTree() const {
  Json json = Json::Typed(type_);
  if (IsArray()) {
    json.items.reserve(count_);
    for (size_t i = 0; i < count_; ++i) json.items.push_back(at(i).ToTree());
  } else if (IsObject()) {
    json.members.reserve(count_);
    for (size_t i = 0; i < count_; ++i) json.members.emplace_back(key(i), at(i).ToTree());
  } else if (type_ == Type::kDouble) {
    json.real = AsDouble();
  } else if (type_ == Type::kDecimal) {
    json.text = AsDecimal().ToString();
  } else if (type_ == Type::kString) {
    json.text = text();
  } else if (type_ == Type::kOpaque) {
    json.integer = static_cast<int64_t>(field());
    json.text = text();
  } else if (type_ != Type::kNull) {
    json.integer = integer();
  }
  return json;
}

Value JsonView::ToValue(Arena* arena) const {
  auto* document = static_cast<char*>(arena->Allocate(1 + bytes_.size(), 1));
  document[0] = static_cast<char>(tag_);
  bytes_.copy(document + 1, bytes_.size());
  return Value::Json({document, 1 + bytes_.size()});
}

}  // namespace sixfold::types
