// Provides the registry of built-in scalar functions, which combines the tables of all function
// families.
#pragma once

#include "core/engine/plan/expression/function.h"

namespace sixfold::exec {

/// Returns the library of all built-in functions and operators. It is built on the first call and
/// is immutable afterwards.
const plan::FunctionLibrary& BuiltinFunctions();

}  // namespace sixfold::exec
