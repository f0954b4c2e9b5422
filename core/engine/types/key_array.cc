#include "core/engine/types/key_array.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/key_codec.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

const DataType kTextType{.id = TypeId::kVarchar, .collation = &kUtf8mb4Bin};

/// Returns true if the entire text is an integer with an optional sign.
bool IsIntegerText(std::string_view text) {
  if (!text.empty() && (text[0] == '-' || text[0] == '+')) text.remove_prefix(1);
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

ElementStatus StatusOf(ErrorCode code, JsonView element, const DataType& type) {
  if (type.IsTemporal()) return ElementStatus::kInvalidTemporal;
  if (code == ErrorCode::kDataTooLong) return ElementStatus::kTooLong;
  if (code != ErrorCode::kWarnDataOutOfRange) return ElementStatus::kInvalid;
  const bool has_64_bits =
      element.type() == Json::Type::kInt || element.type() == Json::Type::kUint;
  const bool is_small = element.type() == Json::Type::kDouble && element.AsDouble() > -9.2e18 &&
                        element.AsDouble() < 1.8e19;
  return type.IsInteger() && !has_64_bits && !is_small ? ElementStatus::kExceeds64Bits
                                                       : ElementStatus::kOutOfRange;
}

[[noreturn]] void ThrowCorruptKeyArray() {
  throw MakeError(ErrorCode::kNotKeyfile, "with a multi-valued key");
}

/// Converts a JSON scalar to an SQL value and stores the value's type in `*type`.
Value ScalarOf(JsonView element, const DataType& to, Arena* arena, DataType* type) {
  *type = {.id = TypeId::kBigInt};
  const bool is_plain_number = element.type() == Json::Type::kBool ||
                               (element.IsNumber() && element.type() != Json::Type::kDecimal);
  if (!is_plain_number || to.IsString()) {
    *type = kTextType;
    return Value::String(arena->Copy(UnquotedJson(element)));
  }
  if (element.type() == Json::Type::kDouble) {
    type->id = TypeId::kDouble;
    return Value::Double(element.AsDouble());
  }
  type->is_unsigned = element.type() == Json::Type::kUint;
  return type->is_unsigned ? Value::Uint(static_cast<uint64_t>(element.integer()))
                           : Value::Int(element.integer());
}

}  // namespace

DataType KeyArrayType() { return {.id = TypeId::kLongBlob, .collation = &kBinaryCollation}; }

ElementStatus AddElement(JsonView element, const DataType& type, const ConversionContext& context,
                         std::vector<std::string>* keys) {
  if (!element.IsScalar()) return ElementStatus::kNested;
  if (element.type() == Json::Type::kNull) return ElementStatus::kInvalid;
  if (type.IsInteger() && element.type() == Json::Type::kString && !IsIntegerText(element.text()))
    return ElementStatus::kInvalid;
  if (type.IsTemporal() &&
      (element.type() == Json::Type::kBool || element.type() == Json::Type::kDouble))
    return ElementStatus::kInvalidTemporal;
  Arena arena;
  Diagnostics quiet;
  StoreContext store{.conversion = context};
  store.conversion.arena = &arena;
  store.conversion.diagnostics = &quiet;
  store.conversion.sql_mode |= kSqlModeStrict;
  DataType from;
  const Value value = ScalarOf(element, type, &arena, &from);
  try {
    std::string key;
    AppendKeyPart(StoreValue(value, from, type, "", store), type, {}, &key);
    keys->push_back(std::move(key));
    return ElementStatus::kOk;
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return StatusOf(error.code(), element, type);
  }
}

std::string PackKeyArray(std::vector<std::string> keys) {
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  std::string array;
  for (const std::string& key : keys) {
    PutVarint(&array, key.size());
    array += key;
  }
  return array;
}

std::vector<std::string_view> UnpackKeyArray(std::string_view array) {
  std::vector<std::string_view> keys;
  ByteReader in(array);
  while (!in.empty()) keys.push_back(in.LengthPrefixed());
  if (!in.ok()) ThrowCorruptKeyArray();
  return keys;
}

Value ElementValue(std::string_view key, const DataType& type, Arena* arena) {
  Value value;
  if (!DecodeKeyPart(&key, type, {}, arena, &value)) ThrowCorruptKeyArray();
  return value;
}

std::string KeyArrayText(std::string_view array, const DataType& type) {
  Arena arena;
  ConversionContext context{.arena = &arena};
  Json elements = Json::Array();
  for (const std::string_view key : UnpackKeyArray(array))
    elements.items.push_back(ToJson(ElementValue(key, type, &arena), type, context));
  return PrintJson(elements);
}

}  // namespace sixfold::types
