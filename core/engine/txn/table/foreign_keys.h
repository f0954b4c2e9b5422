// ForeignKeys enforces the foreign keys of one table, both as a child and as a parent.
//
// - As a child: a new key value without NULLs must exist in the parent, or the change fails with
//   ER_NO_REFERENCED_ROW_2 (1452). The parent row is locked in shared mode, so it remains until the
//   transaction ends.
// - As a parent: if a value that child rows refer to is deleted or changed, either the change fails
//   with ER_ROW_IS_REFERENCED_2 (1451), or the child rows are deleted, updated or set to NULL. The
//   parent row is locked exclusively, so no child row can be added in the meantime.
//
// Referential actions may form a cycle. As in InnoDB, a row that is already being deleted is
// skipped, and an action that would update a table whose own update triggered it acts like
// RESTRICT. An action therefore never changes a row that an earlier step has yet to write.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::txn {

class CascadeRunner;
struct TransactionParts;

/// Describes the change of a parent row that is not written yet, because its child rows are handled
/// first.
struct CascadeStep {
  const CascadeStep* cause;  // The step that triggered this one, or null if the statement did.
  TableId table;
  std::string_view clustered_key;
  std::span<const types::Value> old_row;
  std::span<const types::Value> new_row;  // Empty for a delete.
  CascadeRunner* runner = nullptr;        // Changes the child rows. May be null.
  /// The child's foreign key, while its action runs.
  const catalog::ForeignKeyDef* acting = nullptr;
};

class ForeignKeys {
 public:
  ForeignKeys(const TransactionParts& transaction, const catalog::TableDef& table)
      : transaction_(transaction), table_(table) {}

  /// Throws ER_NO_REFERENCED_ROW_2 (1452) if `row` refers to a parent row that does not exist.
  /// `old_row` is empty for an insert. Skips the foreign keys whose columns are unchanged, and the
  /// one whose action is being run by `cause` (which may be null), because its parent row is not
  /// written yet.
  void CheckParents(std::span<const types::Value> row, std::span<const types::Value> old_row,
                    const CascadeStep* cause);
  /// Runs the referential actions for the change of one row of this table. If it throws
  /// ER_ROW_IS_REFERENCED_2 (1451) or ER_NO_REFERENCED_ROW_2 (1452), no child row has changed.
  void ActOnChildren(const CascadeStep& parent, Arena* arena);

 private:
  /// Returns true if `row` refers to `parent_row` under `key`, which refers to this table.
  bool RefersTo(const catalog::ForeignKeyDef& key, std::span<const types::Value> row,
                std::span<const types::Value> parent_row) const;
  /// Returns true if `row` has a parent in this table once it has replaced `old_row`.
  bool HasParentInOwnTable(const catalog::TablePtr& table, const catalog::ForeignKeyDef& key,
                           std::span<const types::Value> row,
                           std::span<const types::Value> old_row);
  bool ParentExistsByPartialIndex(const catalog::TablePtr& parent,
                                  std::span<const uint32_t> columns,
                                  std::span<const types::Value> values);
  bool ParentExists(const catalog::TablePtr& parent, const catalog::ForeignKeyDef& key,
                    std::span<const types::Value> row);
  /// Runs the referential action of the foreign key `key` on all rows of `child` that refer to the
  /// parent row.
  void ActByKey(const CascadeStep& parent, const catalog::TablePtr& child,
                const catalog::ForeignKeyDef& key, Arena* arena);
  void ActOnChild(const CascadeStep& parent, const catalog::TablePtr& child,
                  const catalog::ForeignKeyDef& key, std::span<const types::Value> row,
                  types::Value row_id, Arena* arena);
  /// Calls visit(child, key) for each foreign key that refers to this table, including its own.
  template <typename Visit>
  void ForEachChild(Visit visit);

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
};

}  // namespace sixfold::txn
