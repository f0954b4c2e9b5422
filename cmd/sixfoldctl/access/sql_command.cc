#include "cmd/sixfoldctl/access/sql_command.h"

#include <absl/strings/str_replace.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/resource_commands.h"
#include "core/cluster/config/endpoints/client_address.h"

namespace sixfold::control {
namespace {

/// Returns the address of the first endpoint whose member `key` has this value, if there is one.
std::optional<std::string> EndpointAddress(const Json& status, const char* key,
                                           const std::string& value) {
  for (const Json& endpoint : status.at("endpoints"))
    if (endpoint.at(key) == value) return endpoint.value("address", "");
  return std::nullopt;
}

/// Prefers an instance endpoint, which works on every host and resumes a paused cluster.
StatusOr<std::string> InstanceAddress(const ClusterConfig& cluster, const Json& status,
                                      const std::string& id) {
  for (const EndpointConfig& endpoint : cluster.endpoints) {
    if (endpoint.instance != id) continue;
    if (auto address = EndpointAddress(status, "name", endpoint.name)) return *std::move(address);
  }
  for (const Json& instance : status.at("instances")) {
    if (instance.at("id") != id) continue;
    std::string address = instance.at("address");
    if (instance.at("state") == "paused")
      return FailedPrecondition("cluster {} is paused. Connect to an endpoint to resume it",
                                cluster.id);
    if (cluster.engine->protocol != ClientProtocol::kMysql)
      return FailedPrecondition(
          "instance {0} has no instance endpoint; add one with `sixfoldctl endpoint create {0} "
          "--type instance --instance {0} --listen ADDRESS`",
          id);
    if (address.starts_with("unix:")) return address;
    return FailedPrecondition(
        "instance {} has no instance endpoint. Add one, or run this command on host {}", id,
        instance.value("host", ""));
  }
  return NotFound("instance {} does not exist; `sixfoldctl instance list` shows those that do{}",
                  id, SuggestResource(cluster, kInstanceKind, id));
}

std::vector<std::string> AddressOptions(const ClientAddress& address) {
  if (!address.socket.empty())
    return {"--protocol=socket", "--host=localhost", "--socket=" + address.socket};
  return {"--protocol=tcp", "--host=" + address.host, "--port=" + address.port};
}

/// Returns the text of an option file that sets the password. The client reads no other file, so
/// this one includes the user's own, whose password it overrides.
std::string OptionFileText(const std::string& password) {
  const char* const home = std::getenv("HOME");
  const std::string own = fmt::format("{}/.my.cnf", home == nullptr ? "" : home);
  return fmt::format("{}[client]\npassword=\"{}\"\n",
                     ::access(own.c_str(), R_OK) == 0 ? "!include " + own + "\n" : "",
                     absl::StrReplaceAll(
                         password, {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "\\n"}, {"\r", "\\r"}}));
}

/// Creates a file in memory that stays open across exec, and returns its path.
StatusOr<std::string> CreateMemoryFile(const std::string& text) {
  const int file = ::memfd_create("client-options", 0);
  // The client ignores an option file that others may write.
  if (file < 0 || ::fchmod(file, 0600) != 0 ||
      ::write(file, text.data(), text.size()) != static_cast<ssize_t>(text.size()))
    return ErrnoStatus(errno, "create the client's option file");
  return fmt::format("/proc/self/fd/{}", file);
}

/// Returns the error number if the program cannot be started, and does not return otherwise.
int ExecuteClient(std::string program, std::vector<std::string> arguments) {
  std::vector<char*> argv = {program.data()};
  for (std::string& argument : arguments) argv.push_back(argument.data());
  argv.push_back(nullptr);
  ::execvp(argv[0], argv.data());
  return errno;
}

}  // namespace

SqlCommand::SqlCommand(CLI::App& app)
    : command_(app.add_subcommand("sql", "Open mysql or psql on an endpoint or an instance")) {
  auto* const endpoint = command_->add_option(
      "--endpoint", endpoint_, "Connect to this endpoint (default: the cluster endpoint)");
  auto* const instance =
      command_->add_option("--instance", instance_, "Connect to this instance")->excludes(endpoint);
  command_->add_flag("--reader", reader_, "Connect to the reader endpoint")
      ->excludes(endpoint)
      ->excludes(instance);
  command_->add_option("-u,--user", user_, "Log in as this user (default: the master user)");
  command_->add_flag("-p,--password", ask_password_,
                     "Prompt for the password (default: use the configured master password)");
  command_->add_option("-D,--database", database_, "Use this database");
  command_->add_option("-e,--execute", statements_, "Execute these statements and exit");
  command_->add_option("--client", client_, "Run this program (default: mysql, mariadb or psql)");
  command_->add_option("options", client_options_, "Options for the client, after --");
}

