#include "core/engine/sql/version_comments.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/engine/sql/lexer.h"

namespace sixfold::sql {

void EnableVersionComments(uint32_t version, bool is_mariadb, uint64_t sql_mode,
                           std::string* text) {
  if (!is_mariadb && version <= kMysqlVersion) return;
  if (!text->contains(is_mariadb ? "/*" : "/*!")) return;
  Lexer lexer(*text, sql_mode);
  for (Token token = lexer.Next();
       token.type != TokenType::kEnd && token.type != TokenType::kInvalid;)
    token = lexer.Next();
  for (const SourceSpan& span : lexer.comments()) {
    const std::string comment = text->substr(span.begin, span.end - span.begin);
    const bool is_for_mariadb = is_mariadb && comment.starts_with("/*M!");
    if (!is_for_mariadb && !comment.starts_with("/*!")) continue;
    const size_t start = comment.find('!') + 1;
    size_t digits =
        std::min(comment.find_first_not_of("0123456789", start), comment.size()) - start;
    digits = digits < 5 ? 0 : std::min<size_t>(digits, 6);
    const auto number = static_cast<uint32_t>(std::atoi(comment.substr(start, digits).c_str()));
    if (is_for_mariadb || (number > kMysqlVersion && number <= version))
      text->replace(span.begin, start + digits, fmt::format("{:{}}", "/*!", start + digits));
  }
}

}  // namespace sixfold::sql
