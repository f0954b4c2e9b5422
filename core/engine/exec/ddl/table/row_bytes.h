// Computes row sizes as MySQL counts them against its limits. Sixfold enforces the same limits, so
// that a dump can be restored to MySQL.
#pragma once

#include <cstdint>
#include <span>

#include "core/engine/catalog/definitions.h"

namespace sixfold::exec {

/// Returns the maximum number of bytes per character, or 1 if the type is not a text type.
uint32_t BytesPerCharacter(const types::DataType& type);
/// Returns the bytes that a column counts toward MySQL's row size. A large object counts only its
/// length and a pointer.
uint64_t ColumnBytes(const types::DataType& type);
/// Returns the maximum size of a row in bytes, including the NULL bitmap.
uint64_t RowBytes(std::span<const catalog::ColumnDef> columns);

}  // namespace sixfold::exec
