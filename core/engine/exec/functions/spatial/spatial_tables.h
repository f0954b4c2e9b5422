// Declares the table of each family of spatial functions. spatial_functions.cc combines them.
#pragma once

#include "core/engine/exec/functions/tables.h"

namespace sixfold::exec::spatial {

FunctionTable SpatialTextFunctions();
FunctionTable SpatialJsonFunctions();
FunctionTable GeohashFunctions();
FunctionTable BufferFunctions();
FunctionTable SpatialConstructors();
FunctionTable SpatialAccessors();
FunctionTable SpatialMeasures();
FunctionTable SpatialOperators();
FunctionTable SpatialRelations();

}  // namespace sixfold::exec::spatial
