#include "core/engine/exec/ddl/partition/partition_builder.h"

#include <algorithm>
#include <set>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/catalog/partitioning.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/objects/tablespaces.h"
#include "core/engine/exec/ddl/partition/partition_rules.h"
#include "core/engine/exec/ddl/table/default_value.h"
#include "core/engine/exec/ddl/table/definition_scope.h"
#include "core/engine/exec/ddl/table/fulltext_keys.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using catalog::PartitionDef;
using catalog::PartitionFunction;
using catalog::Partitioning;
using catalog::PartitionMethod;
using catalog::PartitionSyntax;
using catalog::PartitionValue;
using catalog::TableDef;
using types::Value;

namespace {

constexpr size_t kMaxStores = 8192;
constexpr std::string_view kMaxValue = "MAXVALUE";
constexpr std::string_view kHiddenColumn = "!hidden!partition", kHiddenSub = "!hidden!subpartition";

PartitionMethod MethodOf(sql::PartitionMethod method) {
  switch (method) {
    case sql::PartitionMethod::kHash:
      return PartitionMethod::kHash;
    case sql::PartitionMethod::kKey:
      return PartitionMethod::kKey;
    case sql::PartitionMethod::kRange:
    case sql::PartitionMethod::kRangeColumns:
      return PartitionMethod::kRange;
    default:
      return PartitionMethod::kList;
  }
}

std::vector<std::string> NamesOf(const TableDef& table, const PartitionFunction& function) {
  if (!function.expression.empty()) return ColumnsIn(function.expression);
  std::vector<std::string> names;
  for (const uint32_t column : function.columns) names.push_back(table.columns[column].name);
  return names;
}

std::string HiddenOf(const TableDef& table, const PartitionFunction& function) {
  if (function.columns.empty() || !table.columns[function.columns[0]].hidden) return "";
  return table.columns[function.columns[0]].name;
}

/// Returns the literal with backslash-escaped quotes doubled instead, as MySQL prints partition
/// values.
std::string WithDoubledQuotes(std::string_view literal) {
  std::string out;
  for (size_t i = 0; i < literal.size(); ++i) {
    if (literal[i] == '\\' && i + 1 < literal.size()) {
      ++i;
      out += literal[i] == '\'' ? '\'' : '\\';
    }
    out += literal[i];
  }
  return out;
}

/// Returns an item of a VALUES clause as the text of a literal. The item must be an integer or NULL
/// unless the table uses COLUMNS partitioning.
std::string ValueText(SessionContext& session, const sql::Expression& value, bool by_columns,
                      std::string_view partition) {
  const auto* literal = sql::TryAs<sql::Literal>(&value);
  if (by_columns && literal != nullptr) return WithDoubledQuotes(sql::PrintExpression(value));
  if (!by_columns) CheckPartitionFunction(value);
  Arena arena;
  types::DataType type;
  const Value constant = EvaluateConstantText(session, sql::PrintExpression(value), &arena, &type);
  if (constant.is_null()) return "NULL";
  if (constant.kind() == types::ValueKind::kInt) return fmt::format("{}", constant.int_value());
  if (constant.kind() == types::ValueKind::kUint) return fmt::format("{}", constant.uint_value());
  if (!by_columns) throw MakeError(ErrorCode::kValuesIsNotIntTypeError, std::string(partition));
  return sql::PrintExpression(value);
}

}  // namespace

PartitionBuilder::PartitionBuilder(const TableDef& existing)
    : partitioning_(existing.partitioning) {
  if (!partitioning_.active()) return;
  existing_ = true;
  for (const uint32_t column : partitioning_.by.columns)
    key_types_.push_back(existing.columns[column].type);
  by_ = {NamesOf(existing, partitioning_.by), HiddenOf(existing, partitioning_.by)};
  if (partitioning_.sub_by.method == PartitionMethod::kNone) return;
  sub_by_ = {NamesOf(existing, partitioning_.sub_by), HiddenOf(existing, partitioning_.sub_by)};
}

// ---- Building from syntax ----

void PartitionBuilder::DefineFunction(PartitionFunction* function, Names* names, bool sub,
                                      const sql::Expression* expression,
                                      const sql::List<std::string_view>& columns) {
  for (const std::string_view name : columns) {
    for (const std::string& other : names->columns) {
      if (EqualNames(other, name)) throw MakeError(ErrorCode::kSameNamePartitionField, other);
    }
    names->columns.emplace_back(name);
  }
  if (expression == nullptr) {
    function->primary_key = columns.empty();
    return;
  }
  function->expression = UnqualifiedText(*expression);
  CheckPartitionFunction(*expression);
  names->columns = ColumnsIn(function->expression);
  if (names->columns.empty()) throw MakeError(ErrorCode::kWrongExprInPartitionFuncError);
  if (expression->kind != sql::Expression::Kind::kColumnReference)
    names->hidden = sub ? kHiddenSub : kHiddenColumn;
}

