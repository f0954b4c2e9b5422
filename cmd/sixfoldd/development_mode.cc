#include "cmd/sixfoldd/development_mode.h"

#include <absl/strings/str_replace.h>

#include <filesystem>

#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/cluster/topology/listeners.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kDevelopmentHeader = "# `sixfoldd --dev` created this file.";
constexpr uint16_t kDevelopmentPortsTried = 100;

constexpr std::string_view kDevelopmentTemplate = R"( After an edit, run `sixfoldctl apply`.
rds_api:
  listen: "127.0.0.1:$API"
  credentials:
    - {access_key: sixfold, secret_key: sixfold-secret, role: admin}
clusters:
  - id: dev
    master_user: admin
    master_password: sixfold
    data_dir: '$DATA'
    console: "127.0.0.1:$CONSOLE"
    azs:
      - {name: az-a, mounts: ['$DATA/az-a/disk1', '$DATA/az-a/disk2']}
      - {name: az-b, mounts: ['$DATA/az-b/disk1', '$DATA/az-b/disk2']}
      - {name: az-c, mounts: ['$DATA/az-c/disk1', '$DATA/az-c/disk2']}
    instances:
      - {id: db-1, az: az-a}
    endpoints:
      - {name: dev, type: cluster, listen: "127.0.0.1:$WRITER"}
      - {name: dev-ro, type: reader, listen: "127.0.0.1:$READER"}
    settings:
      backtrack_window_s: 3600
      # These settings save memory and disk space, at the cost of more frequent checkpoints.
      segment_bytes: 4194304
      keep_log_bytes: 8388608
      checkpoint_bytes: 33554432
      recent_bytes: 67108864
)";

/// Returns `first` if no port is free, so that the error names the usual one.
int FirstFreePort(int first) {
  for (int port = first; port < first + kDevelopmentPortsTried; ++port)
    if (topology::OpenListener({.listen = {"127.0.0.1", static_cast<uint16_t>(port)}}).ok())
      return port;
  return first;
}

std::string DevelopmentConfigText(const std::string& data_dir) {
  const int writer = FirstFreePort(3306), console = FirstFreePort(8306);
  return std::string(kDevelopmentHeader) +
         absl::StrReplaceAll(std::string(kDevelopmentTemplate),
                             {{"$DATA", absl::StrReplaceAll(data_dir, {{"'", "''"}})},
                              {"$WRITER", std::to_string(writer)},
                              {"$READER", std::to_string(FirstFreePort(writer + 1))},
                              {"$CONSOLE", std::to_string(console)},
                              {"$API", std::to_string(FirstFreePort(console + 1))}});
}

}  // namespace

Status PrepareDevelopmentConfig(const std::string& path) {
  const StatusOr<std::string> existing = ReadTextFile(path);
  if (existing.ok() && !existing->starts_with(kDevelopmentHeader))
    return FailedPrecondition(
        "{} was not created by --dev; omit --dev, or name a new file with --config", path);
  if (!absl::IsNotFound(existing.status())) return existing.status();
  std::error_code error;
  const auto directory = std::filesystem::absolute(path, error).lexically_normal().parent_path();
  if (error) return ErrnoStatus(error.value(), "find the working directory");
  RETURN_IF_ERROR(CreatePrivateDirectories(directory));
  return ReplaceFile(path, DevelopmentConfigText(directory / "data"));
}

std::string DevelopmentNotice(const std::string& path) {
  return fmt::format(
      R"(Sixfold is starting in development mode. Do not use it for data that matters:
  - All six copies and the backup are on one disk. If that disk is lost, so is the data.
  - There is one instance, so no reader takes over while it restarts.
  - Every user of this machine can log in with the initial password, which is "sixfold", and use
    the access key "sixfold", whose secret is "sixfold-secret".
The configuration is in {}. Press Ctrl-C to stop the cluster.
)",
      path);
}

}  // namespace sixfold::control
