#include "core/server/replication/replica/column_converter.h"

#include <algorithm>
#include <bit>

#include "core/engine/binlog/decode/json_column.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/set_value.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::server {
namespace {

using binlog::SourceType;
using types::TypeId;
using types::Value;

/// Returns true for the types whose size alone may differ between the source and the replica.
bool IsSameSizedFamily(SourceType source, const types::DataType& type) {
  switch (source) {
    case SourceType::kTiny:
    case SourceType::kShort:
    case SourceType::kInt24:
    case SourceType::kLong:
    case SourceType::kLongLong:
      return type.IsInteger();
    case SourceType::kChar:
      return type.id == TypeId::kChar || type.id == TypeId::kBinary;
    case SourceType::kVarchar:
      return type.id == TypeId::kVarchar || type.id == TypeId::kVarbinary;
    case SourceType::kBlob:
      return type.IsString() && types::IsLargeObject(type);
    default:
      return false;
  }
}

/// Returns the SourceColumn::size that MySQL would log for an integer or string column.
uint64_t LoggedSizeOf(const types::DataType& type) {
  constexpr uint64_t kIntegerBytes[] = {1, 2, 3, 4, 8};
  if (type.IsInteger())
    return kIntegerBytes[static_cast<int>(type.id) - static_cast<int>(TypeId::kTinyInt)];
  if (types::IsLargeObject(type)) return std::bit_width(types::LargeObjectBytes(type.id)) / 8;
  return types::CharacterOctetLength(type);
}

bool AcceptsSourceColumn(const binlog::SourceColumn& source, const types::DataType& type,
                         TypeConversions conversions) {
  if (source.type == SourceType::kBlob && type.id == TypeId::kJson) return conversions.lossy;
  constexpr std::pair<SourceType, TypeId> kEqualTypes[] = {
      {SourceType::kFloat, TypeId::kFloat},         {SourceType::kDouble, TypeId::kDouble},
      {SourceType::kDecimal, TypeId::kDecimal},     {SourceType::kBit, TypeId::kBit},
      {SourceType::kYear, TypeId::kYear},           {SourceType::kDate, TypeId::kDate},
      {SourceType::kTime, TypeId::kTime},           {SourceType::kOldTime, TypeId::kTime},
      {SourceType::kDatetime, TypeId::kDatetime},   {SourceType::kOldDatetime, TypeId::kDatetime},
      {SourceType::kTimestamp, TypeId::kTimestamp}, {SourceType::kOldTimestamp, TypeId::kTimestamp},
      {SourceType::kEnum, TypeId::kEnum},           {SourceType::kSet, TypeId::kSet},
      {SourceType::kGeometry, TypeId::kGeometry},   {SourceType::kJson, TypeId::kJson},
  };
  if (IsSameSizedFamily(source.type, type))
    return conversions.non_lossy ? source.size <= LoggedSizeOf(type)
                                 : source.size == LoggedSizeOf(type);
  if (!std::ranges::contains(kEqualTypes, std::pair(source.type, type.id))) return false;
  if (type.id == TypeId::kDecimal)
    return source.size == type.precision && source.scale == type.scale;
  if (type.id == TypeId::kBit) return source.size == type.length;
  return !type.IsTemporal() || type.id == TypeId::kDate || source.scale == type.scale;
}

/// Returns the collation of the source's column if `type` would read its bytes as other characters.
const types::Collation* ForeignCollation(const binlog::ColumnDetails& source,
                                         const types::DataType& type) {
  const types::Collation* collation =
      source.collation == 0 || source.collation > UINT16_MAX
          ? nullptr
          : types::FindCollation(static_cast<uint16_t>(source.collation));
  if (collation == nullptr || !type.IsString() || type.collation == nullptr) return nullptr;
  const types::Charset &from = *collation->charset, &to = *type.collation->charset;
  return &from == &to || (from.IsUtf8() && &to == &types::kUtf8mb4Charset) ? nullptr : collation;
}

/// Returns the attribute of the source's column that gives its values another meaning in `type`, or
/// an empty string.
std::string DifferentAttribute(const binlog::ColumnDetails& source, const types::DataType& type,
                               TypeConversions conversions) {
  if (type.IsInteger() && source.is_unsigned == !type.is_unsigned)
    return type.is_unsigned ? " signed" : " unsigned";
  if (!source.members.empty() && type.members != nullptr &&
      std::ranges::mismatch(source.members, *type.members).in1 != source.members.end())
    return " with other members";
  const types::Collation* const foreign = ForeignCollation(source, type);
  if (foreign == nullptr) return "";
  const bool converts = conversions.non_lossy && !foreign->IsBinary() &&
                        type.collation->charset == &types::kUtf8mb4Charset;
  return converts ? "" : fmt::format(" character set {}", foreign->charset->name);
}

/// Converts text, validates a geometry, or parses JSON text, as an INSERT would.
Value StoreSourceString(const Value& value, const types::Collation& collation,
                        const catalog::ColumnDef& column, Arena* arena) {
  types::DataType from;
  from.id = collation.IsBinary() ? TypeId::kLongBlob : TypeId::kLongText;
  from.collation = &collation;
  types::Diagnostics diagnostics;
  types::StoreContext context;
  context.conversion = {
      .sql_mode = types::kSqlModeStrict, .diagnostics = &diagnostics, .arena = arena};
  return types::StoreValue(value, from, column.type, column.name, context);
}

}  // namespace

