// Gives the statements of a session access to S3, if its account has the necessary role.
#pragma once

#include "core/engine/plan/services/object_storage.h"

namespace sixfold::server {

class Session;

class SessionObjectStorage final : public plan::ObjectStorage {
 public:
  explicit SessionObjectStorage(Session& session) : session_(session) {}

  std::unique_ptr<plan::ObjectImport> BeginImport(std::string_view uri,
                                                  sql::S3Source source) override;
  std::unique_ptr<plan::ObjectExport> BeginExport(std::string_view uri,
                                                  plan::ObjectExportOptions options) override;

 private:
  Session& session_;
};

}  // namespace sixfold::server
