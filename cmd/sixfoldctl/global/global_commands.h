// `sixfoldctl global`: creates, shows and changes global clusters.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "cmd/sixfoldctl/cluster/cluster_options.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class GlobalCommands final : public Command {
 public:
  explicit GlobalCommands(CLI::App& app);

  bool parsed() const override { return global_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  void AddSettingsOptions();
  void AddMemberOptions();
  int Show(const Invocation& call) const;
  int CreateOrModify(const Invocation& call) const;
  int Delete(const Invocation& call) const;
  int Add(const Invocation& call) const;
  int ChangeMember(const Invocation& call) const;
  std::string Path() const;

  CLI::App* const global_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const create_;
  CLI::App* const modify_;
  CLI::App* const delete_;
  CLI::App* const add_;
  CLI::App* const remove_;
  CLI::App* const switchover_;
  CLI::App* const failover_;
  std::string id_;
  std::string new_id_;
  std::string listen_;
  std::string member_;  // "cluster" or "region/cluster".
  std::optional<bool> deletion_protection_;
  ClusterOptions options_;
  bool empty_ = false;
  bool existing_ = false;
  bool confirmed_ = false;  // Set by --replace-data, --force or --allow-data-loss.
  bool no_wait_ = false;
};

}  // namespace sixfold::control
