#include "core/engine/exec/ddl/table/table_builder.h"

#include <algorithm>

#include "core/engine/exec/ddl/table/fulltext_keys.h"
#include "core/engine/exec/ddl/table/row_bytes.h"
#include "core/engine/exec/ddl/table/stored_options.h"
#include "core/engine/exec/ddl/table/timestamp_defaults.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using catalog::IndexKind;
using catalog::TableDef;

namespace {

IndexKind ToIndexKind(sql::KeyType type) {
  switch (type) {
    case sql::KeyType::kPrimary:
      return IndexKind::kPrimary;
    case sql::KeyType::kUnique:
      return IndexKind::kUnique;
    case sql::KeyType::kFulltext:
      return IndexKind::kFulltext;
    case sql::KeyType::kSpatial:
      return IndexKind::kSpatial;
    default:
      return IndexKind::kSecondary;
  }
}

bool IsArrayCast(const sql::Expression& expression) {
  const auto* cast = sql::TryAs<sql::Cast>(&expression);
  return cast != nullptr && cast->type.array;
}

}  // namespace

TableBuilder::TableBuilder(SessionContext& session, std::string_view schema, std::string_view name)
    : session_(session) {
  table_.schema = schema;
  table_.name = name;
}

TableBuilder::TableBuilder(SessionContext& session, const TableDef& existing)
    : session_(session),
      table_(existing),
      old_row_bytes_(RowBytes(existing.columns)),
      partitions_(existing) {
  for (const ColumnDef& column : existing.columns) {
    if (!column.hidden) originals_.emplace_back(column.name, column.storage_id);
  }
  for (const catalog::CheckDef& check : existing.checks) existing_checks_.push_back(check.name);
  for (const catalog::IndexDef& index : existing.indexes) {
    if (existing.implicit_row_id && &index == &existing.indexes.front()) continue;
    PendingKey key{index, {}};
    key.index.parts.clear();
    for (const catalog::KeyPart& part : index.parts) {
      key.parts.push_back(
          {existing.columns[part.column].name, part.prefix_length, part.descending});
    }
    keys_.push_back(std::move(key));
  }
  for (const catalog::ForeignKeyDef& foreign_key : existing.foreign_keys) {
    PendingForeignKey pending;
    pending.definition = foreign_key;
    for (const uint32_t ordinal : foreign_key.columns)
      pending.columns.push_back(existing.columns[ordinal].name);
    foreign_keys_.push_back(std::move(pending));
  }
}

int TableBuilder::FindColumn(std::string_view name) const {
  for (size_t i = 0; i < table_.columns.size(); ++i) {
    if (EqualNames(table_.columns[i].name, name)) return static_cast<int>(i);
  }
  return -1;
}

ColumnDef& TableBuilder::OriginalColumn(std::string_view name) {
  for (const auto& [original, storage_id] : originals_) {
    if (!EqualNames(original, name)) continue;
    for (ColumnDef& column : table_.columns) {
      if (column.storage_id == storage_id) return column;
    }
  }
  throw MakeError(ErrorCode::kBadFieldError, name, table_.name);
}

void TableBuilder::AddColumn(const sql::ColumnDefinition& syntax, int position) {
  if (FindColumn(syntax.name) >= 0) throw MakeError(ErrorCode::kDupFieldname, syntax.name);
  ColumnDef column = BuildColumn(session_, syntax, table_.collation);
  const auto at = position < 0 ? table_.columns.end() : table_.columns.begin() + position;
  AddImplicitDefault(session_, table_, &*table_.columns.insert(at, std::move(column)));
  AddColumnExtras(syntax, syntax.name);
}

void TableBuilder::AddColumnExtras(const sql::ColumnDefinition& syntax, std::string_view name) {
  for (const sql::CheckConstraint* check : syntax.checks) AddColumnCheck(*check, syntax.name);
  if (IsDeclaredNullable(syntax)) declared_nullable_.emplace_back(syntax.name);
  const bool serial = syntax.type.keyword == sql::TypeKeyword::kSerial;
  if (syntax.key == sql::ColumnKey::kNone && !serial) return;
  PendingKey key;
  key.index.kind = syntax.key == sql::ColumnKey::kPrimary || syntax.key == sql::ColumnKey::kKey
                       ? IndexKind::kPrimary
                       : IndexKind::kUnique;
  key.parts.push_back({std::string(name), 0, false});
  keys_.push_back(std::move(key));
}

