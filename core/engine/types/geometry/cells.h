// Grid cells, by which a SPATIAL index is ordered. Each geometry belongs to one cell, which depends
// only on its bounding box. A search reads the cells whose geometries may intersect the search box,
// and then tests those geometries exactly.
//
// Coordinates are first mapped monotonically to 32-bit integers. The mapping is uniform between -1
// and 1 and increasingly coarse outside that range, so that it covers every finite double. At each
// level, the integer plane is divided into squares with sides of 2^level. The levels are the
// multiples of 3, and 32. A box belongs to the lowest level whose squares are at least as large as
// the box, and to the square of that level that contains its lower left corner. A box therefore
// extends at most into the next square along each axis.
//
// A cell is encoded as follows:
//
//   level   u8
//   square  u64, big-endian: the interleaved bits of the square's Y and X, Y first (Z-order)
//
// This order places most neighbouring squares of a level close together in the index.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/geometry/geometry.h"

namespace sixfold::geometry {

/// One square of the grid at one level.
struct Cell {
  uint8_t level = 0;
  uint64_t square = 0;

  friend auto operator<=>(const Cell&, const Cell&) = default;
};

/// A range of consecutive cells.
struct CellRange {
  Cell first, last;  // Both bounds are inclusive.
};

/// Appends the 9-byte key encoding of `cell` to `out`.
void AppendCell(const Cell& cell, std::string* out);

/// Returns the cell that `box` belongs to. An empty box belongs to the lowest cell; a search that
/// finds it there rejects it in the exact test.
Cell CellOf(const Box& box);
/// Returns sorted, disjoint ranges of cells that contain every geometry whose bounding box
/// intersects `box`. The ranges may contain other geometries too. Returns no ranges for an empty
/// box.
std::vector<CellRange> CellsIntersecting(const Box& box);

/// Returns the bounding box that determines the cell of `geometry`. For geographic coordinates, the
/// box includes the curvature of the edges and a margin for rounding errors.
Box IndexBoxOf(const Geometry& geometry, uint32_t srid);
/// Returns the cell of a value in MySQL's internal geometry format, or the lowest cell if the value
/// is malformed.
Cell CellOfValue(std::string_view value);

}  // namespace sixfold::geometry
