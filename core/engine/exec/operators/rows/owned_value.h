// Provides a value that owns its data, for holders of too few values to justify an arena.
#pragma once

#include <algorithm>
#include <memory>

#include "core/engine/types/compare_values.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

/// A deep copy of a value. Moving it does not move the data.
class OwnedValue {
 public:
  explicit OwnedValue(const types::Value& value) : value_(value) {
    if (value.kind() == types::ValueKind::kDecimal) {
      decimal_ = std::make_unique<types::Decimal>(value.decimal());
      value_ = types::Value::DecimalRef(decimal_.get());
    } else if (HasBytes(value)) {
      bytes_ = std::make_unique<char[]>(value.bytes().size());
      std::ranges::copy(value.bytes(), bytes_.get());
      const std::string_view copy(bytes_.get(), value.bytes().size());
      value_ = value.is_string() ? types::Value::String(copy, value.enum_index())
                                 : types::Value::Json(copy);
    }
  }

  const types::Value& get() const { return value_; }

 private:
  types::Value value_;
  std::unique_ptr<char[]> bytes_;
  std::unique_ptr<types::Decimal> decimal_;
};

}  // namespace sixfold::exec
