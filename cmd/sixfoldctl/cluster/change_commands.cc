#include "cmd/sixfoldctl/cluster/change_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/apply_config.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/progress.h"
#include "core/base/json_text.h"
#include "core/control/reconfigure/member_edits.h"
#include "core/control/reconfigure/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kStatusTimeoutMs = 10'000;
constexpr uint64_t kRebootTimeoutMs = 70'000;  // In addition to the drain timeout.
constexpr char kForceHelp[] = "Proceed even if no cluster endpoint would remain";

struct Option {
  const char* list;
  const char* flag;
  const char* key;  // The key in the configuration file.
  const char* help;
  enum Kind { kText, kNames } kind = kText;
};
constexpr Option kOptions[] = {
    {"instances", "--az", "az", "Place the instance in this AZ"},
    {"instances", "--host", "host", "Run the instance on this host (default: the host of its AZ)"},
    {"instances", "--tier", "tier", "Set the promotion tier: 0 is promoted first, 15 last"},
    {"instances", "--writer", "writer",
     "Make it a writer of a multi-master cluster: true or false"},
    {"instances", "--class", "class", "Set the size class, or remove it with `none`"},
    {"instances", "--storage-access", "storage_access",
     "Use read servers always (remote), or only on a host without storage (auto)"},
    {"endpoints", "--type", "type", "Set the type: cluster, reader, custom or instance"},
    {"endpoints", "--listen", "listen",
     "Listen on host:port (port 0 picks a free port) or unix:/path"},
    {"endpoints", "--members", "members", "Route a custom endpoint to these instances",
     Option::kNames},
    {"endpoints", "--exclude", "exclude", "Route a custom endpoint to all instances except these",
     Option::kNames},
    {"endpoints", "--role", "role",
     "Set the role of a custom endpoint: reader (excludes the current writer) or any"},
    {"endpoints", "--instance", "instance", "Route an instance endpoint to this instance"},
    {"endpoints", "--balancing", "balancing",
     "Set the load balancing policy: least_connections, round_robin or weighted"},
    {"endpoints", "--allow", "allow",
     "Accept clients only from these CIDR ranges, from `any` address or from `none`",
     Option::kNames},
    {"endpoints", "--max-lag-ms", "max_lag_ms",
     "Skip readers whose replica lag exceeds this many milliseconds"},
};

/// Returns a list option's value in YAML syntax. An empty result removes the key.
std::string ListValue(const std::string& key, const std::vector<std::string>& names) {
  const bool keyword = key == "allow" && names.size() == 1;
  if (keyword && names[0] == "any") return "";
  return keyword && names[0] == "none" ? "[]" : FormatJson(Json(names));
}

/// Returns the edit that adds an endpoint for the instance that `instance` adds.
ConfigEdit InstanceEndpointEdit(const ConfigEdit& instance, const std::string& address) {
  return {ConfigEdit::Action::kAdd,
          instance.cluster,
          "endpoints",
          InstanceEndpointName(instance.name),
          {{"type", "instance"},
           {"instance", ToYamlScalar(instance.name)},
           {"listen", ToYamlScalar(address)}}};
}

/// Returns NotFound if the entry to edit is neither in the configuration file nor managed by auto
/// scaling, which the edit itself explains.
Status CheckExists(const ClusterConfig& cluster, const ConfigEdit& edit) {
  const bool is_instance = edit.list == "instances";
  if (is_instance ? cluster.FindInstance(edit.name) != nullptr || IsScaledReader(cluster, edit.name)
                  : cluster.FindEndpoint(edit.name) != nullptr)
    return OkStatus();
  return NotFound("{0} {1} does not exist; `sixfoldctl {0} list` shows those that do",
                  is_instance ? "instance" : "endpoint", edit.name);
}

}  // namespace

Columns InstanceColumns() {
  return {
      {"INSTANCE", "id"}, {"ROLE", "role"}, {"STATE", "state"},           {"AZ", "az"},
      {"CLASS", "class"}, {"TIER", "tier"}, {"LAG MS", "replica_lag_ms"}, {"SESSIONS", "sessions"}};
}

ChangeCommands::ChangeCommands(CLI::App& app) {
  apply_ = app.add_subcommand("apply", "Apply the configuration file to the running cluster");
  apply_->add_option("file", file_, "Replace sixfoldd's configuration file with this file first");
  apply_->add_flag("--check", check_, "Show what would change without changing it");
  apply_->add_flag("--force", force_, kForceHelp);
  apply_->add_flag("--overwrite", overwrite_,
                   "Proceed even if that undoes changes made on other hosts");
  AddListCommand(app, {"instance", "/v1/status", "/instances", "id", InstanceColumns()},
                 "instances");
  const Columns endpoint_columns = {
      {"ENDPOINT", "name"}, {"TYPE", "type"}, {"ADDRESS", "address"}, {"TARGETS", "targets"}};
  AddListCommand(app, {"endpoint", "/v1/status", "/endpoints", "name", endpoint_columns},
                 "endpoints");
  reboot_ = app.add_subcommand("reboot", "Restart an instance; a writer fails over first");
  reboot_->add_option("id", edit_.name, "Instance id");
  reboot_->add_flag("--all", all_, "Restart all instances one at a time, the writer last");
  reboot_
      ->add_option("--drain-timeout", drain_timeout_s_,
                   "Wait this many seconds for open transactions to finish (default: 5)")
      ->check(CLI::Range(0, 600));
}

