// Parses the requests of AWS's query protocol, which are URL-encoded forms with numbered lists.
// Both functions throw AwsError for malformed input.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/rds/protocol/json.h"

namespace sixfold::rds {

/// Decodes application/x-www-form-urlencoded text. Names must be unique.
std::map<std::string, std::string> DecodeForm(std::string_view text);

/// Builds the JSON object that the fields of a form describe. Dots separate the levels of a name,
/// and a number selects the element of a list, whose own name is dropped:
///
///   Tags.Tag.1.Key=a & Tags.Tag.1.Value=b   ->   {"Tags": [{"Key": "a", "Value": "b"}]}
///
/// Values must be UTF-8 text, and the elements of a list must be numbered from 1 without gaps.
Json BuildParameterTree(const std::map<std::string, std::string>& fields);

}  // namespace sixfold::rds