StatusOr<std::string> SqlCommand::FindAddress(const ClusterConfig& cluster) const {
  ASSIGN_OR_RETURN(const Json status, RequestJson(cluster, "GET", "/v1/status"));
  if (!instance_.empty()) return InstanceAddress(cluster, status, instance_);
  const std::string type = reader_ ? "reader" : "cluster";
  auto address = endpoint_.empty() ? EndpointAddress(status, "type", type)
                                   : EndpointAddress(status, "name", endpoint_);
  if (address) return *std::move(address);
  return NotFound("cluster {} has no endpoint {}; `sixfoldctl endpoint list` shows its endpoints{}",
                  cluster.id, endpoint_.empty() ? "of type " + type : endpoint_,
                  SuggestResource(cluster, kEndpointKind, endpoint_));
}

StatusOr<std::vector<std::string>> SqlCommand::MysqlArguments(const ClusterConfig& cluster) const {
  ASSIGN_OR_RETURN(const std::string address, FindAddress(cluster));
  std::vector<std::string> arguments = AddressOptions(ClientAddress::Of(address));
  const std::string& user = user_.empty() ? cluster.master_user : user_;
  arguments.push_back("--user=" + user);
  if (ask_password_) {
    arguments.emplace_back("--password");
  } else if (user == cluster.master_user && !cluster.master_password.empty()) {
    ASSIGN_OR_RETURN(const std::string path,
                     CreateMemoryFile(OptionFileText(cluster.master_password)));
    arguments.insert(arguments.begin(), "--defaults-file=" + path);  // It must come first.
  }
  if (!database_.empty()) arguments.push_back("--database=" + database_);
  if (command_->count("--execute") != 0) arguments.push_back("--execute=" + statements_);
  arguments.insert(arguments.end(), client_options_.begin(), client_options_.end());
  return arguments;
}

StatusOr<std::vector<std::string>> SqlCommand::PsqlArguments(const ClusterConfig& cluster) const {
  ASSIGN_OR_RETURN(const std::string text, FindAddress(cluster));
  const ClientAddress address = ClientAddress::Of(text);
  const std::string& user = user_.empty() ? cluster.master_user : user_;
  const std::string& database = database_.empty() ? cluster.database_name : database_;
  std::vector<std::string> arguments = {"--host=" + address.host, "--port=" + address.port,
                                        "--username=" + user,
                                        "--dbname=" + (database.empty() ? "postgres" : database)};
  if (ask_password_) {
    arguments.emplace_back("--password");
  } else if (user == cluster.master_user && !cluster.master_password.empty()) {
    const std::string escaped =
        absl::StrReplaceAll(cluster.master_password, {{"\\", "\\\\"}, {":", "\\:"}});
    const std::string line = fmt::format("*:{}:*:{}:{}\n", address.port, user, escaped);
    ASSIGN_OR_RETURN(const std::string path, CreateMemoryFile(line));
    ::setenv("PGPASSFILE", path.c_str(), /*replace=*/1);
  }
  if (command_->count("--execute") != 0) arguments.push_back("--command=" + statements_);
  arguments.insert(arguments.end(), client_options_.begin(), client_options_.end());
  return arguments;
}

int SqlCommand::Run(const Invocation& call) {
  const bool is_mysql = call.cluster.engine->protocol == ClientProtocol::kMysql;
  if (call.as_json)
    return ReportFailure(
        fmt::format("sql: the client cannot print JSON. For {}",
                    is_mysql ? "tab-separated output, add `-- --batch`" : "CSV, add `-- --csv`"));
  return is_mysql ? RunMysql(call.cluster) : RunPsql(call.cluster);
}

int SqlCommand::RunPsql(const ClusterConfig& cluster) const {
  const auto arguments = PsqlArguments(cluster);
  if (!arguments.ok()) return ReportFailure(arguments.status());
  const std::string program = client_.empty() ? "psql" : client_;
  const int error = ExecuteClient(program, *arguments);
  return ReportFailure(fmt::format(
      "cannot run {}: {}. Install the package postgresql-client, or name a client with --client",
      program, std::strerror(error)));
}

int SqlCommand::RunMysql(const ClusterConfig& cluster) const {
  const auto arguments = MysqlArguments(cluster);
  if (!arguments.ok()) return ReportFailure(arguments.status());
  const std::string program = client_.empty() ? "mysql" : client_;
  int error = ExecuteClient(program, *arguments);
  if (error == ENOENT && client_.empty()) error = ExecuteClient("mariadb", *arguments);
  return ReportFailure(
      fmt::format("cannot run {}: {}. Install a MySQL or MariaDB client, or name one with --client",
                  program, std::strerror(error)));
}

}  // namespace sixfold::control
