// Certificates end before programs do. This looks at their files whenever one is about to be shown,
// and reads them anew once they were replaced. What cannot be used is a line in the log, and the
// ones of before stay. Any thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"

struct ssl_ctx_st;

namespace sixfold {

class TlsRenewal {
 public:
  using Context = std::shared_ptr<ssl_ctx_st>;
  using Read = std::function<StatusOr<Context>()>;

  /// Construct it before the files are read the first time, and it misses no change. `name` (of the
  /// files) and `viewers` (of the certificate) are for the log.
  TlsRenewal(std::vector<std::string> files, std::string name, std::string viewers, Read read);

  /// What was read last; null while nothing was replaced.
  Context Newest();

 private:
  std::string Look() const;

  const std::vector<std::string> files_;
  const std::string name_;
  const std::string viewers_;
  const Read read_;
  Mutex mutex_;
  std::string seen_ ABSL_GUARDED_BY(mutex_);
  Context newest_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold
