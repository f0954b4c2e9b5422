#include "core/control/api/permissions.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <vector>

namespace sixfold::control {
namespace {

using enum ApiRole;

constexpr Permission StoragePermission(ApiRole role, std::string_view command,
                                       std::string_view arguments = {}) {
  return {role, "POST", "/v1/storage/*", {}, command, arguments};
}

constexpr Permission kPermissions[] = {
    {kOperator, "GET", "/v1/load", "by=text"},  // The texts of statements contain data.
    {kOperator, "GET", "/v1/load", "text"},
    // Another location is read with the server's credentials and file permissions.
    {kAdmin, "GET", "/v1/backup/contents", "from"},
    {kAdmin, "GET", "/v1/snapshots", "from"},

    // The commands that are forwarded to a storage daemon.
    StoragePermission(kOperator, "status"),
    StoragePermission(kOperator, "checkpoint"),
    StoragePermission(kOperator, "hash"),
    StoragePermission(kOperator, "detach", "copy force"),
    StoragePermission(kOperator, "attach", "copy force"),
    StoragePermission(kAdmin, "replace", "mount"),
    // Only sixfoldd sends these commands, after the checks of the routes that are named here.
    StoragePermission(kNoRole, "declare_lost"),  // POST /v1/storage/*/declare-lost
    StoragePermission(kNoRole, "disk"),          // POST /v1/disks
    StoragePermission(kNoRole, "fork"),          // POST /v1/clones
    StoragePermission(kNoRole, "nodes"),         // POST /v1/nodes
};

template <typename... Args>
Status Denial(fmt::format_string<Args...> format, Args&&... args) {
  return absl::PermissionDeniedError("permission denied: " +
                                     fmt::format(format, std::forward<Args>(args)...));
}

bool HasQueryParameter(const std::map<std::string, std::string>& query, std::string_view wanted) {
  return std::ranges::any_of(query, [wanted](const auto& parameter) {
    return wanted == parameter.first || wanted == parameter.first + "=" + parameter.second;
  });
}

Status RequireRole(ApiRole held, ApiRole required, std::string_view subject) {
  if (Permits(held, required)) return OkStatus();
  return Denial("the caller has role {}, {} requires {}", NameOf(held), subject, NameOf(required));
}

std::vector<std::string_view> ForwardedCommands(const ApiRoute& route) {
  std::vector<std::string_view> commands;
  for (const Permission& row : kPermissions)
    if (row.route() == route && !row.command.empty() && row.role != kNoRole)
      commands.push_back(row.command);
  return commands;
}

}  // namespace

std::span<const Permission> Permissions() { return kPermissions; }

Status AuthorizeRoute(ApiRole role, const ApiRoute& route,
                      const std::map<std::string, std::string>& query) {
  if (route.role == kNoRole) return Denial("no role may call {} {}", route.method, route.path);
  RETURN_IF_ERROR(RequireRole(role, route.role, "this operation"));
  for (const Permission& row : kPermissions) {
    if (row.route() == route && !row.query.empty() && HasQueryParameter(query, row.query))
      RETURN_IF_ERROR(RequireRole(role, row.role, fmt::format("the parameter {}", row.query)));
  }
  return OkStatus();
}

bool ForwardsCommands(const ApiRoute& route) {
  return std::ranges::any_of(kPermissions, [&route](const Permission& row) {
    return row.route() == route && !row.command.empty();
  });
}

Status AuthorizeCommand(ApiRole role, const ApiRoute& route, std::string_view command,
                        std::span<const std::string> arguments) {
  const auto declared = std::ranges::find_if(kPermissions, [&](const Permission& row) {
    return row.route() == route && row.query.empty() && row.command == command;
  });
  if (declared == std::end(kPermissions) || declared->role == kNoRole)
    return Denial("the command \"{}\" is not forwarded; \"cmd\" must be one of {}", command,
                  fmt::join(ForwardedCommands(route), ", "));
  RETURN_IF_ERROR(RequireRole(role, declared->role, fmt::format("the command {}", command)));
  const std::vector<std::string> allowed =
      absl::StrSplit(std::string(declared->arguments), ' ', absl::SkipEmpty());
  for (const std::string& argument : arguments) {
    if (!std::ranges::contains(allowed, argument))
      return Denial("the command {} is not forwarded with the member \"{}\"; remove that member",
                    command, argument);
  }
  return OkStatus();
}

}  // namespace sixfold::control
