#include "cmd/sixfoldctl/change_cluster.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/apply_config.h"
#include "cmd/sixfoldctl/outcome.h"
#include "cmd/sixfoldctl/progress.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kStatusLimitMs = 10'000;
constexpr uint64_t kRebootLimitMs = 70'000;  // beside what clients get to leave
constexpr char kForceHelp[] = "Proceed even if no cluster endpoint would remain";

struct Option {
  const char* list;
  const char* flag;
  const char* key;  // of the YAML
  const char* help;
  enum Kind { kText, kNames } kind = kText;
};
constexpr Option kOptions[] = {
    {"instances", "--az", "az", "its AZ"},
    {"instances", "--tier", "tier", "0 is promoted first, 15 last"},
    {"instances", "--class", "class", "its size class, or none"},
    {"endpoints", "--type", "type", "cluster, reader, custom or instance"},
    {"endpoints", "--listen", "listen", "host:port (port 0: any free one) or unix:/path"},
    {"endpoints", "--members", "members", "custom: these instances", Option::kNames},
    {"endpoints", "--exclude", "exclude", "custom: all but these instances", Option::kNames},
    {"endpoints", "--role", "role",
     "custom: reader leaves out whoever is the writer, any does not"},
    {"endpoints", "--instance", "instance", "type instance: which one"},
    {"endpoints", "--balancing", "balancing", "least_connections or round_robin"},
    {"endpoints", "--max-lag-ms", "max_lag_ms", "leave out readers that are further behind"},
};

}  // namespace

ChangeCommands::ChangeCommands(CLI::App& app) {
  apply_ = app.add_subcommand("apply", "make the cluster what the YAML says now");
  apply_->add_option("file", file_, "another YAML, to take the place of sixfoldd's first");
  apply_->add_flag("--check", check_, "only tell what would change");
  apply_->add_flag("--force", force_, kForceHelp);
  AddList(app, "instance", "instances");
  AddList(app, "endpoint", "endpoints");
  reboot_ = app.add_subcommand("reboot", "start an instance anew; a writer hands over first");
  reboot_->add_option("id", edit_.name, "which one");
  reboot_->add_flag("--all", all_, "one after the other, the writer last");
  reboot_->add_option("--drain", drain_s_, "seconds that transactions get to end")
      ->capture_default_str()
      ->check(CLI::Range(0, 600));
}

void ChangeCommands::AddList(CLI::App& app, const std::string& command, const std::string& list) {
  CLI::App* const group =
      app.add_subcommand(command, fmt::format("add, change or remove an {}", command));
  group->require_subcommand(1);
  lists_.push_back(group);
  const std::tuple<const char*, ConfigEdit::Action, const char*> actions[] = {
      {"add", ConfigEdit::Action::kAdd, "one more, written into the YAML and applied"},
      {"change", ConfigEdit::Action::kChange, "what the options say; all else of it stays"},
      {"remove", ConfigEdit::Action::kRemove, "taken out of the YAML and of service"}};
  for (const auto& [verb, action, help] : actions) {
    CLI::App* const sub = group->add_subcommand(verb, help);
    sub->callback([this, list, action = action] {
      edit_.list = list;
      edit_.action = action;
    });
    sub->add_option("name", edit_.name, "which one")->required();
    if (list == "endpoints" && action != ConfigEdit::Action::kAdd)
      sub->add_flag("--force", force_, kForceHelp);
    if (action == ConfigEdit::Action::kRemove) continue;
    for (const Option& option : kOptions) {
      if (option.list != list) continue;
      if (option.kind == Option::kNames)
        sub->add_option(option.flag, names_[option.key], option.help)->delimiter(',');
      else
        sub->add_option(option.flag, texts_[option.key], option.help);
    }
  }
}

bool ChangeCommands::parsed() const {
  return apply_->parsed() || reboot_->parsed() || lists_[0]->parsed() || lists_[1]->parsed();
}

int ChangeCommands::Run(const ClusterConfig& cluster, const std::string& config_path,
                        bool as_json) {
  const ApplyOptions options{.as_json = as_json, .check_only = check_, .force = force_};
  if (apply_->parsed())
    return file_.empty() ? ApplyConfig(cluster, config_path, options)
                         : ApplyFile(cluster, config_path, file_, options);
  return reboot_->parsed() ? Reboot(cluster, as_json) : Edit(cluster, config_path, as_json);
}

int ChangeCommands::Edit(const ClusterConfig& cluster, const std::string& config_path,
                         bool as_json) {
  edit_.cluster = cluster.id;
  for (const auto& [key, text] : texts_) {
    const bool out = key == "class" && text == "none";
    if (!text.empty()) edit_.values.emplace_back(key, out ? "" : YamlOf(text));
  }
  for (const auto& [key, names] : names_)
    if (!names.empty()) edit_.values.emplace_back(key, Json(names).dump());
  // One of the two is enough for a custom endpoint.
  if (edit_.action == ConfigEdit::Action::kChange &&
      names_["members"].empty() != names_["exclude"].empty())
    edit_.values.emplace_back(names_["members"].empty() ? "members" : "exclude", "");
  return EditAndApply(cluster, config_path, edit_, as_json, force_);
}

int ChangeCommands::Reboot(const ClusterConfig& cluster, bool as_json) {
  if (all_ != edit_.name.empty()) return Fail("reboot: name an instance, or say --all");
  std::vector<std::string> ids = {edit_.name};
  if (all_) {
    const auto status = AskApi(cluster, "GET", "/v1/status", "", kStatusLimitMs);
    if (!status.ok()) return Fail(MessageOf(status.status()));
    ids.clear();
    const Json seen = Json::parse(*status);
    for (const Json& instance : seen.at("instances"))
      ids.insert(instance.at("role") == "writer" ? ids.end() : ids.begin(), instance.at("id"));
  }
  Progress progress(cluster);
  for (const std::string& id : ids) {
    const auto answer = AskApi(cluster, "POST", fmt::format("/v1/instances/{}/reboot", id),
                               Json{{"drain_s", drain_s_}}.dump(), drain_s_ * 1000 + kRebootLimitMs,
                               std::ref(progress));
    if (!answer.ok()) return Fail(MessageOf(answer.status()));
    if (!as_json) fmt::print("{} is ready\n", id);
  }
  return Done(as_json, Json{{"ok", true}, {"instances", ids}}, "");
}

}  // namespace sixfold::control
