// Implements the filters and the pagination that the Describe actions of RDS share.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Holds the parameter `Filters`. An item matches if it has one of the values of every filter.
class Filters {
 public:
  /// Throws InvalidParameterValue for a filter whose name is not in `supported`.
  Filters(const Parameters& parameters, std::initializer_list<std::string_view> supported);

  /// Returns true if every filter with this name contains one of `values`, such as the identifier
  /// and the ARN of an item. Letter case is ignored.
  bool Match(std::string_view name, std::initializer_list<std::string_view> values) const;

 private:
  std::multimap<std::string, std::vector<std::string>, std::less<>> values_;
};

/// Maps unique keys to the items of a list. The keys define the order of the list.
using KeyedItems = std::map<std::string, Json>;

/// Returns the result of a Describe action: the page of `items` that the parameters `Marker` and
/// `MaxRecords` select as the list `member`, and a `Marker` if more items follow. The marker
/// encodes the last key, so items that are added or removed between two requests do not shift the
/// pages.
Json Paginate(const Parameters& parameters, const KeyedItems& items, std::string_view member,
              std::string_view element);

}  // namespace sixfold::rds
