// `sixfoldctl encryption`: shows the encryption at rest, rotates the master key, generates key
// files, and unlocks the directories of a stopped cluster.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class EncryptionCommands final : public Command {
 public:
  explicit EncryptionCommands(CLI::App& app);

  bool parsed() const override { return encryption_->parsed(); }
  bool needs_config() const override { return !generate_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const encryption_;
  CLI::App* const show_;
  CLI::App* const rotate_;
  CLI::App* const generate_;
  CLI::App* const unlock_;
  bool all_ = false;
  bool add_ = false;
  std::string path_;
  std::string host_;
};

/// Returns the lines of `sixfoldctl status` about encryption, or an empty string if the cluster is
/// not encrypted. `response` is the response to GET /v1/status or GET /v1/encryption.
std::string EncryptionText(const Json& response);

}  // namespace sixfold::control
