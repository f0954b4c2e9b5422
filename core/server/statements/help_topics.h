// The topics of the HELP statement: a short description of each SQL statement, grouped by category.
#pragma once

#include <span>
#include <string_view>

namespace sixfold::server {

struct HelpTopic {
  std::string_view category;
  std::string_view name;  // In upper case.
  std::string_view description;
  std::string_view example;
};

/// Returns all topics, sorted by category and then by name.
std::span<const HelpTopic> HelpTopics();

}  // namespace sixfold::server
