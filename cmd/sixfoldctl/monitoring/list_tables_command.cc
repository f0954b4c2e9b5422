#include "cmd/sixfoldctl/monitoring/list_tables_command.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/cluster/messages/table_sizes.h"

namespace sixfold::control {

ListTablesCommand::ListTablesCommand(CLI::App& app)
    : command_(
          app.add_subcommand("table", "List the largest tables, or restore a table or a database")
              ->require_subcommand(1)
              ->add_subcommand("list", "List the largest tables")),
      limit_(messages::TablesCommand().limit) {
  command_
      ->add_option("--limit", limit_, fmt::format("List this many tables (default: {})", limit_))
      ->check(CLI::Range(uint64_t{1}, messages::TablesCommand::kMaxLimit));
}

int ListTablesCommand::Run(const Invocation& call) {
  constexpr uint64_t kTimeoutMs = 70'000;  // Longer than sixfoldd waits for an instance.
  const auto response = RequestJson(call.cluster, "GET", fmt::format("/v1/tables?limit={}", limit_),
                                    nullptr, kTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  const Json& json = *response;
  const auto result = json.get<messages::TablesResult>();
  if (call.as_json || result.tables.empty())
    return ReportSuccess(call.as_json, json, "The cluster has no tables.");
  std::vector<std::vector<std::string>> rows = {
      {"DATABASE", "TABLE", "ROWS", "DATA", "INDEXES", "TOTAL"}};
  for (const messages::TableSize& size : result.tables)
    rows.push_back({PrintableText(size.database), PrintableText(size.table),
                    std::to_string(size.rows), SizeText(size.data_bytes),
                    SizeText(size.index_bytes), SizeText(size.total_bytes())});
  PrintTable(rows);
  fmt::print(
      "Tables shown: {} of {}. All numbers are estimates, and the sizes are those of one copy.\n",
      result.tables.size(), result.table_count);
  return 0;
}

}  // namespace sixfold::control
