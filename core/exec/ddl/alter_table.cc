// ALTER TABLE, CREATE INDEX and DROP INDEX. The items work on a draft of the definition; then the
// cheapest way to the new definition is taken:
//   instant  only the definition changes
//   build    new indexes are filled from the stored rows
//   copy     a new table gets converted rows and takes the old one's name
//   move     rows of some partitions go to new ones
#include <algorithm>

#include "core/catalog/type_builder.h"
#include "core/exec/ddl/alter_partitions.h"
#include "core/exec/ddl/complete_row.h"
#include "core/exec/ddl/ddl_internal.h"
#include "core/exec/ddl/default_value.h"
#include "core/exec/ddl/table_draft.h"
#include "core/plan/session_context.h"
#include "core/txn/catalog_view.h"
#include "core/txn/catalog_writer.h"
#include "core/txn/row_codec.h"
#include "core/txn/transaction.h"
#include "core/types/charset.h"
#include "core/types/collation.h"
#include "core/types/diagnostics.h"
#include "core/types/error_codes.h"
#include "core/types/geometry/column_type.h"
#include "core/types/labels.h"
#include "core/types/sql_error.h"
#include "core/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::IndexDef;
using catalog::TableDef;
using catalog::TablePtr;
using sql::AlterAction;
using types::DataType;
using types::TypeId;

enum class AlterWay { kInstant, kBuild, kCopy };

/// True where bytes stored as `from` read the same as `to`.
bool SameStoredBytes(const DataType& from, const DataType& to) {
  if (from.nullable && !to.nullable) return false;
  if (from.id != to.id || from.is_unsigned != to.is_unsigned || from.scale != to.scale)
    return false;
  if (from.collation != to.collation) return false;
  switch (from.id) {
    case TypeId::kDecimal:
      return from.precision == to.precision;
    case TypeId::kVarchar:
    case TypeId::kVarbinary:
      return from.length <= to.length;
    case TypeId::kChar:
    case TypeId::kBinary:
    case TypeId::kBit:
      return from.length == to.length;
    case TypeId::kEnum:
    case TypeId::kSet:
      // Labels may be added at the end.
      return from.labels->size() <= to.labels->size() &&
             std::equal(from.labels->begin(), from.labels->end(), to.labels->begin());
    case TypeId::kGeometry:
      return from.length == to.length && from.precision == to.precision;
    default:
      return true;
  }
}

const ColumnDef* ColumnWithStorage(const TableDef& table, uint32_t storage_id) {
  for (const ColumnDef& column : table.columns) {
    if (storage_id != 0 && column.storage_id == storage_id) return &column;
  }
  return nullptr;
}

/// Same columns (by storage id), prefixes and directions.
bool SameParts(const TableDef& a, const IndexDef& in_a, const TableDef& b, const IndexDef& in_b) {
  if (in_a.parts.size() != in_b.parts.size() || in_a.kind != in_b.kind) return false;
  for (size_t i = 0; i < in_a.parts.size(); ++i) {
    const catalog::KeyPart &p = in_a.parts[i], &q = in_b.parts[i];
    if (a.columns[p.column].storage_id != b.columns[q.column].storage_id ||
        a.columns[p.column].storage_id == 0)
      return false;
    if (p.prefix_length != q.prefix_length || p.descending != q.descending) return false;
  }
  return true;
}

/// A column that may be NULL from now on has a marker for that in front of its keys: they are built
/// anew, while the rows read the same.
void RebuildKeysOfNullables(const TableDef& from, TableDef* to) {
  const auto gets_marker = [&](const catalog::KeyPart& part) {
    const ColumnDef& column = to->columns[part.column];
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    return old != nullptr && column.type.nullable && !old->type.nullable;
  };
  for (IndexDef& index : to->indexes) {
    if (std::any_of(index.parts.begin(), index.parts.end(), gets_marker)) index.id = IndexId();
  }
}