/// Rejects changing the SRID of a column that has a SPATIAL index, because the index entries depend
/// on the reference system.
void TableBuilder::CheckSpatialKeysOf(const ColumnDef& old, const ColumnDef& changed) const {
  if (old.type.id != types::TypeId::kGeometry || changed.type.id != types::TypeId::kGeometry ||
      geometry::SridOf(old.type) == geometry::SridOf(changed.type))
    return;
  for (const PendingKey& key : keys_) {
    if (key.index.is_spatial() && EqualNames(key.parts.front().column, changed.name))
      throw MakeError(ErrorCode::kCannotAlterSridDueToIndex, old.name);
  }
}

void TableBuilder::ChangeColumn(std::string_view old_name, const sql::ColumnDefinition& syntax) {
  ColumnDef& column = OriginalColumn(old_name);
  ColumnDef changed = BuildColumn(session_, syntax, table_.collation);
  const auto is_virtual = [](const ColumnDef& c) { return c.generated && !c.generated_stored; };
  if (is_virtual(column) != is_virtual(changed)) {
    throw MakeError(ErrorCode::kUnsupportedActionOnGeneratedColumn, "Changing the STORED status");
  }
  CheckSpatialKeysOf(column, changed);
  redefined_.push_back(column.storage_id);
  changed.storage_id = column.storage_id;
  changed.instant_default = column.instant_default;
  changed.name = column.name;
  column = std::move(changed);
  AddImplicitDefault(session_, table_, &column);
  if (!EqualNames(old_name, syntax.name)) {
    RenameColumn(old_name, syntax.name);
  } else {
    column.name = syntax.name;
  }
  AddColumnExtras(syntax, std::string(column.name));
}

void TableBuilder::ChangeDefault(std::string_view old_name, const sql::Expression* value,
                                 bool is_expression) {
  ColumnDef& column = OriginalColumn(old_name);
  if (column.generated) {
    if (value != nullptr) throw MakeError(ErrorCode::kWrongUsage, "DEFAULT", "generated column");
  } else {
    redefined_.push_back(column.storage_id);
  }
  SetColumnDefault(session_, value, is_expression, &column);
}

void TableBuilder::MoveColumn(std::string_view name, bool first, std::string_view after) {
  if (!first && after.empty()) return;
  const int ordinal = FindColumn(name);
  if (ordinal < 0) throw MakeError(ErrorCode::kBadFieldError, name, table_.name);
  ColumnDef moved = table_.columns[ordinal];
  table_.columns.erase(table_.columns.begin() + ordinal);
  int position = 0;
  if (!first) {
    position = FindColumn(after) + 1;
    if (position == 0) throw MakeError(ErrorCode::kBadFieldError, after, table_.name);
  }
  table_.columns.insert(table_.columns.begin() + position, std::move(moved));
}

void TableBuilder::DropColumn(std::string_view name, bool readded) {
  const int ordinal = FindColumn(name);
  if (ordinal < 0 || table_.columns[ordinal].hidden)
    throw MakeError(ErrorCode::kCantDropFieldOrKey, name);
  removed_.push_back({std::string(name), true});
  for (const PendingForeignKey& foreign_key : foreign_keys_) {
    for (const std::string& used : foreign_key.columns) {
      if (EqualNames(used, name))
        throw MakeError(ErrorCode::kFkColumnCannotDrop, name, foreign_key.definition.name);
    }
  }
  table_.columns.erase(table_.columns.begin() + ordinal);
  // Each key on the column loses that part and must be rebuilt. A key with no parts left is
  // dropped.
  for (PendingKey& key : keys_) {
    const auto uses = [&](const PendingKeyPart& p) { return EqualNames(p.column, name); };
    if (std::none_of(key.parts.begin(), key.parts.end(), uses)) continue;
    key.index.id = IndexId();
    if (!readded) std::erase_if(key.parts, uses);
  }
  std::erase_if(keys_, [](const PendingKey& key) { return key.parts.empty(); });
}

void TableBuilder::RenameColumn(std::string_view old_name, std::string_view new_name) {
  CheckColumnName(new_name);
  ColumnDef& renamed = OriginalColumn(old_name);
  const std::string own = fmt::format("#renamed {}", renamed.storage_id);
  if (!EqualNames(old_name, new_name)) removed_.push_back({std::string(old_name), false});
  renames_.emplace_back(own, new_name);
  ReplaceName(std::string(renamed.name), own);
}

void TableBuilder::ReplaceName(std::string_view from, std::string_view to) {
  table_.columns[FindColumn(from)].name = to;
  for (PendingKey& key : keys_) {
    for (PendingKeyPart& part : key.parts) {
      if (EqualNames(part.column, from)) part.column = to;
    }
  }
  for (PendingForeignKey& foreign_key : foreign_keys_) {
    for (std::string& used : foreign_key.columns) {
      if (EqualNames(used, from)) used = to;
    }
    catalog::ForeignKeyDef& definition = foreign_key.definition;
    if (definition.parent_table != table_.name || definition.parent_schema != table_.schema)
      continue;
    for (std::string& used : definition.parent_columns) {
      if (EqualNames(used, from)) used = to;
    }
  }
}

