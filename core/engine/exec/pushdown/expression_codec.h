// Sends bound expressions to a read server (docs/internals/formats/pushdown.md).
//
// A call travels as the name of its function and its arguments. The server binds it again, which
// rebuilds its private state, and refuses the request unless it arrives at the same result type.
// Types are thus derived from the columns and constants, and never taken on trust. The kind of each
// node is preserved, because some functions treat literals and parameters differently.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"

namespace sixfold::exec::pushdown {

/// Appends `expression`, which reads the columns of `access`, with the values of its parameters.
/// Throws Refusal if it contains anything that a read server does not evaluate.
void PutExpression(std::string* out, const Expression& expression, const TableAccess& access,
                   std::span<const Parameter> parameters);

/// Rebuilds the expressions of one request, and owns them. They point into the request.
class ExpressionDecoder {
 public:
  /// `columns` are the types of the slots that the expressions may read.
  ExpressionDecoder(ExecutionEnvironment& environment, std::vector<types::DataType> columns)
      : environment_(environment), columns_(std::move(columns)) {}

  /// Reads one expression. Throws Refusal, or SqlError if a call cannot be bound.
  Expression* Take(ByteReader& in) { return TakeNode(in, 0); }

  /// These two functions return what an Execution of the expressions needs.
  std::span<const Parameter> parameters() const { return parameters_; }
  uint32_t constant_count() const { return constant_count_; }

 private:
  Expression* TakeNode(ByteReader& in, int depth);
  Expression* TakeColumn(ByteReader& in);
  LiteralExpr* TakeLiteral(ByteReader& in);
  Expression* TakeParameter(ByteReader& in);
  Expression* TakeCachedConstant(ByteReader& in, int depth);
  Expression* TakeCall(ByteReader& in, int depth);

  ExecutionEnvironment& environment_;
  const std::vector<types::DataType> columns_;
  Arena arena_;
  std::vector<Parameter> parameters_;
  uint32_t constant_count_ = 0;
};

}  // namespace sixfold::exec::pushdown
