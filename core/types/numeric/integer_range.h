// IntegerRange: the values an integer column takes; of other types those of 64 bits.
#pragma once

#include <cstdint>

#include "core/types/data_type.h"

namespace sixfold::types {

struct IntegerRange {
  int64_t low;
  uint64_t high;
};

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
