// IndexDives: counts the rows of an access path for the planner. It reads no snapshot of the
// transaction's, takes no lock and leaves no warning.
#pragma once

#include "core/exec/plan_names.h"
#include "core/plan/expression/execution.h"
#include "core/plan/known_parameters.h"

namespace sixfold::exec {

class IndexDives final : public plan::RangeCounter {
 public:
  /// `parameters`: none as long as their values are not known.
  IndexDives(SessionContext& session, std::span<const Parameter> parameters)
      : session_(session), parameters_(parameters) {}

  std::optional<double> Rows(const catalog::TableDef& table, const AccessPath& path,
                             uint32_t constant_count) const override;

 private:
  SessionContext& session_;
  std::span<const Parameter> parameters_;
};

}  // namespace sixfold::exec
