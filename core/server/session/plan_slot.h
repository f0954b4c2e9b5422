// Defines the reference through which a statement finds the plan of an earlier execution.
#pragma once

#include <memory>

namespace sixfold::exec {
class PreparedStatement;
}

namespace sixfold::server {

/// Says where the plan of a statement is stored between executions.
struct PlanSlot {
  enum class Owner {
    kNone,               // The statement is planned for this execution only.
    kPreparedStatement,  // The plan exists already.
    kPlanCache,          // The first execution stores the plan.
    kStoredProgram,      // The first execution stores a plan for the types of the parameters.
  };

  Owner owner = Owner::kNone;
  std::unique_ptr<exec::PreparedStatement>* plan = nullptr;
};

}  // namespace sixfold::server