ColumnConverter::ColumnConverter(const binlog::SourceColumn& source,
                                 const binlog::ColumnDetails& details,
                                 const catalog::TableDef& table, uint32_t ordinal,
                                 TypeConversions conversions)
    : source_(source),
      column_(table.columns[ordinal]),
      ordinal_(ordinal),
      foreign_collation_(ForeignCollation(details, column_.type)) {
  if (!details.name.empty() && !EqualNames(details.name, column_.name)) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    fmt::format("column {} is '{}' on the source and '{}' on the replica; give "
                                "both tables the same columns in the same order",
                                ordinal + 1, details.name, column_.name));
  }
  const std::string attribute = DifferentAttribute(details, column_.type, conversions);
  if (attribute.empty() && AcceptsSourceColumn(source, column_.type, conversions)) return;
  throw MakeError(ErrorCode::kServerReplicaConversionFailed, ordinal, table.schema, table.name,
                  binlog::SourceTypeText(source) + attribute, types::ColumnTypeText(column_.type));
}

Value ColumnConverter::Convert(const Value& value, Arena* arena) const {
  const types::DataType& type = column_.type;
  if (value.is_null()) {
    if (!type.nullable) throw MakeError(ErrorCode::kBadNullError, column_.name);
    return value;
  }
  if (value.is_string()) return ConvertString(value, arena);
  if (type.IsInteger() && !type.is_unsigned) {
    const uint32_t unused_bits = 64 - 8 * source_.size;
    return Value::Int(static_cast<int64_t>(value.uint_value() << unused_bits) >> unused_bits);
  }
  if (type.id == TypeId::kEnum) {
    if (value.uint_value() > type.members->size()) ThrowUnknownMember();
    return types::EnumValue(type, static_cast<uint16_t>(value.uint_value()));
  }
  if (type.id == TypeId::kSet) {
    if (static_cast<size_t>(std::bit_width(value.uint_value())) > type.members->size())
      ThrowUnknownMember();
    return types::SetValue(type, value.uint_value(), arena);
  }
  return value;
}

Value ColumnConverter::ConvertUpdate(const Value& value, const Value& old_value,
                                     Arena* arena) const {
  if (source_.type != SourceType::kJson || !value.is_string()) return Convert(value, arena);
  if (old_value.is_null())
    throw MakeError(ErrorCode::kReplicaFatalError, "a partial JSON update applies to NULL");
  types::Json document = types::JsonView(old_value.bytes()).ToTree();
  binlog::ApplyJsonDiffs(value.bytes(), &document);
  return types::JsonValue(document, arena);
}

Value ColumnConverter::ConvertString(const Value& value, Arena* arena) const {
  const types::DataType& type = column_.type;
  if (type.id == TypeId::kJson) return StoreSourceString(value, types::kUtf8mb4Bin, column_, arena);
  if (!type.IsString()) return StoreSourceString(value, types::kBinaryCollation, column_, arena);
  if (foreign_collation_ != nullptr)
    return StoreSourceString(value, *foreign_collation_, column_, arena);
  if (source_.type != SourceType::kChar) return value;
  if (type.id == TypeId::kChar && !type.collation->IsBinary())
    return Value::String(types::TrimTrailingSpaces(*type.collation->charset, value.bytes()));
  std::string padded(value.bytes());
  padded.resize(type.length, '\0');
  return Value::String(arena->Copy(padded));
}

void ColumnConverter::ThrowUnknownMember() const {
  throw MakeError(
      ErrorCode::kReplicaFatalError,
      fmt::format("the source has more members in column '{}' than the replica", column_.name));
}

}  // namespace sixfold::server
