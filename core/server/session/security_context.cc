#include "core/server/session/security_context.h"

#include "core/server/auth/accounts.h"

namespace sixfold::server {

SecurityContext::SecurityContext(ClientAddress client) : client_(std::move(client)) {}

SecurityContext::~SecurityContext() = default;

void SecurityContext::set_bound_account(std::unique_ptr<BoundAccount> account) {
  bound_account_ = std::move(account);
}

void SecurityContext::SwapAccount(std::unique_ptr<BoundAccount>* account, std::string* name) {
  std::swap(bound_account_, *account);
  std::swap(account_name_, *name);
}

}  // namespace sixfold::server
