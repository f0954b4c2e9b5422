#include "core/engine/catalog/builtin_roles.h"

#include <algorithm>
#include <vector>

namespace sixfold::catalog {
namespace {

std::vector<Account> MakeBuiltinRoles() {
  std::vector<Account> roles;
  for (const std::string_view name : kBuiltinRoleNames) {
    Account& role = roles.emplace_back();
    role.user = name;
    role.is_role = role.locked = role.password_expired = true;
  }
  return roles;
}

}  // namespace

const Account* FindBuiltinRole(std::string_view user, std::string_view host) {
  static const std::vector<Account> roles = MakeBuiltinRoles();
  const auto role = std::ranges::find(roles, user, &Account::user);
  return role != roles.end() && role->host == host ? &*role : nullptr;
}

}  // namespace sixfold::catalog
