// `sixfoldctl restore-table`: brings back a table or a database while the cluster runs.
//
// The earlier state comes from a temporary cluster: a clone that is backtracked if the time is in
// the backtrack window, and otherwise a restore. sixfold-migrate copies the tables from there
// (core/migrate/table_restore.h), and the temporary cluster is deleted.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class RestoreTableCommand final : public Command {
 public:
  explicit RestoreTableCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  /// Returns the request for sixfold-migrate, without a source. `suffix` makes names unique.
  StatusOr<Json> BuildRequest(const Invocation& call, const std::string& suffix) const;
  /// Returns the members of POST /v1/restore that select the state.
  StatusOr<Json> ChoosePoint() const;

  CLI::App* const command_;
  std::string name_;
  std::string new_name_;
  std::string time_;
  std::string snapshot_;
  std::string master_password_file_;
};

}  // namespace sixfold::control
