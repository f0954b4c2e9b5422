#include "cmd/sixfoldctl/command/suggestions.h"

#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>

#include "core/base/input/spelling.h"

namespace sixfold::control {
namespace {

/// Pairs the verbs of other tools with those of sixfoldctl.
constexpr std::pair<std::string_view, std::string_view> kVerbSynonyms[] = {
    {"add", "create"},    {"create", "add"},    {"change", "modify"}, {"update", "modify"},
    {"remove", "delete"}, {"delete", "remove"}, {"revoke", "delete"}, {"detach", "remove"},
    {"status", "show"},   {"describe", "show"}, {"get", "show"},      {"ls", "list"},
    {"off", "unset"},     {"reset", "unset"},   {"restart", "reboot"}};

}  // namespace

std::vector<std::string> SubcommandNames(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* each : command.get_subcommands({})) names.push_back(each->get_name());
  return names;
}

std::string SuggestCommand(const CLI::App& command, const std::string& word) {
  const std::vector<std::string> names = SubcommandNames(command);
  for (const auto& [synonym, verb] : kVerbSynonyms)
    if (word == synonym && std::ranges::contains(names, verb)) return fmt::format("`{}`", verb);
  std::vector<std::string> with_noun;
  for (const CLI::App* noun : command.get_subcommands({}))
    if (std::ranges::contains(SubcommandNames(*noun), word))
      with_noun.push_back(fmt::format("`{} {}`", noun->get_name(), word));
  if (with_noun.size() > 3) return fmt::format("`NOUN {}`, such as {}", word, with_noun.front());
  if (!with_noun.empty()) return fmt::format("{}", fmt::join(with_noun, " or "));
  if (command.get_option_no_throw("--" + word) != nullptr) return "--" + word;
  const CLI::App* const parent = command.get_parent();
  if (parent != nullptr && std::ranges::contains(SubcommandNames(*parent), word))
    return fmt::format("`sixfoldctl {}`", word);
  const std::string closest = ClosestName(word, names);
  return closest.empty() ? "" : fmt::format("`{}`", closest);
}

std::string SuggestOption(const CLI::App& command, const std::string& word) {
  std::vector<std::string> names;
  for (const CLI::App* each = &command; each != nullptr; each = each->get_parent())
    for (const CLI::Option* option : each->get_options())
      for (const std::string& name : option->get_lnames()) names.push_back(name);
  const std::string closest = ClosestName(word.substr(2), names);
  return closest.empty() ? "" : "--" + closest;
}

}  // namespace sixfold::control