AlterWay ChooseWay(const TableDef& from, const TableDef& to, bool force) {
  if (force || from.merge.active != to.merge.active) return AlterWay::kCopy;
  for (const ColumnDef& column : to.columns) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr) {
      if (HasComputedDefault(column) || column.auto_increment || column.generated)
        return AlterWay::kCopy;
    } else if (!SameStoredBytes(old->type, column.type) || old->generated != column.generated) {
      return AlterWay::kCopy;
    } else if (column.auto_increment && !old->auto_increment) {
      return AlterWay::kCopy;  // the counter learns of its numbers, and 0 becomes one
    }
  }
  if (from.implicit_row_id != to.implicit_row_id) return AlterWay::kCopy;
  if (!from.implicit_row_id && !SameParts(from, from.indexes[0], to, to.indexes[0]))
    return AlterWay::kCopy;
  for (const IndexDef& index : to.indexes) {
    if (index.id == IndexId() && index.has_entries()) return AlterWay::kBuild;
  }
  return AlterWay::kInstant;
}

class AlterWork {
 public:
  AlterWork(SessionContext& session, TablePtr table)
      : session_(session),
        table_(std::move(table)),
        draft_(session, *table_),
        new_name_{table_->schema, table_->name} {}

  void Apply(const sql::AlterItem& item);
  /// In MySQL's order: drops before everything else, wherever the items stand; then what happens to
  /// the columns that are there, under the names they had; then new columns, keys and the rest.
  void ApplyAll(const sql::List<sql::AlterItem*>& items);
  /// ALGORITHM and LOCK: refuse what cannot be done that way (1845, 1846).
  void Ask(sql::DdlAlgorithm algorithm, sql::DdlLock lock) { algorithm_ = algorithm, lock_ = lock; }
  StatementResult Run();

 private:
  int Position(const sql::AlterItem& item) const;
  bool IsAdded(std::string_view column) const;
  void RenameKeys(const sql::List<sql::AlterItem*>& items);
  void ConvertCharset(const sql::AlterItem& item);
  /// Throws 1054 for a second change of one column.
  void ChangeOnce(std::string_view column);
  /// False: not a change of a column that is there.
  bool ChangeColumn(const sql::AlterItem& item);
  void SetInstantDefaults(TableDef* next);
  /// Whether the rows have to be held to a new constraint, which is done while they are copied.
  bool ChecksRows(const TableDef& next) const;
  void CheckAsked(const TableDef& next, AlterWay way) const;
  txn::BuildOptions AskedOfBuild() const;
  /// Where `work` fails, the transaction takes the change back, but not one of a temporary table.
  template <typename Work, typename Undo>
  void Guarded(const Work& work, const Undo& undo) {
    try {
      work();
    } catch (const SqlError& error) {
      if (table_->temporary && error.code() != ErrorCode::kLockDeadlock) undo();
      throw;
    }
  }
  /// Both give the number of rows that the client is told of.
  uint64_t Move(const TableDef& next);
  uint64_t Copy(const TableDef& next);

  SessionContext& session_;
  TablePtr table_;
  TableDraft draft_;
  DdlName new_name_;
  bool force_copy_ = false;
  bool sets_counter_ = false;  // AUTO_INCREMENT = n, which may also lower it
  PartitionChange partitions_;
  sql::DdlAlgorithm algorithm_ = sql::DdlAlgorithm::kNotWritten;
  sql::DdlLock lock_ = sql::DdlLock::kNotWritten;
  std::vector<std::string_view> added_;  // names of the columns that the statement adds
  std::vector<std::string_view> changed_;
};

int AlterWork::Position(const sql::AlterItem& item) const {
  if (item.first) return 0;
  if (item.after.empty()) return -1;
  const int after = draft_.FindColumn(item.after);
  if (after < 0) throw MakeError(ErrorCode::kBadFieldError, item.after, table_->name);
  return after + 1;
}

/// They are called by the names they had: two keys may swap theirs.
void AlterWork::RenameKeys(const sql::List<sql::AlterItem*>& items) {
  std::vector<std::pair<DraftKey*, std::string_view>> renamed;
  for (const sql::AlterItem* item : items) {
    if (item->action != AlterAction::kRenameKey) continue;
    auto& keys = draft_.keys();
    const auto key = std::find_if(keys.begin(), keys.end(), [item](const DraftKey& k) {
      return SameName(k.index.name, item->old_name);
    });
    const auto twice = [&](const auto& other) { return other.first == &*key; };
    if (key == keys.end() || std::any_of(renamed.begin(), renamed.end(), twice))
      throw MakeError(ErrorCode::kKeyDoesNotExist, item->old_name, table_->name);
    renamed.emplace_back(&*key, item->new_name);
  }
  for (const auto& [key, name] : renamed) key->index.name = name;
}