void ChangeCommands::AddListCommand(CLI::App& app, const ResourceKind& kind,
                                    const std::string& list) {
  const std::string& command = kind.noun;
  CLI::App* const group =
      app.add_subcommand(command, fmt::format("List, show, add, change or remove {}", list));
  views_.emplace_back(*group, kind);
  group->require_subcommand(1);
  lists_.push_back(group);
  const std::tuple<const char*, ConfigEdit::Action, const char*> actions[] = {
      {"add", ConfigEdit::Action::kAdd, "Add an entry to the configuration file and apply it"},
      {"change", ConfigEdit::Action::kChange, "Change the given options and keep the others"},
      {"remove", ConfigEdit::Action::kRemove,
       "Remove an entry from the configuration file and the cluster"}};
  for (const auto& [verb, action, help] : actions) {
    CLI::App* const sub = group->add_subcommand(verb, help);
    sub->callback([this, list, action = action] {
      edit_.list = list;
      edit_.action = action;
    });
    sub->add_option("name", edit_.name, fmt::format("Name of the {}", command))->required();
    if (list == "endpoints" && action != ConfigEdit::Action::kAdd)
      sub->add_flag("--force", force_, kForceHelp);
    if (list == "instances") AddEndpointOptions(*sub, action);
    if (action == ConfigEdit::Action::kRemove) continue;
    for (const Option& option : kOptions) {
      if (option.list != list) continue;
      if (option.kind == Option::kNames)
        sub->add_option(option.flag, list_values_[option.key], option.help)->delimiter(',');
      else
        sub->add_option(option.flag, scalar_values_[option.key], option.help);
    }
  }
}

void ChangeCommands::AddEndpointOptions(CLI::App& command, ConfigEdit::Action action) {
  if (action == ConfigEdit::Action::kAdd)
    command.add_option("--listen", instance_address_,
                       "Also add an instance endpoint at this address");
  if (action == ConfigEdit::Action::kRemove)
    command.add_flag("--cascade", cascade_,
                     "Also remove its instance endpoints, and remove it from custom endpoints");
}

bool ChangeCommands::parsed() const {
  return apply_->parsed() || reboot_->parsed() || lists_[0]->parsed() || lists_[1]->parsed();
}

int ChangeCommands::Run(const Invocation& call) {
  for (ResourceCommands& view : views_)
    if (view.parsed()) return view.Run(call);
  const ApplyOptions options{
      .as_json = call.as_json, .check_only = check_, .force = force_, .overwrite = overwrite_};
  if (apply_->parsed())
    return file_.empty() ? ApplyConfig(call.cluster, call.config_path, options)
                         : ApplyFile(call.cluster, call.config_path, file_, options);
  return reboot_->parsed() ? Reboot(call.cluster, call.as_json)
                           : Edit(call.cluster, call.config_path, call.as_json);
}

int ChangeCommands::Edit(const ClusterConfig& cluster, const std::string& config_path,
                         bool as_json) {
  edit_.cluster = cluster.id;
  if (edit_.action == ConfigEdit::Action::kRemove) {
    if (const Status found = CheckExists(cluster, edit_); !found.ok()) return ReportFailure(found);
  }
  if (edit_.action == ConfigEdit::Action::kAdd && scalar_values_["az"].empty())
    scalar_values_["az"] = AzOfHost(cluster, scalar_values_["host"]);
  for (const auto& [key, text] : scalar_values_) {
    const bool remove_key = key == "class" && text == "none";
    if (!text.empty()) edit_.values.emplace_back(key, remove_key ? "" : ToYamlScalar(text));
  }
  for (const auto& [key, names] : list_values_)
    if (!names.empty()) edit_.values.emplace_back(key, ListValue(key, names));
  // A custom endpoint has either `members` or `exclude`, so setting one removes the other.
  if (edit_.action == ConfigEdit::Action::kChange &&
      list_values_["members"].empty() != list_values_["exclude"].empty())
    edit_.values.emplace_back(list_values_["members"].empty() ? "members" : "exclude", "");
  ConfigEdits edits = cascade_ ? RemoveInstanceEdits(cluster, edit_.name) : ConfigEdits{edit_};
  if (!instance_address_.empty()) edits.push_back(InstanceEndpointEdit(edit_, instance_address_));
  return EditAndApply(cluster, config_path, edits, as_json, force_);
}

int ChangeCommands::Reboot(const ClusterConfig& cluster, bool as_json) {
  if (all_ != edit_.name.empty())
    return ReportFailure("reboot: specify either an instance id or --all");
  std::vector<std::string> ids = {edit_.name};
  if (all_) {
    const auto status = SendApiRequest(cluster, "GET", "/v1/status", "", kStatusTimeoutMs);
    if (!status.ok()) return ReportFailure(MessageOf(status.status()));
    ids.clear();
    const Json result = ParseJsonText<Json>(*status);
    for (const Json& instance : result.at("instances"))
      ids.insert(
          instance.value("coordinator", instance.at("role") == "writer") ? ids.end() : ids.begin(),
          instance.at("id"));
  }
  Progress progress(cluster);
  for (const std::string& id : ids) {
    const auto response =
        SendApiRequest(cluster, "POST", fmt::format("/v1/instances/{}/reboot", id),
                       FormatJson(Json{{"drain_timeout_s", drain_timeout_s_}}),
                       drain_timeout_s_ * 1000 + kRebootTimeoutMs, std::ref(progress));
    if (!response.ok()) return ReportFailure(MessageOf(response.status()));
    if (!as_json) fmt::print("{} is ready\n", id);
  }
  return ReportSuccess(as_json, Json{{"ok", true}, {"instances", ids}}, "");
}

}  // namespace sixfold::control
