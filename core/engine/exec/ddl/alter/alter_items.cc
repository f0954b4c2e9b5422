#include "core/engine/exec/ddl/alter/alter_items.h"

#include <algorithm>

#include "core/engine/catalog/type_builder.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/ddl/table/utf8mb4_collation.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using sql::AlterAction;
using types::TypeId;

/// Returns true if `to` has another AUTO_INCREMENT column than `from`, to which the option of
/// `from` does not apply. Only InnoDB forgets the option of a table that has no such column.
bool RestartsAutoIncrement(const catalog::TableDef& from, const catalog::TableDef& to) {
  const int before = from.AutoIncrementColumn(), after = to.AutoIncrementColumn();
  return after >= 0 &&
         (before < 0 ? from.engine == "InnoDB"
                     : from.columns[before].storage_id != to.columns[after].storage_id);
}

class AlterItemApplier {
 public:
  AlterItemApplier(SessionContext& session, const catalog::TablePtr& table)
      : session_(session), table_(table), builder_(session, *table) {
    change_.table = table;
    change_.new_name = {table->schema, table->name};
  }

  Alteration ApplyAll(AlterItems items);

 private:
  void Apply(const sql::AlterItem& item);
  int Position(const sql::AlterItem& item) const;
  bool IsAdded(std::string_view column) const;
  void RenameKeys(AlterItems items);
  /// Makes the collation that CONVERT TO CHARACTER SET names the table's default.
  void SetConvertedCollation(const sql::AlterItem& item);
  /// Converts the column to that collation, if it holds text.
  void ConvertCharset(ColumnDef* column);
  /// Turns a VARCHAR that is too long for its character set into a MEDIUMTEXT. Throws
  /// ER_TOO_BIG_FIELDLENGTH (1074) in strict mode.
  void FitVarchar(ColumnDef* column);
  /// Applies the items other than drops, options and changes to existing columns.
  void ApplyAdditions(AlterItems items);
  /// Replaces earlier versions of the table's and the columns' collations with the current ones.
  void UpgradeCollations();
  /// Records that the column is changed. Throws ER_BAD_FIELD_ERROR (1054) if the statement has
  /// already changed it.
  void RecordColumnChange(std::string_view column);
  /// Records a change of the column's name or definition.
  void RecordRedefinition(std::string_view column);
  /// Applies the item if it changes an existing column. Returns false for any other item.
  bool ChangeColumn(const sql::AlterItem& item);

  SessionContext& session_;
  const catalog::TablePtr table_;
  TableBuilder builder_;
  Alteration change_;
  std::vector<std::string_view> added_;  // The names of the columns that the statement adds.
  std::vector<std::string_view> changed_;
  const types::Collation* converted_collation_ = nullptr;  // Set by CONVERT TO CHARACTER SET.
};

int AlterItemApplier::Position(const sql::AlterItem& item) const {
  if (item.first) return 0;
  if (item.after.empty()) return -1;
  const int after = builder_.FindColumn(item.after);
  if (after < 0) throw MakeError(ErrorCode::kBadFieldError, item.after, table_->name);
  return after + 1;
}

/// Applies all RENAME KEY items. Keys are looked up by their old names, so two keys can swap names.
void AlterItemApplier::RenameKeys(AlterItems items) {
  std::vector<std::pair<PendingKey*, std::string_view>> renamed;
  for (const sql::AlterItem* item : items) {
    if (item->action != AlterAction::kRenameKey) continue;
    if (EqualNames(item->old_name, "PRIMARY"))
      throw MakeError(ErrorCode::kWrongNameForIndex, item->old_name);
    auto& keys = builder_.keys();
    const auto key = std::find_if(keys.begin(), keys.end(), [item](const PendingKey& k) {
      return EqualNames(k.index.name, item->old_name);
    });
    const auto twice = [&](const auto& other) { return other.first == &*key; };
    if (key == keys.end() || std::any_of(renamed.begin(), renamed.end(), twice))
      throw MakeError(ErrorCode::kKeyDoesNotExist, item->old_name, table_->name);
    CheckNameLength(item->new_name);
    renamed.emplace_back(&*key, item->new_name);
  }
  for (const auto& [key, name] : renamed) {
    key->index.name = name;
    key->index.for_foreign_key = false;  // A renamed key counts as explicitly defined.
  }
}

void AlterItemApplier::SetConvertedCollation(const sql::AlterItem& item) {
  const catalog::SchemaPtr schema = RequireSchema(session_, table_->schema);
  const types::Collation* collation = catalog::ResolveCollation(
      item.charset, CollationOrUtf8mb4Default(session_, item.charset, item.collation),
      schema->collation);
  const bool names_collation = !item.collation.empty() || item.charset.empty();
  builder_.SetCollation(collation->charset->name, names_collation ? collation->name : "");
  converted_collation_ = collation;
  change_.options.insert(sql::TableOptionKind::kCharset);
}

