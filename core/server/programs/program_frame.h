// ProgramFrame holds the variables of one running stored program, indexed by slot: the number that
// the parser gave the variable. The program's statements read the variables as parameters: their
// plans bind to values(). Each slot owns the bytes of its value.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::server {

class Session;

class ProgramFrame {
 public:
  /// Creates one slot for each of `types`. A slot of type kNull gets its type later, from Put().
  explicit ProgramFrame(std::span<const types::DataType> types);

  std::span<const plan::Parameter> values() const { return values_; }
  const plan::Parameter& at(uint32_t slot) const { return values_[slot]; }

  /// Assigns `value` to a variable, converting it to the variable's type as if it were stored in a
  /// column. `name` is the variable's name in errors and warnings. `value` may point into this
  /// frame.
  void Assign(Session& session, uint32_t slot, std::string_view name, const types::Value& value,
              const types::DataType& type);
  /// Copies `value` into a slot without conversion. The value must have the slot's type.
  void Put(uint32_t slot, const types::Value& value);
  /// Copies `value` into a slot and sets the slot's type to `type`.
  void Put(uint32_t slot, const types::Value& value, const types::DataType& type);
  void SetNull(uint32_t slot) { values_[slot].value = types::Value::Null(); }
  /// Sets all variables to NULL.
  void Clear();

 private:
  struct Storage {
    std::string bytes;
    types::Decimal decimal;
  };

  std::vector<plan::Parameter> values_;
  std::vector<Storage> storage_;
};

}  // namespace sixfold::server
