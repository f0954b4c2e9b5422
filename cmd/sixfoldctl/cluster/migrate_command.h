// `sixfoldctl migration` and `sixfoldctl replica verify`: replaces sixfoldctl with sixfold-migrate,
// which does the work. The request and its passwords reach that program in a file that exists only
// in memory.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class MigrateCommand final : public Command {
 public:
  enum class Kind { kCheck, kStart, kVerify, kCutover, kVerifyReplica };

  /// Adds the verb of this kind to `noun`.
  MigrateCommand(CLI::App& noun, Kind kind);

  bool parsed() const override { return command_->parsed(); }
  /// Returns only if sixfold-migrate cannot be started.
  int Run(const Invocation& call) override;

 private:
  void AddConnectionOptions();
  void AddFlags(Kind kind);
  StatusOr<std::string> SourcePassword() const;
  /// Returns the JSON text that core/migrate/request.h describes.
  StatusOr<std::string> BuildRequest(const Invocation& call) const;

  CLI::App* const command_;
  std::string from_;
  std::string password_file_;
  std::string ssl_mode_;
  std::string ssl_ca_;
  std::string master_password_file_;
  std::vector<std::string> databases_;
  int threads_ = 4;
  uint64_t chunk_rows_ = 0;
  uint64_t timeout_s_ = 600;
  std::map<std::string, bool> flags_;  // By their names in the request.
};

/// Adds the nouns `migration` and `replica` to `app`, and appends their commands.
void AddMigrateCommands(CLI::App& app, std::vector<std::unique_ptr<Command>>& commands);

}  // namespace sixfold::control
