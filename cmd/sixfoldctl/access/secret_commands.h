// `sixfoldctl secret`: manages the secrets with which the Data API logs in.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class SecretCommands final : public Command {
 public:
  explicit SecretCommands(CLI::App& app);

  bool parsed() const override { return secret_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int List(const Invocation& call) const;
  int Show(const Invocation& call, const std::string& path) const;
  int Set(const Invocation& call, const std::string& path) const;
  int Delete(const Invocation& call, const std::string& path) const;

  CLI::App* const secret_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const set_;
  CLI::App* const delete_;
  std::string name_;
  std::string user_;
  bool with_values_ = false;
  bool force_ = false;
};

}  // namespace sixfold::control
