#include "core/engine/plan/result_column.h"

#include "core/engine/types/metadata.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {
namespace {

using types::DataType;
using types::TypeId;

/// Sets the type to INT if its display length is at most `longest_int`, and otherwise to BIGINT.
void FitInteger(DataType* type, uint32_t longest_int) {
  type->id = type->length <= longest_int ? TypeId::kInt : TypeId::kBigInt;
  type->length = 0;
  type->zerofill = false;
}

/// Adjusts the string type of a computed value: CHAR, ENUM and SET become VARCHAR, and long strings
/// become TEXT or BLOB.
void FitText(DataType* type) {
  constexpr uint32_t kLongestVarchar = 512, kLongestText = 65535;
  if (type->id == TypeId::kEnum || type->id == TypeId::kSet) {
    type->length = types::DisplayLength(*type);
    type->id = TypeId::kVarchar;
    type->members = nullptr;
  }
  if (!type->IsString() || types::IsLargeObject(type->id)) return;
  const bool is_text = !type->collation->IsBinary();
  if (type->length > kLongestText) {
    type->id = is_text ? TypeId::kLongText : TypeId::kLongBlob;
  } else if (type->length > kLongestVarchar) {
    type->id = is_text ? TypeId::kText : TypeId::kBlob;
  } else if (type->length > 0) {
    type->id = is_text ? TypeId::kVarchar : TypeId::kVarbinary;
  } else {
    type->id = is_text ? TypeId::kChar : TypeId::kBinary;
  }
}

/// Adjusts the TEXT or BLOB type of a subquery, whose length counts bytes rather than characters.
void FitSubquery(DataType* type) {
  if (type->id == TypeId::kTinyText) type->id = TypeId::kVarchar;
  if (type->id == TypeId::kTinyBlob) type->id = TypeId::kVarbinary;
  if (type->id == TypeId::kText && type->collation->charset->mbmaxlen > 1)
    type->id = TypeId::kMediumText;
}

}  // namespace

types::DataType TypeToStore(const ResultColumn& column) {
  constexpr uint32_t kLongestShortInt = 9, kLongestInt = 11;
  DataType type = column.type;
  if (column.source == ColumnSource::kStored) return type;
  if (type.IsTemporal()) {  // Clear the length and collation, which describe its string form.
    type.length = 0;
    type.collation = nullptr;
  }
  if (column.source == ColumnSource::kAggregate) return type;
  FitText(&type);
  constexpr uint32_t kLongestFixedReal = 22;
  const bool is_function =
      column.source == ColumnSource::kFunction || column.source == ColumnSource::kIfNull;
  if (is_function && type.id == TypeId::kDouble && type.scale < types::kNotFixedDecimals)
    type.length = kLongestFixedReal;
  if (is_function && type.id == TypeId::kMediumText) type.id = TypeId::kLongText;
  if (is_function && type.id == TypeId::kMediumBlob) type.id = TypeId::kLongBlob;
  const bool is_subquery = column.source == ColumnSource::kSubquery;
  if (is_subquery) FitSubquery(&type);
  const bool is_number =
      type.IsInteger() || type.id == TypeId::kBit || (is_subquery && type.id == TypeId::kYear);
  if (is_number && column.source != ColumnSource::kIfNull) {
    const bool uses_short_int =
        column.source == ColumnSource::kLiteral || column.source == ColumnSource::kWindow;
    type.is_unsigned |= !type.IsInteger();
    if (type.length == 0) type.length = types::DisplayLength(type);
    FitInteger(&type, uses_short_int ? kLongestShortInt : kLongestInt);
  }
  return type;
}

}  // namespace sixfold::plan
