// Declares the table of each family of scalar functions, which registry.cc combines, and the
// session's interface to the locks taken with GET_LOCK.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"

namespace sixfold::exec {

/// The definitions of one family of functions. They have static storage duration.
using FunctionTable = std::span<const FunctionDef>;

FunctionTable ArithmeticFunctions();
FunctionTable BitFunctions();
FunctionTable CastFunctions();
FunctionTable CharacterCodeFunctions();
FunctionTable ComparisonFunctions();
FunctionTable ControlFunctions();
FunctionTable FulltextFunctions();
FunctionTable DigestFunctions();
FunctionTable GtidFunctions();
FunctionTable JsonFunctions();
FunctionTable JsonSchemaFunctions();
FunctionTable KeyArrayFunctions();
FunctionTable LambdaFunctions();
FunctionTable LogicFunctions();
FunctionTable NetworkFunctions();
FunctionTable NumericFunctions();
FunctionTable SearchFunctions();
FunctionTable ServerFunctions();
FunctionTable SpatialFunctions();
FunctionTable StringFunctions();
FunctionTable EncodingFunctions();
FunctionTable AesFunctions();
FunctionTable RegexpFunctions();
FunctionTable MiscFunctions();
FunctionTable DatePartFunctions();
FunctionTable DateArithmeticFunctions();
FunctionTable DateFormatFunctions();
FunctionTable XmlFunctions();

/// Releases all locks that `connection` acquired with GET_LOCK, for example when the connection
/// ends. Returns the number released, counting each acquisition of a lock.
uint64_t ReleaseNamedLocks(uint64_t connection);
/// Returns true if `connection` holds a lock acquired with GET_LOCK.
bool HoldsNamedLocks(uint64_t connection);

}  // namespace sixfold::exec
