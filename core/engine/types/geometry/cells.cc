#include "core/engine/types/geometry/cells.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "core/base/bytes.h"
#include "core/engine/types/geometry/geodesic.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::geometry {
namespace {

constexpr int kCoordinateBits = 32;
constexpr int kLevelStep = 3;

/// Maps a coordinate to the 32-bit grid. The mapping is monotonically non-decreasing.
uint32_t GridOf(double coordinate) {
  // The bit pattern of 1 + |x| increases with |x|. Use 10 bits of its exponent and the top 21 bits
  // of its mantissa.
  const double shifted = 1 + std::abs(coordinate);
  constexpr uint64_t kBitsOfOne = std::bit_cast<uint64_t>(1.0);
  const auto size = static_cast<uint32_t>(
      std::min<uint64_t>((std::bit_cast<uint64_t>(shifted) - kBitsOfOne) >> 31, 0x7fffffff));
  return coordinate < 0 ? 0x7fffffff - size : 0x80000000u + size;
}

/// Returns the coordinate at which a position of the grid begins, limited so that areas stay
/// finite.
double CoordinateOf(uint64_t grid) {
  constexpr uint64_t kZero = 0x80000000, kMaxSize = uint64_t{400} << 21;
  const uint64_t size = std::min(grid < kZero ? kZero - grid : grid - kZero, kMaxSize);
  const double distance = std::bit_cast<double>(std::bit_cast<uint64_t>(1.0) + (size << 31)) - 1;
  return grid < kZero ? -distance : distance;
}

struct Square {
  uint32_t x, y;
};

/// Interleaves the bits of x and y. In each pair, the bit of y is the more significant one.
uint64_t Interleave(Square square) {
  const auto spread = [](uint64_t v) {
    v = (v | v << 16) & 0x0000ffff0000ffffULL;
    v = (v | v << 8) & 0x00ff00ff00ff00ffULL;
    v = (v | v << 4) & 0x0f0f0f0f0f0f0f0fULL;
    v = (v | v << 2) & 0x3333333333333333ULL;
    return (v | v << 1) & 0x5555555555555555ULL;
  };
  return spread(square.y) << 1 | spread(square.x);
}

int NextLevel(int level) { return std::min(level + kLevelStep, kCoordinateBits); }

uint32_t SquareAt(uint32_t grid, int level) { return level >= kCoordinateBits ? 0 : grid >> level; }

/// A rectangle of squares at one level.
struct Window {
  uint32_t min_x, min_y, max_x, max_y;  // Inclusive bounds, in squares.

  bool IsDisjoint(uint64_t x, uint64_t y, uint64_t size) const {
    return x > max_x || y > max_y || x + size - 1 < min_x || y + size - 1 < min_y;
  }
  bool Contains(uint64_t x, uint64_t y, uint64_t size) const {
    return x >= min_x && y >= min_y && x + size - 1 <= max_x && y + size - 1 <= max_y;
  }
};

/// Covers a window with a small number of cell ranges. It repeatedly divides the block with the
/// largest area outside the window into quarters, until the limit on blocks is reached. Covering
/// squares outside the window is harmless: it only costs extra exact tests.
class Cover {
 public:
  Cover(const Window& window, int level) : window_(window), level_(level) {}

  void AppendRuns(std::vector<CellRange>* out) {
    const int level = level_;
    // All points are on the lowest level.
    const size_t max_blocks = level == 0 ? 32 : 12;
    const int bits = std::max(kCoordinateBits - level, 0);
    std::vector<Block> blocks{NewBlock(0, 0, bits)};
    while (blocks.size() < max_blocks) {
      const auto largest = std::ranges::max_element(blocks, {}, &Block::waste);
      if (largest->waste < 0) break;
      const Block block = *largest;
      blocks.erase(largest);
      Quarter(block, &blocks);
    }
    std::vector<CellRange> runs;
    for (const Block& block : blocks) {
      const uint64_t first =
          Interleave({static_cast<uint32_t>(block.x), static_cast<uint32_t>(block.y)});
      const uint64_t count_less_one =
          block.bits >= kCoordinateBits ? UINT64_MAX : (uint64_t{1} << 2 * block.bits) - 1;
      runs.push_back({{static_cast<uint8_t>(level), first},
                      {static_cast<uint8_t>(level), first + count_less_one}});
    }
    std::sort(runs.begin(), runs.end(),
              [](const CellRange& a, const CellRange& b) { return a.first < b.first; });
    for (const CellRange& run : runs) {
      const bool joins = !out->empty() && out->back().last.level == level &&
                         out->back().last.square + 1 == run.first.square;
      if (joins) {
        out->back().last = run.last;
      } else {
        out->push_back(run);
      }
    }
  }

