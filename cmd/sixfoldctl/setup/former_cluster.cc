#include "cmd/sixfoldctl/setup/former_cluster.h"

#include <mysql.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/base/clock.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/cluster/topology/listeners.h"

namespace sixfold::control {
namespace {

constexpr char kFormerClusterPrefix[] = "former-cluster-";

/// Returns false if that cannot be established.
bool HasNoDatabases(const ClusterConfig& cluster) {
  constexpr unsigned kTimeoutS = 30;
  constexpr char kQuery[] =
      "SELECT 1 FROM information_schema.schemata WHERE schema_name NOT IN ('mysql', 'sys', "
      "'information_schema', 'performance_schema')";
  const std::unique_ptr<MYSQL, decltype(&mysql_close)> connection(mysql_init(nullptr), mysql_close);
  for (const auto option : {MYSQL_OPT_CONNECT_TIMEOUT, MYSQL_OPT_READ_TIMEOUT})
    mysql_options(connection.get(), option, &kTimeoutS);
  const std::string socket = topology::InternalEndpoint(cluster).listen.unix_path;
  if (mysql_real_connect(connection.get(), "localhost", cluster.master_user.c_str(),
                         cluster.master_password.c_str(), nullptr, 0, socket.c_str(),
                         0) == nullptr ||
      mysql_query(connection.get(), kQuery) != 0)
    return false;
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> rows(
      mysql_store_result(connection.get()), mysql_free_result);
  return rows != nullptr && mysql_num_rows(rows.get()) == 0;
}

/// Leaves a mount point in place. The same applies to a directory or a locked file on another file
/// system.
Status MoveEntry(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) == 0 || errno == EBUSY) return OkStatus();
  if (errno != EXDEV) return ErrnoStatus(errno, "move " + from);
  std::error_code error;
  return std::filesystem::copy_file(from, to, error) ? RemovePath(from).status() : OkStatus();
}

Status MoveEntries(const std::string& from, const std::string& to,
                   const std::vector<std::string>& kept) try {
  RETURN_IF_ERROR(CreatePrivateDirectories(to));
  const std::vector<std::filesystem::path> entries(std::filesystem::directory_iterator(from), {});
  for (const std::filesystem::path& entry : entries) {
    const std::string name = entry.filename();
    const auto is_inside = [&](const std::string& path) {
      return (path + "/").starts_with(entry.string() + "/");
    };
    if (name.starts_with(kFormerClusterPrefix) || name == "lost+found" ||
        std::ranges::any_of(kept, is_inside))
      continue;
    RETURN_IF_ERROR(MoveEntry(entry, to + "/" + name));
  }
  return SyncDirectory(from);
} catch (const std::filesystem::filesystem_error& error) {
  return ErrnoStatus(error.code().value(), "list " + from);
}

}  // namespace

bool IsUnusedCluster(const ClusterConfig& cluster) {
  if (!PathExists(cluster.ControlDir()).value_or(true)) return true;
  const auto list = RequestJson(cluster, "GET", "/v1/clusters");
  return list.ok() && list->at("clusters").size() == 1 && HasNoDatabases(cluster);
}

bool ReusesMounts(const ClusterConfig& former, const ClusterConfig& successor) {
  const std::vector<std::string> used = encryption::LocalMounts(former);
  return std::ranges::all_of(encryption::LocalMounts(successor), [&](const std::string& mount) {
    return std::ranges::contains(used, mount);
  });
}

StatusOr<std::string> MoveClusterAside(const ClusterConfig& former,
                                       const ClusterConfig& successor) {
  std::string target = fmt::format("{}/{}{}", former.data_dir, kFormerClusterPrefix,
                                   SystemClock().WallMicros() / 1'000'000);
  std::vector<std::string> kept = encryption::LocalMounts(successor);
  if (ReusesMounts(former, successor))
    for (const std::string& mount : kept)
      RETURN_IF_ERROR(MoveEntries(mount, mount / std::filesystem::path(target).filename(), {}));
  kept.insert(kept.end(), {successor.tls.ca, successor.encryption.key_file});
  if (!former.log_dir.empty())
    RETURN_IF_ERROR(MoveEntries(former.log_dir, target + "/log_dir", kept));
  RETURN_IF_ERROR(MoveEntries(former.data_dir, target, kept));
  return target;
}

}  // namespace sixfold::control
