// Changes one entry of a YAML's `instances` or `endpoints`, or single names of a mapping like
// `parameters`, as a person would: those lines alone; comments, order and everything else stay.
// Such a list has one entry a line (or several lines an entry), not all of them in one [ … ].
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/disk/unique_fd.h"
#include "core/base/status.h"

namespace sixfold {
struct Config;
}  // namespace sixfold

namespace sixfold::control {

struct ConfigEdit {
  enum class Action { kAdd, kChange, kRemove, kSetNames };

  Action action = Action::kAdd;
  std::string cluster;  // its id
  std::string list;     // "instances" or "endpoints"; kSetNames, empty: the cluster itself
  std::string name;     // of the entry: an instance's `id`, an endpoint's `name`
  /// Keys with their values as YAML: "az-b", "[db-2, db-3]". An empty value takes the key out.
  std::vector<std::pair<std::string, std::string>> values;
  /// kSetNames: the values are of this one: "parameters", "tags". Empty: they are keys of the
  /// cluster itself.
  std::string mapping = {};
};

/// The YAML's text with that change. To add what is there just so, or to remove what is not there,
/// changes nothing. Whether the result makes sense is for ParseConfig() to say.
StatusOr<std::string> EditedConfig(std::string_view text, const ConfigEdit& edit);

/// What the YAML would be, checked; nothing is written. Refused where people keep it themselves
/// (settings.api_writes_config), and for readers that auto scaling makes.
StatusOr<Config> EditedConfig(const Config& before, const ConfigEdit& edit);

/// Why sixfoldctl and the API leave a YAML with that setting alone.
std::string KeptByHand(const Config& config);

/// The turn to change a YAML, for whoever reads it, edits it and writes it: sixfoldctl and sixfoldd
/// alike. It ends when the descriptor is closed. It is the lock of the file's directory, for a
/// changed YAML is another file; where there can be none (NFS), the descriptor is invalid and
/// people have to take turns themselves. Nothing: somebody else has it, and `wait` is false.
std::optional<UniqueFd> TakeConfigTurn(const std::string& path, bool wait);

/// Writes the YAML, unless it is not `before` any more: people change it without taking turns.
Status ReplaceConfig(const Config& before, const std::string& text);

}  // namespace sixfold::control
