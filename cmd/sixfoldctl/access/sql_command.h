// `sixfoldctl sql`: replaces sixfoldctl with the MySQL client, connected to an endpoint or an
// instance. The master password reaches the client in an option file that exists only in memory, so
// it is never on a command line, in the environment or on a disk.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class SqlCommand final : public Command {
 public:
  explicit SqlCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  /// Returns only if the client cannot be started.
  int Run(const Invocation& call) override;

 private:
  /// Returns the address that the options select, as "host:port" or "unix:/path".
  StatusOr<std::string> FindAddress(const ClusterConfig& cluster) const;
  StatusOr<std::vector<std::string>> MysqlArguments(const ClusterConfig& cluster) const;
  /// Also sets the environment variable PGPASSFILE.
  StatusOr<std::vector<std::string>> PsqlArguments(const ClusterConfig& cluster) const;
  int RunMysql(const ClusterConfig& cluster) const;
  int RunPsql(const ClusterConfig& cluster) const;

  CLI::App* const command_;
  std::string endpoint_;
  std::string instance_;
  bool reader_ = false;
  std::string user_;  // Empty for the master user.
  bool ask_password_ = false;
  std::string database_;
  std::string statements_;
  std::string client_;  // Empty for the usual client of the engine.
  std::vector<std::string> client_options_;
};

}  // namespace sixfold::control
