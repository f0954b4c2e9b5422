// `sixfoldctl certificate`: lists the certificates of a host, and prints or renews the client CA.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class CertificateCommands final : public Command {
 public:
  explicit CertificateCommands(CLI::App& app);

  bool parsed() const override { return group_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const group_;
  CLI::App* const list_;
  CLI::App* const export_;
  bool new_key_ = false;
};

/// Prints the member `certificates` of a cluster's status as a table.
void PrintCertificates(const Json& status);

}  // namespace sixfold::control
