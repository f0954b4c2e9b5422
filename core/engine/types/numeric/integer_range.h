// Provides the value range of each integer column type.
#pragma once

#include <cstdint>

#include "core/engine/types/data_type.h"

namespace sixfold::types {

struct IntegerRange {
  int64_t low;
  uint64_t high;
};

/// Returns the inclusive range of an integer type. Other types get the range of a 64-bit integer.
inline IntegerRange RangeOf(const DataType& type) {
  int bits = 64;
  if (type.id == TypeId::kTinyInt) bits = 8;
  if (type.id == TypeId::kSmallInt) bits = 16;
  if (type.id == TypeId::kMediumInt) bits = 24;
  if (type.id == TypeId::kInt) bits = 32;
  if (type.is_unsigned) return {0, UINT64_MAX >> (64 - bits)};
  return {INT64_MIN >> (64 - bits), static_cast<uint64_t>(INT64_MAX >> (64 - bits))};
}

}  // namespace sixfold::types
