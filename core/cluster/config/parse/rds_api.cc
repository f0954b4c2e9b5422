// Parses the top-level section `rds_api`.
#include <algorithm>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

constexpr size_t kAccountIdDigits = 12;
constexpr size_t kMinSecretKeyBytes = 8;

StatusOr<std::vector<std::string>> ParseDatabaseUsers(const YamlReader& yaml,
                                                      const YamlReader::Location& key) {
  ASSIGN_OR_RETURN(const auto entries, yaml.List(key, "db_users", "a list of user names"));
  std::vector<std::string> users;
  for (const auto& entry : entries) {
    if (!entry.node.IsScalar()) return yaml.Expected(entry, "a user name");
    users.push_back(entry.node.Scalar());
  }
  return users;
}

StatusOr<AccessKey> ParseAccessKey(const YamlReader& yaml, const YamlReader::Location& location) {
  constexpr std::string_view kRoles = "viewer, operator or admin";
  RETURN_IF_ERROR(yaml.CheckMap(location, {"access_key", "secret_key", "role", "db_users"}));
  AccessKey key;
  ASSIGN_OR_RETURN(key.access_key, yaml.Id(location, "access_key", "the ID of the key"));
  ASSIGN_OR_RETURN(key.secret_key, yaml.Text(location, "secret_key", "the secret of the key"));
  if (key.secret_key.size() < kMinSecretKeyBytes)
    return yaml.Error(yaml.Key(location, "secret_key"), "expected at least {} characters",
                      kMinSecretKeyBytes);
  ASSIGN_OR_RETURN(key.role, yaml.Text(location, "role", kRoles));
  if (key.role != "viewer" && key.role != "operator" && key.role != "admin")
    return yaml.Expected(yaml.Key(location, "role"), kRoles);
  if (yaml.Key(location, "db_users").node.IsDefined()) {
    ASSIGN_OR_RETURN(key.db_users, ParseDatabaseUsers(yaml, location));
  }
  return key;
}

Status ParseCredentials(const YamlReader& yaml, const YamlReader::Location& location,
                        std::vector<AccessKey>* keys) {
  if (!yaml.Key(location, "credentials").node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries, yaml.List(location, "credentials", "a list of keys"));
  for (const auto& entry : entries) {
    ASSIGN_OR_RETURN(AccessKey key, ParseAccessKey(yaml, entry));
    if (std::ranges::contains(*keys, key.access_key, &AccessKey::access_key))
      return yaml.Expected(yaml.Key(entry, "access_key"), "a unique ID");
    keys->push_back(std::move(key));
  }
  return OkStatus();
}

Status ParseApiTls(const YamlReader& yaml, const YamlReader::Location& location,
                   RdsApiConfig* api) {
  const auto tls = yaml.Key(location, "tls");
  if (!tls.node.IsDefined()) {
    if (api->listen.IsLoopback()) return OkStatus();
    return yaml.Missing(location, "tls",
                        "a mapping with cert and key, because the address is not a loopback "
                        "address; or false, if nobody else can read the traffic");
  }
  if (tls.node.IsScalar() && tls.node.Scalar() == "false") return OkStatus();
  RETURN_IF_ERROR(yaml.CheckMap(tls, {"cert", "key"}));
  ASSIGN_OR_RETURN(api->tls_cert, yaml.Path(tls, "cert", "a PEM file"));
  ASSIGN_OR_RETURN(api->tls_key, yaml.Path(tls, "key", "a PEM file"));
  return OkStatus();
}

Status ParseAccountId(const YamlReader& yaml, const YamlReader::Location& location,
                      std::string* id) {
  if (!location.node.IsDefined()) return OkStatus();
  *id = location.node.IsScalar() ? location.node.Scalar() : "";
  if (id->size() == kAccountIdDigits && id->find_first_not_of("0123456789") == std::string::npos)
    return OkStatus();
  return yaml.Expected(location, "12 digits");
}

}  // namespace

StatusOr<RdsApiConfig> ParseRdsApi(const YamlReader& yaml, const YamlReader::Location& location) {
  RETURN_IF_ERROR(
      yaml.CheckMap(location, {"listen", "credentials", "tls", "region", "account_id"}));
  ASSIGN_OR_RETURN(const ListenAddress listen, ParseListenAddress(yaml, location, "listen"));
  if (!listen.unix_path.empty())
    return yaml.Expected(yaml.Key(location, "listen"), "\"host:port\"");
  RdsApiConfig api{.listen = listen};
  RETURN_IF_ERROR(ParseCredentials(yaml, location, &api.credentials));
  RETURN_IF_ERROR(ParseApiTls(yaml, location, &api));
  if (yaml.Key(location, "region").node.IsDefined()) {
    ASSIGN_OR_RETURN(api.region, yaml.Id(location, "region", "a region such as us-east-1"));
  }
  RETURN_IF_ERROR(ParseAccountId(yaml, yaml.Key(location, "account_id"), &api.account_id));
  return api;
}

}  // namespace sixfold
