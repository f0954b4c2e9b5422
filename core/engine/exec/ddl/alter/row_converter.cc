#include "core/engine/exec/ddl/alter/row_converter.h"

#include <algorithm>

#include "core/engine/catalog/session_dependence.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/table/default_value.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/encoding/duplicate_text.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/column_conversion.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_numbers.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/mapping_differences.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::Value;

namespace {

bool SameType(const types::DataType& a, const types::DataType& b) {
  return a.id == b.id && a.is_unsigned == b.is_unsigned && a.precision == b.precision &&
         a.scale == b.scale && a.length == b.length && a.collation == b.collation &&
         a.members == b.members;
}

/// Returns the number that InnoDB gives the first row when it adds an AUTO_INCREMENT column in
/// place. It can be higher than the number that an INSERT would get.
uint64_t FirstNumberInPlace(uint64_t initial, uint64_t increment, uint64_t offset) {
  const uint64_t start = initial > 1 ? initial : 0;
  if (offset > increment) offset = 0;
  const uint64_t distance = start > offset ? start - offset : offset - start;
  return distance / increment * increment + increment + offset;
}

/// Returns a CHAR value with the trailing spaces that MySQL stores.
Value PaddedChar(const Value& value, const types::DataType& type, Arena* arena) {
  const types::Charset& charset = *type.collation->charset;
  std::string padded(value.bytes());
  for (size_t length = types::CharLength(charset, padded); length < type.length; ++length)
    types::EncodeChar(charset, ' ', &padded);
  return Value::String(arena->Copy(padded));
}

/// Returns true if MySQL checks generated values when it rebuilds `from` as `to` in place. It does
/// so for an indexed VIRTUAL column and for a column that becomes NOT NULL. Other values may have
/// been stored with IGNORE or outside strict mode, and must not prevent the rebuild.
bool ChecksGeneratedValuesInPlace(const catalog::TableDef& from, const catalog::TableDef& to) {
  for (const catalog::IndexDef& index : to.indexes) {
    for (const catalog::KeyPart& part : index.parts) {
      const ColumnDef& column = to.columns[part.column];
      if (column.generated && !column.generated_stored) return true;
    }
  }
  return std::ranges::any_of(to.columns, [&](const ColumnDef& column) {
    if (!column.generated || column.type.nullable) return false;
    const ColumnDef* old = FindColumnByStorageId(from, column.storage_id);
    return old != nullptr && old->type.nullable;
  });
}

/// Throws if a MySQL source or replica can convert the string `value` to other characters.
void RequireReplicableConversion(SessionContext& session, const Value& value,
                                 const types::DataType& from, const ColumnDef& column) {
  const types::Collation* const to =
      column.type.id == types::TypeId::kJson ? &types::kUtf8mb4Bin : column.type.collation;
  if (!value.is_string() || from.collation == nullptr || to == nullptr ||
      !types::MySqlConvertsDifferently(value.bytes(), *from.collation->charset, *to->charset))
    return;
  const std::string problem =
      fmt::format("MySQL can convert a character in column '{}' from {} to {} differently",
                  column.name, from.collation->charset->name, to->charset->name);
  if (session.UnsignedVariable("pseudo_replica_mode") != 0)
    throw MakeError(
        ErrorCode::kReplicaFatalError,
        problem + "; follow \"Copy a table again\" in docs/how-to/replicate-from-mysql.md");
  if (session.UnsignedVariable("log_bin") != 0 && session.UnsignedVariable("sql_log_bin") != 0)
    throw SqlError(ErrorCode::kBinlogUnsafeStatement, "HY000",
                   fmt::format("Statement is unsafe for a replica, because {}. Create a new table, "
                               "and fill it with INSERT ... SELECT",
                               problem));
}

}  // namespace

