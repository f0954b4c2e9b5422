// `sixfoldctl serverless`: shows, sets and removes the capacity range of serverless instances.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

/// Returns one line with the range and the capacity of each serverless instance, or an empty string
/// if the cluster has neither. `status` is the response to `GET /v1/status`.
std::string ServerlessText(const Json& status);

class ServerlessCommands final : public Command {
 public:
  explicit ServerlessCommands(CLI::App& app);

  bool parsed() const override { return serverless_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const serverless_;
  CLI::App* const show_;
  CLI::App* const set_;
  std::map<std::string, std::string> values_;  // Option values by key of `serverless`.
};

}  // namespace sixfold::control