void PartitionBuilder::Define(SessionContext& session, const sql::PartitionClause& clause) {
  Remove();
  PartitionFunction& by = partitioning_.by;
  by.method = MethodOf(clause.method);
  by.linear = clause.linear;
  by.by_columns = clause.method == sql::PartitionMethod::kRangeColumns ||
                  clause.method == sql::PartitionMethod::kListColumns;
  by.key_algorithm = static_cast<uint8_t>(clause.key_algorithm);
  DefineFunction(&by, &by_, false, clause.expression, clause.columns);
  const bool hash_or_key =
      by.method == PartitionMethod::kHash || by.method == PartitionMethod::kKey;
  if (clause.has_subpartitions) {
    if (hash_or_key) throw MakeError(ErrorCode::kSubpartitionError);
    PartitionFunction& sub = partitioning_.sub_by;
    sub.method = clause.subpartition_by_key ? PartitionMethod::kKey : PartitionMethod::kHash;
    sub.linear = clause.subpartition_linear;
    sub.key_algorithm = static_cast<uint8_t>(clause.subpartition_key_algorithm);
    DefineFunction(&sub, &sub_by_, true, clause.subpartition_expression,
                   clause.subpartition_columns);
  }
  CheckPartitionCounts(clause, hash_or_key);
  if (!clause.definitions.empty()) {
    partitioning_.given = PartitionSyntax::kDefinitionList;
    partitioning_.partitions = Build(session, clause.definitions);
    partitioning_.sub_listed = !clause.definitions[0]->subpartitions.empty();
  } else {
    AddDefaultPartitions(std::max<uint64_t>(clause.partitions, 1));
    if (clause.partitions == 0) partitioning_.given = PartitionSyntax::kOmitted;
  }
  if (clause.has_subpartitions && !partitioning_.sub_listed) {
    const uint64_t count = std::max<uint64_t>(clause.subpartitions, 1);
    for (PartitionDef& partition : partitioning_.partitions) {
      partition.stores.clear();
      for (uint64_t i = 0; i < count && i <= kMaxStores; ++i)
        partition.stores.push_back({fmt::format("{}sp{}", partition.name, i), TableId(), ""});
    }
  }
}

std::vector<PartitionDef> PartitionBuilder::Build(
    SessionContext& session, const sql::List<sql::PartitionDefinition*>& syntax) const {
  const PartitionFunction& by = partitioning_.by;
  std::vector<PartitionDef> partitions;
  for (const sql::PartitionDefinition* definition : syntax) {
    CheckPartitionDefinition(*definition, by, by_.columns.size());
    CheckPartitionTablespace(session, definition->tablespace);
    PartitionDef& partition = partitions.emplace_back();
    partition.name = definition->name;
    partition.comment = definition->comment;
    partition.rows = {definition->max_rows, definition->min_rows};
    if (definition->less_than_maxvalue)
      partition.values.push_back({{std::string(kMaxValue)}, "", true});
    for (const sql::RowExpression* tuple : definition->values) {
      PartitionValue& value = partition.values.emplace_back();
      for (const sql::Expression* item : tuple->items) {
        value.texts.push_back(item == nullptr
                                  ? std::string(kMaxValue)
                                  : ValueText(session, *item, by.by_columns, definition->name));
      }
    }
    if (by.method == PartitionMethod::kList && !by.by_columns) {  // MySQL lists NULL first.
      std::stable_partition(partition.values.begin(), partition.values.end(),
                            [](const PartitionValue& value) { return value.texts[0] == "NULL"; });
    }
    for (const sql::PartitionDefinition* sub : definition->subpartitions) {
      CheckPartitionTablespace(session, sub->tablespace);
      partition.stores.push_back({std::string(sub->name),
                                  TableId(),
                                  std::string(sub->comment),
                                  {sub->max_rows, sub->min_rows}});
    }
    if (!partition.stores.empty()) continue;
    const size_t each = partitioning_.active() ? partitioning_.stores_per_partition() : 1;
    const bool sub = partitioning_.sub_by.method != PartitionMethod::kNone;
    for (size_t i = 0; i < each; ++i) {
      partition.stores.push_back(
          {sub ? fmt::format("{}sp{}", partition.name, i) : partition.name, TableId(), ""});
    }
  }
  return partitions;
}