RowConverter::RowConverter(SessionContext& session, catalog::TablePtr from, catalog::TablePtr to,
                           bool by_name)
    : session_(session),
      from_(std::move(from)),
      to_(std::move(to)),
      completion_(session, to_),
      increment_(std::max<uint64_t>(1, session.UnsignedVariable("auto_increment_increment"))),
      offset_(std::max<uint64_t>(1, session.UnsignedVariable("auto_increment_offset"))),
      row_(to_->columns.size()),
      adjusts_generated_values_(!ChecksGeneratedValuesInPlace(*from_, *to_)) {
  for (const ColumnDef& column : to_->columns) {
    sources_.push_back(SourceOf(column, by_name));
    computed_.push_back(sources_.back().old_ordinal < 0 && HasComputedDefault(column));
  }
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  store_.conversion.sql_mode = session.sql_mode();
  store_.conversion.time_zone = zone != nullptr ? zone : &types::TimeZone::System();
  store_.conversion.statement_time_us = session.statement_time_us();
  store_.conversion.diagnostics = &session.diagnostics();
}

void RowConverter::UseCopyRules() {
  uses_copy_rules_ = true;
  adjusts_generated_values_ = keeps_generated_values_ = false;
  for (size_t c = 0; c < sources_.size(); ++c) {
    const types::DataType& type = to_->columns[c].type;
    if (type.IsTemporal() && type.id != types::TypeId::kTime) sources_[c].same_type = false;
  }
}

RowConverter::Source RowConverter::SourceOf(const ColumnDef& column, bool by_name) {
  Source source;
  const auto old = std::ranges::find_if(from_->columns, [&](const ColumnDef& other) {
    return by_name ? EqualNames(other.name, column.name) : other.storage_id == column.storage_id;
  });
  if (old != from_->columns.end()) {
    source.old_ordinal = static_cast<int>(old - from_->columns.begin());
    source.same_type = SameType(old->type, column.type);
  } else if (!column.auto_increment && !HasComputedDefault(column) && !column.generated) {
    source.constant = ValueForExistingRows(session_, column, &constants_);
  }
  return source;
}

/// Returns true if the column needs a generated AUTO_INCREMENT value in this row. A column that
/// becomes AUTO_INCREMENT replaces NULL and zero as INSERT would.
bool RowConverter::NeedsAutoIncrementValue(const Source& source, const ColumnDef& column,
                                           const Value& value) const {
  if (!column.auto_increment) return false;
  if (source.old_ordinal < 0) return true;
  if (value.is_null()) return !column.type.nullable;
  if (from_->columns[source.old_ordinal].auto_increment) return false;
  const bool zero =
      (value.kind() == types::ValueKind::kInt || value.kind() == types::ValueKind::kUint) &&
      value.int_value() == 0;
  return zero && (session_.sql_mode() & types::kSqlModeNoAutoValueOnZero) == 0;
}

Value RowConverter::NextAutoIncrementValue(const ColumnDef& column) {
  const types::DataType number_type{.id = types::TypeId::kBigInt, .is_unsigned = true};
  const uint64_t number = session_.transaction().ReserveAutoIncrement(*to_, 1, increment_, offset_);
  return types::StoreValue(Value::Uint(number), number_type, column.type, column.name, store_);
}

Value RowConverter::ReplaceNull(const ColumnDef& column) {
  if (column.type.nullable) return Value::Null();
  if (uses_copy_rules_ && column.type.id == types::TypeId::kTimestamp) {
    return StatementTimestamp(session_, column.type);
  }
  if ((session_.sql_mode() & types::kSqlModeStrict) != 0) {
    if (!uses_copy_rules_) throw MakeError(ErrorCode::kInvalidUseOfNull);
    throw MakeError(ErrorCode::kWarnDataTruncated, column.name, rows_);
  }
  session_.diagnostics().Warn(ErrorCode::kWarnDataTruncated, column.name, rows_);
  // The implicit default of an ENUM is its first member, which applies only to omitted columns.
  if (column.type.id == types::TypeId::kEnum) return types::EnumValue(column.type, 0);
  return types::ImplicitDefault(column.type, store_.conversion.arena);
}

