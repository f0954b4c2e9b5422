// What rows take in MySQL, which has limits for that. Tables are held to them here, too, so that a
// dump can be restored there.
#pragma once

#include <cstdint>
#include <span>

#include "core/catalog/definitions.h"

namespace sixfold::exec {

/// At most; 1 for what is no text.
uint32_t BytesPerCharacter(const types::DataType& type);
/// At most, with the bits that say which columns are NULL.
uint64_t RowBytes(std::span<const catalog::ColumnDef> columns);

}  // namespace sixfold::exec
