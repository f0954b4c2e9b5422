// Geometries as GeoJSON (RFC 7946). Positions are longitude, latitude whatever the reference
// system's own order.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/types/geometry/geometry.h"
#include "core/types/json/json.h"

namespace sixfold::geometry {

/// By GeometryKind.
inline constexpr std::string_view kGeoJsonNames[] = {
    "",           "Point",           "LineString",   "Polygon",
    "MultiPoint", "MultiLineString", "MultiPolygon", "GeometryCollection"};

/// Coordinates are rounded to `decimals` digits; `with_box`: each geometry has its "bbox".
types::Json ToGeoJson(const Geometry& geometry, int64_t decimals = INT32_MAX,
                      bool with_box = false);

}  // namespace sixfold::geometry
