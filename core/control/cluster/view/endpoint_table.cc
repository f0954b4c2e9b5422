#include "core/control/cluster/view/endpoint_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include "core/base/os/program_path.h"
#include "core/base/os/shell_quote.h"
#include "core/cluster/config/endpoints/client_address.h"

namespace sixfold::control {
namespace {

std::string MysqlLine(const ClusterConfig& config, const ClientAddress& address,
                      bool with_password) {
  const std::string account = fmt::format("-u {} -p{}", ShellQuote(config.master_user),
                                          with_password ? ShellQuote(config.master_password) : "");
  if (!address.socket.empty())
    return fmt::format("mysql -S {} {}", ShellQuote(address.socket), account);
  return fmt::format("mysql -h {} -P {} {}", address.host, address.port, account);
}

std::string PsqlLine(const ClusterConfig& config, const ClientAddress& address,
                     bool with_password) {
  return fmt::format("{}psql -h {} -p {} -U {} {}",
                     with_password ? "PGPASSWORD=" + ShellQuote(config.master_password) + " " : "",
                     ShellQuote(address.host), address.port, ShellQuote(config.master_user),
                     config.database_name.empty() ? "postgres" : config.database_name);
}

std::string ClientLine(const ClusterConfig& config, const std::string& address,
                       bool with_password) {
  const auto line = config.engine->protocol == ClientProtocol::kMysql ? MysqlLine : PsqlLine;
  return line(config, ClientAddress::Of(address), with_password);
}

/// Returns the words that run sixfoldctl for a cluster of `file` from any directory.
std::string SixfoldctlWords(const Config& file, const std::string& cluster) {
  namespace fs = std::filesystem;
  const std::string selection = file.clusters.size() > 1 ? " --cluster " + cluster : "";
  if (file.path == kInstalledConfig) return "sixfoldctl" + selection;
  std::error_code error;
  const fs::path sibling = OwnProgramDirectory() + "/sixfoldctl";
  std::string words = fmt::format(
      "{} --config {}{}", fs::exists(sibling, error) ? ShellQuote(sibling.string()) : "sixfoldctl",
      ShellQuote(file.path), selection);
  // A relative data_dir leads to the API socket only from the working directory of sixfoldd.
  const auto elsewhere =
      ParseConfig(file.text, file.path, "/nonexistent", MissingPassword::kIgnore);
  if (elsewhere.ok() && std::ranges::equal(elsewhere->clusters, file.clusters, {},
                                           &ClusterConfig::data_dir, &ClusterConfig::data_dir))
    return words;
  return fmt::format("env -C {} {}", ShellQuote(fs::current_path(error).string()), words);
}

}  // namespace

std::string FormatAwsCommand(const Config& file, const std::string& url, bool with_secret) {
  const RdsApiConfig& api = file.rds_api.value();
  const auto key = std::ranges::find(api.credentials, "admin", &AccessKey::role);
  const std::string credentials =
      with_secret && key != api.credentials.end()
          ? fmt::format("AWS_ACCESS_KEY_ID={} AWS_SECRET_ACCESS_KEY={}", key->access_key,
                        ShellQuote(key->secret_key))
          : fmt::format("eval \"$({} key create --role admin)\" &&",
                        SixfoldctlWords(file, file.clusters.front().id));
  return fmt::format("  {} aws --endpoint-url {} --region {} rds describe-db-clusters\n",
                     credentials, ShellQuote(url), api.region.empty() ? "us-east-1" : api.region);
}

std::string FormatEndpointTable(const ClusterDescription& cluster, const ClusterConfig& config,
                                const Config& file, bool with_password) {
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
    table += fmt::format("\n  console: {} (`{} console` prints a login link)\n",
                         cluster.console_address, SixfoldctlWords(file, config.id));
  return table;
}

}  // namespace sixfold::control
