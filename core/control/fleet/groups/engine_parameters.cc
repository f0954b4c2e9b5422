#include "core/control/fleet/groups/engine_parameters.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kParameterJobTimeoutMs = 30'000;
constexpr size_t kMaxCheckedBytes = 100'000;  // Linux limits an argument to 128 KiB.

}  // namespace

JSON_STRUCT(EngineParameters::Description) {
  JSON_REQUIRED(parameters);
  for (const nlohmann::json& row : value.parameters)
    value.dynamic[row.at("name")] = row.at("dynamic");
}

EngineParameters::EngineParameters(EventLoop& loop, const ClusterConfig& owner,
                                   const std::string& program_dir)
    : program_(program_dir + "/sixfold-compute"),
      log_file_(owner.LogFile("parameter", "checks")),
      jobs_(loop) {}

void EngineParameters::Run(const std::string& argument, ResultCallback<JsonObject> done) {
  jobs_.Run({{program_, argument}, log_file_, /*lock_file=*/"", kParameterJobTimeoutMs},
            std::move(done));
}

void EngineParameters::Describe(const ResultCallback<const Description*>& done) {
  if (description_) return done(&*description_);
  Run("--describe-parameters", [this, done](const StatusOr<JsonObject>& result) {
    auto description = ParseReply<Description>(result, "the result of sixfold-compute");
    if (!description.ok()) return done(description.status());
    description_ = *std::move(description);
    done(&*description_);
  });
}

void EngineParameters::Check(const TextMap& values, const ResultCallback<ParameterFindings>& done) {
  if (values.empty()) return done(ParameterFindings());
  const std::string text = FormatJsonLossy(nlohmann::json(values));
  if (text.size() > kMaxCheckedBytes)
    return done(
        InvalidArgument("the parameters exceed {} bytes; set fewer at a time", kMaxCheckedBytes));
  Run("--check-parameters=" + text, [done](const StatusOr<JsonObject>& result) {
    done(ParseReply<ParameterFindings>(result, "the result of sixfold-compute"));
  });
}

}  // namespace sixfold::control
