// Parses definitions of spatial reference systems in the OGC well-known text that MySQL accepts:
//
//   GEOGCS["name",
//          DATUM["name", SPHEROID["name", metres, inverse flattening, AUTHORITY[...]],
//                TOWGS84[7 numbers], AUTHORITY[...]],
//          PRIMEM["name", degrees, AUTHORITY[...]],
//          UNIT["name", radians, AUTHORITY[...]],
//          AXIS["name", NORTH], AXIS["name", EAST], AUTHORITY["EPSG", "4326"]]
//
//   PROJCS["name", GEOGCS[...],
//          PROJECTION["name", AUTHORITY[...]],
//          PARAMETER["name", number, AUTHORITY[...]], ...,
//          UNIT["name", metres, AUTHORITY[...]],
//          AXIS[...], AXIS[...], AUTHORITY[...]]
//
// AUTHORITY and TOWGS84 are always optional. A PROJCS has either both axes or neither. Projections
// and their parameters are identified by their AUTHORITY codes, not by their names.
#pragma once

#include "core/engine/types/geometry/reference_systems.h"

namespace sixfold::geometry {

/// Parses `system->definition` and sets the fields of `system` that derive from it.
///
/// Throws ER_SRS_PARSE_ERROR (3517) for a syntax error, and MySQL's other ER_SRS errors for invalid
/// values. Throws ER_NOT_SUPPORTED_YET (1235) unless the geographic coordinates are in degrees
/// north and east, with Greenwich as the prime meridian.
void ParseSystemDefinition(ReferenceSystem* system);

}  // namespace sixfold::geometry
