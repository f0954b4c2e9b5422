// Reads and writes well-known text (WKT), such as "POINT(1 2)", "MULTIPOINT((1 1),(2 2))" and
// "GEOMETRYCOLLECTION EMPTY".
#pragma once

#include <string>
#include <string_view>

#include "core/engine/types/geometry/geometry.h"

namespace sixfold::geometry {

/// Parses WKT. Keywords are case-insensitive, whitespace is allowed between tokens, and the form
/// MULTIPOINT(1 1,2 2) is accepted. Returns false unless `text` is a well-formed geometry (see
/// wkb.h).
bool ParseWkt(std::string_view text, Geometry* out);
/// Returns `geometry` as WKT.
std::string PrintWkt(const Geometry& geometry);

}  // namespace sixfold::geometry
