// Provides the functions with which spatial functions read geometry arguments, validate them and
// return geometries. Invalid arguments throw the same errors as in MySQL.
#pragma once

#include <optional>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/types/geometry/geometry.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "core/engine/types/geometry/shapes.h"

namespace sixfold::exec::spatial {

using geometry::Geometry;
using geometry::GeometryKind;
using geometry::Point;
using geometry::Shapes;

/// A parsed geometry argument and its spatial reference system (SRS).
struct SpatialValue {
  uint32_t srid = 0;
  Geometry geometry;
  geometry::ReferenceSystemPtr system;  // Null only if AnySpatialArg() read an unknown SRID.

  bool is_geographic() const { return system != nullptr && system->is_geographic(); }
  const geometry::Ellipsoid& ellipsoid() const { return system->ellipsoid; }
};

/// Reads argument `i` as a geometry. Returns false if it is NULL. Throws ER_GIS_INVALID_DATA (3037)
/// if it is not a geometry, ER_SRS_NOT_FOUND (3548) if its SRID is unknown, and the errors of
/// CheckDegrees() if a geographic coordinate is out of range.
bool SpatialArg(const FunctionCall& call, size_t i, EvalContext& context, SpatialValue* out);
/// Reads argument `i` like SpatialArg(), but accepts an unknown SRID and does not check the
/// coordinates.
bool AnySpatialArg(const FunctionCall& call, size_t i, EvalContext& context, SpatialValue* out);
/// Reads arguments 0 and 1 with SpatialArg(). Returns false if either is NULL. Throws
/// ER_GIS_DIFFERENT_SRIDS (3033) if their SRIDs differ.
bool SpatialPairArgs(const FunctionCall& call, EvalContext& context, SpatialValue* a,
                     SpatialValue* b);
/// Reads argument `i` as an SRID. Returns false if it is NULL. Throws ER_DATA_OUT_OF_RANGE (1690)
/// unless it is between 0 and UINT32_MAX.
bool SridArg(const FunctionCall& call, size_t i, EvalContext& context, uint32_t* out);

/// Throws ER_GIS_INVALID_DATA (3037).
[[noreturn]] void ThrowInvalidSpatialData(const FunctionCall& call);
/// Throws ER_NOT_IMPLEMENTED_FOR_GEOGRAPHIC_SRS (3618) if `value` has a geographic SRS.
void RequireCartesian(const FunctionCall& call, const SpatialValue& value);
/// Returns the SRS with the given SRID. Throws ER_SRS_NOT_FOUND (3548) if there is none.
geometry::ReferenceSystemPtr RequireSystem(EvalContext& context, uint32_t srid);
/// Throws ER_LONGITUDE_OUT_OF_RANGE (3616) or ER_LATITUDE_OUT_OF_RANGE (3617) if `point` is not a
/// valid longitude and latitude. If `in_geometry` is true, the point belongs to a geometry
/// argument, and the errors are ER_GEOMETRY_PARAM_LONGITUDE_OUT_OF_RANGE (3731) and
/// ER_GEOMETRY_PARAM_LATITUDE_OUT_OF_RANGE (3732).
void CheckDegrees(const FunctionCall& call, geometry::Point point, bool in_geometry);
/// Throws ER_LONGITUDE_OUT_OF_RANGE (3616) if the longitude is exactly -180. Some functions reject
/// that value, whereas others treat it as 180.
void RejectLongitudeMinus180(const FunctionCall& call, geometry::Point point);
/// Calls CheckDegrees() for each point of `geometry` if `system` is geographic.
void CheckCoordinates(const FunctionCall& call, const geometry::ReferenceSystem& system,
                      Geometry* geometry, bool in_geometry);
/// Throws ER_UNEXPECTED_GEOMETRY_TYPE (3516) unless the geometry is of type `kind`.
void RequireKind(const FunctionCall& call, const SpatialValue& value, GeometryKind kind);

/// Serializes `geometry` with its SRID into the arena and returns it as a value.
types::Value SpatialResult(EvalContext& context, const Geometry& geometry, uint32_t srid);
/// Returns the SQL type for geometries of type `kind`.
types::DataType SpatialType(GeometryKind kind);
/// Sets the result type to a geometry of type `kKind`.
template <GeometryKind kKind>
void BindSpatial(FunctionCall& call, BindContext&) {
  call.set_type(SpatialType(kKind));
  call.set_coercibility(4);
}

}  // namespace sixfold::exec::spatial