void AlterItemApplier::ConvertCharset(ColumnDef* column) {
  types::DataType& type = column->type;
  const bool text = (type.id >= TypeId::kChar && type.id <= TypeId::kLongText) ||
                    type.id == TypeId::kEnum || type.id == TypeId::kSet;
  if (!text) return;
  std::vector<std::string> members;
  if (type.members) members = types::MemberNames(type);
  // A new TEXT column has no values yet, so it is not widened.
  if (column->storage_id == 0) type.collation = converted_collation_;
  catalog::ConvertTextType(converted_collation_, &type);
  if (type.members) types::AssignMembers(members, &type);
  std::string converted;
  if (column->default_literal && !type.collation->IsBinary() &&
      types::ConvertCharset(*column->default_literal, types::kUtf8mb4Charset,
                            *type.collation->charset, &converted) > 0)
    throw MakeError(ErrorCode::kInvalidDefault, column->name);
  if (type.id == TypeId::kVarchar) FitVarchar(column);
}

void AlterItemApplier::FitVarchar(ColumnDef* column) {
  const uint32_t limit = UINT16_MAX / column->type.collation->charset->mbmaxlen;
  if (column->type.length <= limit) return;
  if ((session_.sql_mode() & types::kSqlModeStrict) != 0 || column->default_literal)
    throw MakeError(ErrorCode::kTooBigFieldlength, column->name, limit);
  session_.diagnostics().Note(ErrorCode::kAutoConvert, column->name, "VARCHAR", "TEXT");
  column->type.id = TypeId::kMediumText;
  column->type.length = static_cast<uint32_t>(types::LargeObjectBytes(TypeId::kMediumText));
}

void AlterItemApplier::UpgradeCollations() {
  const auto renew = [](const types::Collation*& collation) {
    if (collation != nullptr) collation = types::FindCollation(collation->id);
  };
  renew(builder_.table().collation);
  for (ColumnDef& column : builder_.table().columns) renew(column.type.collation);
}

bool AlterItemApplier::IsAdded(std::string_view column) const {
  return std::any_of(added_.begin(), added_.end(),
                     [&](std::string_view name) { return EqualNames(name, column); });
}

Alteration AlterItemApplier::ApplyAll(AlterItems items) {
  const auto is_applied_first = [](const sql::AlterItem& item) {
    return item.action == AlterAction::kDropColumn || item.action == AlterAction::kDropPrimaryKey ||
           item.action == AlterAction::kDropCheck || item.action == AlterAction::kDropConstraint ||
           item.action == AlterAction::kDropKey || item.action == AlterAction::kOption;
  };
  const auto drops_foreign_key = [](const sql::AlterItem& item) {
    return item.action == AlterAction::kDropForeignKey;
  };
  for (const sql::AlterItem* item : items) {
    if (item->column != nullptr && item->action == AlterAction::kAddColumn)
      added_.push_back(item->column->name);
    for (const sql::ColumnDefinition* column : item->columns) added_.push_back(column->name);
  }
  for (const sql::AlterItem* item : items) {
    if (drops_foreign_key(*item)) Apply(*item);
  }
  for (const sql::AlterItem* item : items) {
    if (is_applied_first(*item) && item->action != AlterAction::kDropColumn) Apply(*item);
  }
  // Columns follow keys and constraints, which would otherwise disappear with their columns.
  for (const sql::AlterItem* item : items) {
    if (item->action == AlterAction::kDropColumn) Apply(*item);
  }
  RenameKeys(items);
  std::vector<const sql::AlterItem*> rest;
  for (const sql::AlterItem* item : items) {
    if (is_applied_first(*item) || drops_foreign_key(*item)) continue;
    if (!ChangeColumn(*item) || item->first || !item->after.empty()) rest.push_back(item);
  }
  builder_.FinishRenames();
  ApplyAdditions(rest);
  if (builder_.table().columns.empty()) throw MakeError(ErrorCode::kCantRemoveAllFields);
  change_.next = builder_.Finish();
  if (!change_.sets_auto_increment() && RestartsAutoIncrement(*table_, change_.next))
    change_.next.initial_auto_increment = 1;
  return std::move(change_);
}

void AlterItemApplier::ApplyAdditions(AlterItems items) {
  for (const sql::AlterItem* item : items) {
    if (item->action == AlterAction::kConvertCharset) SetConvertedCollation(*item);
  }
  for (const sql::AlterItem* item : items) Apply(*item);
  if (converted_collation_ == nullptr) return;
  for (ColumnDef& column : builder_.table().columns) {
    if (!column.hidden) ConvertCharset(&column);
  }
}

void AlterItemApplier::RecordRedefinition(std::string_view column) {
  RecordColumnChange(column);
  if (const ColumnDef* old = table_->FindColumn(column))
    change_.redefined_columns.push_back(old->storage_id);
}