void PartitionBuilder::AddDefaultPartitions(uint64_t count) {
  std::vector<PartitionDef>& partitions = partitioning_.partitions;
  if (count > kMaxStores - std::min(partitions.size(), kMaxStores))
    throw MakeError(ErrorCode::kTooManyPartitionsError);
  if (partitioning_.given == PartitionSyntax::kOmitted)
    partitioning_.given = PartitionSyntax::kByCount;
  std::set<std::string> taken;
  for (const PartitionDef& partition : partitions) taken.insert(LowerName(partition.name));
  size_t number = partitions.size();
  for (uint64_t i = 0; i < count; ++number) {
    const std::string name = fmt::format("p{}", number);
    if (taken.contains(name)) continue;
    partitions.push_back({name, "", {}, {}, {{name, TableId(), ""}}});
    ++i;
  }
}

// ---- Columns ----

bool PartitionBuilder::DependsOn(std::string_view column) const {
  const auto reads = [column](const PartitionFunction& function, const Names& names) {
    const auto is_match = [column](const std::string& name) { return EqualNames(name, column); };
    return !function.primary_key && std::ranges::any_of(names.columns, is_match);
  };
  return existing_ && (reads(partitioning_.by, by_) || reads(partitioning_.sub_by, sub_by_));
}

bool PartitionBuilder::UsesHidden(std::string_view column) const {
  return column == by_.hidden || column == sub_by_.hidden;
}

void PartitionBuilder::AddHiddenColumns(TableDef* table) {
  const auto add = [table](const PartitionFunction& function, const std::string& name) {
    if (name.empty()) return;
    const auto known = std::find_if(table->columns.begin(), table->columns.end(),
                                    [&](const auto& column) { return column.name == name; });
    if (known != table->columns.end() && *known->generated == function.expression) return;
    if (known != table->columns.end()) table->columns.erase(known);
    catalog::ColumnDef column;
    column.name = name;
    column.generated = function.expression;
    column.generated_stored = column.hidden = column.invisible = true;
    table->columns.push_back(std::move(column));
  };
  add(partitioning_.by, by_.hidden);
  add(partitioning_.sub_by, sub_by_.hidden);
}

void PartitionBuilder::ResolveFunction(SessionContext& session, const TableDef& table,
                                       PartitionFunction* function, const Names& names) const {
  if (function->method == PartitionMethod::kNone) return;
  function->columns.clear();
  const auto ordinal = [&table](std::string_view name) {
    for (size_t i = 0; i < table.columns.size(); ++i) {
      if (EqualNames(table.columns[i].name, name)) return static_cast<int>(i);
    }
    return -1;
  };
  if (function->primary_key) {
    if (table.implicit_row_id) throw MakeError(ErrorCode::kFieldNotFoundPartError);
    for (const catalog::KeyPart& part : table.indexes[0].parts)
      function->columns.push_back(part.column);
    return;
  }
  constexpr uint64_t kMaxBytes = 3072;
  uint64_t bytes = 0;
  for (const std::string& name : names.columns) {
    const int found = ordinal(name);
    if (found < 0 && !function->expression.empty())
      throw MakeError(ErrorCode::kBadFieldError, name, "partition function");
    if (found < 0) throw MakeError(ErrorCode::kFieldNotFoundPartError);
    CheckPartitionColumn(table.columns[found], *function);
    const types::DataType& type = table.columns[found].type;
    if (type.IsString() && type.collation != nullptr)
      bytes += uint64_t{type.length} * type.collation->charset->mbmaxlen + 2;
    if (bytes > kMaxBytes) throw MakeError(ErrorCode::kPartitionFieldsTooLong);
    if (names.hidden.empty()) function->columns.push_back(static_cast<uint32_t>(found));
  }
  if (!names.hidden.empty())
    function->columns.push_back(static_cast<uint32_t>(ordinal(names.hidden)));
}

// ---- Final validation ----

void PartitionBuilder::CheckUniqueKeys(const TableDef& table) const {
  std::vector<uint32_t> needed;
  const auto need = [&](const PartitionFunction& function, const Names& names) {
    if (names.hidden.empty()) {
      needed.insert(needed.end(), function.columns.begin(), function.columns.end());
      return;
    }
    for (const std::string& name : names.columns)
      needed.push_back(static_cast<uint32_t>(table.ColumnOrdinal(name)));
  };
  need(partitioning_.by, by_);
  need(partitioning_.sub_by, sub_by_);
  for (const catalog::IndexDef& index : table.indexes) {
    if (!index.unique() || index.parts.empty()) continue;
    for (const uint32_t column : needed) {
      const bool holds = std::any_of(index.parts.begin(), index.parts.end(), [&](const auto& part) {
        return part.column == column && part.prefix_length == 0;
      });
      if (holds) continue;
      throw MakeError(ErrorCode::kUniqueKeyNeedAllFieldsInPf,
                      index.kind == catalog::IndexKind::kPrimary ? "PRIMARY KEY" : "UNIQUE INDEX");
    }
  }
}

