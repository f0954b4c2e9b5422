#include "cmd/sixfoldctl/cluster/migrate_command.h"

#include <openssl/evp.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/json_text.h"
#include "core/base/os/program_path.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/config/password_file.h"

namespace sixfold::control {
namespace {

StatusOr<std::string> ClusterEndpointAddress(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const Json status, RequestJson(cluster, "GET", "/v1/status"));
  for (const Json& endpoint : status.at("endpoints"))
    if (endpoint.at("type") == "cluster") return endpoint.value("address", "");
  return NotFound("cluster {} has no cluster endpoint; add one with `sixfoldctl endpoint create`",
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

CLI::App* AddMigrateSubcommand(CLI::App& noun, MigrateCommand::Kind kind) {
  // The entries are in the order of Kind.
  constexpr std::pair<const char*, const char*> kVerbs[] = {
      {"check", "Report what cannot be migrated"},
      {"start", "Copy the source into the cluster and replicate its changes, or resume doing so"},
      {"verify", "Compare the definitions and rows of all tables with the source"},
      {"cutover", "Verify, wait for the last transaction and stop replication"},
      {"verify", "Compare the replicated tables with the source while replication runs"}};
  const auto& [verb, help] = kVerbs[static_cast<size_t>(kind)];
  return noun.require_subcommand(1)->add_subcommand(verb, help);
}

}  // namespace

void AddMigrateCommands(CLI::App& app, std::vector<std::unique_ptr<Command>>& commands) {
  using Kind = MigrateCommand::Kind;
  CLI::App& migration =
      *app.add_subcommand("migration", "Move a MySQL or MariaDB server into the cluster");
  for (const Kind kind : {Kind::kCheck, Kind::kStart, Kind::kVerify, Kind::kCutover})
    commands.push_back(std::make_unique<MigrateCommand>(migration, kind));
  CLI::App& replica =
      *app.add_subcommand("replica", "Examine replication from a MySQL or MariaDB server");
  commands.push_back(std::make_unique<MigrateCommand>(replica, Kind::kVerifyReplica));
}

MigrateCommand::MigrateCommand(CLI::App& noun, Kind kind)
    : command_(AddMigrateSubcommand(noun, kind)) {
  const bool migrates = kind != Kind::kVerifyReplica;
  command_
      ->add_option(
          "--from", from_,
          migrates
              ? "Migrate from this server, as mysql://USER@HOST:PORT"
              : "Log in to the source as mysql://USER@HOST:PORT (default: the replica's settings)")
      ->required(migrates)
      ->type_name("URL");
  AddConnectionOptions();
  command_
      ->add_option("--database", databases_,
                   "Include only this database; may be repeated (default: all)")
      ->type_name("NAME");
  command_
      ->add_option("--threads", threads_,
                   "Use this many connections to each side, up to 64 (default: 4)")
      ->type_name("COUNT")
      ->check(CLI::Range(1, 64).description(""));
  command_
      ->add_option("--chunk-rows", chunk_rows_,
                   "Read this many rows with one query (default: about 8 MiB)")
      ->type_name("COUNT");
  AcceptUnits(
      command_->add_option(
          "--timeout", timeout_s_,
          "Wait this long for the cluster to catch up, or the source to answer (default: 10m)"),
      units::kSeconds);
  if (migrates) {
    AddFlags(kind);
  } else {
    flags_["verify_replica"] = true;
  }
}

void MigrateCommand::AddConnectionOptions() {
  command_
      ->add_option("--password-file", password_file_,
                   "Read the source's password from this file (default: MYSQL_PWD, or a prompt)")
      ->type_name("FILE");
  command_
      ->add_option("--ssl-mode", ssl_mode_,
                   "Use TLS to the source as the mysql client does (default: PREFERRED)")
      ->type_name("MODE");
  command_->add_option("--ssl-ca", ssl_ca_, "Verify the source's certificate with this CA")
      ->type_name("FILE");
  command_
      ->add_option(
          "--master-password-file", master_password_file_,
          "Read the cluster's master password from this file (default: the configured one)")
      ->type_name("FILE");
}

void MigrateCommand::AddFlags(Kind kind) {
  const auto add = [&](std::string name, const char* help) {
    const std::string option = "--" + name;
    std::ranges::replace(name, '-', '_');
    command_->add_flag(option, flags_[name], help);
  };
  if (kind == Kind::kStart) {
    add("resync", "Copy again from a new snapshot, discarding changes made in the cluster");
  } else {
    flags_[command_->get_name()] = true;
  }
  if (kind == Kind::kCutover) {
    add("set-read-only", "Make the source read-only for the cutover");
    add("no-verify", "Cut over without comparing the tables");
  }
  add("allow-outside-cascades", "Accept cascading foreign keys to tables that are not migrated");

  add("no-accounts", "Do not copy accounts and privileges");
  if (kind != Kind::kCheck && kind != Kind::kStart) return;
  add("no-follow", "Copy the data, but do not replicate later changes");
  add("skip-unsupported", "Leave out the objects that Sixfold cannot create");
}

StatusOr<std::string> MigrateCommand::SourcePassword() const {
  if (!password_file_.empty()) return ReadPasswordFile(password_file_);
  if (const char* const password = std::getenv("MYSQL_PWD")) return std::string(password);
  char entered[1024] = {};
  if (::isatty(STDIN_FILENO) != 0 &&
      EVP_read_pw_string(entered, sizeof(entered) - 1, "Password for the source: ", /*verify=*/0) !=
          0)
    return InvalidArgument("cannot read the password; use --password-file");
  return std::string(entered);
}

StatusOr<std::string> MigrateCommand::BuildRequest(const Invocation& call) const {
  Json request = {{"from", from_},
                  {"ssl_mode", ssl_mode_},
                  {"ssl_ca", ssl_ca_.empty() ? "" : std::filesystem::absolute(ssl_ca_).string()},
                  {"target_user", call.cluster.master_user},
                  {"target_password", call.cluster.master_password},
                  {"side_effects", call.cluster.side_effects},
                  {"databases", databases_},
                  {"threads", threads_},
                  {"chunk_rows", chunk_rows_},
                  {"timeout_s", timeout_s_},
                  {"json", call.as_json}};
  for (const auto& [name, value] : flags_) request[name] = value;
  ASSIGN_OR_RETURN(request["target"], ClusterEndpointAddress(call.cluster));
  if (!master_password_file_.empty()) {
    ASSIGN_OR_RETURN(request["target_password"], ReadPasswordFile(master_password_file_));
  }
  ASSIGN_OR_RETURN(request["password"], SourcePassword());
  return FormatJsonLossy(request);
}

int MigrateCommand::Run(const Invocation& call) {
  if (const Status has = CheckEngineHas(*call.cluster.engine, Feature::kMigration); !has.ok())
    return ReportFailure(has);
  const auto request = BuildRequest(call);
  if (!request.ok()) return ReportFailure(request.status());
  if (const Status passed = ReplaceStandardInput(*request); !passed.ok())
    return ReportFailure(passed);
  const std::string program = FindSiblingProgram(OwnProgramDirectory(), "sixfold-migrate");
  ::execl(program.c_str(), program.c_str(), nullptr);
  return ReportFailure(fmt::format("cannot run {}: {}", program, std::strerror(errno)));
}

}  // namespace sixfold::control
