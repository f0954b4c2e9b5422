// Encodes an account as a catalog row, which is a JSON object (docs/internals/formats/catalog.md).
// A field that is missing from a row written by an older version gets its default value.
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/engine/catalog/accounts.h"
#include "core/engine/types/json/json_print.h"

namespace sixfold::catalog {
namespace {

using Json = nlohmann::json;

constexpr int kAccountFormat = 1;

// Salts may contain arbitrary bytes, so they are stored as a JSON array of numbers.
std::vector<uint8_t> Bytes(const std::string& text) { return {text.begin(), text.end()}; }
std::string Text(const std::vector<uint8_t>& bytes) { return {bytes.begin(), bytes.end()}; }

void WritePolicy(const Account& account, Json* out) {
  const PasswordPolicy& policy = account.policy;
  const ResourceLimits& limits = account.limits;
  (*out)["policy"] = {policy.history,       policy.reuse_days, policy.require_current,
                      policy.failed_logins, policy.lock_days,  policy.unlocked_us};
  (*out)["limits"] = {limits.questions, limits.updates, limits.connections,
                      limits.user_connections};
  (*out)["second_authentication"] = Bytes(account.second_authentication_string);
  for (const OldPassword& old : account.old_passwords)
    (*out)["old_passwords"].push_back({old.set_s, Bytes(old.authentication_string)});
}

void ReadPolicy(const Json& in, Account* account) {
  if (!in.contains("policy")) return;
  const Json& policy = in.at("policy");
  account->policy = {policy.at(0), policy.at(1), policy.at(2),
                     policy.at(3), policy.at(4), policy.at(5)};
  const Json& limits = in.at("limits");
  account->limits = {limits.at(0), limits.at(1), limits.at(2), limits.at(3)};
  account->second_authentication_string =
      Text(in.at("second_authentication").get<std::vector<uint8_t>>());
  for (const Json& old : in.value("old_passwords", Json::array())) {
    account->old_passwords.push_back(
        {old.at(0).get<int64_t>(), Text(old.at(1).get<std::vector<uint8_t>>())});
  }
}

void WriteGrants(const Account& account, Json* out) {
  for (const auto& [pattern, set] : account.databases)
    (*out)["databases"].push_back({pattern, set.bits()});
  for (const auto& [schema, set] : account.restrictions)
    (*out)["restrictions"].push_back({schema, set.bits()});
  for (const auto& [name, grant] : account.tables) {
    Json columns = Json::array();
    for (const auto& [column, set] : grant.columns) columns.push_back({column, set.bits()});
    (*out)["tables"].push_back({name.first, name.second, grant.privileges.bits(), columns});
  }
  for (const auto& [routine, set] : account.routines)
    (*out)["routines"].push_back({routine.schema, routine.is_function, routine.name, set.bits()});
  for (const auto& [role, admin] : account.roles)
    (*out)["roles"].push_back({role.first, role.second, admin});
}

void ReadGrants(const Json& in, Account* account) {
  const auto list = [&in](const char* name) { return in.value(name, Json::array()); };
  for (const Json& entry : list("databases"))
    account->databases[entry.at(0).get<std::string>()] = PrivilegeSet(entry.at(1).get<uint64_t>());
  for (const Json& entry : list("restrictions"))
    account->restrictions[entry.at(0).get<std::string>()] =
        PrivilegeSet(entry.at(1).get<uint64_t>());
  for (const Json& entry : list("tables")) {
    TableGrant& grant =
        account->tables[{entry.at(0).get<std::string>(), entry.at(1).get<std::string>()}];
    grant.privileges = PrivilegeSet(entry.at(2).get<uint64_t>());
    for (const Json& column : entry.at(3))
      grant.columns[column.at(0).get<std::string>()] = PrivilegeSet(column.at(1).get<uint64_t>());
  }
  for (const Json& entry : list("routines")) {
    const RoutineName routine{entry.at(0).get<std::string>(), entry.at(1).get<bool>(),
                              entry.at(2).get<std::string>()};
    account->routines[routine] = PrivilegeSet(entry.at(3).get<uint64_t>());
  }
  for (const Json& entry : list("roles")) {
    account->roles[{entry.at(0).get<std::string>(), entry.at(1).get<std::string>()}] =
        entry.at(2).get<bool>();
  }
}

Account AccountFromJson(const Json& in) {
  Account account;
  account.user = in.at("user");
  account.host = in.at("host");
  account.plugin = in.at("plugin");
  account.authentication_string = Text(in.at("authentication").get<std::vector<uint8_t>>());
  account.locked = in.at("locked");
  account.password_expired = in.at("password_expired");
  account.is_role = in.at("is_role");
  account.tls_requirement = in.at("tls");
  account.tls_cipher = in.value("tls_cipher", "");
  account.tls_issuer = in.value("tls_issuer", "");
  account.tls_subject = in.value("tls_subject", "");
  account.attribute = in.at("attribute");
  account.global = PrivilegeSet(in.at("global").get<uint64_t>());
  account.dynamic = in.at("dynamic").get<std::set<std::string>>();
  account.dynamic_with_grant = in.at("dynamic_with_grant").get<std::set<std::string>>();
  account.all_roles_default = in.at("all_roles_default");
  account.default_roles = in.at("default_roles").get<std::vector<AccountName>>();
  account.password_changed_s = in.at("password_changed_s");
  account.password_lifetime_days = in.value("password_lifetime_days", Account::kDefaultLifetime);
  ReadPolicy(in, &account);
  ReadGrants(in, &account);
  return account;
}

}  // namespace

std::string EncodeAccount(const Account& account) {
  Json out = {{"format", kAccountFormat},
              {"user", account.user},
              {"host", account.host},
              {"plugin", account.plugin},
              {"authentication", Bytes(account.authentication_string)},
              {"locked", account.locked},
              {"password_expired", account.password_expired},
              {"is_role", account.is_role},
              {"tls", account.tls_requirement},
              {"tls_cipher", account.tls_cipher},
              {"tls_issuer", account.tls_issuer},
              {"tls_subject", account.tls_subject},
              {"attribute", account.attribute},
              {"global", account.global.bits()},
              {"dynamic", account.dynamic},
              {"dynamic_with_grant", account.dynamic_with_grant},
              {"all_roles_default", account.all_roles_default},
              {"default_roles", account.default_roles},
              {"password_changed_s", account.password_changed_s},
              {"password_lifetime_days", account.password_lifetime_days}};
  WritePolicy(account, &out);
  WriteGrants(account, &out);
  return FormatJsonLossy(out);
}

std::optional<Account> DecodeAccount(std::string_view bytes) {
  const Json in = TryParseJsonText(bytes);
  if (in.is_discarded() || !in.is_object() || in.value("format", 0) != kAccountFormat)
    return std::nullopt;
  try {
    return AccountFromJson(in);
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

namespace {

/// Returns the object as text, formatted the way MySQL prints JSON.
std::string TextOf(const Json& object) {
  types::Json printed;
  std::string error;
  size_t error_at = 0;
  const std::string text = FormatJsonLossy(object);
  return types::ParseJson(text, &printed, &error, &error_at) ? types::PrintJson(printed) : text;
}

}  // namespace

void Account::SetComment(std::string_view comment) {
  Json object = TryParseJsonText(attribute);
  if (!object.is_object()) object = Json::object();
  object["comment"] = comment;
  attribute = TextOf(object);
}

bool Account::MergeAttribute(std::string_view json) {
  // This throws ER_JSON_DOCUMENT_TOO_DEEP before the recursive merge could exhaust the stack.
  types::Json validated;
  std::string error;
  size_t error_at = 0;
  if (!types::ParseJson(json, &validated, &error, &error_at)) return false;
  const Json added = TryParseJsonText(json);
  if (!added.is_object()) return false;
  Json object = TryParseJsonText(attribute);
  if (!object.is_object()) object = Json::object();
  object.merge_patch(added);
  attribute = TextOf(object);
  return true;
}

}  // namespace sixfold::catalog
