// Evaluates the keys of one input of a hash join.
#pragma once

#include <span>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {

/// Computes the key of a row in the types that both inputs share. A key that is a column of that
/// type, which is the usual case, is read directly from its slot.
class JoinKeys {
 public:
  /// `side` selects the left or the right expression of each key. `keys` must outlive the object.
  JoinKeys(std::span<const plan::HashJoin::Key> keys, Expression* plan::HashJoin::Key::*side) {
    for (const plan::HashJoin::Key& key : keys) {
      const auto* column = dynamic_cast<const ColumnExpr*>(key.*side);
      const bool is_plain = column != nullptr && column->depth() == 0 &&
                            !types::NeedsConversion(column->type(), key.type);
      parts_.push_back({key.*side, &key.type, is_plain ? column->slot() : kNoSlot, key.null_safe});
    }
  }

  /// Stores the key of the current row in `key`. Returns false if a NULL prevents any match.
  bool Evaluate(EvalContext& context, types::Value* key) const {
    for (const Part& part : parts_) {
      *key =
          part.slot != kNoSlot ? context.batch->at(part.slot, context.row) : Compute(part, context);
      if (key++->is_null() && !part.null_safe) return false;
    }
    return true;
  }

 private:
  static constexpr uint32_t kNoSlot = UINT32_MAX;

  struct Part {
    const Expression* expression;
    const types::DataType* type;
    uint32_t slot;  // kNoSlot unless the value can be read from the row as it is.
    bool null_safe;
  };

  static types::Value Compute(const Part& part, EvalContext& context) {
    return ConvertToType(part.expression->Eval(context), part.expression->type(), *part.type,
                         context.execution->Conversion(context.arena));
  }

  std::vector<Part> parts_;
};

}  // namespace sixfold::exec
