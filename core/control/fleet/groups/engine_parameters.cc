#include "core/control/fleet/groups/engine_parameters.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kParameterJobTimeoutMs = 30'000;
constexpr size_t kMaxCheckedBytes = 100'000;  // Linux limits an argument to 128 KiB.

/// Returns `read(result)`, or an error if the job failed or its result is malformed.
template <typename Read>
auto ReadJobResult(const StatusOr<std::string>& result, Read read)
    -> StatusOr<decltype(read(nlohmann::json()))> {
  RETURN_IF_ERROR(result.status());
  try {
    return read(ParseJsonText(*result));
  } catch (const nlohmann::json::exception& error) {
    return Internal("sixfold-compute printed a malformed result: {}", error.what());
  }
}

EngineParameters::Description DescriptionOfEngine(const nlohmann::json& result) {
  EngineParameters::Description description{FormatJson(result.at("parameters")), {}};
  for (const auto& row : result.at("parameters"))
    description.dynamic[row.at("name").get<std::string>()] = row.at("dynamic").get<bool>();
  return description;
}

}  // namespace

EngineParameters::EngineParameters(EventLoop& loop, const ClusterConfig& owner,
                                   const std::string& program_dir)
    : program_(program_dir + "/sixfold-compute"),
      log_file_(owner.LogFile("parameter", "checks")),
      jobs_(loop) {}

void EngineParameters::Run(const std::string& argument, ResultCallback<std::string> done) {
  jobs_.Run({{program_, argument}, log_file_, /*lock_file=*/"", kParameterJobTimeoutMs},
            std::move(done));
}

void EngineParameters::Describe(const ResultCallback<const Description*>& done) {
  if (description_) return done(&*description_);
  Run("--describe-parameters", [this, done](const StatusOr<std::string>& result) {
    auto description = ReadJobResult(result, DescriptionOfEngine);
    if (!description.ok()) return done(description.status());
    description_ = *std::move(description);
    done(&*description_);
  });
}

void EngineParameters::Check(const TextMap& values,
                             const ResultCallback<std::vector<std::string>>& done) {
  if (values.empty()) return done(std::vector<std::string>());
  const std::string text = FormatJsonLossy(nlohmann::json(values));
  if (text.size() > kMaxCheckedBytes)
    return done(
        InvalidArgument("the parameters exceed {} bytes; set fewer at a time", kMaxCheckedBytes));
  Run("--check-parameters=" + text, [done](const StatusOr<std::string>& result) {
    done(ReadJobResult(result, [](const nlohmann::json& json) {
      return json.at("warnings").get<std::vector<std::string>>();
    }));
  });
}

}  // namespace sixfold::control
