// What HELP knows: a short text for each statement, by category.
#pragma once

#include <span>
#include <string_view>

namespace sixfold::server {

struct HelpTopic {
  std::string_view category;
  std::string_view name;  // upper case
  std::string_view description;
  std::string_view example;
};

/// Sorted by category, then name.
std::span<const HelpTopic> HelpTopics();

}  // namespace sixfold::server
