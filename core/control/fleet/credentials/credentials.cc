#include "core/control/fleet/credentials/credentials.h"

#include "core/base/log.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"

namespace sixfold::control {
namespace {

std::vector<AccessKey> KeysInFile(const Config& file) {
  return file.rds_api ? file.rds_api->credentials : std::vector<AccessKey>();
}

/// Someone who removes a key and applies the file to another cluster must learn that it is valid.
void WarnOfUnappliedKeys(const Config& file, ChangeSummary* summary) {
  const ClusterConfig& first = file.clusters.front();
  const auto applied = LoadConfig(first.AppliedConfigFile(), MissingPassword::kIgnore);
  if (applied.ok() && KeysInFile(*applied) != KeysInFile(file))
    summary->warnings.push_back(fmt::format(
        "the changes to rds_api.credentials have no effect until you run `sixfoldctl --cluster {} "
        "apply`",
        first.id));
}

}  // namespace

Credentials::Credentials(const Dependencies& dependencies, const std::string& keys_file)
    : access_(dependencies.loop, dependencies.config, dependencies.sockets, keys_file) {
  access_.Publish().IgnoreError();  // The publishers log their failures and try again.
  if (keys_file != topology::AccessKeysFile(dependencies.config)) return;
  keys_.emplace(dependencies.loop, dependencies.clock, dependencies.resources, keys_file);
  secrets_.emplace(dependencies.clock, dependencies.resources);
  const auto applied =
      LoadConfig(dependencies.config.AppliedConfigFile(), MissingPassword::kIgnore);
  if (!applied.ok()) log::Error("cannot read the access keys: {}", MessageOf(applied.status()));
  const Config file = applied.value_or(Config());
  file_keys_ = KeysInFile(file);
  keys_->SetFileKeys(file.rds_api).IgnoreError();
}

void Credentials::Apply(const Config& file, ChangeSummary* summary) {
  const auto report = [summary](const Status& status) {
    if (!status.ok()) summary->warnings.emplace_back(MessageOf(status));
  };
  report(access_.Publish());
  if (!keys_) return WarnOfUnappliedKeys(file, summary);
  report(keys_->SetFileKeys(file.rds_api));
  if (std::exchange(file_keys_, KeysInFile(file)) == KeysInFile(file)) return;
  summary->applied.push_back("access keys changed");
  log::Info("applied: {}", summary->applied.back());
}

}  // namespace sixfold::control
