// ForeignKeys: the checks and actions of one table's foreign keys, as child and as parent.
//
//   child    a new value of the key's columns (without NULLs) must be in the parent: 1452. The
//            parent's row is locked shared, so it stays until this transaction ends.
//   parent   a value that goes away while children have it is refused (1451), or the children are
//            deleted, updated or set to NULL. Whoever changes a parent's row holds it exclusively,
//            so no child can come in meanwhile.
//
// Actions may lead in a circle. As in InnoDB, a row that is being deleted is left alone, and an
// action that would update a table whose update has led to it refuses instead. So no action changes
// a row that an earlier step is still to write.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::txn {

struct TransactionParts;

/// A parent row whose change is not written yet, because its children come first.
struct CascadeStep {
  const CascadeStep* cause;  // null: the statement changes it
  TableId table;
  std::string_view clustered_key;
  std::span<const types::Value> old_row;
  std::span<const types::Value> new_row;           // empty: it is deleted
  const catalog::ForeignKeyDef* acting = nullptr;  // the child's key, while its action runs
};

class ForeignKeys {
 public:
  ForeignKeys(const TransactionParts& transaction, const catalog::TableDef& table)
      : transaction_(transaction), table_(table) {}

  /// `old_row` empty: an insert. Keys whose columns did not change are not looked at, nor is
  /// the one whose action this is (`cause`; null: none): its parent is not written yet.
  void CheckParents(std::span<const types::Value> row, std::span<const types::Value> old_row,
                    const CascadeStep* cause);
  /// Of a row of this table. Where it throws 1451 or 1452, no child has changed.
  void ActOnChildren(const CascadeStep& parent, Arena* arena);

 private:
  bool ParentExistsBySome(const catalog::TablePtr& parent, std::span<const uint32_t> columns,
                          std::span<const types::Value> values);
  bool ParentExists(const catalog::TablePtr& parent, const catalog::ForeignKeyDef& key,
                    std::span<const types::Value> row);
  void ActByKey(const CascadeStep& parent, const catalog::TablePtr& child,
                const catalog::ForeignKeyDef& key, Arena* arena);
  void ActOnChild(const CascadeStep& parent, const catalog::TablePtr& child,
                  const catalog::ForeignKeyDef& key, std::span<const types::Value> row,
                  types::Value row_id, Arena* arena);
  template <typename Visit>
  void ForEachChild(Visit visit);

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
};

}  // namespace sixfold::txn
