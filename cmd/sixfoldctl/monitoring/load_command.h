// `sixfoldctl load show`: shows the database load of an instance, like Aurora's Performance
// Insights.
#pragma once

#include <CLI/CLI.hpp>
#include <array>
#include <string>

#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/command/options.h"

namespace sixfold::control {

class LoadCommand final : public Command {
 public:
  explicit LoadCommand(CLI::App& app);
  bool parsed() const override { return load_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* load_;
  /// `by_` is the dimension by which the load is grouped, such as the statement or the user.
  std::string by_ = "statement", instance_;
  std::array<std::string, 5> filters_;  // One per dimension; empty matches everything.
  PeriodOptions period_;
  uint64_t limit_ = 10;  // The maximum number of rows.
};

}  // namespace sixfold::control
