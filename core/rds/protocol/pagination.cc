#include "core/rds/protocol/pagination.h"

#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr int64_t kMinRecords = 20;
constexpr int64_t kMaxRecords = 100;
constexpr std::string_view kMarkerPrefix = "after:";

std::string EncodeMarker(const std::string& key) {
  return absl::WebSafeBase64Escape(std::string(kMarkerPrefix) + key);
}

std::string DecodeMarker(const std::string& marker) {
  std::string text;
  if (!absl::WebSafeBase64Unescape(marker, &text) || !text.starts_with(kMarkerPrefix))
    throw AwsError(kInvalidParameterValue, "The Marker is not one that a response contained.");
  return text.substr(kMarkerPrefix.size());
}

}  // namespace

Filters::Filters(const Parameters& parameters, std::initializer_list<std::string_view> supported) {
  for (const Parameters& filter : parameters.StructureList("Filters")) {
    filter.CheckSupported({"Name", "Values"});
    const std::string name = filter.RequiredText("Name");
    if (!std::ranges::contains(supported, name))
      throw AwsError(kInvalidParameterValue, "Unrecognized filter name: {}. Supported filters: {}.",
                     name,
                     std::empty(supported) ? "none" : fmt::to_string(fmt::join(supported, ", ")));
    std::vector<std::string> values = filter.TextList("Values");
    if (values.empty())
      throw AwsError(kInvalidParameterValue, "The filter {} must have at least one value.", name);
    values_.emplace(name, std::move(values));
  }
}

bool Filters::Match(std::string_view name, std::initializer_list<std::string_view> values) const {
  const auto is_present = [values](const std::string& wanted) {
    return std::ranges::any_of(values, [&wanted](std::string_view value) {
      return absl::EqualsIgnoreCase(std::string(value), wanted);
    });
  };
  const auto [first, last] = values_.equal_range(name);
  return std::all_of(first, last, [&is_present](const auto& filter) {
    return std::ranges::any_of(filter.second, is_present);
  });
}

Json Paginate(const Parameters& parameters, const KeyedItems& items, std::string_view member,
              std::string_view element) {
  const auto limit = static_cast<size_t>(
      parameters.Integer("MaxRecords", kMinRecords, kMaxRecords).value_or(kMaxRecords));
  const std::string marker = parameters.Text("Marker").value_or("");
  auto next = marker.empty() ? items.begin() : items.upper_bound(DecodeMarker(marker));
  Json page = Json::array();
  for (; next != items.end() && page.size() < limit; ++next) page.push_back(next->second);
  Json result{{member, List(element, std::move(page))}};
  if (next != items.end()) result["Marker"] = EncodeMarker(std::prev(next)->first);
  return result;
}

}  // namespace sixfold::rds
