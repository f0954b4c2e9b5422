// Reads and writes well-known binary (WKB) and MySQL's internal geometry format. Columns store the
// internal format, and clients receive it. It consists of a 4-byte little-endian SRID followed by
// little-endian WKB.
//
// A WKB geometry starts with its byte order (u8, 1 for little-endian) and its kind (u32). The rest
// depends on the kind:
//
//   Point       X and Y as IEEE 754 doubles
//   LineString  count u32, points without headers
//   Polygon     count u32, rings as LineStrings without headers
//   others      count u32, geometries
//
// A geometry is well-formed if all of the following hold:
// 1. Lines have at least 2 points.
// 2. Polygons have at least one ring. Rings have at least 4 points and end where they start.
// 3. Collections other than GeometryCollection are not empty, and their members are of the matching
//    kind.
// 4. All coordinates are finite.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/types/geometry/geometry.h"

namespace sixfold::geometry {

/// Parses WKB in either byte order. Returns false if the geometry is not well-formed or is followed
/// by extra bytes.
bool ParseWkb(std::string_view bytes, Geometry* out);
/// Appends `geometry` to `out` as little-endian WKB.
void AppendWkb(const Geometry& geometry, std::string* out);

/// Parses a value in the internal format. Returns false if it is not well-formed.
bool ParseValue(std::string_view bytes, uint32_t* srid, Geometry* out);
/// Returns `geometry` and `srid` encoded in the internal format.
std::string EncodeValue(const Geometry& geometry, uint32_t srid);
/// Returns the SRID of a value in the internal format without parsing the geometry, or 0 if the
/// value is too short.
uint32_t SridOfValue(std::string_view bytes);

/// Returns true if `geometry` satisfies the rules at the top of this file. Use it for geometries
/// that were not parsed from WKB or WKT.
bool IsWellFormed(const Geometry& geometry);

}  // namespace sixfold::geometry
