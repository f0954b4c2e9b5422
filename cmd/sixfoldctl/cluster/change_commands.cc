#include "cmd/sixfoldctl/cluster/change_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/progress.h"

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
    {"endpoints", "--aliases", "aliases",
     "Add these DNS names and IP addresses to the server certificate, or `none`", Option::kNames},
    {"endpoints", "--readiness-port", "readiness_port",
     "Answer the HTTP checks of load balancers on this port, or on `none`"},
    {"endpoints", "--max-lag", "max_lag_ms", "Skip readers whose replica lag exceeds this time"},
};

/// Returns the value of a scalar option. Null removes the key.
Json ScalarValue(const std::string& key, const std::string& text) {
  return (key == "class" || key == "readiness_port") && text == "none" ? Json() : Json(text);
}

/// Returns the value of a list option. Null removes the key.
Json ListValue(const std::string& key, const std::vector<std::string>& names) {
  if (key == "aliases" && names.size() == 1 && names[0] == "none") return nullptr;
  const bool keyword = key == "allow" && names.size() == 1;
  if (keyword && names[0] == "any") return nullptr;
  return keyword && names[0] == "none" ? Json::array() : Json(names);
}

}  // namespace

Columns InstanceColumns() {
  return {
      {"INSTANCE", "id"}, {"ROLE", "role"}, {"STATE", "state"},           {"AZ", "az"},
      {"CLASS", "class"}, {"TIER", "tier"}, {"LAG MS", "replica_lag_ms"}, {"SESSIONS", "sessions"}};
}

ChangeCommands::ChangeCommands(CLI::App& app) {
  AddListCommand(app, {"instance", "/v1/status", "/instances", "id", InstanceColumns()},
                 "instances");
  const Columns endpoint_columns = {
      {"ENDPOINT", "name"}, {"TYPE", "type"}, {"ADDRESS", "address"}, {"TARGETS", "targets"}};
  AddListCommand(app, {"endpoint", "/v1/status", "/endpoints", "name", endpoint_columns},
                 "endpoints");
  reboot_ = app.get_subcommand("instance")
                ->add_subcommand("reboot", "Restart an instance; a writer fails over first");
  reboot_->add_option("id", name_, "Instance id");
  reboot_->add_flag("--all", all_, "Restart all instances one at a time, the writer last");
  AcceptUnits(reboot_->add_option("--drain-timeout", drain_timeout_s_,
                                  "Wait this long for open transactions to finish (default: 5s)"),
              units::kSeconds)
      ->check(CLI::Range(0, 600));
}

void ChangeCommands::AddListCommand(CLI::App& app, const ResourceKind& kind,
                                    const std::string& list) {
  const std::string& command = kind.noun;
  CLI::App* const group =
      app.add_subcommand(command, fmt::format("Manage the {} of the cluster", list));
  views_.emplace_back(*group, kind);
  group->require_subcommand(1);
  lists_.push_back(group);
  const std::tuple<const char*, std::string_view, std::string> actions[] = {
      {"create", "POST", "Create an " + command},
      {"modify", "PUT", "Change the given options and keep the others"},
      {"delete", "DELETE", "Delete an " + command}};
  for (const auto& [verb, method, help] : actions) {
    CLI::App* const sub = group->add_subcommand(verb, help);
    sub->callback([this, list, method = method] {
      list_ = list;
      method_ = method;
    });
    sub->add_option("name", name_, fmt::format("Name of the {}", command))->required();
    if (list == "endpoints" && method != "POST") sub->add_flag("--force", force_, kForceHelp);
    if (list == "instances") AddEndpointOptions(*sub, method);
    if (method == "DELETE") continue;
    for (const Option& option : kOptions) {
      if (option.list != list) continue;
      if (option.kind == Option::kNames)
        sub->add_option(option.flag, list_values_[option.key], option.help)->delimiter(',');
      else
        sub->add_option(option.flag, scalar_values_[option.key], option.help);
      if (const auto unit = UnitOfKey(option.key)) AcceptUnits(sub->get_option(option.flag), *unit);
    }
  }
}

void ChangeCommands::AddEndpointOptions(CLI::App& command, std::string_view method) {
  if (method == "POST")
    command.add_option("--listen", instance_address_,
                       "Also add an instance endpoint at this address");
  if (method == "DELETE")
    command.add_flag("--cascade", cascade_,
                     "Also remove its instance endpoints, and remove it from custom endpoints");
}

bool ChangeCommands::parsed() const { return lists_[0]->parsed() || lists_[1]->parsed(); }

int ChangeCommands::Run(const Invocation& call) {
  for (ResourceCommands& view : views_)
    if (view.parsed()) return view.Run(call);
  return reboot_->parsed() ? Reboot(call.cluster, call.as_json) : Edit(call);
}

Json ChangeCommands::EntryValues() const {
  Json values = Json::object();
  for (const auto& [key, text] : scalar_values_)
    if (!text.empty()) values[key] = ScalarValue(key, text);
  for (const auto& [key, names] : list_values_)
    if (!names.empty()) values[key] = ListValue(key, names);
  // A custom endpoint has either `members` or `exclude`, so setting one removes the other.
  if (values.contains("members") != values.contains("exclude"))
    values[values.contains("members") ? "exclude" : "members"] = nullptr;
  if (!instance_address_.empty()) values["endpoint"] = instance_address_;
  return values;
}

int ChangeCommands::Edit(const Invocation& call) const {
  const bool is_instance = list_ == "instances";
  Json body = EntryValues();
  if (method_ == "POST") body[is_instance ? "id" : "name"] = name_;
  if (force_) body["force"] = true;
  if (cascade_) body["cascade"] = true;
  const std::string path = "/v1/" + list_ + (method_ == "POST" ? "" : "/" + PercentEncode(name_));
  const auto response = RequestJson(call.cluster, method_, path, body, kChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  if (method_ == "DELETE" && response->at("changes").empty())
    return ReportFailure(
        fmt::format("{0} {1} does not exist; `sixfoldctl {0} list` shows those that do",
                    is_instance ? "instance" : "endpoint", name_));
  return ReportChanges(*response, call.as_json);
}

int ChangeCommands::Reboot(const ClusterConfig& cluster, bool as_json) {
  if (all_ != name_.empty())
    return ReportFailure("instance reboot: specify either an instance id or --all");
  std::vector<std::string> ids = {name_};
  if (all_) {
    const auto status = RequestJson(cluster, "GET", "/v1/status", nullptr, kStatusTimeoutMs);
    if (!status.ok()) return ReportFailure(MessageOf(status.status()));
    ids.clear();
    for (const Json& instance : status->at("instances"))
      ids.insert(
          instance.value("coordinator", instance.at("role") == "writer") ? ids.end() : ids.begin(),
          instance.at("id"));
  }
  Progress progress(cluster);
  for (const std::string& id : ids) {
    const auto response =
        RequestJson(cluster, "POST", fmt::format("/v1/instances/{}/reboot", id),
                    Json{{"drain_timeout_s", drain_timeout_s_}},
                    drain_timeout_s_ * 1000 + kRebootTimeoutMs, std::ref(progress));
    if (!response.ok())
      return ReportFailure(fmt::format("{}{}", MessageOf(response.status()),
                                       SuggestResource(cluster, kInstanceKind, id)));
    if (!as_json) fmt::print("{} is ready\n", id);
  }
  return ReportSuccess(as_json, Json{{"ok", true}, {"instances", ids}}, "");
}

}  // namespace sixfold::control
