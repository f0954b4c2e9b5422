#include "core/control/fleet/credentials/credentials.h"

#include "core/base/log.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"

namespace sixfold::control {
namespace {

std::vector<AccessKey> KeysInFile(const Config& file) {
  return file.rds_api ? file.rds_api->credentials : std::vector<AccessKey>();
}

}  // namespace

Credentials::Credentials(EventLoop& loop, const Clock& clock, ResourceStore& resources,
                         const std::string& keys_file, const Config& file)
    : keys_(loop, clock, resources, keys_file),
      secrets_(clock, resources),
      file_keys_(KeysInFile(file)) {
  keys_.SetFileKeys(file.rds_api).IgnoreError();  // It logs a failure and tries again.
}

void Credentials::Apply(const Config& file, ChangeSummary* summary) {
  if (const Status set = keys_.SetFileKeys(file.rds_api); !set.ok())
    summary->warnings.emplace_back(MessageOf(set));
  if (std::exchange(file_keys_, KeysInFile(file)) == KeysInFile(file)) return;
  summary->applied.push_back("access keys changed");
  log::Info("applied: {}", summary->applied.back());
}

void WarnOfUnappliedKeys(const Config& file, ChangeSummary* summary) {
  const ClusterConfig& first = file.clusters.front();
  const auto applied = LoadConfig(first.AppliedConfigFile(), MissingPassword::kIgnore);
  if (applied.ok() && KeysInFile(*applied) != KeysInFile(file))
    summary->warnings.push_back(fmt::format(
        "the changes to rds_api.credentials have no effect until you run `sixfoldctl --cluster {} "
        "apply`",
        first.id));
}

}  // namespace sixfold::control
