#include "core/control/api/permissions.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <vector>

namespace sixfold::control {
namespace {

constexpr ApiRole kViewer = ApiRole::kViewer;
constexpr ApiRole kOperator = ApiRole::kOperator;
constexpr ApiRole kAdmin = ApiRole::kAdmin;

constexpr Permission StoragePermission(ApiRole role, std::string_view command,
                                       std::string_view arguments = {}) {
  return {role, "POST", "/v1/storage/*", {}, command, arguments};
}

constexpr Permission kPermissions[] = {
    // Monitoring.
    {kViewer, "GET", "/v1/status"},
    {kViewer, "GET", "/v1/health"},
    {kViewer, "GET", "/metrics"},
    {kViewer, "GET", "/v1/load"},
    {kOperator, "GET", "/v1/load", "by=text"},  // The texts of statements contain data.
    {kOperator, "GET", "/v1/load", "text"},
    {kViewer, "GET", "/v1/os-metrics"},
    {kViewer, "GET", "/v1/events"},
    {kViewer, "GET", "/v1/event_history"},
    {kViewer, "GET", "/v1/publishing"},
    {kViewer, "GET", "/v1/usage"},
    {kViewer, "GET", "/v1/history"},
    {kViewer, "GET", "/v1/history/metrics"},
    {kOperator, "GET", "/v1/logs"},
    {kOperator, "GET", "/v1/logs/*"},
    {kViewer, "GET", "/v1/openapi"},
    {kViewer, "GET", "/v1/instance_classes"},
    {kViewer, "GET", "/v1/ca_certificate"},

    // Sessions and credentials.
    {kOperator, "GET", "/v1/sessions"},
    {kOperator, "POST", "/v1/sessions/*/kill"},
    {kAdmin, "PUT", "/v1/master_password"},
    {kAdmin, "POST", "/v1/tokens"},
    {kAdmin, "GET", "/v1/tokens"},
    {kAdmin, "DELETE", "/v1/tokens"},
    {kAdmin, "DELETE", "/v1/tokens/*"},
    {kAdmin, "GET", "/v1/keys"},
    {kAdmin, "POST", "/v1/keys"},
    {kAdmin, "GET", "/v1/keys/*"},
    {kAdmin, "DELETE", "/v1/keys/*"},
    {kViewer, "GET", "/v1/secrets"},
    {kAdmin, "POST", "/v1/secrets"},
    {kViewer, "GET", "/v1/secrets/*"},
    {kAdmin, "PUT", "/v1/secrets/*"},
    {kAdmin, "DELETE", "/v1/secrets/*"},
    {kAdmin, "GET", "/v1/secrets/*/values"},
    {kAdmin, "POST", "/v1/secrets/*/restore"},
    {kViewer, "GET", "/v1/encryption"},
    {kAdmin, "POST", "/v1/encryption/rotate"},

    // Instances and configuration.
    {kOperator, "POST", "/v1/failover"},
    {kOperator, "POST", "/v1/pause"},
    {kOperator, "POST", "/v1/resume"},
    {kAdmin, "POST", "/v1/apply"},
    {kAdmin, "GET", "/v1/configuration"},
    {kAdmin, "POST", "/v1/instances"},
    {kAdmin, "PUT", "/v1/instances/*"},
    {kAdmin, "DELETE", "/v1/instances/*"},
    {kOperator, "POST", "/v1/instances/*/reboot"},
    {kViewer, "GET", "/v1/instances/*/parameters"},
    {kAdmin, "PUT", "/v1/instances/*/parameters"},
    {kAdmin, "POST", "/v1/endpoints"},
    {kAdmin, "PUT", "/v1/endpoints/*"},
    {kAdmin, "DELETE", "/v1/endpoints/*"},
    {kViewer, "GET", "/v1/parameters"},
    {kAdmin, "PUT", "/v1/parameters"},
    {kViewer, "GET", "/v1/parameter_groups"},
    {kAdmin, "POST", "/v1/parameter_groups"},
    {kViewer, "GET", "/v1/parameter_groups/*"},
    {kAdmin, "PUT", "/v1/parameter_groups/*"},
    {kAdmin, "DELETE", "/v1/parameter_groups/*"},
    {kViewer, "GET", "/v1/engine_parameters"},
    {kAdmin, "PUT", "/v1/tags"},
    {kViewer, "GET", "/v1/annotations/*"},
    {kOperator, "PUT", "/v1/annotations/*"},
    {kOperator, "DELETE", "/v1/annotations/*"},
    {kAdmin, "PUT", "/v1/auto_scaling"},
    {kAdmin, "DELETE", "/v1/auto_scaling"},
    {kViewer, "GET", "/v1/serverless"},
    {kAdmin, "PUT", "/v1/serverless"},
    {kAdmin, "DELETE", "/v1/serverless"},
    {kAdmin, "PUT", "/v1/maintenance_window"},
    {kAdmin, "DELETE", "/v1/maintenance_window"},
    {kViewer, "GET", "/v1/upgrade"},
    {kAdmin, "POST", "/v1/upgrade"},
    {kViewer, "GET", "/v1/hosts"},
    {kAdmin, "POST", "/v1/hosts"},
    {kAdmin, "DELETE", "/v1/hosts/*"},

    // Clusters and operations.
    {kViewer, "GET", "/v1/clusters"},
    {kAdmin, "POST", "/v1/clusters"},
    {kViewer, "GET", "/v1/clusters/*"},
    {kAdmin, "PUT", "/v1/clusters/*"},
    {kAdmin, "DELETE", "/v1/clusters/*"},
    {kAdmin, "POST", "/v1/clusters/*/stop"},
    {kAdmin, "POST", "/v1/clusters/*/start"},
    {kAdmin, "POST", "/v1/clusters/*/adopt"},
    {kAdmin, "POST", "/v1/clusters/*/swap_endpoints"},
    {kAdmin, "POST", "/v1/clones"},
    {kAdmin, "POST", "/v1/restore"},
    {kAdmin, "POST", "/v1/restore_table"},
    {kViewer, "GET", "/v1/global_clusters"},
    {kAdmin, "POST", "/v1/global_clusters"},
    {kViewer, "GET", "/v1/global_clusters/*"},
    {kAdmin, "PUT", "/v1/global_clusters/*"},
    {kAdmin, "DELETE", "/v1/global_clusters/*"},
    {kAdmin, "POST", "/v1/global_clusters/*/members"},
    {kAdmin, "POST", "/v1/global_clusters/*/detach"},
    {kOperator, "POST", "/v1/global_clusters/*/switchover"},
    {kAdmin, "POST", "/v1/global_clusters/*/failover"},
    {kViewer, "GET", "/v1/operations"},
    {kViewer, "GET", "/v1/operations/*"},
    {kAdmin, "POST", "/v1/operations/*/cancel"},

    // Backups.
    {kViewer, "GET", "/v1/backup"},
    {kViewer, "GET", "/v1/backup/contents"},
    // Another location is read with the server's credentials and file permissions.
    {kAdmin, "GET", "/v1/backup/contents", "from"},
    {kOperator, "POST", "/v1/backup/verify"},
    {kAdmin, "POST", "/v1/backup/claim"},
    {kViewer, "GET", "/v1/snapshots"},
    {kAdmin, "GET", "/v1/snapshots", "from"},
    {kOperator, "POST", "/v1/snapshots"},
    {kViewer, "GET", "/v1/snapshots/*"},
    {kAdmin, "PUT", "/v1/snapshots/*/tags"},
    {kAdmin, "POST", "/v1/snapshots/*/copy"},
    {kAdmin, "POST", "/v1/snapshots/*/export"},
    {kAdmin, "DELETE", "/v1/snapshots/*"},
    {kViewer, "GET", "/v1/backtracks"},
    {kAdmin, "POST", "/v1/backtracks"},

    // Storage.
    {kViewer, "GET", "/v1/disks"},
    {kAdmin, "POST", "/v1/disks"},
    {kAdmin, "POST", "/v1/disks/remove"},
    {kViewer, "GET", "/v1/nodes"},
    {kAdmin, "POST", "/v1/nodes"},
    {kAdmin, "POST", "/v1/nodes/remove"},
    {kOperator, "POST", "/v1/storage/*"},
    {kAdmin, "POST", "/v1/storage/*/declare-lost"},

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
    StoragePermission(kNoRole, "writer_silence"),
};

template <typename... Args>
Status Denial(fmt::format_string<Args...> format, Args&&... args) {
  return absl::PermissionDeniedError("permission denied: " +
                                     fmt::format(format, std::forward<Args>(args)...));
}

/// Returns the row of a command, or that of the route itself if `command` is empty, or null.
const Permission* FindPermission(const ApiRoute& route, std::string_view command) {
  const auto found = std::ranges::find_if(kPermissions, [&](const Permission& row) {
    return row.route() == route && row.query.empty() && row.command == command;
  });
  return found == std::end(kPermissions) ? nullptr : found;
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
  const Permission* const declared = FindPermission(route, "");
  if (declared == nullptr) return Denial("no role may call {} {}", route.method, route.path);
  RETURN_IF_ERROR(RequireRole(role, declared->role, "this operation"));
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
  const Permission* const declared = command.empty() ? nullptr : FindPermission(route, command);
  if (declared == nullptr || declared->role == kNoRole)
    return Denial("the command \"{}\" is not forwarded; \"cmd\" must be one of {}", command,
                  fmt::join(ForwardedCommands(route), ", "));
  RETURN_IF_ERROR(RequireRole(role, declared->role, fmt::format("the command {}", command)));
  const std::vector<std::string> allowed =
      absl::StrSplit(std::string(declared->arguments), ' ', absl::SkipEmpty());
  for (const std::string& argument : arguments) {
    if (std::ranges::count(allowed, argument) == 0)
      return Denial("the command {} is not forwarded with the member \"{}\"; remove that member",
                    command, argument);
  }
  return OkStatus();
}

}  // namespace sixfold::control
