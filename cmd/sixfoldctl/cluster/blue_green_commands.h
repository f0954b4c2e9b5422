// `sixfoldctl blue-green`: creates, shows, switches and deletes blue/green deployments.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "cmd/sixfoldctl/cluster/cluster_options.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class BlueGreenCommands final : public Command {
 public:
  explicit BlueGreenCommands(CLI::App& app);

  bool parsed() const override { return noun_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int List(const Invocation& call) const;
  int Show(const Invocation& call) const;
  int Create(const Invocation& call) const;
  int SwitchOver(const Invocation& call) const;
  int Delete(const Invocation& call) const;
  std::string Path() const;

  CLI::App* const noun_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const create_;
  CLI::App* const switchover_;
  CLI::App* const switch_back_;
  CLI::App* const delete_;
  std::string name_;
  std::string green_id_;
  ClusterOptions options_;
  std::optional<uint64_t> timeout_s_;
  bool allow_irreversible_ = false;
  bool delete_green_ = false;
  bool no_wait_ = false;
};

}  // namespace sixfold::control
