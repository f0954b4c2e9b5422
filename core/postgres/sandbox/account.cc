#include "core/postgres/sandbox/account.h"

#include <pwd.h>
#include <unistd.h>

namespace sixfold::postgres {

StatusOr<Account> SandboxAccount() {
  if (::geteuid() != 0) return Account{::geteuid(), ::getegid()};
  passwd entry{};
  passwd* found = nullptr;
  char texts[4096];
  ::getpwnam_r("postgres", &entry, texts, sizeof(texts), &found);
  if (found != nullptr && entry.pw_uid != 0) return Account{entry.pw_uid, entry.pw_gid};
  return InvalidArgument(
      "PostgreSQL cannot run as root, and the account postgres does not exist. Install the package "
      "postgresql, or run Sixfold as another user");
}

}  // namespace sixfold::postgres
