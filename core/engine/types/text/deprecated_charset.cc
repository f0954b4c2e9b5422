#include "core/engine/types/text/deprecated_charset.h"

#include <algorithm>
#include <array>

#include "core/engine/types/error/sql_error.h"

namespace sixfold::types {
namespace {

constexpr std::array<std::string_view, 5> kObsolete = {"ucs2", "macroman", "macce", "dec8", "hp8"};

bool IsObsolete(std::string_view charset) { return std::ranges::contains(kObsolete, charset); }

}  // namespace

CharsetWarning CharsetDeprecationWarning(std::string_view name) {
  if (name == "utf8") {
    return {ErrorCode::kDeprecatedUtf8Alias, FormatError(ErrorCode::kDeprecatedUtf8Alias)};
  }
  if (name != "utf8mb3" && !IsObsolete(name)) return {};
  return {ErrorCode::kWarnDeprecatedSyntax,
          FormatError(ErrorCode::kWarnDeprecatedSyntax, name, "utf8mb4")};
}

CharsetWarning CollationDeprecationWarning(std::string_view name) {
  const std::string_view charset = name.substr(0, name.find('_'));
  if (charset == "utf8" || charset == "utf8mb3") {
    const std::string full = "utf8mb3" + std::string(name.substr(charset.size()));
    return {ErrorCode::kDeprecatedUtf8mb3Collation,
            FormatError(ErrorCode::kDeprecatedUtf8mb3Collation, full)};
  }
  if (!IsObsolete(charset)) return {};
  return {ErrorCode::kWarnDeprecatedCollation,
          FormatError(ErrorCode::kWarnDeprecatedCollation, name, charset, "utf8mb4")};
}

}  // namespace sixfold::types
