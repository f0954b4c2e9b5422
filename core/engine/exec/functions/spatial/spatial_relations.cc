// Implements the spatial relation functions. ST_Contains and similar functions use the DE-9IM
// intersection matrix of the two geometries. MBRContains and similar functions apply the same tests
// to their minimum bounding rectangles.
#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/geodesic.h"
#include "core/engine/types/geometry/overlay.h"
#include "core/engine/types/geometry/relate.h"
#include "core/engine/types/geometry/set_operations.h"

namespace sixfold::exec::spatial {
namespace {

using geometry::Box;
using geometry::kBoundary;
using geometry::kExterior;
using geometry::kInterior;
using geometry::Matrix;
using types::Value;

enum class Relation {
  kContains,
  kCoveredBy,
  kCovers,
  kCrosses,
  kDisjoint,
  kEquals,
  kIntersects,
  kOverlaps,
  kTouches,
  kWithin
};

void BindRelation(FunctionCall& call, BindContext&) {
  BindBool(call);
  types::DataType type = call.type();
  type.nullable = true;
  call.set_type(type);
}

bool HaveCommonPoint(const Matrix& m) {
  return m.any(kInterior, kInterior) || m.any(kInterior, kBoundary) ||
         m.any(kBoundary, kInterior) || m.any(kBoundary, kBoundary);
}
bool AIsInside(const Matrix& m) {
  return !m.any(kInterior, kExterior) && !m.any(kBoundary, kExterior);
}
bool BIsInside(const Matrix& m) {
  return !m.any(kExterior, kInterior) && !m.any(kExterior, kBoundary);
}

bool Cross(const Matrix& m, int a, int b) {
  if (a == b) return m.at(kInterior, kInterior) == 0;
  return m.any(kInterior, kInterior) &&
         (a < b ? m.any(kInterior, kExterior) : m.any(kExterior, kInterior));
}

bool Overlap(const Matrix& m, int dimension) {
  return m.at(kInterior, kInterior) == dimension && m.any(kInterior, kExterior) &&
         m.any(kExterior, kInterior);
}

/// Returns true if `relation` holds for two geometries with the intersection matrix `m` and the
/// dimensions `a` and `b`.
bool Holds(Relation relation, const Matrix& m, int a, int b) {
  switch (relation) {
    case Relation::kContains:
      return m.any(kInterior, kInterior) && BIsInside(m);
    case Relation::kWithin:
      return m.any(kInterior, kInterior) && AIsInside(m);
    case Relation::kCovers:
      return HaveCommonPoint(m) && BIsInside(m);
    case Relation::kCoveredBy:
      return HaveCommonPoint(m) && AIsInside(m);
    case Relation::kEquals:
      return m.any(kInterior, kInterior) && AIsInside(m) && BIsInside(m);
    case Relation::kTouches:
      return !m.any(kInterior, kInterior) && HaveCommonPoint(m);
    case Relation::kCrosses:
      return Cross(m, a, b);
    case Relation::kOverlaps:
      return a == b && Overlap(m, a);
    case Relation::kIntersects:
      return HaveCommonPoint(m);
    case Relation::kDisjoint:
      break;
  }
  return !HaveCommonPoint(m);
}

/// Returns true if `relation` is defined for geometries of the dimensions `a` and `b`.
bool IsApplicable(Relation relation, int a, int b) {
  switch (relation) {
    case Relation::kTouches:
      return a > 0 || b > 0;
    case Relation::kCrosses:
      return a < 2 && b > 0;
    case Relation::kOverlaps:
      return a == b;
    default:
      return true;
  }
}

bool Compare(const FunctionCall& call, Relation relation, Shapes a, Shapes b) {
  if (relation == Relation::kIntersects) return geometry::Intersect(a, b);
  if (relation == Relation::kDisjoint) return !geometry::Intersect(a, b);
  try {
    geometry::DissolvePolygons(&a);
    geometry::DissolvePolygons(&b);
  } catch (const geometry::InvalidOverlay&) {
    throw MakeError(ErrorCode::kBoostGeometryOverlayInvalidInputException, call.def().name);
  }
  return Holds(relation, geometry::Relate(a, b), a.dimension(), b.dimension());
}

template <Relation kRelation>
Value EvalRelation(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  Shapes a_shapes = geometry::ShapesOf(a.geometry), b_shapes = geometry::ShapesOf(b.geometry);
  if (a_shapes.empty() || b_shapes.empty()) {
    if (kRelation != Relation::kEquals) return Value::Null();
    return Value::Bool(a_shapes.empty() == b_shapes.empty());
  }
  if (!IsApplicable(kRelation, a_shapes.dimension(), b_shapes.dimension())) return Value::Null();
  if (a.is_geographic()) {
    if (auto plane = geometry::TangentPlane::Around(a.ellipsoid(), a_shapes, b_shapes)) {
      a_shapes = plane->Project(a_shapes);
      b_shapes = plane->Project(b_shapes);
    }
  }
  return Value::Bool(Compare(call, kRelation, std::move(a_shapes), std::move(b_shapes)));
}

/// Converts `box` to a polygon, or to a line or a point if the box is degenerate.
Shapes ShapesOf(const Box& box) {
  Shapes shapes;
  const Point low{box.min_x, box.min_y}, high{box.max_x, box.max_y};
  if (low == high) {
    shapes.points = {low};
  } else if (low.x == high.x || low.y == high.y) {
    shapes.lines = {{low, high}};
  } else {
    shapes.polygons = {{{low, {high.x, low.y}, high, {low.x, high.y}, low}}};
  }
  return shapes;
}

template <Relation kRelation>
Value EvalBoxRelation(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  const auto box_of = [](const SpatialValue& value) {
    return value.is_geographic() ? geometry::GeographicBoxOf(value.geometry)
                                 : geometry::BoxOf(value.geometry);
  };
  const Box a_box = box_of(a), b_box = box_of(b);
  if (a_box.empty || b_box.empty) {
    return kRelation == Relation::kEquals ? Value::Bool(a_box.empty == b_box.empty) : Value::Null();
  }
  const bool meet = a_box.Intersects(b_box);
  if (kRelation == Relation::kDisjoint) return Value::Bool(!meet);
  if (kRelation == Relation::kIntersects || !meet) return Value::Bool(meet);
  if (kRelation == Relation::kEquals) return Value::Bool(a_box == b_box);
  const Shapes a_shapes = ShapesOf(a_box), b_shapes = ShapesOf(b_box);
  const Matrix m = geometry::Relate(a_shapes, b_shapes);
  if (kRelation == Relation::kOverlaps) {  // The dimensions of the boxes may differ.
    return Value::Bool(m.any(kInterior, kInterior) && !AIsInside(m) && !BIsInside(m));
  }
  return Value::Bool(Holds(kRelation, m, a_shapes.dimension(), b_shapes.dimension()));
}

template <Relation kRelation>
constexpr FunctionDef ExactRelation(std::string_view name) {
  return {name, 2, 2, BindRelation, EvalRelation<kRelation>};
}
template <Relation kRelation>
constexpr FunctionDef MbrRelation(std::string_view name) {
  return {name, 2, 2, BindRelation, EvalBoxRelation<kRelation>};
}

constexpr FunctionDef kRelationTable[] = {
    MbrRelation<Relation::kContains>("mbrcontains"),
    MbrRelation<Relation::kCoveredBy>("mbrcoveredby"),
    MbrRelation<Relation::kCovers>("mbrcovers"),
    MbrRelation<Relation::kDisjoint>("mbrdisjoint"),
    MbrRelation<Relation::kEquals>("mbrequals"),
    MbrRelation<Relation::kIntersects>("mbrintersects"),
    MbrRelation<Relation::kOverlaps>("mbroverlaps"),
    MbrRelation<Relation::kTouches>("mbrtouches"),
    MbrRelation<Relation::kWithin>("mbrwithin"),
    ExactRelation<Relation::kContains>("st_contains"),
    ExactRelation<Relation::kCrosses>("st_crosses"),
    ExactRelation<Relation::kDisjoint>("st_disjoint"),
    ExactRelation<Relation::kEquals>("st_equals"),
    ExactRelation<Relation::kIntersects>("st_intersects"),
    ExactRelation<Relation::kOverlaps>("st_overlaps"),
    ExactRelation<Relation::kTouches>("st_touches"),
    ExactRelation<Relation::kWithin>("st_within"),
};

}  // namespace

FunctionTable SpatialRelations() { return kRelationTable; }

}  // namespace sixfold::exec::spatial
