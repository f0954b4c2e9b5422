// Definitions of MariaDB optimizer variables. They have no effect, and exist so that scripts
// written for MariaDB can set them.
#include "core/server/variables/variable_family.h"

namespace sixfold::server {
namespace {

using namespace variable_columns;  // NOLINT

constexpr VariableDef kMariadbVariables[] = {
    {"histogram_size", U, A, kDynamic, "254", 0, 255},
    {"histogram_type", E, A, kDynamic, "DOUBLE_PREC_HB", 0, 0,
     "SINGLE_PREC_HB,DOUBLE_PREC_HB,JSON_HB"},
    {"join_buffer_space_limit", U, A, kDynamic, "2097152", 2048, kU64, {}, 2048},
    {"join_cache_level", U, A, kDynamic, "2", 0, 8},
    {"mrr_buffer_size", U, A, kDynamic, "262144", 8192, INT32_MAX},
    {"optimizer_use_condition_selectivity", U, A, kDynamic, "4", 1, 5},
    {"rowid_merge_buff_size", U, A, kDynamic, "8388608", 0, INT32_MAX},
    {"use_stat_tables", E, A, kDynamic, "PREFERABLY_FOR_QUERIES", 0, 0,
     "NEVER,COMPLEMENTARY,PREFERABLY,COMPLEMENTARY_FOR_QUERIES,PREFERABLY_FOR_QUERIES"},
};

}  // namespace

std::span<const VariableDef> MariadbVariables() { return kMariadbVariables; }

}  // namespace sixfold::server
