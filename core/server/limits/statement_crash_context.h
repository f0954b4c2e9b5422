// Adds the running statement to a crash report: its digest and digest text, which has no literals.
#pragma once

#include <string>
#include <string_view>

#include "core/base/os/crash_handler.h"

namespace sixfold::server {

class Session;

class StatementCrashContext final : public CrashContext {
 public:
  /// The session and the text must outlive this object.
  StatementCrashContext(const Session& session, std::string_view text);

  std::string Describe() const override;

 private:
  const Session& session_;
  const std::string_view text_;
  /// Determines what counts as a literal. It is copied because the statement may change it.
  const uint64_t sql_mode_;
};

}  // namespace sixfold::server
