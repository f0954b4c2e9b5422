#include "cmd/sixfoldctl/recovery/restore_table_command.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/json_text.h"
#include "core/cluster/config/password_file.h"

namespace sixfold::control {

RestoreTableCommand::RestoreTableCommand(CLI::App& app)
    : command_(app.get_subcommand("table")->add_subcommand(
          "restore", "Bring back a table or a database as it was at an earlier time")) {
  command_->add_option("NAME", name_, "DATABASE.TABLE, or DATABASE for all its tables")->required();
  CLI::Option* const time =
      command_
          ->add_option("--time", time_,
                       R"(Use this time, such as "10 minutes ago" or 2026-03-01T14:30:00Z)")
          ->type_name("TIME");
  command_->add_option("--snapshot", snapshot_, "Use this snapshot")
      ->type_name("NAME")
      ->excludes(time);
  command_
      ->add_option("--as", new_name_, "Give it this name, which must be free (default: its own)")
      ->type_name("NAME");
  command_
      ->add_option("--master-password-file", master_password_file_,
                   "Read the master password from this file (default: the configured one)")
      ->type_name("FILE");
  AddNoWaitFlag(*command_, no_wait_);
}

int RestoreTableCommand::Run(const Invocation& call) {
  if (time_.empty() && snapshot_.empty())
    return ReportFailure("specify --time TIME or --snapshot NAME");
  Json body{{"cluster", call.cluster.id}, {"name", name_}, {"new_name", new_name_}};
  if (!time_.empty()) body["time"] = time_;
  if (!snapshot_.empty()) body["snapshot"] = snapshot_;
  if (!master_password_file_.empty()) {
    const auto password = ReadPasswordFile(master_password_file_);
    if (!password.ok()) return ReportFailure(password.status());
    body["master_password"] = *password;
  }
  const auto describe = [this](const JsonObject& outcome) {
    const auto& result = outcome.json();
    const uint64_t rows = result.value("rows", uint64_t{0});
    return fmt::format("restored {} {} into {} from the {}{}", rows, rows == 1 ? "row" : "rows",
                       new_name_.empty() ? name_ : new_name_,
                       result.at("from") == "window" ? "backtrack window" : "backup",
                       WarningLines(result));
  };
  return RunOperation(call.owner, {"POST", "/v1/restore_table", SerializeJson(body)},
                      {call.as_json, no_wait_}, describe);
}

}  // namespace sixfold::control
