// The supported map projection methods and their parameters. Definitions of reference systems
// identify both by their EPSG codes.
#pragma once

#include <cstdint>
#include <span>

namespace sixfold::geometry {

/// The EPSG code of the Pseudo-Mercator (Web Mercator) projection method.
inline constexpr uint32_t kPseudoMercator = 1024;

/// A parameter of a projection method.
struct ProjectionParameter {
  /// The EPSG code.
  uint32_t code;
  const char* name;  // The name in MySQL's error message for a missing parameter.
  const char* key;   // The name in PROJ notation, which Boost.Geometry parses.
  bool is_length;    // True if the value is a length in the reference system's unit.
};

/// A projection method and the parameters that it requires.
struct ProjectionMethod {
  /// The EPSG code.
  uint32_t code;
  const char* proj;  // The PROJ name, or "" if ST_Transform does not support the method.
  std::span<const ProjectionParameter> required_parameters;

  std::span<const ProjectionParameter> parameters() const { return required_parameters; }
  /// Returns true if the method has a parameter with this EPSG code.
  bool HasParameter(uint32_t parameter) const;
};

/// Returns the projection method with this EPSG code, or null if it is unknown.
const ProjectionMethod* FindProjectionMethod(uint32_t code);

}  // namespace sixfold::geometry
