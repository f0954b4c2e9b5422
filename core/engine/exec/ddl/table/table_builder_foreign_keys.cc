// The TableBuilder methods that manage foreign keys and the indexes created implicitly for them. An
// implicit index remains, even after its foreign key is dropped, until another index starts with
// the same columns.
#include <algorithm>
#include <span>

#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

using catalog::ReferentialAction;

ReferentialAction ToReferentialAction(sql::ReferenceAction action) {
  switch (action) {
    case sql::ReferenceAction::kCascade:
      return ReferentialAction::kCascade;
    case sql::ReferenceAction::kSetNull:
      return ReferentialAction::kSetNull;
    case sql::ReferenceAction::kSetDefault:
      return ReferentialAction::kSetDefault;
    case sql::ReferenceAction::kRestrict:
      return ReferentialAction::kRestrict;
    default:
      return ReferentialAction::kNoAction;
  }
}

}  // namespace

void TableBuilder::AddForeignKey(const sql::KeyDefinition& syntax) {
  PendingForeignKey pending;
  const sql::ForeignKeyReference& reference = *syntax.references;
  pending.definition.name = syntax.constraint_name;
  const std::string_view written =
      syntax.constraint_name.empty() ? syntax.name : syntax.constraint_name;
  CheckNameLength(written);
  pending.key_name = written;
  // The name of a key that this statement drops cannot be reused either, because rows are checked
  // only against keys with new names.
  const auto same = [&](const auto& old) { return EqualNames(old.name, pending.definition.name); };
  if (session_.UnsignedVariable("foreign_key_checks") != 0 &&
      std::ranges::any_of(table_.foreign_keys, same))
    throw MakeError(ErrorCode::kFkDupName, pending.definition.name);
  pending.definition.parent_schema =
      reference.table.schema.empty() ? table_.schema : std::string(reference.table.schema);
  pending.definition.parent_table = reference.table.table;
  pending.definition.on_delete = ToReferentialAction(reference.on_delete);
  pending.definition.on_update = ToReferentialAction(reference.on_update);
  for (const sql::KeyPart& part : syntax.parts) pending.columns.emplace_back(part.column);
  for (const std::string_view name : reference.columns)
    pending.definition.parent_columns.emplace_back(name);
  if (pending.columns.size() != pending.definition.parent_columns.size()) {
    throw MakeError(ErrorCode::kWrongFkDef, written.empty() ? "foreign key without name" : written,
                    "Key reference and table reference don't match");
  }
  foreign_keys_.push_back(std::move(pending));
}

void TableBuilder::DropForeignKey(std::string_view name) {
  const size_t dropped = std::erase_if(foreign_keys_, [&](const PendingForeignKey& k) {
    return EqualNames(k.definition.name, name);
  });
  if (dropped == 0 && SupportsForeignKeys()) throw MakeError(ErrorCode::kCantDropFieldOrKey, name);
}

bool TableBuilder::Covers(const PendingKey& key, const std::vector<std::string>& columns) const {
  if (!key.index.stored() || key.parts.size() < columns.size()) return false;
  for (size_t i = 0; i < columns.size(); ++i) {
    if (!EqualNames(key.parts[i].column, columns[i]) || key.parts[i].prefix_length != 0)
      return false;
  }
  // A multi-valued index can have several entries for one row, so it does not qualify.
  return std::none_of(key.parts.begin(), key.parts.end(), [this](const PendingKeyPart& part) {
    // -1 if the column was dropped and not yet added again.
    const int ordinal = FindColumn(part.column);
    return ordinal >= 0 && table_.columns[ordinal].elements.has_value();
  });
}

void TableBuilder::AddForeignKeyIndexes() {
  for (const PendingForeignKey& foreign_key : foreign_keys_) {
    for (const std::string& name : foreign_key.columns) {
      if (FindColumn(name) < 0) throw MakeError(ErrorCode::kKeyColumnDoesNotExist, name);
    }
    // A new foreign key always gets an index, which replaces an earlier implicit one.
    const auto serves = [&](const PendingKey& key) { return Covers(key, foreign_key.columns); };
    if (!foreign_key.key_name && std::ranges::any_of(keys_, serves)) continue;
    if (!foreign_key.dropped_key.empty())
      throw MakeError(ErrorCode::kDropIndexFk, foreign_key.dropped_key);
    PendingKey& key = keys_.emplace_back();
    key.index.name = foreign_key.key_name.value_or(foreign_key.definition.name);
    key.index.for_foreign_key = true;
    for (const std::string& name : foreign_key.columns) key.parts.push_back({name, 0, false});
  }
}

/// Removes the implicit indexes that another index makes redundant. If two implicit indexes have
/// the same columns, the later one is retained. A descending index does not replace one.
void TableBuilder::DropReplacedIndexes() {
  const auto is_replaced = [this](const PendingKey& key) {
    if (!key.index.for_foreign_key) return false;
    std::vector<std::string> columns;
    columns.reserve(key.parts.size());
    for (const PendingKeyPart& part : key.parts) columns.push_back(part.column);
    return std::ranges::any_of(keys_, [&](const PendingKey& other) {
      return &other != &key && Covers(other, columns) &&
             std::ranges::none_of(std::span(other.parts).first(columns.size()),
                                  &PendingKeyPart::descending);
    });
  };
  for (auto key = keys_.begin(); key != keys_.end();)
    key = is_replaced(*key) ? keys_.erase(key) : key + 1;
}

}  // namespace sixfold::exec
