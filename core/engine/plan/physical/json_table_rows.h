// Defines the plan node for JSON_TABLE. Its paths form a tree. Each value that the root path
// matches in the document produces a row, and nested paths are evaluated relative to that value.
// Sibling nested paths produce their rows one after another, while the columns of the other
// siblings are NULL. If no nested path matches, the parent row is returned once.
#pragma once

#include <string>
#include <vector>

#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/json/json_path.h"

namespace sixfold::plan {

/// A column of JSON_TABLE: FOR ORDINALITY, PATH or EXISTS PATH.
struct JsonTableColumn {
  enum class Kind : uint8_t { kOrdinality, kPath, kExists };
  /// The action if the path matches nothing (ON EMPTY) or the value cannot be converted (ON ERROR).
  struct Fallback {
    enum class Kind : uint8_t { kNull, kError, kDefault };
    Kind kind = Kind::kNull;
    types::Json value;  // The value for kDefault.
  };

  Kind kind = Kind::kPath;
  uint32_t output = 0;  // The ordinal of the column in the output rows.
  std::string name;
  types::DataType type;
  types::JsonPath path;
  Fallback on_empty;
  Fallback on_error;
};

/// A row path with its columns and its NESTED PATH clauses.
struct JsonTablePath {
  types::JsonPath path;
  std::vector<JsonTableColumn> columns;
  std::vector<JsonTablePath> nested;
};

/// Produces the rows of JSON_TABLE, each with `width` columns, from `document`.
struct JsonTableRows final : PlanNode {
  JsonTableRows(Expression* source, JsonTablePath tree, uint32_t columns)
      : PlanNode(NodeKind::kJsonTable), document(source), root(std::move(tree)), width(columns) {}
  std::string Describe() const override { return "Materialize table function"; }

  Expression* document;
  JsonTablePath root;
  uint32_t width;
};

}  // namespace sixfold::plan
