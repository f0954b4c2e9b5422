// What the SHOW statements have in common. What information_schema or performance_schema has is
// shown by a query over it, so LIKE, WHERE and privileges work as they do there.
#pragma once

#include <string>
#include <string_view>

#include "core/exec/ddl.h"
#include "core/server/dispatch/statements.h"

namespace sixfold::server {

/// SHOW as a query.
class ShowQuery {
 public:
  ShowQuery(StatementContext& context, const sql::ShowStatement& show)
      : context_(context), show_(show) {}

  /// `body` gives the columns; LIKE compares `like_column`, WHERE may name any.
  exec::StatementResult Run(const std::string& body, std::string_view like_column,
                            std::string_view order = {});

 private:
  StatementContext& context_;
  const sql::ShowStatement& show_;
};

/// A literal, by its bytes: names may have letters that the client's character sets have not.
std::string QuotedText(std::string_view text);

/// The schema that is written, or else the current one. Throws 1046.
std::string ShownSchema(StatementContext& context, std::string_view written);

/// Throws 1049 or 1044: there is no such schema, or none that the session may see.
void RequireVisibleSchema(StatementContext& context, std::string_view schema);

/// How the session wants definitions written.
exec::ShowStyle ShowStyleOf(Session& session);

}  // namespace sixfold::server
