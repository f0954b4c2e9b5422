// Defines StoredPrograms, the interface through which statements call stored functions and
// triggers. The binder looks up a function's signature, and evaluation calls the function.
//
// core/server/programs implements the interface for a session. If a SessionContext does not provide
// it, no stored functions are available.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::catalog {
struct RoutineDef;
}

namespace sixfold::plan {

struct Parameter;
struct RemoteModel;

/// The information about a stored function that is needed to bind a call. It does not change after
/// binding.
struct StoredFunction {
  std::string schema;
  std::string name;
  /// The version of the definition, on which the plan depends. It is 0 for a built-in routine.
  uint64_t version = 0;
  types::DataType returns;
  std::vector<types::DataType> parameters;
  bool deterministic = false;
  std::string called_as;  // The source text of the call, for messages about its result.
  /// The view that contains the call. The function is invoked on behalf of that view's definer, or
  /// of the session's account if this is null.
  catalog::ViewPtr called_by;
  /// The model that a machine learning function calls instead of running a body, or null.
  std::shared_ptr<const RemoteModel> model;
};

/// Runs the triggers of a table while one statement modifies its rows. Every row that is passed in
/// has all columns, in definition order.
class RowTriggers {
 public:
  virtual ~RowTriggers() = default;

  virtual bool Has(catalog::TriggerTime time, catalog::TriggerEvent event) const = 0;
  /// Returns true if a BEFORE trigger for `event` assigns to `column`. The statement then does not
  /// have to supply a value for that column.
  virtual bool Sets(catalog::TriggerEvent event, uint32_t column) const = 0;
  /// Runs the triggers for `time` and `event` on one row. INSERT has no old row, and DELETE has no
  /// new row. BEFORE triggers may modify `new_row`, and allocate the new values in `arena`. Throws
  /// any error that a trigger raises.
  virtual void Run(catalog::TriggerTime time, catalog::TriggerEvent event,
                   std::span<const types::Value> old_row, std::span<types::Value> new_row,
                   Arena* arena) = 0;
};

/// Gives the statements of a session access to stored functions and triggers.
class StoredPrograms {
 public:
  virtual ~StoredPrograms() = default;

  /// Returns the triggers of `table`, which must have at least one and must outlive the result.
  virtual std::unique_ptr<RowTriggers> OpenTriggers(const catalog::TableDef& table) = 0;

  /// Returns the stored function, or null if it does not exist. An empty `schema` means the current
  /// database. Throws ER_PROCACCESS_DENIED_ERROR (1370) if the account may not execute the
  /// function. Must be called within a statement.
  virtual std::shared_ptr<StoredFunction> FindFunction(std::string_view schema,
                                                       std::string_view name) = 0;
  /// Throws ER_PROCACCESS_DENIED_ERROR (1370) if the account may not execute the function. This is
  /// checked on every execution of a plan that calls the function.
  virtual void RequireExecutable(std::string_view schema, std::string_view function) = 0;
  /// Throws ER_PROCACCESS_DENIED_ERROR (1370) if the account may not alter or drop the routine.
  virtual void RequireAlterable(const catalog::RoutineDef& routine) = 0;
  /// Runs the function in the transaction of the current statement and returns its result. The
  /// result has the type `function.returns`, and its bytes are allocated in `arena`.
  virtual types::Value CallFunction(const StoredFunction& function,
                                    std::span<const Parameter> arguments, Arena* arena) = 0;
};

}  // namespace sixfold::plan
