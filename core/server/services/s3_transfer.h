// Holds what an import and an export have in common: the client, and the progress in the process
// list.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "core/aws/cloud/transfer/s3_client.h"
#include "core/server/services/service_caller.h"

namespace sixfold::server {

class S3Transfer {
 public:
  /// Shows `state` in the process list until ShowProgress() or the destructor replaces it.
  S3Transfer(Session& session, std::string state);
  ~S3Transfer();
  S3Transfer(const S3Transfer&) = delete;
  S3Transfer& operator=(const S3Transfer&) = delete;

  Session& session() const { return session_; }
  const cloud::S3Client& client() const { return client_; }

  void ShowProgress(std::string state);

  /// Calls ServiceCaller::Wait(), and keeps the progress in the process list meanwhile.
  Status Wait(const std::function<Status(const cloud::CallLimits&)>& work) {
    return caller_.Wait(state_, work);
  }
  /// Throws the SQL error of S3 unless `status` is OK.
  void Require(const Status& status) const {
    if (!status.ok()) caller_.Fail(status);
  }
  template <typename T>
  T Require(StatusOr<T> result) const {
    Require(result.status());
    return *std::move(result);
  }

  /// Returns the objects under `prefix`, as S3Client::List() does, or throws.
  std::vector<cloud::ObjectInfo> List(const cloud::S3Uri& prefix);

 private:
  Session& session_;
  ServiceCaller caller_;
  const cloud::S3Client client_;
  std::string state_;
  std::string outer_state_;
};

}  // namespace sixfold::server
