#include "core/control/fleet/groups/engine_parameters.h"

#include <unistd.h>

namespace sixfold::control {
namespace {

constexpr uint64_t kParameterJobTimeoutMs = 30'000;
constexpr size_t kMaxCheckedBytes = 100'000;  // Linux limits an argument to 128 KiB.

}  // namespace

JSON_STRUCT(EngineParameters::Description) {
  JSON_REQUIRED(parameters);
  JSON_OPTIONAL(versions);
  for (const nlohmann::json& row : value.parameters)
    value.dynamic[row.at("name")] = row.at("dynamic");
}

EngineParameters::EngineParameters(EventLoop& loop, const ClusterConfig& owner,
                                   const std::string& program_dir)
    : program_dir_(program_dir), log_file_(owner.LogFile("parameter", "checks")), jobs_(loop) {}

void EngineParameters::Run(const EngineFamily& family, const std::string& argument,
                           ResultCallback<JsonObject> done) {
  const EngineTraits& engine = *family.engine;
  std::vector<std::string> command = {fmt::format("{}/{}", program_dir_, engine.program), argument};
  if (::access(command.front().c_str(), X_OK) != 0)
    return done(
        InvalidArgument("{} is missing; install the package {}", command.front(), engine.package));
  if (engine.has_major_versions() && !family.version.empty())
    command.push_back("--engine-version=" + family.version);
  jobs_.Run({std::move(command), log_file_, /*lock_file=*/"", kParameterJobTimeoutMs},
            std::move(done));
}

void EngineParameters::Describe(const EngineFamily& family,
                                const ResultCallback<const Description*>& done) {
  const std::string name = family.Name();
  if (descriptions_.contains(name)) return done(&descriptions_.at(name));
  Run(family, "--describe-parameters", [this, name, done](const StatusOr<JsonObject>& result) {
    auto description = ParseReply<Description>(result, "the description of the parameters");
    if (!description.ok()) return done(description.status());
    done(&descriptions_.try_emplace(name, *std::move(description)).first->second);
  });
}

void EngineParameters::Check(const EngineFamily& family, const TextMap& values,
                             const ResultCallback<ParameterFindings>& done) {
  if (values.empty()) return done(ParameterFindings());
  const std::string text = FormatJsonLossy(nlohmann::json(values));
  if (text.size() > kMaxCheckedBytes)
    return done(
        InvalidArgument("the parameters exceed {} bytes; set fewer at a time", kMaxCheckedBytes));
  Run(family, "--check-parameters=" + text, [done](const StatusOr<JsonObject>& result) {
    done(ParseReply<ParameterFindings>(result, "the result of the check"));
  });
}

}  // namespace sixfold::control
