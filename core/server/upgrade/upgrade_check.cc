#include "core/server/upgrade/upgrade_check.h"

#include <fmt/format.h>

#include <set>

#include "core/base/versions/version_differences.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/password.h"

namespace sixfold::server {
namespace {

/// Returns the names of the system variables that a stored program reads or sets.
std::set<std::string> SystemVariablesIn(std::string_view text, uint64_t sql_mode) {
  const sql::TokenEditor tokens(text, sql_mode);
  std::set<std::string> names;
  for (size_t i = 0; i + 1 < tokens.size(); ++i) {
    if (tokens.type(i) == sql::TokenType::kAtAt) {
      names.insert(tokens.Word(tokens.type(i + 2) == sql::TokenType::kDot ? i + 3 : i + 1));
    } else if (tokens.IsAnyOf(i, {"GLOBAL", "LOCAL", "PERSIST", "PERSIST_ONLY", "SESSION"}) &&
               tokens.IsAnyOf(i + 2, {"=", ":="})) {
      names.insert(tokens.Word(i + 1));
    }
  }
  return names;
}

/// Returns the words that follow GRANT or REVOKE, up to ON, TO or FROM.
std::set<std::string> PrivilegesIn(std::string_view text, uint64_t sql_mode) {
  const sql::TokenEditor tokens(text, sql_mode);
  std::set<std::string> names;
  bool is_listed = false;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens.IsAnyOf(i, {"GRANT", "REVOKE"})) is_listed = true;
    if (tokens.IsAnyOf(i, {"ON", "TO", "FROM", "OPTION"})) is_listed = false;
    if (is_listed) names.insert(tokens.Word(i));
  }
  return names;
}

void ShortenFindings(std::vector<std::string>& findings) {
  constexpr size_t kMaxFindings = 50;
  if (findings.size() <= kMaxFindings) return;
  const size_t omitted = findings.size() - kMaxFindings;
  findings.resize(kMaxFindings);
  findings.push_back(fmt::format("and {} more", omitted));
}

class UpgradeCheck {
 public:
  UpgradeCheck(txn::CatalogReader& catalog, EngineVersion target)
      : catalog_(catalog), target_(target) {}

  messages::UpgradeFindings Run(const std::vector<std::string>& parameters,
                                std::string_view init_connect) {
    CheckStatements("variable init_connect", init_connect, /*sql_mode=*/0, "change its value");
    for (const std::string& name : parameters)
      CheckVariable("parameter " + name, name, "unset the parameter");
    for (const txn::PersistedVariable& variable : catalog_.PersistedVariables())
      CheckVariable("persisted variable " + variable.name, variable.name,
                    "run RESET PERSIST " + variable.name);
    for (const catalog::SchemaPtr& schema : catalog_.Schemas()) CheckSchema(schema->name);
    for (const catalog::Account& account : catalog_.Accounts()) CheckAccount(account);
    ShortenFindings(findings_.errors);
    ShortenFindings(findings_.warnings);
    return std::move(findings_);
  }

 private:
  void CheckSchema(const std::string& schema) {
    CheckName("database " + schema, schema);
    for (const catalog::TablePtr& table : catalog_.Tables(schema)) CheckTable(*table);
    for (const catalog::ViewPtr& view : catalog_.Views(schema))
      CheckName(fmt::format("view {}.{}", schema, view->name), view->name);
    for (const catalog::RoutinePtr& routine : catalog_.Routines(schema))
      CheckProgram(routine->type == catalog::RoutineType::kFunction ? "function" : "procedure",
                   schema, routine->name, routine->CreateText(), routine->sql_mode);
    for (const catalog::EventPtr& event : catalog_.Events(schema))
      CheckProgram("event", schema, event->name, exec::ShowCreateEvent(*event), event->sql_mode);
  }

