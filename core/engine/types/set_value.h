// Converts between the value of a SET column and its bit mask.
//
// The text of a value identifies its members, with one exception: if the empty string is a member
// and comes first in the value, it leaves no trace. In SET('a', '', 'b'), both 4 and 6 read 'b'.
// Such a value carries the 1-based index of the empty member in Value::enum_index().
#pragma once

#include <bit>
#include <cstdint>

#include "core/engine/types/enum_members.h"

namespace sixfold::types {

/// Returns the value that consists of the members selected by `bits`.
inline Value SetValue(const DataType& type, uint64_t bits, Arena* arena) {
  const auto first = static_cast<size_t>(std::countr_zero(bits));
  const bool is_hidden =
      bits != 0 && first < type.members->size() && (*type.members)[first].empty();
  return Value::String(SetText(type, bits, arena),
                       static_cast<uint16_t>(is_hidden ? first + 1 : 0));
}

/// Returns the bit mask of a value of the SET type `type`.
inline uint64_t BitsOfSet(const DataType& type, const Value& value) {
  const size_t index = value.enum_index();
  const bool is_hidden =
      index > 0 && index <= type.members->size() && (*type.members)[index - 1].empty();
  return SetBits(type, value.bytes()) | (is_hidden ? uint64_t{1} << (index - 1) : 0);
}

}  // namespace sixfold::types
