#include "core/postgres/postmaster/work_directory.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "core/base/disk/private_files.h"
#include "core/base/disk/text_file.h"
#include "core/postgres/postmaster/settings.h"
#include "core/postgres/sandbox/sandbox_layout.h"
#include "core/protocol/key_pair.h"

namespace sixfold::postgres {

WorkDirectory::WorkDirectory(const ClusterConfig& cluster, const std::string& instance_id,
                             const Account& account)
    : path_(fmt::format("{}/postgres-{}", cluster.TmpDir(), instance_id)),
      tls_directory_(cluster.ControlDir() + "-tls"),
      account_(account) {}

Status WorkDirectory::Create() {
  Remove();
  for (const std::string& each :
       {path_ + kConfigSubdirectory, path_ + kRootSubdirectory, FilesDirectory()})
    RETURN_IF_ERROR(CreatePrivateDirectories(each));
  RETURN_IF_ERROR(GiveToAccount(path_ + kConfigSubdirectory));
  return protocol::LoadOrCreateServerKey(tls_directory_).status();
}

void WorkDirectory::Remove() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

Status WorkDirectory::WriteConfigFile(const char* name, const std::string& text) {
  MutexLock lock(mutex_);
  return Replace(name, text);
}

StatusOr<bool> WorkDirectory::CopyCertificate() {
  ASSIGN_OR_RETURN(const std::string certificate,
                   ReadTextFile(tls_directory_ + protocol::kServerCertificateFile));
  ASSIGN_OR_RETURN(const std::string key, ReadTextFile(tls_directory_ + protocol::kServerKeyFile));
  MutexLock lock(mutex_);
  if (certificate + key == copied_certificate_) return false;
  RETURN_IF_ERROR(Replace(kTlsKeyFile, key));
  RETURN_IF_ERROR(Replace(kTlsCertificateFile, certificate));
  copied_certificate_ = certificate + key;
  return true;
}

Status WorkDirectory::Replace(const char* name, const std::string& text) {
  const std::string temporary = path_ + "/new", path = path_ + kConfigSubdirectory + name;
  if (std::ofstream file(temporary); !(file << text).flush())
    return ErrnoStatus(errno, "write " + temporary);
  RETURN_IF_ERROR(GiveToAccount(temporary));
  if (::rename(temporary.c_str(), path.c_str()) != 0) return ErrnoStatus(errno, "replace " + path);
  return OkStatus();
}

Status WorkDirectory::GiveToAccount(const std::string& path) const {
  if (::geteuid() != 0 || ::chown(path.c_str(), account_.user, account_.group) == 0)
    return OkStatus();
  return ErrnoStatus(errno, "change the owner of " + path);
}

}  // namespace sixfold::postgres
