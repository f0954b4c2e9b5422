#include "core/engine/exec/dml/copied_field.h"

#include <charconv>
#include <cmath>
#include <limits>

#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/typed_json.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

/// Assigns a field that is not NULL. Returns false if it is malformed.
bool AssignCopiedText(RowBuilder& builder, uint32_t c, std::string_view text) {
  using types::TypeId;
  using types::Value;
  const types::DataType& type = builder.program().table->columns[c].type;
  if (type.id == TypeId::kJson) {
    const std::optional<types::Json> json = types::ParseTypedJson(text);
    if (json) builder.Set(c, types::JsonValue(*json, builder.arena()));
    return json.has_value();
  }
  if (type.id == TypeId::kFloat || type.id == TypeId::kDouble) {
    size_t consumed = 0;
    const double number = types::ParseDouble(text, &consumed);
    const bool is_float = type.id == TypeId::kFloat;
    if (is_float && std::abs(number) > std::numeric_limits<float>::max()) return false;
    builder.Set(c, Value::Double(is_float ? static_cast<float>(number) : number));
    return consumed == text.size() && std::isfinite(number);
  }
  if (type.id == TypeId::kBit || type.id == TypeId::kEnum || type.id == TypeId::kSet) {
    uint64_t number = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
      return false;
    if (type.id == TypeId::kEnum && number == 0) {
      builder.Set(c, builder.EmptyValue(c));
    } else {
      builder.AssignValue(c, Value::Uint(number), {.id = TypeId::kBigInt, .is_unsigned = true},
                          /*several_rows=*/true);
    }
    return true;
  }
  builder.AssignValue(c, Value::String(text),
                      {.id = TypeId::kVarchar, .collation = &types::kBinaryCollation},
                      /*several_rows=*/true);
  return true;
}

}  // namespace

void SetCopiedField(RowBuilder& builder, uint32_t c, std::optional<std::string_view> field) {
  const catalog::ColumnDef& column = builder.program().table->columns[c];
  if (field ? !AssignCopiedText(builder, c, *field) : !column.type.nullable)
    throw MakeError(ErrorCode::kWrongValue, column.name, field.value_or("NULL").substr(0, 128));
  builder.SetStored(c, field ? builder.column(c) : types::Value::Null());
}

}  // namespace sixfold::exec
