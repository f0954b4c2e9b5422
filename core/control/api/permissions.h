// Checks the role that each request of the native API requires. Each route declares a role. The
// table in permissions.cc adds those of query parameters, and of the commands that a route forwards
// to another process. NativeApi checks both before it calls a handler, and the actions of the RDS
// API call NativeApi with the role of their access key.
//
// Invariants:
//  1. A route without a role is refused, whatever the caller's role. So is a forwarded command, or
//     an argument of one, that the table does not list.
//  2. A request needs the role of its route and those of all rows that apply to it.
//  3. Handlers do not examine the caller's role.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/control/api/api_tokens.h"

namespace sixfold::control {

/// As a requirement, this value admits no caller. A role that is left unset has this value.
inline constexpr ApiRole kNoRole = ApiRole::kUnauthenticated;

struct ApiRoute {
  std::string_view method;
  std::string_view path;   // A "*" matches one path segment.
  ApiRole role = kNoRole;  // The lowest role that may make the request.

  bool operator==(const ApiRoute& other) const {
    return method == other.method && path == other.path;
  }
};

/// Is one row of the table.
struct Permission {
  ApiRole role;  // The lowest role that may make the request, or kNoRole.
  std::string_view method;
  std::string_view path;
  /// Limits the row to requests with this query parameter, given as "name" or "name=value".
  std::string_view query = {};
  /// Limits the row to requests that forward this command, which is the member "cmd" of the body.
  std::string_view command = {};
  std::string_view arguments = {};  // The other members that `command` may have, space-separated.

  ApiRoute route() const { return {method, path}; }
};

std::span<const Permission> Permissions();

/// Returns true if a caller with the role `held` may do what requires the role `required`.
constexpr bool Permits(ApiRole held, ApiRole required) {
  return required != kNoRole && held >= required;
}

/// Returns PermissionDenied unless `role` may call `route` with the parameters `query`.
Status AuthorizeRoute(ApiRole role, const ApiRoute& route,
                      const std::map<std::string, std::string>& query);

/// Returns true if the body of a request to `route` is a command for another process.
bool ForwardsCommands(const ApiRoute& route);

/// Returns PermissionDenied unless `role` may send `command` through `route`. `arguments` has the
/// names of the body's other members.
Status AuthorizeCommand(ApiRole role, const ApiRoute& route, std::string_view command,
                        std::span<const std::string> arguments);

}  // namespace sixfold::control
