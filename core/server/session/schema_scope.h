// SchemaScope gives a session another current database for the lifetime of the object. Session
// tracking does not report the change, and collation_database keeps its value.
#pragma once

#include <string>
#include <utility>

#include "core/server/session/session_settings.h"

namespace sixfold::server {

class SchemaScope {
 public:
  /// `settings` must outlive the object.
  SchemaScope(SessionSettings& settings, std::string schema)
      : settings_(settings), other_schema_(std::move(schema)) {
    settings_.SwapSchema(&other_schema_);
  }
  ~SchemaScope() { settings_.SwapSchema(&other_schema_); }
  SchemaScope(const SchemaScope&) = delete;
  SchemaScope& operator=(const SchemaScope&) = delete;

 private:
  SessionSettings& settings_;
  std::string other_schema_;
};

}  // namespace sixfold::server
