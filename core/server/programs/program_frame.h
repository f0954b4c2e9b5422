// ProgramFrame: the variables of one running stored program, by slot. Statements of the program
// take them as parameters: values() is what their plans bind to. A slot owns its value's bytes.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/plan/expression/execution.h"
#include "core/types/data_type.h"
#include "core/types/numeric/decimal.h"

namespace sixfold::server {

class Session;

class ProgramFrame {
 public:
  /// A slot of type kNull takes the type of what Put() gives it.
  explicit ProgramFrame(std::span<const types::DataType> types);

  std::span<const plan::Parameter> values() const { return values_; }
  const plan::Parameter& at(uint32_t slot) const { return values_[slot]; }

  /// Converts the value to the variable's type as storing it in a column would; `name` is in the
  /// errors. The value may be of this very frame.
  void Assign(Session& session, uint32_t slot, std::string_view name, const types::Value& value,
              const types::DataType& type);
  /// Of the variable's type, or with a type for a slot that has none.
  void Put(uint32_t slot, const types::Value& value);
  void Put(uint32_t slot, const types::Value& value, const types::DataType& type);
  void SetNull(uint32_t slot) { values_[slot].value = types::Value::Null(); }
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
