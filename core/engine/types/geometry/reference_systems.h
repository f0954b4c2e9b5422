// Spatial reference systems and units of length. The common systems of the EPSG registry are built
// in, and CREATE SPATIAL REFERENCE SYSTEM adds others. Use core/engine/txn/catalog/catalog_view.h
// to look up a system of either kind.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::geometry {

/// The shape of the Earth in a reference system.
struct Ellipsoid {
  double semi_major = 0;          // The equatorial radius in metres.
  double inverse_flattening = 0;  // Zero for a sphere.

  double flattening() const { return inverse_flattening == 0 ? 0 : 1 / inverse_flattening; }
  double semi_minor() const { return semi_major * (1 - flattening()); }
};

/// The Helmert transformation from a datum to WGS 84: three translations along X, Y and Z in
/// metres, three rotations around these axes in arc seconds, and a scale change in parts per
/// million.
using DatumShift = std::array<double, 7>;

/// The projection that derives a projected system from its underlying geographic system. The method
/// and the parameters are identified by EPSG codes.
struct Projection {
  uint32_t method = 0;  // Zero if the definition gives no EPSG code.
  std::vector<std::pair<uint32_t, double>> parameters;

  double Get(uint32_t parameter) const;  // Returns the value of `parameter`, or 0 if it is not set.
};

/// A spatial reference system: its catalog attributes and the values parsed from its definition.
struct ReferenceSystem {
  uint32_t srid = 0;
  std::string name;
  std::string organization;  // Empty if there is none.
  uint32_t organization_srid = 0;
  std::string definition;  // The definition in OGC well-known text.
  std::string description;

  // ParseSystemDefinition() derives the remaining fields from `definition`.
  bool geographic = false;
  Ellipsoid ellipsoid;
  /// The axis order of input and output. Stored values always have the longitude as X.
  bool latitude_first = false;
  std::optional<DatumShift> to_wgs84;    // Unset if the datum's relation to WGS 84 is unknown.
  std::optional<Projection> projection;  // Set for projected systems only.
  double metres = 1;                     // The length of a projected system's unit, in metres.

  bool is_geographic() const { return geographic; }
};

using ReferenceSystemPtr = std::shared_ptr<const ReferenceSystem>;

/// Returns the built-in system with this SRID, or null if there is none. SRID 0 is the unitless
/// Cartesian plane.
const ReferenceSystem* FindBuiltinSystem(uint32_t srid);
/// Returns all built-in systems, sorted by SRID.
std::span<const ReferenceSystem> BuiltinSystems();

/// Returns the length of the named unit in metres, or 0 if it is unknown. Ignores letter case.
double MetresOf(std::string_view unit);
/// A named unit of length.
struct LengthUnit {
  const char* name;
  double metres;
};
/// Returns all supported units of length.
std::span<const LengthUnit> LengthUnits();

}  // namespace sixfold::geometry
