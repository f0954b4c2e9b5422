// Accessors for the attributes of a GEOMETRY column: the kind of geometry that it accepts and the
// spatial reference system that its values must use. They are stored in the fields of DataType:
//
//                  scale  precision     length
//   without SRID   0      (unused)      GeometryKind
//   with SRID      1      GeometryKind  SRID
#pragma once

#include <optional>

#include "core/engine/types/data_type.h"
#include "core/engine/types/geometry/geometry.h"

namespace sixfold::geometry {

/// Returns the kind of geometry that the column is declared with.
inline GeometryKind KindOf(const types::DataType& type) {
  return static_cast<GeometryKind>((type.scale != 0 ? type.precision : type.length) & 7);
}

/// Returns the SRID attribute of the column, or nullopt if it has none.
inline std::optional<uint32_t> SridOf(const types::DataType& type) {
  return type.scale != 0 ? std::optional<uint32_t>(type.length) : std::nullopt;
}

/// Sets the SRID attribute of the column and preserves its geometry kind.
inline void SetSrid(uint32_t srid, types::DataType* type) {
  type->precision = static_cast<uint8_t>(KindOf(*type));
  type->scale = 1;
  type->length = srid;
}

/// Returns true if a column of kind `column` accepts a geometry of kind `value`.
inline bool AcceptsKind(GeometryKind column, GeometryKind value) {
  return column == GeometryKind::kGeometry || column == value;
}

}  // namespace sixfold::geometry
