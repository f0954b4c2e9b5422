#include "core/engine/txn/maintenance/table_problems.h"

#include <fmt/format.h>

#include <algorithm>

namespace sixfold::txn {

void TableProblems::Add(std::string description, std::string location) {
  const auto known = std::ranges::find(problems_, description, &Problem::description);
  if (known != problems_.end()) {
    ++known->count;
  } else {
    problems_.push_back({std::move(description), std::move(location), 1});
  }
}

std::vector<std::string> TableProblems::Messages() const {
  std::vector<std::string> messages;
  for (const auto& [description, location, count] : problems_) {
    messages.push_back(
        count == 1 ? fmt::format("{} ({})", description, location)
                   : fmt::format("{} ({} occurrences; first: {})", description, count, location));
  }
  return messages;
}

}  // namespace sixfold::txn
