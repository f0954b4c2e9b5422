#include "cmd/sixfoldctl/hosts/join_cluster.h"

#include <pwd.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <iostream>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_file.h"

namespace sixfold::control {
namespace {

/// Finds the errors that can be found before the token is spent.
Status CheckCanJoin(const std::filesystem::path& path, const JoinOptions& options) {
  if (!options.force && PathExists(path).value_or(false))
    return AlreadyExists(
        "{} exists; use --force to replace it, or choose another file with --config",
        path.string());
  for (const std::string& url : options.etcd_endpoints)
    if ((!url.starts_with("https://") && !url.starts_with("http://")) ||
        std::atoi(&url[url.rfind(':') + 1]) == 0)
      return InvalidArgument("--etcd {}: expected https://host:port", url);
  RETURN_IF_ERROR(CreatePrivateDirectories(path.parent_path()));
  if (::access(path.parent_path().c_str(), W_OK) == 0) return OkStatus();
  return ErrnoStatus(errno, "write to " + path.parent_path().string());
}

/// Gives a file to the user of the packaged service, if root is setting up that service.
Status GiveToServiceUser(const std::string& config_path, const std::string& path) {
  const passwd* const user = ::getpwnam("sixfold");
  if (config_path != kInstalledConfig || ::geteuid() != 0 || user == nullptr ||
      ::chown(path.c_str(), user->pw_uid, user->pw_gid) == 0)
    return OkStatus();
  return ErrnoStatus(errno, "change the owner of " + path);
}

Status WriteJoinFile(const std::string& config_path, const std::string& path,
                     const std::string& text) {
  const std::string directory = std::filesystem::path(path).parent_path();
  if (!PathExists(directory).value_or(true)) {
    RETURN_IF_ERROR(CreatePrivateDirectories(directory));
    RETURN_IF_ERROR(GiveToServiceUser(config_path, directory));
  }
  RETURN_IF_ERROR(ReplaceFile(path, text));
  return GiveToServiceUser(config_path, path);
}

/// Writes the files, the configuration last, and returns the cluster.
StatusOr<ClusterConfig> InstallJoinFiles(const std::string& path, const JoinOptions& options,
                                         const HostKeyPair& key, const JoinReply& reply) {
  ASSIGN_OR_RETURN(const Config config, ParseConfigText(reply.configuration, path));
  const ClusterConfig& cluster = config.clusters.front();
  SpecValue document = DocumentOf(config);
  if (!options.etcd_endpoints.empty())
    document["clusters"][0]["etcd"]["endpoints"] = options.etcd_endpoints;
  RETURN_IF_ERROR(WriteJoinFile(path, cluster.tls.key, key.private_key));
  RETURN_IF_ERROR(WriteJoinFile(path, cluster.tls.cert, reply.certificate));
  RETURN_IF_ERROR(WriteJoinFile(path, cluster.tls.ca, reply.ca));
  RETURN_IF_ERROR(WriteJoinFile(path, path, FormatYaml(document)));
  return cluster;
}

StatusOr<Json> JoinWithToken(const std::string& path, const JoinOptions& options) {
  ASSIGN_OR_RETURN(const JoinToken token, JoinToken::Parse(options.token));
  RETURN_IF_ERROR(CheckCanJoin(path, options));
  ASSIGN_OR_RETURN(const HostKeyPair key, GenerateHostKey());
  ASSIGN_OR_RETURN(const JoinReply reply, RequestToJoin(token, key.public_key));
  const StatusOr<ClusterConfig> cluster = InstallJoinFiles(path, options, key, reply);
  if (!cluster.ok())
    return FailedPrecondition("{}. The token is spent; get another with `sixfoldctl host add`",
                              MessageOf(cluster.status()));
  return Json{{"ok", true},
              {"cluster", cluster->id},
              {"host", token.host},
              {"config", path},
              {"certificate", cluster->tls.cert}};
}

}  // namespace

int JoinCluster(const std::string& config_path, JoinOptions options, bool as_json) {
  std::signal(SIGPIPE, SIG_IGN);
  if (options.token == "-") std::cin >> options.token;
  const std::string path = std::filesystem::absolute(config_path).lexically_normal();
  const StatusOr<Json> joined = JoinWithToken(path, options);
  if (!joined.ok()) return ReportFailure(joined.status());
  return ReportSuccess(
      as_json, *joined,
      fmt::format("wrote {0} and the certificate {1}\nTo complete the join, start sixfoldd in this "
                  "directory: sixfoldd --config {0} --host {2}",
                  path, joined->value("certificate", ""), joined->value("host", "")));
}

}  // namespace sixfold::control
