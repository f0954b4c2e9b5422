#include "core/control/revisions/applied_revision.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/cluster/config/host_list.h"
#include "core/control/hosts/etcd_client.h"
#include "core/control/revisions/cluster_section.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kAppliedRevisionKey = "configuration/applied";

}  // namespace

StatusOr<AppliedRevision> AppliedRevision::Load(const ControlState& state) try {
  ASSIGN_OR_RETURN(const auto text, state.Get(kAppliedRevisionKey));
  AppliedRevision applied;
  if (!text) return applied;
  const auto json = ParseJsonText(*text);
  ASSIGN_OR_RETURN(applied.record, ParseRevision(json.at("record")));
  ASSIGN_OR_RETURN(applied.file_section, DecodeBase64(json.value("file_section", "")));
  ASSIGN_OR_RETURN(applied.baseline, DecodeBase64(json.value("baseline", "")));
  applied.file_revision = json.at("file_revision");
  return applied;
} catch (const nlohmann::json::exception& error) {
  return Corrupt("{} in the control state is malformed (error {})", kAppliedRevisionKey, error.id);
}

Status AppliedRevision::Store(ControlState& state) const {
  const nlohmann::json json{{"record", EncodeRevision(record)},
                            {"file_section", EncodeBase64(file_section)},
                            {"file_revision", file_revision},
                            {"baseline", EncodeBase64(baseline)}};
  return state.Put(kAppliedRevisionKey, FormatJson(json));
}

Status StartFromAppliedRevision(const std::string& path, ControlState& state, std::string* text,
                                ClusterConfig* config) {
  ASSIGN_OR_RETURN(const AppliedRevision applied, AppliedRevision::Load(state));
  if (applied.record.revision == 0) return OkStatus();
  ASSIGN_OR_RETURN(const ClusterSection file, ReadSection(*text, config->id));
  // The file is ahead if the host has joined again or could not apply a revision while it ran.
  if (file.revision > applied.record.revision) return state.Delete(kAppliedRevisionKey);
  ASSIGN_OR_RETURN(const ClusterSection synced, ReadSection(applied.file_section, config->id));
  ASSIGN_OR_RETURN(const ClusterSection latest, ReadSection(applied.record.section, config->id));
  if (file.keys != synced.keys || file.keys == latest.keys) return OkStatus();
  log::Warning("{} is out of date; starting cluster {} with revision {} of its configuration", path,
               config->id, applied.record.revision);
  ASSIGN_OR_RETURN(*text, WithSection(*text, config->id, latest.text));
  ASSIGN_OR_RETURN(const Config parsed, ParseChangedConfig(*text, path));
  ASSIGN_OR_RETURN(ClusterConfig cluster, parsed.Cluster(config->id));
  RETURN_IF_ERROR(cluster.SelectHost(config->this_host));
  *config = std::move(cluster);
  return OkStatus();
}

Status PublishTrustedHosts(const ClusterConfig& config, const RevisionRecord& record) {
  std::vector<TrustedHost> hosts;
  for (const HostConfig& host : config.hosts) {
    const auto removed = record.removed_s.find(host.name);
    hosts.push_back(
        {host.name, host.address, removed == record.removed_s.end() ? 0 : removed->second});
  }
  return WriteTrustedHosts(TrustedHostsFile(config), hosts);
}

StatusOr<Config> ParseChangedConfig(const std::string& text, const std::string& path) {
  std::error_code error;
  return ParseConfig(text, path, std::filesystem::current_path(error).string(),
                     MissingPassword::kIgnore);
}

}  // namespace sixfold::control
