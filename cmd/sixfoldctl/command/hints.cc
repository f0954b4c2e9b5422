#include "cmd/sixfoldctl/command/hints.h"

#include <algorithm>
#include <array>

namespace sixfold::control {
namespace {

HintContext& ProcessHintContext() {
  static HintContext context;
  return context;
}

/// Returns false if a suggested command names its cluster, or refers to a file or to the host.
bool UsesSelectedCluster(std::string_view arguments) {
  return std::ranges::none_of(std::array{"--", "apply", "config ", "init", "join", "cluster list"},
                              [&](const char* start) { return arguments.starts_with(start); });
}

}  // namespace

void SetHintContext(HintContext context) { ProcessHintContext() = std::move(context); }

std::string CompleteHints(std::string_view message) {
  constexpr std::string_view kProgram = "sixfoldctl ";
  const HintContext& context = ProcessHintContext();
  std::string text;
  for (size_t at = 0; (at = message.find(kProgram)) != message.npos;) {
    text += message.substr(0, at);
    message.remove_prefix(at + kProgram.size());
    const bool is_command = text.ends_with('`') || text.ends_with('(') || text.ends_with(": ");
    text += is_command ? context.program + " " : std::string(kProgram);
    if (is_command && !context.cluster.empty() && UsesSelectedCluster(message))
      text += "--cluster " + context.cluster + " ";
  }
  return text.append(message);
}

}  // namespace sixfold::control
