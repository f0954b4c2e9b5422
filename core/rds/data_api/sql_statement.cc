#include "core/rds/data_api/sql_statement.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/rds/data_api/data_api_errors.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxPlaceholders = 65'535;          // The limit of the MySQL protocol.
constexpr size_t kMaxBoundBytes = size_t{16} << 20;  // A value counts each time that it is used.

bool IsNameCharacter(char c) {
  return absl::ascii_isalnum(c) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

size_t NameLength(std::string_view text) {
  return std::ranges::find_if_not(text, IsNameCharacter) - text.begin();
}

/// A doubled quote needs no special case, because it reads like two adjacent strings.
size_t QuotedLength(std::string_view text, bool backslash_escapes) {
  for (size_t i = 1; i < text.size(); ++i) {
    if (text[i] == text.front()) return i + 1;
    if (text[i] == '\\' && backslash_escapes) ++i;
  }
  return text.size();
}

size_t LengthThrough(std::string_view text, std::string_view end, size_t from) {
  const size_t found = text.find(end, from);
  return found == std::string_view::npos ? text.size() : found + end.size();
}

/// Returns the length of the token at the start of `text`, which is not empty.
size_t TokenLength(std::string_view text, bool backslash_escapes) {
  const char first = text.front();
  if (first == '\'' || first == '"') return QuotedLength(text, backslash_escapes);
  if (first == '`') return QuotedLength(text, /*backslash_escapes=*/false);
  if (first == '#' || (text.starts_with("--") && text.size() > 2 && absl::ascii_isspace(text[2])))
    return LengthThrough(text, "\n", 1);
  if (text.starts_with("/*") && !text.starts_with("/*!")) return LengthThrough(text, "*/", 2);
  return 1 + (first == ':' ? NameLength(text.substr(1)) : 0);
}

}  // namespace

SqlStatement BindNamedValues(std::string_view sql, const NamedValues& values,
                             bool backslash_escapes) {
  if (values.empty()) return {.text = std::string(sql)};
  SqlStatement statement;
  size_t bound_bytes = 0;
  while (!sql.empty()) {
    const std::string_view token = sql.substr(0, TokenLength(sql, backslash_escapes));
    sql.remove_prefix(token.size());
    if (token == "?")
      throw AwsError(kBadRequest,
                     "Positional parameters are not supported. Write :name for \"?\".");
    if (token.size() == 1 || token.front() != ':') {
      statement.text += token;
      continue;
    }
    const auto value = values.find(token.substr(1));
    if (value == values.end())
      throw AwsError(kBadRequest, "Cannot find parameter: {}", token.substr(1));
    const auto* const bytes = std::get_if<SqlBytes>(&value->second);
    if (bytes != nullptr) bound_bytes += bytes->bytes.size();
    if (bound_bytes > kMaxBoundBytes || statement.values.size() == kMaxPlaceholders)
      throw AwsError(kBadRequest, "The parameters of the statement are too many or too large.");
    statement.text += bytes && bytes->type == SqlBytes::Type::kJson ? " CAST(? AS JSON)" : "?";
    statement.values.push_back(value->second);
  }
  return statement;
}

}  // namespace sixfold::rds
