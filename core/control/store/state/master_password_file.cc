#include "core/control/store/state/master_password_file.h"

#include <fstream>

#include "core/base/disk/replace_file.h"
#include "core/protocol/password.h"

namespace sixfold::control {

Status CheckMasterPassword(const std::string& password) {
  if (!password.empty() && password.size() <= protocol::kMaxSha2PasswordBytes &&
      !password.contains('\0'))
    return OkStatus();
  return InvalidArgument("the password must have 1 to {} bytes and no NUL character",
                         protocol::kMaxSha2PasswordBytes);
}

std::optional<std::string> MasterPasswordFile::Read() const {
  std::ifstream file(path_);
  if (!file) return std::nullopt;
  return std::string(std::istreambuf_iterator<char>(file), {});
}

Status MasterPasswordFile::Write(const std::string& password) const {
  return ReplaceFile(path_, password);
}

Status MasterPasswordFile::Remove() const { return RemoveDurably(path_); }

}  // namespace sixfold::control