  void CheckTable(const catalog::TableDef& table) {
    const std::string name = fmt::format("{}.{}", table.schema, table.name);
    CheckName("table " + name, table.name);
    for (const catalog::ColumnDef& column : table.columns) {
      const std::string object = fmt::format("column {}.{}", name, column.name);
      CheckName(object, column.name);
      if (exec::HasRemovedAutoIncrement(target_, column))
        findings_.errors.push_back(
            object + ": FLOAT and DOUBLE cannot have AUTO_INCREMENT; change it to an integer type");
    }
    for (const catalog::IndexDef& index : table.indexes)
      CheckName(fmt::format("index {} of {}", index.name, name), index.name);
    for (const catalog::ForeignKeyDef& key : table.foreign_keys) CheckForeignKey(name, key);
    for (const catalog::TriggerDef& trigger : table.triggers)
      CheckProgram("trigger", table.schema, trigger.name, exec::ShowCreateTrigger(table, trigger),
                   trigger.sql_mode);
  }

  void CheckForeignKey(const std::string& table, const catalog::ForeignKeyDef& key) {
    constexpr std::string_view kVariable = "restrict_fk_on_non_standard_key";
    const catalog::TablePtr parent = catalog_.Table(key.parent_schema, key.parent_table);
    if (!ExistsIn(target_, DifferenceKind::kVariable, kVariable) || parent == nullptr ||
        exec::IsUniqueKey(*parent, key.parent_columns))
      return;
    findings_.warnings.push_back(
        fmt::format("foreign key {} of {} refers to no unique key of {}.{}; it keeps working, but "
                    "can be created again only with {}=OFF",
                    key.name, table, key.parent_schema, key.parent_table, kVariable));
  }

  void CheckProgram(std::string_view kind, std::string_view schema, std::string_view name,
                    const std::string& text, uint64_t sql_mode) {
    const std::string object = fmt::format("{} {}.{}", kind, schema, name);
    CheckName(object, name);
    CheckStatements(object, text, sql_mode, fmt::format("change the {}", kind));
  }

  void CheckStatements(const std::string& object, std::string_view text, uint64_t sql_mode,
                       const std::string& remedy) {
    try {
      for (const std::string& variable : SystemVariablesIn(text, sql_mode))
        CheckVariable(object, variable, remedy);
      for (const std::string& privilege : PrivilegesIn(text, sql_mode))
        if (!ExistsIn(target_, DifferenceKind::kPrivilege, privilege))
          findings_.errors.push_back(fmt::format("{}: engine version {} has no privilege {}; {}",
                                                 object, ToString(target_), privilege, remedy));
      for (std::string_view rest = text; !rest.empty();) {
        Arena arena;
        const sql::ParseResult parsed =
            sql::Parse(rest, {.sql_mode = sql_mode, .dialect = target_}, &arena);
        rest.remove_prefix(parsed.is_last ? rest.size() : parsed.consumed);
      }
    } catch (const SqlError& error) {
      // Any error of the parser is a finding.
      const std::string& message = error.message();
      const size_t place = message.find(" near '");
      findings_.errors.push_back(
          fmt::format("{} has a removed statement or a reserved word without quotes{}; {}", object,
                      place == message.npos ? fmt::format(" ({})", message)
                                            : std::string(message.substr(place)),
                      remedy));
    }
  }

  void CheckAccount(const catalog::Account& account) {
    if (!account.is_role && account.plugin == protocol::kNativePlugin)
      findings_.warnings.push_back(fmt::format(
          "account {} uses {}; it can still log in, but the clients of MySQL 9 lack that plugin",
          account.Quoted(), account.plugin));
  }

  void CheckName(const std::string& object, std::string_view name) {
    if (IsReservedOnlyIn(target_, name))
      findings_.warnings.push_back(
          fmt::format("{}: the name becomes a reserved word; write it as `{}`", object, name));
  }

  void CheckVariable(const std::string& object, std::string_view name, const std::string& remedy) {
    if (!ExistsIn(target_, DifferenceKind::kVariable, name))
      findings_.errors.push_back(
          fmt::format("{}: {}; {}", object, DescribeMissingVariable(target_, name), remedy));
  }

  txn::CatalogReader& catalog_;
  const EngineVersion target_;
  messages::UpgradeFindings findings_;
};

}  // namespace

messages::UpgradeFindings CheckUpgrade(txn::CatalogReader& catalog, EngineVersion target,
                                       const std::vector<std::string>& parameters,
                                       std::string_view init_connect) {
  return UpgradeCheck(catalog, target).Run(parameters, init_connect);
}

}  // namespace sixfold::server
