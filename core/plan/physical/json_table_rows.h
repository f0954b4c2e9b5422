// The rows of a JSON_TABLE. Its paths form a tree: each value the root path names in the document
// is a row, and nested paths go on from there. Of several nested paths beside each other one after
// the other gives its rows while the columns of the others are NULL; where none gives any, the row
// above stands once.
#pragma once

#include <string>
#include <vector>

#include "core/plan/physical/plan_node.h"
#include "core/types/data_type.h"
#include "core/types/json/json_path.h"

namespace sixfold::plan {

struct JsonTableColumn {
  enum class Kind : uint8_t { kOrdinality, kPath, kExists };
  /// What stands there when the path names nothing, or what it names is no value of the type.
  struct Fallback {
    enum class Kind : uint8_t { kNull, kError, kDefault };
    Kind kind = Kind::kNull;
    types::Json value;  // kDefault
  };

  Kind kind = Kind::kPath;
  uint32_t output = 0;  // ordinal in the rows
  std::string name;
  types::DataType type;
  types::JsonPath path;
  Fallback on_empty;
  Fallback on_error;
};

struct JsonTablePath {
  types::JsonPath path;
  std::vector<JsonTableColumn> columns;
  std::vector<JsonTablePath> nested;
};

struct JsonTableRows final : PlanNode {
  JsonTableRows(Expression* source, JsonTablePath tree, uint32_t columns)
      : PlanNode(NodeKind::kJsonTable), document(source), root(std::move(tree)), width(columns) {}
  std::string Describe() const override { return "Materialize table function"; }

  Expression* document;
  JsonTablePath root;
  uint32_t width;
};

}  // namespace sixfold::plan
