// Reloads TLS certificates without a restart.
//
// The files are checked before each handshake and are read again if they have changed. If the new
// files are unusable, a warning is logged and the previous certificate stays in use.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"

struct ssl_ctx_st;

namespace sixfold {

/// Watches a set of certificate files and holds the OpenSSL context that was last loaded from them.
/// Thread-safe.
class TlsRenewal {
 public:
  using Context = std::shared_ptr<ssl_ctx_st>;
  using Read = std::function<StatusOr<Context>()>;

  /// Records the current state of `files`. Construct it before the files are first read, so that no
  /// change is missed. `read` loads them. `name` identifies the files in log messages, and
  /// `audience` names the peers that receive the certificate.
  TlsRenewal(std::vector<std::string> files, std::string name, std::string audience, Read read);

  /// Reloads the files if they have changed, and returns the last context that loaded successfully.
  /// Returns null if no replacement has been loaded yet.
  Context Newest();

 private:
  /// Returns a string of the files' inodes, sizes and modification times, to detect changes.
  std::string Fingerprint() const;

  const std::vector<std::string> files_;
  const std::string name_;
  const std::string audience_;
  const Read read_;
  Mutex mutex_;
  std::string fingerprint_ ABSL_GUARDED_BY(mutex_);
  Context newest_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold
