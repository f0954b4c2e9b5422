// Each line and ring of one operand is cut wherever it meets the other operand. All points between
// two cuts have the same location, so only the midpoint is tested. The relation between areas
// follows from their boundaries: part of an area is outside the other area if the other's boundary
// runs through it, or if its own boundary runs outside the other.
#include "core/engine/types/geometry/relate.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace sixfold::geometry {
namespace {

constexpr double kTolerance = 8 * std::numeric_limits<double>::epsilon();

double Magnitude(Point a, Point b, Point c) {
  return std::max(
      {std::abs(a.x), std::abs(a.y), std::abs(b.x), std::abs(b.y), std::abs(c.x), std::abs(c.y)});
}

/// Returns a positive value if `point` is to the left of the line from `a` to `b`, a negative value
/// if it is to the right, and 0 if it is on the line.
double SideOf(Point a, Point b, Point point) {
  const double dx = b.x - a.x, dy = b.y - a.y;
  const double cross = dx * (point.y - a.y) - dy * (point.x - a.x);
  const double noise = kTolerance * Magnitude(a, b, point) * (std::abs(dx) + std::abs(dy));
  return std::abs(cross) <= noise ? 0 : cross;
}

/// Returns the position of a collinear point along the segment: 0 at `a` and 1 at `b`.
double PositionOf(Point a, Point b, Point point) {
  const double dx = b.x - a.x, dy = b.y - a.y;
  return std::abs(dx) > std::abs(dy) ? (point.x - a.x) / dx : (point.y - a.y) / dy;
}

Location LocateInRing(Point point, const Line& ring) {
  bool inside = false;
  for (size_t i = 0; i + 1 < ring.size(); ++i) {
    const Point a = ring[i], b = ring[i + 1];
    if (IsOnSegment(point, a, b)) return kBoundary;
    if ((a.y > point.y) == (b.y > point.y)) continue;
    const double cross = (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x);
    if ((cross > 0) == (b.y > a.y)) inside = !inside;
  }
  return inside ? kInterior : kExterior;
}

Location LocateInPolygon(Point point, const Polygon& polygon) {
  for (const Line& ring : polygon) {
    const Location in_ring = LocateInRing(point, ring);
    if (in_ring == kBoundary) return kBoundary;
    const bool is_outer = &ring == &polygon.front();
    if ((in_ring == kInterior) != is_outer) return kExterior;
  }
  return kInterior;
}

struct Edge {
  Point a, b;
  bool is_ring;

  bool IsDisjoint(const Edge& other) const {
    return std::max(a.x, b.x) < std::min(other.a.x, other.b.x) ||
           std::max(other.a.x, other.b.x) < std::min(a.x, b.x) ||
           std::max(a.y, b.y) < std::min(other.a.y, other.b.y) ||
           std::max(other.a.y, other.b.y) < std::min(a.y, b.y);
  }
};

void AddEdges(const Line& line, bool is_ring, std::vector<Edge>* out) {
  for (size_t i = 0; i + 1 < line.size(); ++i) {
    if (!(line[i] == line[i + 1])) out->push_back({line[i], line[i + 1], is_ring});
  }
}

std::vector<Edge> EdgesOf(const Shapes& shapes) {
  std::vector<Edge> edges;
  for (const Line& line : shapes.lines) AddEdges(line, false, &edges);
  for (const Polygon& polygon : shapes.polygons) {
    for (const Line& ring : polygon) AddEdges(ring, true, &edges);
  }
  return edges;
}

/// Appends the positions along `edge` at which `other` meets it.
void AddCuts(const Edge& edge, const Edge& other, std::vector<double>* cuts) {
  if (edge.IsDisjoint(other)) return;
  const double c = SideOf(edge.a, edge.b, other.a);
  const double d = SideOf(edge.a, edge.b, other.b);
  if (c == 0) cuts->push_back(PositionOf(edge.a, edge.b, other.a));
  if (d == 0) cuts->push_back(PositionOf(edge.a, edge.b, other.b));
  if (c == 0 || d == 0 || (c > 0) == (d > 0)) return;
  const double a = SideOf(other.a, other.b, edge.a);
  const double b = SideOf(other.a, other.b, edge.b);
  if (a == 0) cuts->push_back(0);
  if (b == 0) cuts->push_back(1);
  if (a != 0 && b != 0 && (a > 0) != (b > 0)) cuts->push_back(a / (a - b));
}

/// Computes the matrix for two sets of shapes whose bounding boxes intersect.
class Relation {
 public:
  Relation(const Locator& a, const Locator& b) : a_(a), b_(b) {}

  Matrix Run() {
    const std::vector<Edge> a_edges = EdgesOf(a_.shapes());
    const std::vector<Edge> b_edges = EdgesOf(b_.shapes());
    CompareAreaWithNonArea();
    Visit(a_, a_edges, b_, b_edges, false);
    Visit(b_, b_edges, a_, a_edges, true);
    return matrix_;
  }

 private:
  void Raise(Location own, Location other, int dimension, bool is_swapped) {
    if (is_swapped) std::swap(own, other);
    matrix_.Raise(own, other, dimension);
  }

  void CompareAreaWithNonArea() {
    const bool a_has_area = !a_.shapes().polygons.empty();
    const bool b_has_area = !b_.shapes().polygons.empty();
    if (a_has_area && !b_has_area) matrix_.Raise(kInterior, kExterior, 2);
    if (b_has_area && !a_has_area) matrix_.Raise(kExterior, kInterior, 2);
  }

  void Visit(const Locator& own, const std::vector<Edge>& own_edges, const Locator& other,
             const std::vector<Edge>& other_edges, bool is_swapped) {
    for (const Point& point : own.shapes().points)
      Raise(own.Locate(point), other.Locate(point), 0, is_swapped);
    const bool is_mixed = own.shapes().dimension() == 2 && !own.shapes().lines.empty();
    std::vector<double> cuts;
    for (const Edge& edge : own_edges) {
      cuts.assign({0, 1});
      for (const Edge& crossing : other_edges) AddCuts(edge, crossing, &cuts);
      for (const Point& point : other.shapes().points) {
        if (IsOnSegment(point, edge.a, edge.b)) cuts.push_back(PositionOf(edge.a, edge.b, point));
      }
      if (is_mixed) {
        for (const Edge& crossing : own_edges) AddCuts(edge, crossing, &cuts);
      }
      std::sort(cuts.begin(), cuts.end());
      VisitPieces(edge, cuts, own, other, other_edges, is_swapped);
    }
  }

  static Point At(const Edge& edge, double position) {
    if (position <= 0) return edge.a;
    if (position >= 1) return edge.b;
    return {edge.a.x + (edge.b.x - edge.a.x) * position,
            edge.a.y + (edge.b.y - edge.a.y) * position};
  }

  /// Locates a point of `edge` relative to the shapes that the edge belongs to. Only in a
  /// collection can another part cover the edge, so only collections need a full search.
  static Location LocateOwn(const Locator& own, const Edge& edge, Point point) {
    if (own.shapes().from_collection) return own.Locate(point);
    return edge.is_ring || own.IsLineEnd(point) ? kBoundary : kInterior;
  }

  void VisitPieces(const Edge& edge, const std::vector<double>& cuts, const Locator& own,
                   const Locator& other, const std::vector<Edge>& other_edges, bool is_swapped) {
    constexpr double kShortest = 1e-14;
    double from = -1;
    for (const double cut : cuts) {
      if (cut < 0 || cut > 1) continue;
      if (from >= 0 && cut - from > kShortest) {
        const Point middle = At(edge, from + (cut - from) / 2);
        const Location other_location = other.Locate(middle);
        Raise(LocateOwn(own, edge, middle), other_location, 1, is_swapped);
        if (edge.is_ring && !other.shapes().polygons.empty())
          CompareAreas(edge, middle, other_location, other, other_edges, is_swapped);
      }
      if (from < 0 || cut - from > kShortest) {
        const Point end = At(edge, cut);
        Raise(LocateOwn(own, edge, end), other.Locate(end), 0, is_swapped);
        from = cut;
      }
    }
  }

  /// Updates the matrix for the areas on both sides of the ring segment that contains `middle`.
  void CompareAreas(const Edge& edge, Point middle, Location other_location, const Locator& other,
                    const std::vector<Edge>& other_edges, bool is_swapped) {
    if (other_location == kInterior && other.IsInArea(middle)) {
      Raise(kInterior, kInterior, 2, is_swapped);
      Raise(kExterior, kInterior, 2, is_swapped);
      return;
    }
    bool is_shared = false;
    for (const Edge& along : other_edges) {
      if (!along.is_ring || !IsOnSegment(middle, along.a, along.b)) continue;
      is_shared = true;
      const double forward = (edge.b.x - edge.a.x) * (along.b.x - along.a.x) +
                             (edge.b.y - edge.a.y) * (along.b.y - along.a.y);
      if (forward > 0) {
        Raise(kInterior, kInterior, 2, is_swapped);
      } else {
        Raise(kInterior, kExterior, 2, is_swapped);
        Raise(kExterior, kInterior, 2, is_swapped);
      }
    }
    if (!is_shared) Raise(kInterior, kExterior, 2, is_swapped);
  }