namespace {

/// Returns true if the range bound `bound` is greater than `previous`.
bool IsAbove(const PartitionValue& bound, const PartitionValue& previous) {
  if (bound.open) {
    return previous.key.substr(0, bound.key.size()) <= bound.key &&
           !(previous.open && previous.key == bound.key);
  }
  return previous.open ? bound.key.substr(0, previous.key.size()) > previous.key
                       : bound.key > previous.key;
}

}  // namespace

void PartitionBuilder::CheckValues() const {
  std::set<std::string> names, keys;
  const PartitionValue* previous = nullptr;
  bool range_end_changed = false;
  for (const PartitionDef& partition : partitioning_.partitions) {
    if (!names.insert(LowerName(partition.name)).second)
      throw MakeError(ErrorCode::kSameNamePartition, partition.name);
    for (const catalog::PartitionStore& store : partition.stores) {
      if (partitioning_.sub_by.method == PartitionMethod::kNone) break;
      if (!names.insert(LowerName(store.name)).second)
        throw MakeError(ErrorCode::kSameNamePartition, store.name);
    }
    if (partitioning_.by.method == PartitionMethod::kList) {
      for (const PartitionValue& value : partition.values) {
        if (!keys.insert(value.key).second)
          throw MakeError(ErrorCode::kMultipleDefConstInListPartError);
      }
    }
    if (partitioning_.by.method != PartitionMethod::kRange) continue;
    const PartitionValue& bound = partition.values[0];
    if (previous != nullptr && previous->open && previous->key.empty()) {
      throw MakeError(partitioning_.by.by_columns ? ErrorCode::kRangeNotIncreasingError
                                                  : ErrorCode::kPartitionMaxvalueError);
    }
    if (previous != nullptr && !IsAbove(bound, *previous))
      throw MakeError(ErrorCode::kRangeNotIncreasingError);
    if (exact_end_ && partition.name == exact_end_partition_)
      range_end_changed = bound.key != exact_end_->key || bound.open != exact_end_->open;
    previous = &bound;
  }
  const bool ends_below = min_end_ && IsAbove(*min_end_, *previous);
  if (range_end_changed || ends_below) throw MakeError(ErrorCode::kReorgOutsideRange);
}

namespace {

/// Computes PartitionValue::key from the value's literals. The session affects only a new value,
/// whose text is then rewritten if necessary, so that it means the same in every session.
class ValueKeys {
 public:
  ValueKeys(SessionContext& session, const TableDef& table, const PartitionFunction& function)
      : session_(session), table_(table), function_(function) {}

  void Fill(PartitionValue* value) {
    Arena arena;
    std::vector<Value> values;
    const bool is_new = value->key.empty();
    value->open = false;
    for (size_t i = 0; i < value->texts.size(); ++i) {
      if (value->texts[i] == kMaxValue) {
        value->open = true;
        break;
      }
      const catalog::ColumnDef& column = table_.columns[function_.columns[i]];
      std::string& text = value->texts[i];
      if (is_new && column.type.IsString()) ApplyConnectionCharset(column.type, &text, &arena);
      values.push_back(ValueOf(text, column, is_new, &arena));
      if (is_new && function_.by_columns && column.type.IsTemporal() && !values.back().is_null())
        ApplyTimeZone(values.back(), column.type, &text, &arena);
    }
    value->key = values.empty() ? "" : catalog::PartitionKey(table_, function_, values);
  }

 private:
  /// Replaces a string with its bytes in the connection's character set if it is stored without
  /// conversion, which is the case if the column or the connection is binary.
  void ApplyConnectionCharset(const types::DataType& type, std::string* text, Arena* arena) const {
    const types::Collation& connection = *session_.connection_collation();
    if (connection.charset->IsUtf8() || (!connection.IsBinary() && !type.collation->IsBinary()))
      return;
    const auto* literal = sql::TryAs<sql::Literal>(sql::ParseExpression(*text, {}, arena));
    if (literal == nullptr || literal->type != sql::LiteralType::kString ||
        !literal->introducer.empty() || types::IsAscii(literal->text)) {
      return;
    }
    std::string bytes;
    if (connection.IsBinary()) {
      bytes = literal->text;
    } else {
      types::ConvertCharset(literal->text, types::kUtf8mb4Charset, *connection.charset, &bytes);
    }
    *text = "0x" + ToHex(bytes);
  }

