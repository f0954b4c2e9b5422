// Converts geometries to GeoJSON (RFC 7946). Positions are always longitude followed by latitude,
// regardless of the axis order of the reference system.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/engine/types/geometry/geometry.h"
#include "core/engine/types/json/json.h"

namespace sixfold::geometry {

/// The GeoJSON type names, indexed by GeometryKind.
inline constexpr std::string_view kGeoJsonNames[] = {
    "",           "Point",           "LineString",   "Polygon",
    "MultiPoint", "MultiLineString", "MultiPolygon", "GeometryCollection"};

/// Returns `geometry` as a GeoJSON object, with coordinates rounded to `decimals` decimal places.
/// If `with_box` is true, each non-empty geometry object has a "bbox" member.
types::Json ToGeoJson(const Geometry& geometry, int64_t decimals = INT32_MAX,
                      bool with_box = false);

}  // namespace sixfold::geometry