  const Locator& a_;
  const Locator& b_;
  Matrix matrix_;
};

/// Returns the matrix for two sets of shapes whose bounding boxes are disjoint.
Matrix RelateDisjoint(const Shapes& a, const Shapes& b, const Locator& in_a, const Locator& in_b) {
  Matrix matrix;
  const auto raise = [&](const Shapes& shapes, const Locator& locator, bool is_swapped) {
    const auto outside = [&](Location own, int dimension) {
      is_swapped ? matrix.Raise(kExterior, own, dimension)
                 : matrix.Raise(own, kExterior, dimension);
    };
    outside(kInterior, shapes.dimension());
    if (!shapes.polygons.empty()) outside(kBoundary, 1);
    for (const Line& line : shapes.lines) {
      if (locator.Locate(line.front()) == kBoundary || locator.Locate(line.back()) == kBoundary)
        outside(kBoundary, 0);
    }
  };
  raise(a, in_a, false);
  raise(b, in_b, true);
  return matrix;
}

}  // namespace

bool IsOnSegment(Point point, Point from, Point to) {
  const double slack = kTolerance * Magnitude(from, to, point);
  return point.x >= std::min(from.x, to.x) - slack && point.x <= std::max(from.x, to.x) + slack &&
         point.y >= std::min(from.y, to.y) - slack && point.y <= std::max(from.y, to.y) + slack &&
         SideOf(from, to, point) == 0;
}

Locator::Locator(const Shapes& shapes) : shapes_(shapes) {
  for (const Polygon& polygon : shapes.polygons) {
    Box box;
    for (const Point& point : polygon.front()) {
      box.Add(point);
      box_.Add(point);
    }
    polygon_boxes_.push_back(box);
  }
  std::vector<Point> ends;
  for (const Line& line : shapes.lines) {
    for (const Point& point : line) box_.Add(point);
    if (line.front() == line.back()) continue;
    ends.push_back(line.front());
    ends.push_back(line.back());
  }
  for (const Point& point : shapes.points) box_.Add(point);
  for (const Point& end : ends) {
    if (std::count(ends.begin(), ends.end(), end) % 2 != 0) line_ends_.push_back(end);
  }
}

bool Locator::IsLineEnd(Point point) const {
  return std::any_of(line_ends_.begin(), line_ends_.end(),
                     [&](const Point& end) { return IsOnSegment(point, end, end); });
}

bool Locator::IsInArea(Point point) const {
  for (size_t i = 0; i < shapes_.polygons.size(); ++i) {
    const Box& box = polygon_boxes_[i];
    if (point.x >= box.min_x && point.x <= box.max_x && point.y >= box.min_y &&
        point.y <= box.max_y && LocateInPolygon(point, shapes_.polygons[i]) == kInterior)
      return true;
  }
  return false;
}

Location Locator::Locate(Point point) const {
  Location result = kExterior;
  Box around;
  around.Add(point);
  for (size_t i = 0; i < shapes_.polygons.size(); ++i) {
    const double slack = kTolerance * Magnitude(point, point, point);
    Box box = polygon_boxes_[i];
    box.min_x -= slack, box.min_y -= slack, box.max_x += slack, box.max_y += slack;
    if (!box.Intersects(around)) continue;
    const Location here = LocateInPolygon(point, shapes_.polygons[i]);
    if (here == kInterior) return kInterior;
    if (here == kBoundary) result = kBoundary;
  }
  for (const Line& line : shapes_.lines) {
    for (size_t i = 0; i + 1 < line.size(); ++i) {
      if (!IsOnSegment(point, line[i], line[i + 1])) continue;
      if (!IsLineEnd(point)) return kInterior;
      result = kBoundary;
    }
  }
  for (const Point& own : shapes_.points) {
    if (own == point) return kInterior;
  }
  return result;
}

Matrix Relate(const Shapes& a, const Shapes& b) {
  const Locator in_a(a), in_b(b);
  if (!in_a.box().Intersects(in_b.box())) return RelateDisjoint(a, b, in_a, in_b);
  return Relation(in_a, in_b).Run();
}

bool Intersect(const Shapes& a, const Shapes& b) {
  const Locator in_a(a), in_b(b);
  if (!in_a.box().Intersects(in_b.box())) return false;
  const auto any_inside = [](const Shapes& shapes, const Locator& locator) {
    for (const Point& point : shapes.points) {
      if (locator.Locate(point) != kExterior) return true;
    }
    for (const Line& line : shapes.lines) {
      if (locator.Locate(line.front()) != kExterior) return true;
    }
    for (const Polygon& polygon : shapes.polygons) {
      if (locator.Locate(polygon.front().front()) != kExterior) return true;
    }
    return false;
  };
  if (any_inside(a, in_b) || any_inside(b, in_a)) return true;
  const std::vector<Edge> b_edges = EdgesOf(b);
  std::vector<double> cuts;
  for (const Edge& edge : EdgesOf(a)) {
    for (const Edge& other : b_edges) {
      AddCuts(edge, other, &cuts);
      for (const double cut : cuts) {
        if (cut >= 0 && cut <= 1) return true;
      }
      cuts.clear();
    }
  }
  return false;
}

}  // namespace sixfold::geometry
