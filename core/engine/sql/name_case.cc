#include "core/engine/sql/name_case.h"

#include "core/engine/types/text/charset.h"

namespace sixfold::sql {

std::string LowerCaseName(std::string_view name) {
  std::string lower;
  types::MapCase(types::kUtf8mb4Charset, name, types::CaseMapping::kLower, &lower);
  return lower;
}

std::string_view LowerCaseName(std::string_view name, Arena* arena) {
  const std::string lower = LowerCaseName(name);
  return lower == name ? name : arena->Copy(lower);
}

}  // namespace sixfold::sql