void AlterWork::ConvertCharset(const sql::AlterItem& item) {
  const catalog::SchemaPtr schema = RequireSchema(session_, table_->schema);
  const types::Collation* collation =
      catalog::ResolveCollation(item.charset, item.collation, schema->collation);
  draft_.table().collation = collation;
  for (ColumnDef& column : draft_.table().columns) {
    const TypeId id = column.type.id;
    const bool text = (id >= TypeId::kChar && id <= TypeId::kLongText) || id == TypeId::kEnum ||
                      id == TypeId::kSet;
    if (!text) continue;
    std::vector<std::string> labels;
    if (column.type.labels) labels = types::LabelTexts(column.type);
    column.type.collation = collation;
    if (column.type.labels) types::SetLabels(labels, &column.type);
  }
}

bool AlterWork::IsAdded(std::string_view column) const {
  return std::any_of(added_.begin(), added_.end(),
                     [&](std::string_view name) { return SameName(name, column); });
}

void AlterWork::ApplyAll(const sql::List<sql::AlterItem*>& items) {
  const auto drops = [](const sql::AlterItem& item) {
    return item.action == AlterAction::kDropColumn || item.action == AlterAction::kDropPrimaryKey ||
           item.action == AlterAction::kDropCheck || item.action == AlterAction::kDropConstraint ||
           item.action == AlterAction::kDropKey;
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
    if (drops(*item)) Apply(*item);
  }
  RenameKeys(items);
  std::vector<const sql::AlterItem*> rest;
  for (const sql::AlterItem* item : items) {
    if (!drops(*item) && !drops_foreign_key(*item) && !ChangeColumn(*item)) rest.push_back(item);
  }
  draft_.FinishRenames();
  for (const sql::AlterItem* item : items) {
    if (item->action != AlterAction::kChangeColumn && item->action != AlterAction::kModifyColumn)
      continue;
    draft_.MoveColumn(item->column->name, item->first, item->after);
  }
  for (const sql::AlterItem* item : rest) Apply(*item);
  if (draft_.table().columns.empty()) throw MakeError(ErrorCode::kCantRemoveAllFields);
}

void AlterWork::ChangeOnce(std::string_view column) {
  for (const std::string_view other : changed_) {
    if (SameName(other, column)) throw MakeError(ErrorCode::kBadFieldError, column, table_->name);
  }
  changed_.push_back(column);
}

bool AlterWork::ChangeColumn(const sql::AlterItem& item) {
  switch (item.action) {
    case AlterAction::kChangeColumn:
      ChangeOnce(item.old_name);
      draft_.ChangeColumn(item.old_name, *item.column);
      return true;
    case AlterAction::kModifyColumn:
      ChangeOnce(item.column->name);
      draft_.ChangeColumn(item.column->name, *item.column);
      return true;
    case AlterAction::kAlterColumnDefault:
      ChangeOnce(item.old_name);
      if (item.default_value != nullptr && draft_.Original(item.old_name).generated)
        throw MakeError(ErrorCode::kWrongUsage, "DEFAULT", "generated column");
      SetColumnDefault(session_, item.default_value, item.default_is_expression,
                       &draft_.Original(item.old_name));
      return true;
    case AlterAction::kAlterColumnVisibility:
      ChangeOnce(item.old_name);
      draft_.Original(item.old_name).invisible = !item.flag;
      return true;
    case AlterAction::kRenameColumn:
      ChangeOnce(item.old_name);
      if (types::CharLength(types::kUtf8mb4Charset, item.new_name) > kMaxNameChars)
        throw MakeError(ErrorCode::kWrongColumnName, item.new_name);
      draft_.RenameColumn(item.old_name, item.new_name);
      return true;
    default:
      return false;
  }
}

