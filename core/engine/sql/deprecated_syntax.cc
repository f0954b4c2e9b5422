// Warnings for syntax that MySQL accepts but has deprecated. Each use adds a warning to the
// statement, in the order in which MySQL's grammar reports them.
#include <algorithm>
#include <string>
#include <utility>

#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/deprecated_charset.h"

namespace sixfold::sql {
namespace {

constexpr std::string_view kDeprecatedSuffix =
    " is deprecated and will be removed in a future release.";
/// The deprecated system variables, each with its replacement (empty if it has none). Variables
/// with "slave" or "master" in their names are deprecated too; see ReplacementVariableName().
constexpr std::pair<std::string_view, std::string_view> kDeprecatedVariables[] = {
    {"avoid_temporal_upgrade", ""},
    {"binlog_max_flush_queue_time", ""},
    {"default_authentication_plugin", "authentication_policy"},
    {"delayed_insert_limit", ""},
    {"delayed_insert_timeout", ""},
    {"delayed_queue_size", ""},
    {"expire_logs_days", "binlog_expire_logs_seconds"},
    {"have_openssl", ""},
    {"have_profiling", ""},
    {"have_query_cache", ""},
    {"have_ssl", "performance_schema.tls_channel_status table"},
    {"log_bin_use_v1_row_events", ""},
    {"master_info_repository", ""},
    {"max_delayed_threads", ""},
    {"max_insert_delayed_threads", ""},
    {"max_length_for_sort_data", ""},
    {"profiling", ""},
    {"profiling_history_size", ""},
    {"query_prealloc_size", ""},
    {"relay_log_info_file", ""},
    {"relay_log_info_repository", ""},
    {"replica_parallel_type", ""},
    {"show_old_temporals", ""},
    {"slave_rows_search_algorithms", ""},
    {"terminology_use_previous", ""},
    {"transaction_prealloc_size", ""},
    {"transaction_write_set_extraction", ""},
};

/// Returns `name` with "slave" changed to "replica" or "master" changed to "source". Returns an
/// empty string if the name contains neither word.
std::string ReplacementVariableName(std::string name) {
  constexpr std::pair<std::string_view, std::string_view> kWords[] = {{"slave", "replica"},
                                                                      {"master", "source"}};
  for (const auto& [old_word, new_word] : kWords) {
    if (const size_t at = name.find(old_word); at != std::string::npos) {
      return name.replace(at, old_word.size(), new_word);
    }
  }
  return {};
}

constexpr std::string_view kSupportDeprecatedSuffix =
    " is deprecated and support for it will be removed in a future release.";

}  // namespace

void Parser::Warn(ErrorCode code, std::string_view message) {
  Add(&warnings_, ParseWarning{code, arena_->Copy(message)});
}

void Parser::WarnReplaced(std::string_view what, std::string_view replacement) {
  Warn(ErrorCode::kWarnDeprecatedSyntax,
       FormatError(ErrorCode::kWarnDeprecatedSyntax, what, replacement));
}

void Parser::WarnDeprecated(ErrorCode code, std::string_view what, std::string_view advice) {
  std::string text(what);
  text.append(kDeprecatedSuffix);
  if (!advice.empty()) text.append(" ").append(advice);
  Warn(code, text);
}

std::string_view Parser::WarnIfDeprecatedCharset(std::string_view name) {
  const types::CharsetWarning warning = types::CharsetDeprecationWarning(name);
  if (!warning.message.empty()) Warn(warning.code, warning.message);
  return name;
}

std::string_view Parser::WarnIfDeprecatedCollation(std::string_view name) {
  const types::CharsetWarning warning = types::CollationDeprecationWarning(name);
  if (!warning.message.empty()) Warn(warning.code, warning.message);
  return name;
}

void Parser::WarnDeprecatedNational() {
  Warn(ErrorCode::kDeprecatedNational, FormatError(ErrorCode::kDeprecatedNational));
}

// Warns about a deprecated display width, digit count or UNSIGNED attribute of a numeric type.
// These warnings follow the one for ZEROFILL.
void Parser::WarnIfDeprecatedNumeric(const TypeSyntax& type, bool is_unsigned) {
  constexpr ErrorCode kCode = ErrorCode::kWarnDeprecatedSyntaxNoReplacement;
  const auto warn_support_deprecated = [&](std::string_view what) {
    Warn(kCode, std::string(what).append(kSupportDeprecatedSuffix));
  };
  switch (type.keyword) {
    case TypeKeyword::kYear:
      if (type.length >= 0) WarnReplaced("YEAR(4)", "YEAR");
      if (is_unsigned) warn_support_deprecated("UNSIGNED for the YEAR data type");
      return;
    case TypeKeyword::kFloat:
    case TypeKeyword::kDouble:
      if (type.decimals >= 0) {
        WarnDeprecated(kCode, "Specifying number of digits for floating point data types");
      }
      [[fallthrough]];
    case TypeKeyword::kDecimal:
      if (is_unsigned)
        warn_support_deprecated("UNSIGNED for decimal and floating point data types");
      return;
    default:
      if (type.length >= 0) WarnDeprecated(kCode, "Integer display width");
  }
}

void Parser::WarnDeprecatedZerofill() {
  WarnDeprecated(
      ErrorCode::kWarnDeprecatedSyntaxNoReplacement, "The ZEROFILL attribute",
      "Use the LPAD function to zero-pad numbers, or store the formatted numbers in a CHAR "
      "column.");
}

void Parser::WarnIfLeadingDollar() {
  if (!Is(T::kIdentifier) || !lexer_.TextOf(token_).starts_with('$')) return;
  WarnDeprecated(ErrorCode::kWarnDeprecatedSyntaxNoReplacement,
                 "'$ as the first character of an unquoted identifier'");
}

void Parser::WarnDeprecatedInnerInto() {
  Warn(ErrorCode::kWarnDeprecatedInnerInto, FormatError(ErrorCode::kWarnDeprecatedInnerInto));
}

void Parser::WarnIfDeprecatedVariable(std::string_view name) {
  const std::string_view lower = Lower(name);
  const auto* const found =
      std::ranges::find(kDeprecatedVariables, lower, [](const auto& entry) { return entry.first; });
  std::string replacement;
  if (found != std::end(kDeprecatedVariables)) {
    replacement = found->second;
  } else {
    replacement = ReplacementVariableName(std::string(lower));
    if (replacement.empty()) return;
  }
  WarnDeprecated(ErrorCode::kWarnDeprecatedSyntax, "'@@" + std::string(lower) + "'",
                 replacement.empty() ? replacement : "Please use " + replacement + " instead.");
}

}  // namespace sixfold::sql
