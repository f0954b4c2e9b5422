// Implements index dives, which estimate for the planner how many rows the key ranges of an index
// contain by probing the index, and the tests of conditions on sampled rows.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/known_parameters.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec {

/// Estimates row counts by probing the index for each key range. It does not use the transaction's
/// snapshot, takes no locks and leaves no warnings.
class IndexDives final : public plan::RangeCounter {
 public:
  /// `parameters` is empty if the parameter values are not known yet.
  IndexDives(SessionContext& session, std::span<const Parameter> parameters)
      : session_(session), parameters_(parameters) {}

  std::optional<double> Rows(const catalog::TableDef& table, const AccessPath& path,
                             uint32_t constant_count) const override;
  std::optional<plan::SampleOutcome> TestSample(const catalog::TableDef& table,
                                                std::span<const uint32_t> columns,
                                                Expression* condition,
                                                uint32_t constant_count) const override;

  /// Returns true if the row counts on which a plan is based still hold, roughly, for these
  /// parameters.
  bool ConfirmsAssumptions(const PlanMemory& memory) const;

 private:
  bool Confirms(const plan::CountAssumption& assumption, uint32_t constant_count) const;

  SessionContext& session_;
  std::span<const Parameter> parameters_;
};

}  // namespace sixfold::exec