 private:
  struct Block {
    uint64_t x, y;
    int bits;      // The block is 2^bits squares wide.
    double waste;  // Its area outside the window in real coordinates, or -1 if it lies inside.
  };

  Block NewBlock(uint64_t x, uint64_t y, int bits) const {
    const uint64_t size = uint64_t{1} << bits;
    if (window_.Contains(x, y, size)) return {x, y, bits, -1};
    const auto length = [&](uint64_t begin, uint64_t min, uint64_t max) {
      return CoordinateOf(std::min(begin + size, max + 1) << level_) -
             CoordinateOf(std::max(begin, min) << level_);
    };
    const double area = length(x, 0, UINT32_MAX) * length(y, 0, UINT32_MAX);
    return {
        x, y, bits,
        area - length(x, window_.min_x, window_.max_x) * length(y, window_.min_y, window_.max_y)};
  }
  void Quarter(const Block& block, std::vector<Block>* out) const {
    const int bits = block.bits - 1;
    const uint64_t size = uint64_t{1} << bits;
    for (const uint64_t dy : {uint64_t{0}, size}) {
      for (const uint64_t dx : {uint64_t{0}, size}) {
        if (!window_.IsDisjoint(block.x + dx, block.y + dy, size))
          out->push_back(NewBlock(block.x + dx, block.y + dy, bits));
      }
    }
  }

  Window window_;
  int level_;
};

/// Returns true if the coordinates may be geographic. User-defined reference systems are not
/// available where index keys are built, so for those any box within the range of longitudes and
/// latitudes counts as geographic. This is safe because the geographic bounding box contains the
/// planar one.
bool MayBeGeographic(const Box& flat, uint32_t srid) {
  if (srid == 0) return false;
  if (const ReferenceSystem* system = FindBuiltinSystem(srid)) return system->is_geographic();
  return !flat.empty && flat.min_x >= -180 && flat.max_x <= 180 && flat.min_y >= -90 &&
         flat.max_y <= 90;
}

}  // namespace

void AppendCell(const Cell& cell, std::string* out) {
  out->push_back(static_cast<char>(cell.level));
  PutBigEndian64(out, cell.square);
}

Cell CellOf(const Box& box) {
  if (box.empty) return {};
  const Square low{GridOf(box.min_x), GridOf(box.min_y)};
  const uint64_t size = std::max(GridOf(box.max_x) - low.x, GridOf(box.max_y) - low.y);
  int level = 0;
  while (size >> level != 0) level = NextLevel(level);
  return {static_cast<uint8_t>(level),
          Interleave({SquareAt(low.x, level), SquareAt(low.y, level)})};
}

std::vector<CellRange> CellsIntersecting(const Box& box) {
  std::vector<CellRange> ranges;
  if (box.empty) return ranges;
  for (int level = 0;; level = NextLevel(level)) {
    // A geometry that starts one square before the box may still extend into it, unless it is a
    // point.
    const auto before = [level](double coordinate) {
      const uint32_t square = SquareAt(GridOf(coordinate), level);
      return square == 0 || level == 0 ? square : square - 1;
    };
    const Window window{before(box.min_x), before(box.min_y), SquareAt(GridOf(box.max_x), level),
                        SquareAt(GridOf(box.max_y), level)};
    Cover(window, level).AppendRuns(&ranges);
    if (level == kCoordinateBits) return ranges;
  }
}

Box IndexBoxOf(const Geometry& geometry, uint32_t srid) {
  const Box flat = BoxOf(geometry);
  if (!MayBeGeographic(flat, srid)) return flat;
  Box box = GeographicBoxOf(geometry);
  if (box.empty || (box.min_x == box.max_x && box.min_y == box.max_y)) return box;
  // Add a margin, because an edge on the ellipsoid deviates slightly from the edge on the sphere.
  const double slack = 1e-9 + (box.max_x - box.min_x + box.max_y - box.min_y) * 0.005;
  return {false, box.min_x - slack, box.min_y - slack, box.max_x + slack, box.max_y + slack};
}

Cell CellOfValue(std::string_view value) {
  uint32_t srid;
  Geometry geometry;
  if (!ParseValue(value, &srid, &geometry)) return {};
  return CellOf(IndexBoxOf(geometry, srid));
}

}  // namespace sixfold::geometry
