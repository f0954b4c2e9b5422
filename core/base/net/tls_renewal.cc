#include "core/base/net/tls_renewal.h"

#include <sys/stat.h>

#include "core/base/log.h"

namespace sixfold {

TlsRenewal::TlsRenewal(std::vector<std::string> files, std::string name, std::string audience,
                       Read read)
    : files_(std::move(files)),
      name_(std::move(name)),
      audience_(std::move(audience)),
      read_(std::move(read)),
      fingerprint_(Fingerprint()) {}

/// Returns a string that changes whenever one of the files is replaced or modified.
std::string TlsRenewal::Fingerprint() const {
  std::string seen;
  for (const std::string& file : files_) {
    struct stat info {};
    if (::stat(file.c_str(), &info) == 0)
      seen += fmt::format("{} {} {}.{} ", info.st_ino, info.st_size, info.st_mtim.tv_sec,
                          info.st_mtim.tv_nsec);
  }
  return seen;
}

TlsRenewal::Context TlsRenewal::Newest() {
  MutexLock lock(mutex_);
  std::string now = Fingerprint();
  if (now == fingerprint_) return newest_;
  fingerprint_ = std::move(now);
  auto read = read_();
  if (read.ok()) {
    newest_ = *std::move(read);
    log::Info("reloaded certificate {}; serving it to {} from now on", name_, audience_);
  } else {
    log::Warning("cannot reload certificate {}: {}; still serving the previous certificate to {}",
                 name_, MessageOf(read.status()), audience_);
  }
  return newest_;
}

}  // namespace sixfold
