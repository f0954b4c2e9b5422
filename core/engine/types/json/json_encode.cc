// Encodes a Json tree in the binary format (json_layout.h).
#include <optional>
#include <utility>

#include "core/base/arena.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_layout.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

/// Encodes each container in the small format first, and again in the large format if it does not
/// fit.
class JsonEncoder {
 public:
  explicit JsonEncoder(std::string* out) : out_(*out) {}

  /// Appends `json` and returns its tag. `in_small` is true if the enclosing container is small.
  /// Returns nullopt if `json` is too large for such a container, which the caller must then encode
  /// again in the large format.
  std::optional<JsonTag> Append(const Json& json, int depth, bool in_small) {
    if (json.IsScalar()) return AppendScalar(json);
    if (depth >= kMaxJsonDepth) throw MakeError(ErrorCode::kJsonDocumentTooDeep);
    const bool is_object = json.type == Json::Type::kObject;
    const size_t start = out_.size();
    const JsonTag small = is_object ? JsonTag::kSmallObject : JsonTag::kSmallArray;
    if (AppendContainer(json, small, depth)) return small;
    if (in_small) return std::nullopt;
    out_.resize(start);
    const JsonTag large = is_object ? JsonTag::kLargeObject : JsonTag::kLargeArray;
    if (!AppendContainer(json, large, depth)) throw MakeError(ErrorCode::kJsonValueTooBig);
    return large;
  }

 private:
  /// Appends an array or object. Returns false if it is too large for the offset width of `tag`.
  bool AppendContainer(const Json& json, JsonTag tag, int depth) {
    const JsonHeader header(tag, json.items.size() + json.members.size());
    const size_t start = out_.size();
    const size_t bytes_max = header.width == 2 ? UINT16_MAX : UINT32_MAX - 1;
    if (header.bytes() > bytes_max) return false;
    out_.append(header.bytes(), '\0');
    for (size_t i = 0; i < json.members.size(); ++i)
      AppendKey(json.members[i].first, header, start, i);
    for (size_t i = 0; i < header.count; ++i) {
      const Json& value = header.is_object ? json.members[i].second : json.items[i];
      const size_t offset = out_.size() - start;
      const std::optional<JsonTag> written = Append(value, depth + 1, header.width == 2);
      if (!written) return false;
      WriteValueEntry(*written, header, start, i, offset);
      if (out_.size() - start > bytes_max) return false;
    }
    header.Store(&out_[start], header.count);
    header.Store(&out_[start + header.width], out_.size() - start);
    return true;
  }

  void AppendKey(std::string_view key, const JsonHeader& header, size_t start, size_t i) {
    if (key.size() > UINT16_MAX) throw MakeError(ErrorCode::kJsonKeyTooBig);
    char* entry = &out_[start + header.KeyEntry(i)];
    header.Store(entry, out_.size() - start);
    StoreFixed(entry + header.width, static_cast<uint16_t>(key.size()));
    out_.append(key);
  }

  /// Writes entry `i` for the value just appended at `offset`. Moves the value into the entry if it
  /// can be inlined.
  void WriteValueEntry(JsonTag tag, const JsonHeader& header, size_t start, size_t i,
                       size_t offset) {
    char* entry = &out_[start + header.ValueEntry(i)];
    entry[0] = static_cast<char>(tag);
    if (!header.Inlines(tag)) return header.Store(entry + 1, offset);
    out_.copy(entry + 1, header.width, start + offset);
    out_.resize(start + offset);
  }

  JsonTag AppendScalar(const Json& json) {
    switch (json.type) {
      case Json::Type::kNull:
        return Fixed(JsonTag::kLiteral, JsonLiteral::kNull);
      case Json::Type::kBool:
        return Fixed(JsonTag::kLiteral,
                     json.integer != 0 ? JsonLiteral::kTrue : JsonLiteral::kFalse);
      case Json::Type::kInt:
        return Signed(json.integer);
      case Json::Type::kUint:
        return Unsigned(static_cast<uint64_t>(json.integer));
      case Json::Type::kDouble:
        return Fixed(JsonTag::kDouble, json.real);
      case Json::Type::kDecimal:
        return Digits(json.text);
      case Json::Type::kDate:
        return Temporal(JsonField::kDate, json.integer);
      case Json::Type::kTime:
        return Temporal(JsonField::kTime, json.integer);
      case Json::Type::kDatetime:
        return Temporal(JsonField::kDatetime, json.integer);
      case Json::Type::kTimestamp:
        return Temporal(JsonField::kTimestamp, json.integer);
      case Json::Type::kOpaque:
        return Opaque(static_cast<JsonField>(json.integer), json.text);
      default:
        PutLengthPrefixed(&out_, json.text);
        return JsonTag::kString;
    }
  }

  template <typename T>
  JsonTag Fixed(JsonTag tag, T value) {
    PutFixed(&out_, value);
    return tag;
  }

  JsonTag Signed(int64_t value) {
    if (std::in_range<int16_t>(value)) return Fixed(JsonTag::kInt16, static_cast<int16_t>(value));
    if (std::in_range<int32_t>(value)) return Fixed(JsonTag::kInt32, static_cast<int32_t>(value));
    return Fixed(JsonTag::kInt64, value);
  }

  JsonTag Unsigned(uint64_t value) {
    if (value <= UINT16_MAX) return Fixed(JsonTag::kUint16, static_cast<uint16_t>(value));
    if (value <= UINT32_MAX) return Fixed(JsonTag::kUint32, static_cast<uint32_t>(value));
    return Fixed(JsonTag::kUint64, value);
  }

  JsonTag Digits(std::string_view digits) {
    Decimal decimal;
    size_t consumed;
    Decimal::FromString(digits, &decimal, &consumed);
    const int precision = decimal.Precision();
    std::string bytes{static_cast<char>(precision), static_cast<char>(decimal.scale())};
    decimal.AppendEncoded(precision, decimal.scale(), &bytes);
    return Opaque(JsonField::kDecimal, bytes);
  }

  JsonTag Temporal(JsonField field, int64_t packed) {
    return Opaque(field, {reinterpret_cast<const char*>(&packed), sizeof(packed)});
  }

  JsonTag Opaque(JsonField field, std::string_view bytes) {
    PutFixed(&out_, field);
    PutLengthPrefixed(&out_, bytes);
    return JsonTag::kOpaque;
  }

  std::string& out_;
};

}  // namespace

JsonTag AppendJsonValue(const Json& json, int depth, std::string* out) {
  return JsonEncoder(out).Append(json, depth, /*in_small=*/false).value();
}

std::string EncodeJson(const Json& json) {
  std::string document(1, '\0');
  const JsonTag tag = AppendJsonValue(json, 0, &document);
  document[0] = static_cast<char>(tag);
  return document;
}

Value JsonValue(const Json& json, Arena* arena) {
  return Value::Json(arena->Copy(EncodeJson(json)));
}

}  // namespace sixfold::types