void TableBuilder::FinishRenames() {
  for (const auto& [own, name] : renames_) {
    if (FindColumn(name) >= 0) throw MakeError(ErrorCode::kDupFieldname, name);
    ReplaceName(own, name);
  }
  renames_.clear();
}

void TableBuilder::AddKey(const sql::KeyDefinition& syntax) {
  if (syntax.type == sql::KeyType::kForeign) return AddForeignKey(syntax);
  if (syntax.engine_attribute.data() != nullptr)
    throw MakeError(ErrorCode::kEngineAttributeNotSupported);
  PendingKey key;
  key.index.kind = ToIndexKind(syntax.type);
  const bool is_named = syntax.name.data() != nullptr;
  if (is_named && syntax.name.empty()) throw MakeError(ErrorCode::kWrongNameForIndex, "");
  key.index.name = is_named ? syntax.name : syntax.constraint_name;
  CheckNameLength(key.index.name);
  key.index.visible = !syntax.invisible;
  key.index.comment =
      TruncateComment(session_, syntax.comment, CommentTarget::kIndex, key.index.name);
  key.index.secondary_engine_attribute =
      NormalizeEngineAttribute(syntax.secondary_engine_attribute);
  if (key.index.is_fulltext()) key.index.words = WordLimitsOf(session_, syntax.parser);
  key.index.btree_specified = syntax.algorithm == sql::KeyAlgorithm::kBtree && key.index.stored() &&
                              !key.index.is_spatial();
  if (key.index.kind == IndexKind::kPrimary) {
    key.index.name = "PRIMARY";
  } else if (EqualNames(key.index.name, "PRIMARY")) {
    throw MakeError(ErrorCode::kWrongNameForIndex, key.index.name);
  }
  for (const sql::KeyPart& part : syntax.parts) {
    if (part.order_written && (key.index.is_fulltext() || key.index.is_spatial()))
      throw MakeError(ErrorCode::kWrongUsage, "spatial/fulltext/hash index",
                      "explicit index order");
    if (part.expression == nullptr) {
      key.parts.push_back({std::string(part.column), part.prefix_length, part.descending});
      continue;
    }
    if (part.order_written && IsArrayCast(*part.expression))
      throw MakeError(ErrorCode::kWrongUsage, "multi-valued index", "explicit index order");
    if (key.index.name.empty()) key.index.name = UnusedKeyName("functional_index");
    key.parts.push_back({AddKeyExpression(key, *part.expression), 0, part.descending});
  }
  keys_.push_back(std::move(key));
}

std::string TableBuilder::UnusedKeyName(const std::string& wanted) const {
  std::string name = wanted;
  const auto taken = [&](const PendingKey& key) { return EqualNames(key.index.name, name); };
  for (int n = 2; std::any_of(keys_.begin(), keys_.end(), taken); ++n)
    name = fmt::format("{}_{}", wanted, n);
  return name;
}

std::string TableBuilder::AddKeyExpression(const PendingKey& key,
                                           const sql::Expression& expression) {
  switch (key.index.kind) {
    case IndexKind::kPrimary:
      throw MakeError(ErrorCode::kFunctionalIndexPrimaryKey);
    case IndexKind::kFulltext:
      throw MakeError(ErrorCode::kFulltextFunctionalIndex);
    case IndexKind::kSpatial:
      throw MakeError(ErrorCode::kSpatialFunctionalIndex);
    default:
      break;
  }
  if (expression.kind == sql::Expression::Kind::kColumnReference)
    throw MakeError(ErrorCode::kFunctionalIndexOnField);
  ColumnDef column;
  for (size_t n = 0; column.name.empty() || FindColumn(column.name) >= 0; ++n)
    column.name = fmt::format("!hidden!{}!{}!{}", key.index.name, key.parts.size(), n);
  column.generated = StoredText(session_, expression);
  column.hidden = column.invisible = true;
  table_.columns.push_back(column);
  return column.name;
}

void TableBuilder::DropKey(std::string_view name) {
  const auto found = std::find_if(keys_.begin(), keys_.end(), [&](const PendingKey& k) {
    return EqualNames(k.index.name, name);
  });
  if (found == keys_.end()) throw MakeError(ErrorCode::kCantDropFieldOrKey, name);
  for (PendingForeignKey& foreign_key : foreign_keys_) {
    if (Covers(*found, foreign_key.columns)) foreign_key.dropped_key = name;
  }
  keys_.erase(found);
}

}  // namespace sixfold::exec