void AlterItemApplier::RecordColumnChange(std::string_view column) {
  for (const std::string_view other : changed_) {
    if (EqualNames(other, column)) throw MakeError(ErrorCode::kBadFieldError, column, table_->name);
  }
  changed_.push_back(column);
}

bool AlterItemApplier::ChangeColumn(const sql::AlterItem& item) {
  switch (item.action) {
    case AlterAction::kChangeColumn:
      RecordRedefinition(item.old_name);
      builder_.ChangeColumn(item.old_name, *item.column);
      return true;
    case AlterAction::kModifyColumn:
      RecordRedefinition(item.column->name);
      builder_.ChangeColumn(item.column->name, *item.column);
      return true;
    case AlterAction::kAlterColumnDefault:
      RecordColumnChange(item.old_name);
      builder_.ChangeDefault(item.old_name, item.default_value, item.default_is_expression);
      return true;
    case AlterAction::kAlterColumnVisibility:
      RecordColumnChange(item.old_name);
      builder_.OriginalColumn(item.old_name).invisible = !item.flag;
      return true;
    case AlterAction::kRenameColumn:
      RecordRedefinition(item.old_name);
      if (types::CharLength(types::kUtf8mb4Charset, item.new_name) > kMaxNameChars)
        throw MakeError(ErrorCode::kWrongColumnName, item.new_name);
      builder_.RenameColumn(item.old_name, item.new_name);
      return true;
    default:
      return false;
  }
}

void AlterItemApplier::Apply(const sql::AlterItem& item) {
  switch (item.action) {
    case AlterAction::kAddColumn:
      return builder_.AddColumn(*item.column, Position(item));
    case AlterAction::kAddColumns:
      for (const auto* column : item.columns) builder_.AddColumn(*column, -1);
      for (const auto* key : item.keys) builder_.AddKey(*key);
      for (const auto* check : item.checks) builder_.AddCheck(*check);
      return;
    case AlterAction::kChangeColumn:
    case AlterAction::kModifyColumn:  // ChangeColumn() has applied everything but the position.
      return builder_.MoveColumn(item.column->name, item.first, item.after);
    case AlterAction::kDropColumn:
      return builder_.DropColumn(item.old_name, IsAdded(item.old_name));
    case AlterAction::kAddKey:
      return builder_.AddKey(*item.key);
    case AlterAction::kAddCheck:
      return builder_.AddCheck(*item.check);
    case AlterAction::kDropPrimaryKey:
      return builder_.DropKey("PRIMARY");
    case AlterAction::kDropKey:
      return builder_.DropKey(item.old_name);
    case AlterAction::kDropForeignKey:
      return builder_.DropForeignKey(item.old_name);
    case AlterAction::kDropCheck:
      return builder_.DropCheck(item.old_name);
    case AlterAction::kDropConstraint:
      return builder_.DropConstraint(item.old_name);
    case AlterAction::kAlterCheck:
      return builder_.EnforceCheck(item.old_name, item.flag);
    case AlterAction::kAlterIndexVisibility:
      for (PendingKey& key : builder_.keys()) {
        if (!EqualNames(key.index.name, item.old_name)) continue;
        if (key.index.kind == catalog::IndexKind::kPrimary && !item.flag)
          throw MakeError(ErrorCode::kIndexWrongPkVisibility);
        key.index.visible = item.flag;
        return;
      }
      throw MakeError(ErrorCode::kKeyDoesNotExist, item.old_name, table_->name);
    case AlterAction::kRenameKey:
    case AlterAction::kConvertCharset:
      return;  // RenameKeys() and ApplyAdditions() handle these.
    case AlterAction::kRenameTable:
      change_.new_name = ResolveDdlName(session_, item.table);
      return;
    case AlterAction::kOption:
      change_.options.insert(item.option.kind);
      return builder_.ApplyOption(item.option);
    case AlterAction::kForce:
      change_.force = true;
      return UpgradeCollations();
    case AlterAction::kEnableKeys:
    case AlterAction::kDisableKeys:  // Indexes are always maintained.
      if (table_->engine == "InnoDB")
        session_.diagnostics().Note(ErrorCode::kIllegalHa, table_->name);
      return;
    case AlterAction::kOrderBy:  // Rows are always stored in key order.
      change_.orders_rows = true;
      return;
    case AlterAction::kWithValidation:
      return;
    default:
      if (ChangesPartitions(item.action))
        return AlterPartitions(session_, *table_, item, &builder_.partitions(),
                               &change_.partitions);
      throw MakeError(ErrorCode::kNotSupportedYet, "this form of ALTER TABLE");
  }
}

}  // namespace

Alteration ApplyAlterItems(SessionContext& session, const catalog::TablePtr& table,
                           AlterItems items) {
  return AlterItemApplier(session, table).ApplyAll(items);
}

}  // namespace sixfold::exec
