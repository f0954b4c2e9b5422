// Miscellaneous tables of the `mysql` and `sys` schemas: the help tables, sys_config, and empty
// tables for MySQL features that Sixfold does not have.
#include "core/server/statements/help_topics.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kMysqlSchema = "mysql";

constexpr Column kHelpTopic[] = {
    {"help_topic_id", Type::kUint32, 0, false},    {"name", Type::kText, 64, false},
    {"help_category_id", Type::kUint32, 0, false}, {"description", Type::kLongText, 0, false},
    {"example", Type::kLongText, 0, false},        {"url", Type::kLongText, 0, false}};
constexpr Column kHelpCategory[] = {{"help_category_id", Type::kUint32, 0, false},
                                    {"name", Type::kText, 64, false},
                                    {"parent_category_id", Type::kUint32},
                                    {"url", Type::kLongText, 0, false}};
constexpr Column kHelpKeyword[] = {{"help_keyword_id", Type::kUint32, 0, false},
                                   {"name", Type::kText, 64, false}};
constexpr Column kHelpRelation[] = {{"help_topic_id", Type::kUint32, 0, false},
                                    {"help_keyword_id", Type::kUint32, 0, false}};

/// Calls `visit` with each help topic, its id and the id of its category. Both ids count from 1.
template <typename Visit>
void ForEachHelpTopic(Visit visit) {
  uint64_t id = 0, category = 0;
  std::string_view last;
  for (const HelpTopic& topic : HelpTopics()) {
    if (topic.category != last) ++category;
    last = topic.category;
    visit(topic, ++id, category);
  }
}

void FillHelpTopic(Session&, const VirtualHints&, VirtualRow& row) {
  ForEachHelpTopic([&row](const HelpTopic& topic, uint64_t id, uint64_t category) {
    row.Uint(id).Text(topic.name).Uint(category).Text(topic.description).Text(topic.example);
    row.Text("").Send();
  });
}

void FillHelpCategory(Session&, const VirtualHints&, VirtualRow& row) {
  uint64_t last = 0;
  ForEachHelpTopic([&](const HelpTopic& topic, uint64_t, uint64_t category) {
    if (category != last) row.Uint(category).Text(topic.category).Uint(0).Text("").Send();
    last = category;
  });
}

constexpr Column kPlugin[] = {{"name", Type::kText, 64, false}, {"dl", Type::kText, 128, false}};
constexpr Column kComponent[] = {{"component_id", Type::kUint32, 0, false},
                                 {"component_group_id", Type::kUint32, 0, false},
                                 {"component_urn", Type::kLongText, 0, false}};
constexpr Column kFunc[] = {{"name", Type::kText, 64, false},
                            {"ret", Type::kInt32, 0, false},
                            {"dl", Type::kText, 128, false},
                            {"type", Type::kText, 9, false}};
constexpr Column kServers[] = {
    {"Server_name", Type::kText, 64, false}, {"Host", Type::kText, 255, false},
    {"Db", Type::kText, 64, false},          {"Username", Type::kText, 64, false},
    {"Password", Type::kText, 64, false},    {"Port", Type::kInt32, 0, false},
    {"Socket", Type::kText, 64, false},      {"Wrapper", Type::kText, 64, false},
    {"Owner", Type::kText, 64, false}};
constexpr Column kGtidExecuted[] = {{"source_uuid", Type::kText, 36, false},
                                    {"interval_start", Type::kInt, 0, false},
                                    {"interval_end", Type::kInt, 0, false}};
constexpr Column kSysConfig[] = {{"variable", Type::kText, 128, false},
                                 {"value", Type::kText, 128},
                                 {"set_time", Type::kDatetime},
                                 {"set_by", Type::kText, 128}};

void FillSysConfig(Session&, const VirtualHints&, VirtualRow& row) {
  constexpr std::pair<std::string_view, std::string_view> kSettings[] = {
      {"diagnostics.allow_i_s_tables", "OFF"},     {"diagnostics.include_raw", "OFF"},
      {"ps_thread_trx_info.max_length", "65535"},  {"statement_performance_analyzer.limit", "100"},
      {"statement_performance_analyzer.view", ""}, {"statement_truncate_len", "64"}};
  for (const auto& [name, value] : kSettings) row.Text(name).TextOrNull(value).Nulls(2).Send();
}

constexpr VirtualTableSpec kSystemTables[] = {
    {kMysqlSchema, "help_topic", kHelpTopic, FillHelpTopic},
    {kMysqlSchema, "help_category", kHelpCategory, FillHelpCategory},
    {kMysqlSchema, "help_keyword", kHelpKeyword, nullptr},
    {kMysqlSchema, "help_relation", kHelpRelation, nullptr},
    {kMysqlSchema, "plugin", kPlugin, nullptr},
    {kMysqlSchema, "component", kComponent, nullptr},
    {kMysqlSchema, "func", kFunc, nullptr},
    {kMysqlSchema, "servers", kServers, nullptr},
    {kMysqlSchema, "gtid_executed", kGtidExecuted, nullptr},
    {"sys", "sys_config", kSysConfig, FillSysConfig},
};

}  // namespace

std::span<const VirtualTableSpec> SystemTables() { return kSystemTables; }

}  // namespace sixfold::server
