#include "core/engine/exec/explain_json.h"

#include "core/engine/plan/query/block.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/numeric/saturating_cast.h"

namespace sixfold::exec {

namespace {

using types::Json;

Json NameArray(std::string_view names) {
  Json array = Json::Array();
  while (!names.empty()) {
    const size_t comma = std::min(names.find(','), names.size());
    array.items.push_back(Json::String(names.substr(0, comma)));
    names.remove_prefix(std::min(comma + 1, names.size()));
  }
  return array;
}

Json CostText(double cost) { return Json::String(fmt::format("{:.2f}", cost)); }

Json TableObject(const ExplainStep& step, double* rows_so_far) {
  const double produced = std::max(1.0, *rows_so_far * step.rows * step.filtered / 100);
  Json table = Json::Object();
  table.SetMember("table_name", Json::String(step.table));
  table.SetMember("access_type", Json::String(step.access));
  if (!step.possible_keys.empty()) table.SetMember("possible_keys", NameArray(step.possible_keys));
  if (!step.key.empty()) table.SetMember("key", Json::String(step.key));
  if (!step.key_length.empty()) table.SetMember("key_length", Json::String(step.key_length));
  if (!step.ref.empty()) table.SetMember("ref", NameArray(step.ref));
  table.SetMember("rows_examined_per_scan",
                  Json::Int(types::SaturatingCast<int64_t>(step.rows + 0.5)));
  table.SetMember("rows_produced_per_join",
                  Json::Int(types::SaturatingCast<int64_t>(produced + 0.5)));
  table.SetMember("filtered", CostText(step.filtered));
  if (step.extra.contains("Using index")) table.SetMember("using_index", Json::Bool(true));
  if (step.extra.contains("hash join"))
    table.SetMember("using_join_buffer", Json::String("hash join"));
  if (step.extra.contains("Batched machine learning"))
    table.SetMember("batched_machine_learning", Json::Bool(true));
  Json cost = Json::Object();
  cost.SetMember("read_cost", CostText(*rows_so_far * step.rows));
  cost.SetMember("prefix_cost", CostText(*rows_so_far * step.rows + produced));
  table.SetMember("cost_info", std::move(cost));
  *rows_so_far = produced;
  return table;
}

/// Nests `tables` inside one object for each operation that follows the joins: grouping or
/// duplicate removal, then sorting.
Json WrapInOperations(const QueryBlock& block, Json tables) {
  const std::string& extra = block.steps[0].extra;
  auto wrap = [&](const char* name, const char* uses) {
    Json operation = Json::Object();
    operation.SetMember(uses, Json::Bool(true));
    for (auto& member : tables.members) operation.SetMember(member.first, std::move(member.second));
    tables = Json::Object();
    tables.SetMember(name, std::move(operation));
  };
  if (extra.contains("Using temporary")) {
    wrap(block.grouped ? "grouping_operation" : "duplicates_removal", "using_temporary_table");
  }
  if (extra.contains("Using filesort")) wrap("ordering_operation", "using_filesort");
  return tables;
}

Json BlockObject(const QueryBlock& block) {
  Json object = Json::Object();
  object.SetMember("select_id", Json::Int(block.select_number));
  if (block.steps.empty()) {
    object.SetMember("message", Json::String("No tables used"));
    return object;
  }
  Json tables = Json::Array();
  double rows = 1;
  double cost = 0;
  for (const ExplainStep& step : block.steps) {
    cost += rows * step.rows;
    Json entry = Json::Object();
    entry.SetMember("table", TableObject(step, &rows));
    tables.items.push_back(std::move(entry));
  }
  Json cost_info = Json::Object();
  cost_info.SetMember("query_cost", CostText(cost));
  object.SetMember("cost_info", std::move(cost_info));
  Json joined = Json::Object();
  if (tables.items.size() == 1) {
    joined = std::move(tables.items[0]);
  } else {
    joined.SetMember("nested_loop", std::move(tables));
  }
  for (auto& member : WrapInOperations(block, std::move(joined)).members)
    object.SetMember(member.first, std::move(member.second));
  return object;
}

}  // namespace

std::string ExplainJson(const std::vector<const QueryBlock*>& blocks) {
  Json root = Json::Object();
  Json others = Json::Array();
  for (const QueryBlock* block : blocks) {
    if (block == blocks.front()) {
      root.SetMember("query_block", BlockObject(*block));
      continue;
    }
    Json other = Json::Object();
    other.SetMember("dependent", Json::Bool(block->role.starts_with("DEPENDENT")));
    other.SetMember("select_type", Json::String(block->role));
    other.SetMember("query_block", BlockObject(*block));
    others.items.push_back(std::move(other));
  }
  if (!others.items.empty()) {
    Json first = *root.Member("query_block");
    first.SetMember("subqueries", std::move(others));
    root.SetMember("query_block", std::move(first));
  }
  return types::PrintJsonPretty(types::JsonView(types::EncodeJson(root)));
}

std::string TraceJson(const std::vector<QueryBlock*>& blocks) {
  Json steps = Json::Array();
  for (const QueryBlock* block : blocks) {
    Json optimization = Json::Object();
    optimization.SetMember("select#", Json::Int(block->select_number));
    optimization.SetMember("chosen_plan", BlockObject(*block));
    steps.items.push_back(Json::Object());
    steps.items.back().SetMember("join_optimization", std::move(optimization));
  }
  Json root = Json::Object();
  root.SetMember("steps", std::move(steps));
  return types::PrintJsonPretty(types::JsonView(types::EncodeJson(root)));
}

}  // namespace sixfold::exec
