#include "cmd/sixfold-postgres/parameter_jobs.h"

#include <nlohmann/json.hpp>

#include "core/base/disk/private_files.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/json_text.h"
#include "core/instance/job_output.h"
#include "core/postgres/postmaster/parameter_catalog.h"
#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {
namespace {

using nlohmann::json;

StatusOr<json> WithCatalog(uint32_t major_version,
                           const std::function<StatusOr<json>(const ParameterCatalog&)>& job) {
  ASSIGN_OR_RETURN(const Installation installation, Installation::Find(major_version));
  ASSIGN_OR_RETURN(const auto directory, TemporaryDirectory::Create("parameters", "/tmp"));
  RETURN_IF_ERROR(CreatePrivateDirectories(directory.path() + kRootSubdirectory));
  ASSIGN_OR_RETURN(const auto catalog, ParameterCatalog::Load(installation, directory.path()));
  return job(catalog);
}

}  // namespace

int DescribeParametersJob(uint32_t major_version) {
  return instance::PrintOutcome(WithCatalog(major_version, [](const ParameterCatalog& catalog) {
    json versions = json::array();
    for (const Installation& each : Installation::All())
      versions.push_back(std::to_string(each.major_version));
    return json{{"parameters", catalog.Describe()}, {"versions", std::move(versions)}};
  }));
}

int CheckParametersJob(uint32_t major_version, const std::string& values) try {
  const auto parameters = ParseJsonText(values).get<TextMap>();
  return instance::PrintOutcome(
      WithCatalog(major_version, [&](const ParameterCatalog& catalog) -> StatusOr<json> {
        RETURN_IF_ERROR(catalog.Check(parameters));
        return json::object();
      }));
} catch (const json::exception& error) {
  return instance::PrintOutcome(
      InvalidArgument("expected a JSON object of strings: {}", error.what()));
}

}  // namespace sixfold::postgres
