// Distances and convex hulls in the plane, computed directly from points and edges.
#pragma once

#include <functional>

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// A function that returns the distance between two points.
using PointDistance = std::function<double(Point, Point)>;

/// Returns the Euclidean distance between two points.
double PlaneDistance(Point a, Point b);
/// Returns the distance between the nearest points of `a` and `b`, or 0 if they intersect.
double PlaneDistance(const Shapes& a, const Shapes& b);
/// Returns the convex hull of `points`, which must not be empty. The result is a polygon that runs
/// counterclockwise from the leftmost point, or a line or a point if the input spans no area.
Geometry ConvexHullOf(std::vector<Point> points);

/// Returns the discrete Frechet distance between two lines (Eiter and Mannila, 1994). This is the
/// length of the shortest leash that allows both lines to be walked from vertex to vertex.
double FrechetDistance(const Line& a, const Line& b, const PointDistance& distance);
/// Returns the directed Hausdorff distance: the greatest distance from a point of `a` to the
/// nearest point of `b`.
double HausdorffDistance(const std::vector<Point>& a, const std::vector<Point>& b,
                         const PointDistance& distance);

}  // namespace sixfold::geometry
