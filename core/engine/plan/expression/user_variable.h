// Defines the types of user variables. A variable holds an integer, a floating-point number, a
// decimal or a string. Temporal values are stored as strings.
#pragma once

#include "core/engine/types/data_type.h"

namespace sixfold::plan {

/// Returns the type that a value of `type` has after it is assigned to a user variable. Temporal
/// values become strings with the collation `dates`.
types::DataType VariableType(const types::DataType& type, const types::Collation* dates);
/// Returns the type that is reported to a client for a variable that currently has `type`. It is
/// the widest type of the same kind, because the variable may be assigned before the rows are sent.
/// A variable that was never set is reported as a string with the connection's collation.
types::DataType VariableResultType(const types::DataType& type);

}  // namespace sixfold::plan
