#include "core/control/cluster/view/endpoint_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

namespace sixfold::control {
namespace {

std::string ClientLine(const ClusterConfig& config, const std::string& address,
                       bool with_password) {
  const std::string account =
      fmt::format("-u {} -p{}", config.master_user,
                  with_password ? fmt::format("'{}'", config.master_password) : "");
  if (address.starts_with("unix:"))
    return fmt::format("mysql -S {} {}", address.substr(5), account);
  const size_t colon = address.rfind(':');
  std::string host = address.substr(0, colon);
  if (host == "0.0.0.0" || host == "[::]" || host == "*") host = "127.0.0.1";
  return fmt::format("mysql -h {} -P {} {}", host, address.substr(colon + 1), account);
}

}  // namespace

std::string FormatAwsCommand(const RdsApiConfig& api, const std::string& url, bool with_secret) {
  const auto key = std::ranges::find(api.credentials, "admin", &AccessKey::role);
  const bool has_key = key != api.credentials.end();
  return fmt::format(
      "  AWS_ACCESS_KEY_ID={} AWS_SECRET_ACCESS_KEY={} aws --endpoint-url {} --region {} rds "
      "describe-db-clusters\n",
      has_key ? key->access_key : "KEY",
      has_key && with_secret ? fmt::format("'{}'", key->secret_key) : "SECRET", url,
      api.region.empty() ? "us-east-1" : api.region);
}

std::string FormatEndpointTable(const ClusterDescription& cluster, const ClusterConfig& config,
                                const std::string& config_path, bool with_password) {
  std::vector<std::array<std::string, 3>> rows = {{"endpoint", "address", "targets"}};
  std::array<size_t, 2> widths{};
  for (const auto& [endpoint, address, target_ids] : cluster.endpoints) {
    const std::string targets = fmt::format("{}", fmt::join(target_ids, ", "));
    const std::string_view what =
        endpoint.type == EndpointType::kCluster ? "the writer: "
        : endpoint.type == EndpointType::kReader || endpoint.role == EndpointRole::kReader
            ? "readers: "
            : "";
    rows.push_back({endpoint.name, address, fmt::format("{}{}", what, targets)});
  }
  for (const auto& row : rows)
    for (size_t i = 0; i < widths.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string table = "\n";
  for (const auto& row : rows)
    table += fmt::format("  {:<{}}  {:<{}}  {}\n", row[0], widths[0], row[1], widths[1], row[2]);
  if (!cluster.endpoints.empty())
    table +=
        fmt::format("\n  {}\n", ClientLine(config, cluster.endpoints[0].address, with_password));
  if (!cluster.console_address.empty())
    table += fmt::format("\n  console: {} (`sixfoldctl --config {} console` prints a login link)\n",
                         cluster.console_address, config_path);
  return table;
}

}  // namespace sixfold::control