void AlterWork::Apply(const sql::AlterItem& item) {
  switch (item.action) {
    case AlterAction::kAddColumn:
      return draft_.AddColumn(*item.column, Position(item));
    case AlterAction::kAddColumns:
      for (const auto* column : item.columns) draft_.AddColumn(*column, -1);
      for (const auto* key : item.keys) draft_.AddKey(*key);
      for (const auto* check : item.checks) draft_.AddCheck(*check);
      return;
    case AlterAction::kDropColumn:
      return draft_.DropColumn(item.old_name, IsAdded(item.old_name));
    case AlterAction::kAddKey:
      return draft_.AddKey(*item.key);
    case AlterAction::kAddCheck:
      return draft_.AddCheck(*item.check);
    case AlterAction::kDropPrimaryKey:
      return draft_.DropKey("PRIMARY");
    case AlterAction::kDropKey:
      return draft_.DropKey(item.old_name);
    case AlterAction::kDropForeignKey:
      return draft_.DropForeignKey(item.old_name);
    case AlterAction::kDropCheck:
      return draft_.DropCheck(item.old_name);
    case AlterAction::kDropConstraint:
      return draft_.DropConstraint(item.old_name);
    case AlterAction::kAlterCheck:
      return draft_.EnforceCheck(item.old_name, item.flag);
    case AlterAction::kAlterIndexVisibility:
      for (DraftKey& key : draft_.keys()) {
        if (!SameName(key.index.name, item.old_name)) continue;
        if (key.index.kind == catalog::IndexKind::kPrimary && !item.flag)
          throw MakeError(ErrorCode::kIndexWrongPkVisibility);
        key.index.visible = item.flag;
        return;
      }
      throw MakeError(ErrorCode::kKeyDoesNotExist, item.old_name, table_->name);
    case AlterAction::kRenameKey:
      return;  // done before keys were added
    case AlterAction::kRenameTable:
      new_name_ = ResolveDdlName(session_, item.table);
      return;
    case AlterAction::kOption:
      if (item.option.kind == sql::TableOptionKind::kAutoIncrement) sets_counter_ = true;
      return draft_.ApplyOption(item.option);
    case AlterAction::kConvertCharset:
      return ConvertCharset(item);
    case AlterAction::kForce:
      force_copy_ = true;
      return;
    case AlterAction::kEnableKeys:
    case AlterAction::kDisableKeys:  // keys are always kept up
      if (table_->engine == "InnoDB")
        session_.diagnostics().Note(ErrorCode::kIllegalHa, table_->name);
      return;
    case AlterAction::kOrderBy:  // rows are kept in key order
    case AlterAction::kWithValidation:
      return;
    default:
      if (ChangesPartitions(item.action))
        return AlterPartitions(session_, *table_, item, &draft_.partitions(), &partitions_);
      throw MakeError(ErrorCode::kNotSupportedYet, "this form of ALTER TABLE");
  }
}

/// What rows that are there hold in a column added without touching them.
void AlterWork::SetInstantDefaults(TableDef* next) {
  Arena arena;
  for (ColumnDef& column : next->columns) {
    if (ColumnWithStorage(*table_, column.storage_id) != nullptr) continue;
    const types::Value value = ValueForExistingRows(session_, column, &arena);
    if (value.is_null()) continue;
    column.instant_default.emplace();
    txn::AppendCell(&*column.instant_default, value, column.type);
  }
}

/// MySQL counts copied rows only where it cannot rebuild the table in place: for changed types.
bool ChangesTypes(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr) return column.generated && column.generated_stored;
    if (column.auto_increment && !old->auto_increment) return true;
    DataType type = column.type;
    type.nullable = old->type.nullable;
    return !SameStoredBytes(old->type, type);
  });
}

/// Outside of strict mode MySQL writes zeros for them, which it cannot do in place.
bool ForbidsNulls(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    return old != nullptr && old->type.nullable && !column.type.nullable;
  });
}

/// Another character set that the old one is part of, or bytes: MySQL changes these in place.
bool WidensText(const DataType& from, const DataType& to) {
  if (from.collation == nullptr || to.collation == nullptr) return false;
  if (from.id == TypeId::kGeometry || to.id == TypeId::kGeometry) {  // a BLOB's bytes may be none
    return from.id == to.id && geometry::Takes(geometry::KindOf(to), geometry::KindOf(from));
  }
  if (to.collation->IsBinary()) return true;
  const std::string_view old_set = from.collation->charset->name,
                         new_set = to.collation->charset->name;
  return from.id == to.id && (old_set == new_set || (old_set == "utf8mb3" && new_set == "utf8mb4"));
}

bool NeedsCopyInMySql(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr || WidensText(old->type, column.type)) return false;
    DataType type = column.type;
    type.nullable = old->type.nullable;
    return !SameStoredBytes(old->type, type);
  });
}

/// Values that a foreign key goes by may come out of the copy changed.
bool ConvertsForeignKeys(const TableDef& from, const TableDef& to) {
  const auto converted = [&](uint32_t ordinal) {
    const ColumnDef* old = ColumnWithStorage(from, to.columns[ordinal].storage_id);
    return old == nullptr || !SameStoredBytes(old->type, to.columns[ordinal].type);
  };
  return std::ranges::any_of(to.foreign_keys, [&](const catalog::ForeignKeyDef& key) {
    return std::ranges::any_of(key.columns, converted);
  });
}

