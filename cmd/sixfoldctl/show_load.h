// `sixfoldctl load`: who or what keeps an instance busy, as Aurora's Performance Insights tells it.
#pragma once

#include <CLI/CLI.hpp>
#include <array>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class LoadCommand {
 public:
  explicit LoadCommand(CLI::App& app);
  bool parsed() const { return load_->parsed(); }
  int Run(const ClusterConfig& cluster, bool as_json) const;

 private:
  CLI::App* load_;
  std::string by_ = "statement", instance_;
  std::array<std::string, 5> only_;  // by kDimensions; "": whatever it is
  uint64_t minutes_ = 60, ago_ = 0, most_ = 10;
};

}  // namespace sixfold::control