  /// Replaces an expression, or a literal with a time zone offset, with the resulting local time.
  void ApplyTimeZone(const Value& value, const types::DataType& type, std::string* text,
                     Arena* arena) const {
    const auto* literal = sql::TryAs<sql::Literal>(sql::ParseExpression(*text, {}, arena));
    types::ParsedTemporal parsed;
    if (literal != nullptr &&
        !(types::ParseDatetime(literal->text, {}, &parsed) && parsed.has_offset)) {
      return;
    }
    *text =
        fmt::format("'{}'", types::ToTextIn(value, type, types::kUtf8mb4Charset, {.arena = arena}));
  }

  Value ValueOf(const std::string& text, const catalog::ColumnDef& column, bool is_new,
                Arena* arena) {
    types::DataType type;
    const Value constant = EvaluateConstantText(session_, text, arena, &type);
    if (constant.is_null()) return constant;
    if (!function_.by_columns) {
      const bool negative = constant.kind() == types::ValueKind::kInt && constant.int_value() < 0;
      if (negative && column.type.is_unsigned)
        throw MakeError(ErrorCode::kPartitionConstDomainError);
      return constant;
    }
    if (column.type.IsString() != (constant.kind() == types::ValueKind::kString) &&
        !column.type.IsTemporal()) {
      throw MakeError(ErrorCode::kWrongTypeColumnValueError);
    }
    types::Diagnostics warnings;
    types::StoreContext store = StoreContextForDefinition(session_, &warnings, arena);
    // A bound may be a zero date even if the SQL mode forbids one in rows.
    store.conversion.sql_mode &= ~(types::kSqlModeNoZeroDate | types::kSqlModeNoZeroInDate);
    if (!is_new) store.conversion.sql_mode = types::kSqlModeAllowInvalidDates;
    try {
      const Value stored = types::StoreValue(constant, type, column.type, column.name, store);
      if (!warnings.HasValueCondition(types::Severity::kNote))
        return types::CopyValue(stored, arena);
    } catch (const SqlError& error) {
      if (!IsStatementError(error.code())) throw;
    }
    throw MakeError(ErrorCode::kWrongTypeColumnValueError);
  }

  SessionContext& session_;
  const TableDef& table_;
  const PartitionFunction& function_;
};

}  // namespace

void PartitionBuilder::ResolveValues(SessionContext& session, const TableDef& table) {
  const PartitionFunction& by = partitioning_.by;
  const bool same_types =
      std::ranges::equal(key_types_, by.columns, [&](const types::DataType& type, uint32_t column) {
        return SameStoredValues(type, table.columns[column].type);
      });
  ValueKeys keys(session, table, by);
  const auto resolve = [&](PartitionValue* value) {
    // The rows were placed by the existing keys, which must therefore stay as they are.
    if (!same_types || value->key.empty()) keys.Fill(value);
  };
  for (PartitionDef& partition : partitioning_.partitions) {
    for (PartitionValue& value : partition.values) resolve(&value);
  }
  if (min_end_) resolve(&*min_end_);
  if (exact_end_) resolve(&*exact_end_);
}

void PartitionBuilder::Resolve(SessionContext& session, TableDef* table) {
  table->partitioning = {};
  if (!partitioning_.active()) return;
  if (table->temporary) throw MakeError(ErrorCode::kPartitionNoTemporary);
  if (!table->foreign_keys.empty() || !table->referenced_by.empty())
    throw MakeError(ErrorCode::kForeignKeyOnPartitioned);
  for (const PartitionDef& partition : partitioning_.partitions) {
    if (partition.stores.size() != partitioning_.stores_per_partition())
      throw MakeError(ErrorCode::kPartitionWrongNoSubpartError);
  }
  if (partitioning_.store_count() > kMaxStores) throw MakeError(ErrorCode::kTooManyPartitionsError);
  ResolveFunction(session, *table, &partitioning_.by, by_);
  ResolveFunction(session, *table, &partitioning_.sub_by, sub_by_);
  CheckUniqueKeys(*table);
  CheckPartitionedTable(*table);
  ResolveValues(session, *table);
  CheckValues();
  table->partitioning = partitioning_;
  table->partition_text.clear();
}

void ResetIds(TableDef* table) {
  table->id = TableId();
  for (catalog::IndexDef& index : table->indexes) index.id = IndexId();
  for (PartitionDef& partition : table->partitioning.partitions) {
    for (catalog::PartitionStore& store : partition.stores) store.id = TableId();
  }
  ResolveFulltextIndexKinds(table);
}

}  // namespace sixfold::exec
