// The syntax tree node for CREATE [OR REPLACE] and DROP SPATIAL REFERENCE SYSTEM.
#pragma once

#include <optional>

#include "core/engine/sql/ast/node.h"

namespace sixfold::sql {

struct ReferenceSystemStatement : Statement {
  static constexpr Kind kKind = Kind::kReferenceSystem;
  ReferenceSystemStatement() : Statement(kKind) {}

  bool drop = false;
  bool or_replace = false;
  bool if_exists = false;  // True for IF EXISTS in DROP, or IF NOT EXISTS in CREATE.
  uint64_t srid = 0;
  std::optional<std::string_view> name, definition, organization, description;
  uint64_t organization_srid = 0;
};

}  // namespace sixfold::sql
