// Reads the fields of a pushed-down request, which is untrusted input. A field that the engine
// could not handle safely throws Refusal.
#pragma once

#include <stdexcept>
#include <string_view>

#include "core/engine/types/value_encoding.h"

namespace sixfold::exec::pushdown {

/// Ends the evaluation of a request. The instance then reads the rows itself.
struct Refusal : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Throws Refusal with `problem` unless `condition` is true.
inline void Require(bool condition, const char* problem) {
  if (!condition) throw Refusal(problem);
}

/// Returns true if a column can have this type.
bool IsWellFormedType(const types::DataType& type);
/// Returns true if `value` can be sent as a constant of `type`.
bool IsPushableConstant(const types::Value& value, const types::DataType& type);
/// Returns true if the types are equal in every attribute.
bool AreIdenticalTypes(const types::DataType& a, const types::DataType& b);

/// Reads a type for which IsWellFormedType() is true.
types::DataType TakeType(ByteReader& in);
/// Reads a varint that is at most `max`.
uint64_t TakeNumber(ByteReader& in, uint64_t max);
inline bool TakeFlag(ByteReader& in) { return TakeNumber(in, 1) != 0; }

}  // namespace sixfold::exec::pushdown
