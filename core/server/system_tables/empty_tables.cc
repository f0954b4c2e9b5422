// Tables of information_schema that describe features that Sixfold does not have, such as InnoDB
// compression and InnoDB metrics. They exist so that clients' queries succeed, and are empty or
// contain only zeros.
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kSchema = "information_schema";

constexpr Column kInnodbCmp[] = {
    {"page_size", Type::kInt32, 0, false},       {"compress_ops", Type::kInt32, 0, false},
    {"compress_ops_ok", Type::kInt32, 0, false}, {"compress_time", Type::kInt32, 0, false},
    {"uncompress_ops", Type::kInt32, 0, false},  {"uncompress_time", Type::kInt32, 0, false}};
constexpr Column kInnodbCmpmem[] = {
    {"page_size", Type::kInt32, 0, false},    {"buffer_pool_instance", Type::kInt32, 0, false},
    {"pages_used", Type::kInt32, 0, false},   {"pages_free", Type::kInt32, 0, false},
    {"relocation_ops", Type::kInt, 0, false}, {"relocation_time", Type::kInt32, 0, false}};

constexpr Column kInnodbMetrics[] = {{"NAME", Type::kText, 193, false},
                                     {"SUBSYSTEM", Type::kText, 193, false},
                                     {"COUNT", Type::kInt, 0, false},
                                     {"MAX_COUNT", Type::kInt},
                                     {"MIN_COUNT", Type::kInt},
                                     {"AVG_COUNT", Type::kDouble},
                                     {"COUNT_RESET", Type::kInt, 0, false},
                                     {"MAX_COUNT_RESET", Type::kInt},
                                     {"MIN_COUNT_RESET", Type::kInt},
                                     {"AVG_COUNT_RESET", Type::kDouble},
                                     {"TIME_ENABLED", Type::kDatetime},
                                     {"TIME_DISABLED", Type::kDatetime},
                                     {"TIME_ELAPSED", Type::kInt},
                                     {"TIME_RESET", Type::kDatetime},
                                     {"STATUS", Type::kText, 193, false},
                                     {"TYPE", Type::kText, 193, false},
                                     {"COMMENT", Type::kText, 193, false}};

constexpr Column kTablespaces[] = {{"TABLESPACE_NAME"}, {"ENGINE"}, {"TABLESPACE_TYPE"}};
// Sends one row for each InnoDB page size, as MySQL does. All counts are zero.
void FillInnodbCmp(Session&, const VirtualHints&, VirtualRow& row) {
  for (int page_size = 1024; page_size <= 16384; page_size *= 2) {
    row.Int(page_size);
    for (int i = 0; i < 5; ++i) row.Int(0);
    row.Send();
  }
}

constexpr VirtualTableSpec kEmptyTables[] = {
    {kSchema, "TABLESPACES", kTablespaces, nullptr},
    {kSchema, "INNODB_CMP", kInnodbCmp, FillInnodbCmp},
    {kSchema, "INNODB_CMP_RESET", kInnodbCmp, FillInnodbCmp},
    {kSchema, "INNODB_CMPMEM", kInnodbCmpmem, nullptr},
    {kSchema, "INNODB_CMPMEM_RESET", kInnodbCmpmem, nullptr},
    {kSchema, "INNODB_METRICS", kInnodbMetrics, nullptr},
};

}  // namespace

std::span<const VirtualTableSpec> EmptyInformation() { return kEmptyTables; }

}  // namespace sixfold::server
