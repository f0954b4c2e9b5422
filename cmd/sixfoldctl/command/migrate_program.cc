#include "cmd/sixfoldctl/command/migrate_program.h"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "core/config/password_file.h"

namespace sixfold::control {
namespace {

StatusOr<std::string> ClusterEndpointAddress(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const Json status, RequestJson(cluster, "GET", "/v1/status"));
  for (const Json& endpoint : status.at("endpoints"))
    if (endpoint.at("type") == "cluster") return endpoint.value("address", "");
  return NotFound("cluster {} has no cluster endpoint; add one with `sixfoldctl endpoint add`",
                  cluster.id);
}

Status ReplaceStandardInput(const std::string& text) {
  const int file = ::memfd_create("migration-request", MFD_CLOEXEC);
  if (file < 0 ||
      ::pwrite(file, text.data(), text.size(), 0) != static_cast<ssize_t>(text.size()) ||
      ::dup2(file, STDIN_FILENO) < 0)
    return ErrnoStatus(errno, "pass the request to sixfold-migrate");
  return OkStatus();
}

}  // namespace

Status AddClusterLogin(const ClusterConfig& cluster, const std::string& password_file,
                       const std::string& key, Json& request) {
  ASSIGN_OR_RETURN(request[key], ClusterEndpointAddress(cluster));
  request[key + "_user"] = cluster.master_user;
  request[key + "_password"] = cluster.master_password;
  if (password_file.empty()) return OkStatus();
  ASSIGN_OR_RETURN(request[key + "_password"], ReadPasswordFile(password_file));
  return OkStatus();
}

int ExecMigrateProgram(const std::string& request) {
  if (const Status passed = ReplaceStandardInput(request); !passed.ok())
    return ReportFailure(passed);
  std::error_code error;
  const auto program =
      std::filesystem::read_symlink("/proc/self/exe", error).replace_filename("sixfold-migrate");
  ::execl(program.c_str(), program.c_str(), nullptr);
  return ReportFailure(fmt::format("cannot run {}: {}", program.string(), std::strerror(errno)));
}

int RunMigrateProgram(const std::string& request) {
  std::fflush(nullptr);
  const pid_t child = ::fork();
  if (child < 0) return ReportFailure(ErrnoStatus(errno, "cannot start sixfold-migrate"));
  if (child == 0) ::_exit(ExecMigrateProgram(request));
  const auto previous = std::signal(SIGINT, SIG_IGN);
  int status = 0;
  const bool waited = ::waitpid(child, &status, 0) == child;
  std::signal(SIGINT, previous);
  if (waited && WIFEXITED(status)) return WEXITSTATUS(status);
  return ReportFailure("sixfold-migrate was interrupted");
}

}  // namespace sixfold::control
