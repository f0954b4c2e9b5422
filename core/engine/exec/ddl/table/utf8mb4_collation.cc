#include "core/engine/exec/ddl/table/utf8mb4_collation.h"

#include "core/base/arena.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/names.h"
#include "core/engine/types/value.h"

namespace sixfold::exec {

std::string_view CollationOrUtf8mb4Default(plan::SessionContext& session, std::string_view charset,
                                           std::string_view collation) {
  constexpr std::string_view kGeneral = "utf8mb4_general_ci";
  if (!collation.empty() || !EqualNames(charset, "utf8mb4")) return collation;
  Arena arena;
  types::DataType type;
  const types::Value name = session.SystemVariable("default_collation_for_utf8mb4",
                                                   plan::VariableScope::kSession, &type, &arena);
  return name.is_string() && name.bytes() == kGeneral ? kGeneral : collation;
}

}  // namespace sixfold::exec