Value RowConverter::ConvertValue(Value value, const types::DataType& from,
                                 const ColumnDef& column) {
  // MySQL rounds such a value only if it copies the table and the number of decimals changes.
  if (IsSameFloatingPointType(from, column.type) &&
      (!uses_copy_rules_ || from.scale == column.type.scale))
    return value;
  if (from.id == types::TypeId::kChar && column.type.id != types::TypeId::kChar) {
    const bool keeps_spaces = uses_copy_rules_
                                  ? (session_.sql_mode() & types::kSqlModePadCharToFullLength) != 0
                                  : from.collation->charset->mbmaxlen == 1;
    if (keeps_spaces) value = PaddedChar(value, from, store_.conversion.arena);
  }
  const Value converted = types::ConvertAlteredValue(value, from, column.type, column.name, store_);
  RequireReplicableConversion(session_, value, from, column);
  if (column.type.id != types::TypeId::kJson || !from.IsString()) return converted;
  // The text is now known to be valid. A source and its replica must read the same numbers from it.
  const std::string text = types::RewriteJsonNumbers(
      types::ToTextIn(value, from, types::kUtf8mb4Charset, store_.conversion),
      types::JsonNumberAsMySqlReadsIt);
  return types::StoreValue(Value::String(text),
                           {.id = types::TypeId::kLongText, .collation = &types::kUtf8mb4Bin},
                           column.type, column.name, store_);
}

Value RowConverter::ValueOf(size_t ordinal, std::span<const Value> old_row) {
  const Source& source = sources_[ordinal];
  const ColumnDef& column = to_->columns[ordinal];
  Value value = source.old_ordinal < 0 ? source.constant : old_row[source.old_ordinal];
  if (NeedsAutoIncrementValue(source, column, value)) return NextAutoIncrementValue(column);
  if (column.generated || computed_[ordinal]) return value;
  if (value.is_null()) return ReplaceNull(column);
  if (source.old_ordinal >= 0 && !source.same_type)
    value = ConvertValue(value, from_->columns[source.old_ordinal].type, column);
  if (column.auto_increment && !value.is_null())
    session_.transaction().AdvanceAutoIncrement(*to_, types::ToCount(value));
  return value;
}

/// A replica keeps all stored columns, because its source has computed their values.
std::vector<uint32_t> RowConverter::KeptGeneratedColumns() const {
  const std::vector<uint32_t> dependent = catalog::SessionDependentColumns(*to_);
  const bool is_replica = session_.UnsignedVariable("pseudo_replica_mode") != 0;
  std::vector<uint32_t> kept;
  for (uint32_t c = 0; c < sources_.size(); ++c) {
    const ColumnDef& column = to_->columns[c];
    if (sources_[c].old_ordinal < 0 ||
        (!std::ranges::contains(dependent, c) && !(is_replica && column.generated_stored)))
      continue;
    const ColumnDef& old = from_->columns[sources_[c].old_ordinal];
    if (old.generated == column.generated &&
        (SameStoredValues(old.type, column.type) ||
         IsSameFloatingPointType(old.type, column.type)) &&
        (column.type.nullable || !old.type.nullable))
      kept.push_back(c);
  }
  return kept;
}

void RowConverter::Start() {
  const int numbered = to_->AutoIncrementColumn();
  if (numbered >= 0 && sources_[numbered].old_ordinal < 0 && !uses_copy_rules_ &&
      (increment_ > 1 || offset_ > 1)) {
    session_.transaction().AdvanceAutoIncrement(
        *to_, FirstNumberInPlace(to_->initial_auto_increment, increment_, offset_) - 1);
  }
  if (!completion_.needed()) return;
  if (adjusts_generated_values_) completion_.AdjustInvalidValues();
  if (keeps_generated_values_) completion_.KeepValuesOf(KeptGeneratedColumns());
}

std::span<const Value> RowConverter::Convert(std::span<const Value> old_row, Arena* arena) {
  session_.diagnostics().set_row(++rows_);
  if (rows_ == 1) Start();
  store_.conversion.arena = arena;
  for (size_t c = 0; c < row_.size(); ++c) row_[c] = ValueOf(c, old_row);
  if (completion_.needed()) completion_.Complete(row_, computed_);
  return row_;
}

void RowConverter::ThrowDuplicate(int index) {
  const catalog::IndexDef& key = to_->indexes[index];
  throw MakeError(ErrorCode::kDupEntry,
                  txn::DuplicateText(*to_, key, row_, types::TimeZone::Find(session_.time_zone())),
                  from_->name + "." + key.name);
}

}  // namespace sixfold::exec
