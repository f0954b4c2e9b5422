// Derives the type of a `?` parameter from the expression that contains it, as MySQL does (see
// "PREPARE Statement" in the MySQL manual). In `balance + ?`, the parameter is a number of the
// column's kind even if the client sends it as a string.
//
// The derivation happens when a statement is prepared and its parameters have no types yet. The
// executor converts the values accordingly (core/engine/exec/parameter_conversion.h).
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace sixfold::plan {

class CallBuilder;
class Expression;
struct PlanMemory;

/// Gives the untyped parameters among the arguments of `function` the numeric type of the other
/// arguments, and records it in PlanMemory::parameter_contexts. Does nothing for a function whose
/// arguments do not share a type.
void DeriveParameterTypes(std::string_view function, std::span<Expression* const> args,
                          PlanMemory* memory);

/// Casts the parameters among the arguments of `function` to DATETIME(6) or TIME(6) if the other
/// arguments have that kind of type, as in COALESCE(?, datetime_column). Beside a DATE, a parameter
/// keeps its type, because its value may include a time.
void CastTemporalParameters(CallBuilder& calls, std::string_view function,
                            std::vector<Expression*>* args);

}  // namespace sixfold::plan