bool AlterWork::ChecksRows(const TableDef& next) const {
  if (HasNewChecks(*table_, next)) return true;
  return session_.UnsignedVariable("foreign_key_checks") != 0 &&
         !NewForeignKeys(*table_, next).empty();
}

uint64_t AlterWork::Copy(const TableDef& next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  // The copy lives under a name no statement can reach until the old table is gone.
  TableDef copy = next;
  ResetIds(&copy);
  copy.name = fmt::format("#sql-{}", session_.connection_id().value());
  for (ColumnDef& column : copy.columns) column.instant_default.reset();
  // Rows that were let in without a parent, while nobody checked, stay.
  if (!ConvertsForeignKeys(*table_, next)) copy.foreign_keys = NewForeignKeys(*table_, next);
  const uint64_t next_value = writer.PeekAutoIncrement(*table_);
  const TablePtr made = writer.CreateTable(std::move(copy));
  // A MERGE table has no rows of its own to begin with.
  uint64_t copied = 0;
  Guarded([&] { copied = made->merge.active ? 0 : CopyRows(session_, table_, made); },
          [&] { writer.DropTable(*made); });
  const bool strict = (session_.sql_mode() & types::kSqlModeStrict) != 0;
  const bool told = ChangesTypes(*table_, *made) || ChecksRows(next) ||
                    algorithm_ == sql::DdlAlgorithm::kCopy ||
                    (!strict && ForbidsNulls(*table_, *made));
  writer.DropTable(*table_);
  TableDef named = *made;
  named.name = next.name;
  named.foreign_keys = next.foreign_keys;
  const TablePtr final_table = writer.ReplaceTable(*made, std::move(named));
  if (next_value > 1 && final_table->AutoIncrementColumn() >= 0) {
    const uint64_t wanted = next.initial_auto_increment;
    writer.SetAutoIncrement(*final_table, sets_counter_ ? wanted : std::max(next_value, wanted));
  }
  return told ? copied : 0;
}

uint64_t AlterWork::Move(const TableDef& next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  const TablePtr prepared = writer.PrepareStores(next);
  const uint64_t rows = CopyRows(session_, table_, prepared, {.from_stores = partitions_.moved});
  writer.ReplaceTable(*table_, *prepared);
  return rows;
}

void AlterWork::CheckAsked(const TableDef& next, AlterWay way) const {
  const bool types = way == AlterWay::kCopy && NeedsCopyInMySql(*table_, next);
  const bool numbers = table_->AutoIncrementColumn() < 0 && next.AutoIncrementColumn() >= 0;
  if (lock_ == sql::DdlLock::kNone && numbers) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "LOCK=NONE",
                    "Adding an auto-increment column requires a lock", "LOCK=SHARED");
  }
  if (algorithm_ == sql::DdlAlgorithm::kInstant && types) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "ALGORITHM=INSTANT",
                    "Need to rebuild the table to change column type", "ALGORITHM=COPY/INPLACE");
  }
  if (algorithm_ == sql::DdlAlgorithm::kInstant && way != AlterWay::kInstant) {
    throw MakeError(ErrorCode::kAlterOperationNotSupported, "ALGORITHM=INSTANT",
                    "ALGORITHM=COPY/INPLACE");
  }
  if (algorithm_ == sql::DdlAlgorithm::kInplace && types && table_->engine != "InnoDB") {
    throw MakeError(ErrorCode::kAlterOperationNotSupported, "ALGORITHM=INPLACE", "ALGORITHM=COPY");
  }
  if (algorithm_ == sql::DdlAlgorithm::kInplace && types) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "ALGORITHM=INPLACE",
                    "Cannot change column type INPLACE", "ALGORITHM=COPY");
  }
  if (lock_ == sql::DdlLock::kNone && (way == AlterWay::kCopy || !partitions_.moved.empty() ||
                                       algorithm_ == sql::DdlAlgorithm::kCopy)) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "LOCK=NONE",
                    "COPY algorithm requires a lock", "LOCK=SHARED");
  }
}

