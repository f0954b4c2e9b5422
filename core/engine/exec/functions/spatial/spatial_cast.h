// Implements casts between geometry types, such as CAST(g AS POINT).
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/types/value.h"

namespace sixfold::exec::spatial {

/// Converts `value`, which must not be NULL, to the geometry type of `call`. Throws
/// ER_INVALID_CAST_TO_GEOMETRY (4032) if it cannot be represented in that type, and
/// ER_INVALID_CAST_POLYGON_RING_DIRECTION (4033) if a polygon ring would have the wrong direction.
types::Value CastToSpatial(const FunctionCall& call, const types::Value& value,
                           EvalContext& context);

}  // namespace sixfold::exec::spatial
