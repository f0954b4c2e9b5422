#include "cmd/sixfoldctl/cluster/cluster_options.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/password_prompt.h"
#include "core/base/json_text.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/password_file.h"

namespace sixfold::control {
namespace {

using OptionsJson = nlohmann::ordered_json;
using OptionValues = std::vector<std::string>;

/// Serializing a request would replace invalid bytes, and so change the password.
Status CheckPasswordIsUtf8(const std::string& password) {
  try {
    (void)FormatJson(OptionsJson(password));
    return OkStatus();
  } catch (const OptionsJson::type_error&) {
    return InvalidArgument("the password is not valid UTF-8");
  }
}

}  // namespace

ClusterOptions::ClusterOptions() : config_(std::make_unique<OptionsJson>(OptionsJson::object())) {}

ClusterOptions::~ClusterOptions() = default;

template <typename Value>
CLI::Option* ClusterOptions::AddKey(CLI::App& command, const char* name, const char* pointer,
                                    const char* type, const char* help) {
  const auto set = [this, pointer](const Value& value) {
    (*config_)[OptionsJson::json_pointer(pointer)] = value;
  };
  CLI::Option* const option = command.add_option_function<Value>(name, set, help)->type_name(type);
  const auto unit = UnitOfKey(pointer);
  return unit ? AcceptUnits(option, *unit) : option;
}

void ClusterOptions::AddSwitch(CLI::App& command, const std::string& name, const char* key,
                               const std::string& what) {
  CLI::Option* const on = command.add_flag_callback(
      "--" + name, [this, key] { (*config_)[key] = true; }, "Enable " + what);
  command
      .add_flag_callback(
          "--no-" + name, [this, key] { (*config_)[key] = false; }, "Disable " + what)
      ->excludes(on);
}

void ClusterOptions::AddAssignments(CLI::App& command, const char* name, const char* key,
                                    const char* help) {
  const auto set = [this, name, key](const OptionValues& assignments) {
    for (const std::string& text : assignments) {
      const size_t equals = text.find('=');
      if (equals == text.npos) throw CLI::ValidationError(name, "expected NAME=VALUE");
      (*config_)[key][text.substr(0, equals)] = text.substr(equals + 1);
    }
  };
  command.add_option_function<OptionValues>(name, set, help)
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

void ClusterOptions::AddEngineSettings(CLI::App& command) {
  using Text = std::string;
  AddKey<Text>(command, "--engine-version", "/engine_version", "VERSION",
               "MySQL version, 8.0 or 8.4, or major version of PostgreSQL. If omitted, an empty "
               "cluster gets the newest, and existing data is not upgraded");
  AddAssignments(command, "--parameter", "parameters", "Set a system variable");
  AddKey<Text>(command, "--parameter-group", "/parameter_group", "NAME", "Use a parameter group");
}

void ClusterOptions::AddCommon(CLI::App& command) {
  using Text = std::string;
  AddKey<uint64_t>(command, "--port", "/port", "PORT", "Port of all endpoints");
  AddKey<OptionValues>(command, "--allow", "/allow", "CIDR,...",
                       "Accept only clients from these ranges on all endpoints")
      ->delimiter(',')
      ->allow_extra_args(false);
  AddEngineSettings(command);
  AddAssignments(command, "--tag", "tags", "Set a tag");
  AddKey<double>(command, "--min-acu", "/serverless/min_acu", "ACU", "Lowest serverless capacity");
  AddKey<double>(command, "--max-acu", "/serverless/max_acu", "ACU", "Highest serverless capacity");
  AddKey<uint64_t>(command, "--pause-after", "/serverless/pause_after_s", "DURATION",
                   "Pause after this idle time, if the lowest capacity is 0");
  AddSwitch(command, "iam-authentication", "iam_authentication", "IAM authentication");
  AddSwitch(command, "data-api", "data_api", "the Data API");
  AddSwitch(command, "local-write-forwarding", "local_write_forwarding",
            "write forwarding from the readers");
  AddSwitch(command, "global-write-forwarding", "global_write_forwarding",
            "write forwarding to the primary cluster");
  AddSwitch(command, "side-effects", "side_effects",
            "scheduled events, durable Lambda calls and event subscriptions");
  AddKey<Text>(command, "--engine-mode", "/engine_mode", "MODE",
               "provisioned for one writer, or multimaster for up to four");
  AddKey<Text>(command, "--upgrade", "/upgrade", "POLICY",
               "When to upgrade: immediate, maintenance_window or manual");
  AddKey<Text>(command, "--maintenance-window", "/maintenance_window", "WINDOW",
               "Weekly window in UTC, such as sun:03:00-sun:04:00");
  AddKey<uint64_t>(command, "--retention", "/backup/retention_days", "DURATION",
                   "Retention period of the continuous backup");
  AddKey<uint64_t>(command, "--backtrack-window", "/settings/backtrack_window_s", "DURATION",
                   "Backtrack window; 0 disables backtracking");
}

void ClusterOptions::AddForNewCluster(CLI::App& command) {
  command.add_flag("--minimal", minimal_,
                   "Inherit only the storage layout, the settings and the master account");
  CLI::Option* const instances =
      command
          .add_option("--instances", instances_,
                      "Number of instances (default: as in the source cluster)")
          ->type_name("COUNT")
          ->check(CLI::Range(size_t{0}, kMaxInstances).description(""));
  command.add_option("--class", instance_class_, "Class of those instances")
      ->type_name("CLASS")
      ->needs(instances);
}

void ClusterOptions::AddMasterKey(CLI::App& command) {
  CLI::Option* const file = AddKey<std::string>(
      command, "--key-file", "/encryption/key_file", "PATH",
      "Encrypt with the master key in this file (default: the source cluster's key)");
  CLI::Option* const kms = AddKey<std::string>(command, "--kms-key", "/encryption/kms_key", "ID",
                                               "Encrypt with this key in AWS KMS")
                               ->excludes(file);
  AddKey<std::string>(command, "--vault-key", "/encryption/vault_key", "NAME",
                      "Encrypt with this key in Vault")
      ->excludes(file, kms);
}

void ClusterOptions::AddInitialData(CLI::App& command) {
  AddKey<std::string>(command, "--engine", "/engine", "NAME",
                      "aurora-mysql or aurora-postgresql (default: as in the source cluster)");
  AddKey<std::string>(command, "--master-user", "/master_user", "NAME", "Name of the master user");
  AddKey<std::string>(command, "--database", "/database_name", "NAME", "Create this database");
}

void ClusterOptions::AddPassword(CLI::App& command) {
  CLI::Option* const file =
      command
          .add_option("--master-password-file", password_file_,
                      "Read the master password from the first line of this file")
          ->type_name("FILE");
  command.add_flag("--ask-master-password", ask_password_, "Prompt for the master password")
      ->excludes(file);
}

void ClusterOptions::AddRemovals(CLI::App& command) {
  for (const auto& [name, key] :
       {std::pair("--remove-tag", "tags"), std::pair("--remove-parameter", "parameters")}) {
    const auto remove = [this, key = key](const OptionValues& names) {
      for (const std::string& each : names) (*config_)[key][each] = nullptr;
    };
    command
        .add_option_function<OptionValues>(name, remove, fmt::format("Remove one of the {}", key))
        ->type_name("NAME")
        ->allow_extra_args(false);
  }
  command.add_flag_callback(
      "--allow-all", [this] { (*config_)["allow"] = nullptr; },
      "Remove the endpoints' allow-lists");
}

Status ClusterOptions::AddToRequest(OptionsJson& body) const {
  OptionsJson config = *config_;
  if (ask_password_ || !password_file_.empty()) {
    ASSIGN_OR_RETURN(const std::string password,
                     ask_password_ ? ReadNewPassword(config.value("master_user", "the master user"))
                                   : ReadPasswordFile(password_file_));
    RETURN_IF_ERROR(CheckPasswordIsUtf8(password));
    config["master_password"] = password;
  }
  if (instances_) config["instances"] = OptionsJson::array();
  for (size_t i = 1; i <= instances_.value_or(0); ++i) {
    // Like those of the RDS API, the ID begins with the cluster's, unless that is too long.
    OptionsJson instance{{"id", fmt::format("{:.60}-{}", body.value("id", "db"), i)},
                         {"endpoint", true}};
    if (!instance_class_.empty()) instance["class"] = instance_class_;
    config["instances"].push_back(instance);
  }
  if (minimal_) body["inherit"] = "storage";
  if (!config.empty()) body["config"] = config;
  return OkStatus();
}

}  // namespace sixfold::control