txn::BuildOptions AlterWork::AskedOfBuild() const {
  if (lock_ == sql::DdlLock::kExclusive) return {txn::LockMode::kExclusive};
  if (lock_ == sql::DdlLock::kShared || algorithm_ == sql::DdlAlgorithm::kCopy)
    return {txn::LockMode::kShared};
  return {txn::LockMode::kIntendExclusive,
          session_.UnsignedVariable("innodb_online_alter_log_max_size")};
}

StatementResult AlterWork::Run() {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  TableDef next = draft_.Finish();
  LinkForeignKeys(session_, table_.get(), next);
  FollowRenamedColumns(session_, *table_, next);
  RebuildKeysOfNullables(*table_, &next);
  uint64_t rows = 0;
  const AlterWay way =
      ChooseWay(*table_, next, force_copy_ || partitions_.rebuild || ChecksRows(next));
  CheckAsked(next, way);
  if (way == AlterWay::kCopy) {
    rows = Copy(next);
  } else if (!partitions_.moved.empty()) {
    rows = Move(next);
  } else {
    std::vector<uint32_t> to_build;
    for (uint32_t i = 0; i < next.indexes.size(); ++i) {
      if (next.indexes[i].id == IndexId() && next.indexes[i].has_entries()) to_build.push_back(i);
    }
    SetInstantDefaults(&next);
    const uint64_t requested = next.initial_auto_increment;
    const TablePtr replaced = writer.ReplaceTable(*table_, std::move(next));
    if (!to_build.empty()) {
      Guarded([&] { writer.BuildIndexes(replaced, to_build, AskedOfBuild()); },
              [&] { writer.ReplaceTable(*replaced, *table_); });
    }
    if (sets_counter_) writer.SetAutoIncrement(*replaced, requested);
  }
  if (new_name_.schema != table_->schema || new_name_.table != table_->name) {
    CheckTableName(new_name_.table);
    RequireSchema(session_, new_name_.schema);
    txn::CatalogView& catalog = session_.transaction().catalog();
    const TablePtr taken = catalog.FindTable(new_name_.schema, new_name_.table);
    if (taken != nullptr && taken->temporary == table_->temporary) {
      throw MakeError(ErrorCode::kTableExistsError, new_name_.table);
    }
    RenameDefinition(session_, catalog.FindTable(table_->schema, table_->name), new_name_);
  }
  return {.affected_rows = rows,
          .info = FormatError(ErrorCode::kInsertInfo, rows, 0, session_.diagnostics().total())};
}

}  // namespace

StatementResult AlterTable(SessionContext& session, const sql::AlterTableStatement& tree,
                           std::string_view, ResultSink& sink) {
  const DdlName name = ResolveDdlName(session, tree.name);
  RequireTablePrivilege(session, "ALTER", name);
  for (const sql::AlterItem* item : tree.items)
    if (item->action == AlterAction::kDropPartition) RequireTablePrivilege(session, "DROP", name);
  LockToChange(session, name);
  const TablePtr table = RequireTable(session, name);
  for (const sql::AlterItem* item : tree.items) {
    if (item->action == AlterAction::kMaintainPartition)
      return MaintainPartitions(*table, *item, sink);
    if (item->action == AlterAction::kExchangePartition)
      return ExchangePartition(session, table, *item);
  }
  AlterWork work(session, table);
  work.Ask(tree.algorithm, tree.lock);
  work.ApplyAll(tree.items);
  return work.Run();
}

StatementResult CreateIndex(SessionContext& session, const sql::CreateIndexStatement& tree,
                            std::string_view) {
  const DdlName name = ResolveDdlName(session, tree.table);
  RequireTablePrivilege(session, "INDEX", name);
  LockToChange(session, name);
  AlterWork work(session, RequireTable(session, name));
  work.Ask(tree.algorithm, tree.lock);
  sql::AlterItem item;
  item.action = AlterAction::kAddKey;
  item.key = tree.key;
  work.Apply(item);
  return work.Run();
}

StatementResult DropIndex(SessionContext& session, const sql::DropIndexStatement& tree,
                          std::string_view) {
  const DdlName name = ResolveDdlName(session, tree.table);
  RequireTablePrivilege(session, "INDEX", name);
  LockToChange(session, name);
  AlterWork work(session, RequireTable(session, name));
  work.Ask(tree.algorithm, tree.lock);
  sql::AlterItem item;
  item.action = AlterAction::kDropKey;
  item.old_name = tree.name;
  work.Apply(item);
  return work.Run();
}

}  // namespace sixfold::exec
