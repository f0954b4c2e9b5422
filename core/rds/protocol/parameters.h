// Parameters gives typed access to the parameters of a request, whatever its protocol.
//
// An absent parameter yields an empty result. A value of the wrong type throws AwsError with
// InvalidParameterValue, and a Required method throws MissingParameter if there is no value.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/rds/protocol/json.h"

namespace sixfold::rds {

class Parameters {
 public:
  /// `object` must be a JSON object. `prefix` precedes the names of its members in messages.
  explicit Parameters(Json object, std::string prefix = "");

  bool Has(std::string_view name) const { return Find(name) != nullptr; }
  /// Throws InvalidParameterCombination if a parameter is present that is not in `supported`.
  void CheckSupported(std::span<const std::string_view> supported) const;
  void CheckSupported(std::initializer_list<std::string_view> supported) const {
    CheckSupported(std::span(supported.begin(), supported.size()));
  }

  std::optional<std::string> Text(std::string_view name) const;
  /// Returns a value that is not empty.
  std::string RequiredText(std::string_view name) const;
  std::optional<bool> Bool(std::string_view name) const;
  std::optional<int64_t> Integer(std::string_view name, int64_t min, int64_t max) const;
  /// Returns a finite number.
  std::optional<double> Double(std::string_view name) const;
  /// Returns Unix time in microseconds. The request has ISO 8601 text or Unix time in seconds.
  std::optional<int64_t> Time(std::string_view name) const;
  int64_t RequiredTime(std::string_view name) const;
  std::optional<Parameters> Structure(std::string_view name) const;
  /// Has() distinguishes an empty list from an absent one.
  std::vector<std::string> TextList(std::string_view name) const;
  std::vector<Parameters> StructureList(std::string_view name) const;

  /// Returns all parameters. The query protocol has only strings as scalars.
  const Json& json() const { return object_; }

 private:
  const Json* Find(std::string_view name) const;
  const Json& ListOrEmpty(std::string_view name) const;
  [[noreturn]] void ThrowExpected(std::string_view name, std::string_view what) const;
  [[noreturn]] void ThrowMissing(std::string_view name) const;

  Json object_;
  std::string prefix_;
};

}  // namespace sixfold::rds
