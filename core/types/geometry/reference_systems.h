// Spatial reference systems: the common ones of the EPSG registry, fixed in a table, and what
// CREATE SPATIAL REFERENCE SYSTEM adds (core/txn/catalog/catalog_view.h finds both).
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

struct Ellipsoid {
  double semi_major = 0;          // metres
  double inverse_flattening = 0;  // 0: a sphere

  double flattening() const { return inverse_flattening == 0 ? 0 : 1 / inverse_flattening; }
  double semi_minor() const { return semi_major * (1 - flattening()); }
};

/// From a datum to WGS 84: metres along X, Y and Z, seconds of arc around them, millionths of
/// scale.
using DatumShift = std::array<double, 7>;

/// How a projected system comes from the geographic one below it, in the EPSG registry's numbers.
struct Projection {
  uint32_t method = 0;  // 0: not said
  std::vector<std::pair<uint32_t, double>> parameters;

  double Get(uint32_t parameter) const;  // 0 where there is none
};

struct ReferenceSystem {
  uint32_t srid = 0;
  std::string name;
  std::string organization;  // "": none
  uint32_t organization_srid = 0;
  std::string definition;  // OGC's well-known text
  std::string description;

  // What the definition says.
  bool geographic = false;
  Ellipsoid ellipsoid;
  bool latitude_first = false;           // in texts; in values the longitude is X
  std::optional<DatumShift> to_wgs84;    // none: nothing is known of the datum
  std::optional<Projection> projection;  // of projected systems
  double metres = 1;                     // of a projected system's unit

  bool is_geographic() const { return geographic; }
};

using ReferenceSystemPtr = std::shared_ptr<const ReferenceSystem>;

/// Null: no system of the table. SRID 0 is the plane without a unit.
const ReferenceSystem* FindBuiltinSystem(uint32_t srid);
/// By SRID.
std::span<const ReferenceSystem> BuiltinSystems();

/// Metres of a unit by its name in any case; 0: unknown.
double MetresOf(std::string_view unit);
struct LengthUnit {
  const char* name;
  double metres;
};
std::span<const LengthUnit> LengthUnits();

}  // namespace sixfold::geometry
