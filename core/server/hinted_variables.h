// SET_VAR hints: SELECT /*+ SET_VAR(sort_buffer_size = 16M) */ …
//
// A hint stands behind the statement's first word and holds for this execution alone: the object
// sets the session's variables and gives them their values back. A hint that names an unknown
// variable, one that hints cannot set, or a value it cannot have is a warning, and so is a hint of
// an unknown name; the statement runs.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "core/server/variables/variable_def.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

class Session;
class StatementRunner;

class HintedVariables {
 public:
  /// `text` is the tree's source.
  HintedVariables(StatementRunner& runner, Session& session, const sql::Statement& tree,
                  std::string_view text);
  ~HintedVariables();
  HintedVariables(const HintedVariables&) = delete;
  HintedVariables& operator=(const HintedVariables&) = delete;

  /// Of a hint MAX_EXECUTION_TIME; 0: there is none.
  uint32_t time_limit_ms() const { return time_limit_ms_; }

 private:
  /// `hints` is a part of the statement's text.
  void Read(StatementRunner& runner, std::string_view hints, std::string_view text);
  void Set(StatementRunner& runner, std::string_view name, std::string_view value);

  Session& session_;
  uint32_t time_limit_ms_ = 0;
  std::vector<std::pair<VariableIndex, VariableValue>> before_;
};

}  // namespace sixfold::server
