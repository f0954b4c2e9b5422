// Implements `list` and `show` for a kind of resource that a GET request returns as a list.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {

struct ResourceKind {
  std::string noun;    // The singular, which is also the name of the command.
  std::string path;    // The request that returns the resources.
  std::string member;  // The JSON pointer of the list in the response, such as "/instances".
  const char* key;     // The member that identifies a resource.
  /// The columns of `list`. If there are none, the owner of the command implements `list` itself.
  Columns columns = {};
};

/// Prints the entry of `list` whose key is `name`, or an error if there is none. Returns the exit
/// status.
int ShowResource(const ResourceKind& kind, const Json& list, const std::string& name, bool as_json);

/// Returns ". Did you mean NAME?" if no resource has the name `typed`, but one has a similar name.
/// Returns an empty string otherwise, and if sixfoldd does not answer promptly.
std::string SuggestResource(const ClusterConfig& cluster, const ResourceKind& kind,
                            const std::string& typed);

inline const ResourceKind kInstanceKind{"instance", "/v1/status", "/instances", "id"};
inline const ResourceKind kEndpointKind{"endpoint", "/v1/status", "/endpoints", "name"};

class ResourceCommands final : public Command {
 public:
  /// Adds the subcommands to `parent`.
  ResourceCommands(CLI::App& parent, ResourceKind kind);

  bool parsed() const override { return show_->parsed() || (list_ != nullptr && list_->parsed()); }
  int Run(const Invocation& call) override { return RunIn(call.cluster, call.as_json); }
  /// Runs the command with the API of `cluster`, which need not be the selected one.
  int RunIn(const ClusterConfig& cluster, bool as_json) const;

 private:
  const ResourceKind kind_;
  CLI::App* const list_;  // Null if `kind_` has no columns.
  CLI::App* const show_;
  std::string name_;
};

}  // namespace sixfold::control
