// Converts between the names of ENUM and SET members, ENUM indexes and SET bit masks.
//
// DataType stores member names in the column's character set, like the column's values. Table
// definitions in the catalog store them in utf8mb4.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// Sets the members of `type` from their utf8mb4 names. The type's collation must already be set.
void AssignMembers(const std::vector<std::string>& names, DataType* type);
/// Returns the names of the type's members in utf8mb4.
std::vector<std::string> MemberNames(const DataType& type);

/// Returns the ENUM value with the given 1-based index. Index 0 is MySQL's error value, the empty
/// string. The result points into the type's member list and is valid as long as that list.
Value EnumValue(const DataType& type, uint16_t index);
/// Returns the 1-based index of the member named `text`, or 0 if there is none. The comparison uses
/// the type's collation and ignores trailing spaces unless the collation is binary.
uint16_t FindMemberIndex(const DataType& type, std::string_view text);

/// Returns the bit mask for a comma-separated list of SET members. Elements that are not members
/// are skipped and set `*unknown` to true.
uint64_t SetBits(const DataType& type, std::string_view text, bool* unknown = nullptr);
/// Returns the members selected by `bits` as a comma-separated list, in definition order.
std::string_view SetText(const DataType& type, uint64_t bits, Arena* arena);

}  // namespace sixfold::types
