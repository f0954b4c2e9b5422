#include "core/server/dispatch/deprecation_warnings.h"

#include <absl/strings/ascii.h>

#include "core/engine/sql/ast/statement.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/deprecated_charset.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kPartsOfStrictMode =
    types::kSqlModeNoZeroDate | types::kSqlModeNoZeroInDate | types::kSqlModeErrorForDivisionByZero;

void WarnAboutSqlMode(types::Diagnostics& diagnostics, uint64_t mode) {
  const uint64_t parts = mode & kPartsOfStrictMode;
  const bool strict = (mode & types::kSqlModeStrict) != 0;
  if (parts != (strict ? kPartsOfStrictMode : 0)) diagnostics.Warn(ErrorCode::kSqlModeMerged);
  if (mode & types::kSqlModePadCharToFullLength) {
    diagnostics.Warn(ErrorCode::kWarnDeprecatedSqlmode, "PAD_CHAR_TO_FULL_LENGTH");
  }
}

}  // namespace

void WarnAboutSyntax(Session& session, const sql::Statement& tree) {
  for (const sql::ParseWarning& warning : tree.warnings) {
    session.diagnostics().Add(types::Severity::kWarning, warning.code,
                              std::string(warning.message));
  }
}

void WarnAboutDeprecatedValue(Session& session, const VariableDef& def, const ConstantValue& given,
                              const VariableValue& value) {
  types::Diagnostics& diagnostics = session.diagnostics();
  if (def.name == "sql_mode")
    return WarnAboutSqlMode(diagnostics, static_cast<uint64_t>(value.integer));
  if (def.name == "explicit_defaults_for_timestamp" && value.integer == 0) {
    return diagnostics.Add(
        types::Severity::kWarning, ErrorCode::kWarnDeprecatedSyntax,
        FormatError(ErrorCode::kWarnDeprecatedSyntaxNoReplacement, fmt::format("'{}'", def.name)));
  }
  types::CharsetWarning warning;
  if (def.name.starts_with("character_set_")) {
    // The name as written distinguishes utf8 from utf8mb3.
    const bool named = given.value.is_string();
    warning = types::CharsetDeprecationWarning(named ? absl::AsciiStrToLower(given.AsText())
                                                     : value.text);
  } else if (def.name.starts_with("collation_")) {
    warning = types::CollationDeprecationWarning(value.text);
  }
  if (!warning.message.empty()) {
    diagnostics.Add(types::Severity::kWarning, warning.code, warning.message);
  }
}

}  // namespace sixfold::server
