// StoredPrograms: how expressions reach stored functions. The binder asks for a function's
// signature, an evaluation calls it. core/server/programs implements it for a session; where a
// SessionContext has none, there are no stored functions.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/types/data_type.h"
#include "core/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::catalog {
struct RoutineDef;
}

namespace sixfold::plan {

struct Parameter;

/// What binding a call needs to know. Immutable.
struct StoredFunction {
  std::string schema;
  std::string name;
  uint64_t version = 0;  // of its definition: part of what a plan depends on; 0: the server's own
  types::DataType returns;
  std::vector<types::DataType> parameters;
  bool deterministic = false;
  std::string called_as;  // the text of the call, for messages about its result
  /// The view that calls it, whose definer is its invoker; null: the session is.
  catalog::ViewPtr called_by;
};

/// The triggers of a table while one statement changes its rows. Rows are full rows in definition
/// order.
class RowTriggers {
 public:
  virtual ~RowTriggers() = default;

  virtual bool Has(catalog::TriggerTime time, catalog::TriggerEvent event) const = 0;
  /// A BEFORE trigger of the event gives the column a value: it need not have one before.
  virtual bool Sets(catalog::TriggerEvent event, uint32_t column) const = 0;
  /// Runs those of this time and event for one row; INSERT has no old row, DELETE no new one.
  /// BEFORE triggers may change `new_row`, with values in the arena. Throws what they raise.
  virtual void Run(catalog::TriggerTime time, catalog::TriggerEvent event,
                   std::span<const types::Value> old_row, std::span<types::Value> new_row,
                   Arena* arena) = 0;
};

class StoredPrograms {
 public:
  virtual ~StoredPrograms() = default;

  /// For a table that has some; it outlives them.
  virtual std::unique_ptr<RowTriggers> OpenTriggers(const catalog::TableDef& table) = 0;

  /// Null: there is none. An empty schema is the current database. Throws 1370 for one the account
  /// may not execute. Inside a statement.
  virtual std::shared_ptr<StoredFunction> FindFunction(std::string_view schema,
                                                       std::string_view name) = 0;
  /// For each run of a plan that calls it; throws 1370.
  virtual void RequireExecutable(std::string_view schema, std::string_view function) = 0;
  /// For ALTER and DROP ROUTINE; throws 1370.
  virtual void RequireAlterable(const catalog::RoutineDef& routine) = 0;
  /// Runs the function inside the open statement's transaction. The result has the type
  /// `function.returns`; its bytes are in the arena.
  virtual types::Value CallFunction(const StoredFunction& function,
                                    std::span<const Parameter> arguments, Arena* arena) = 0;
};

}  // namespace sixfold::plan
