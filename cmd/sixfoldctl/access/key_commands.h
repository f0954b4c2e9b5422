// `sixfoldctl key`: lists, creates and revokes the access keys of the AWS-compatible APIs and of
// IAM authentication.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class KeyCommands final : public Command {
 public:
  explicit KeyCommands(CLI::App& app);

  bool parsed() const override { return key_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int Create(const Invocation& call) const;

  CLI::App* const key_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const create_;
  CLI::App* const delete_;
  std::string id_;
  std::string role_ = "viewer";
  std::vector<std::string> db_users_;
  bool no_db_users_ = false;
};

}  // namespace sixfold::control
