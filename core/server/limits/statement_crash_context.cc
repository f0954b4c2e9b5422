#include "core/server/limits/statement_crash_context.h"

#include <fmt/format.h>

#include "core/base/memory_account.h"
#include "core/engine/sql/digest_text.h"
#include "core/server/session/session.h"

namespace sixfold::server {

StatementCrashContext::StatementCrashContext(const Session& session, std::string_view text)
    : session_(session), text_(text), sql_mode_(session.sql_mode()) {}

std::string StatementCrashContext::Describe() const {
  constexpr size_t kMaxReportedTokens = 2'000;  // performance_schema's digests have the same limit.
  const SharedWorkScope unlimited;
  const std::string digest_text = sql::DigestText(text_, sql_mode_, kMaxReportedTokens);
  return fmt::format("connection {}, statement digest {}: {}", session_.connection_id().value(),
                     sql::DigestOf(digest_text), digest_text);
}

}  // namespace sixfold::server
