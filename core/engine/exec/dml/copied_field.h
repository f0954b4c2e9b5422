// With pseudo_replica_mode, LOAD DATA ... CHARACTER SET binary copies values that another server
// has stored, and must not change them. `sixfoldctl migration start` uses that mode.
//
//   column           field
//   generated        the value, which is stored instead of being computed
//   JSON             typed text (core/engine/types/json/typed_json.h)
//   BIT, ENUM, SET   the number, because the name of a member can be a numeral
//   FLOAT, DOUBLE    the number, which is not rounded to the column's (M,D)
//   text             the bytes in the column's character set
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace sixfold::exec {

class RowBuilder;

/// Sets column `c` from a field, which is nullopt for NULL. Throws ER_WRONG_VALUE (1525) for a
/// field that is not in the expected form, and the errors of RowBuilder::AssignValue().
void SetCopiedField(RowBuilder& builder, uint32_t c, std::optional<std::string_view> field);

}  // namespace sixfold::exec
