#include "core/engine/plan/expression/execution.h"

#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/locale.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::plan {

namespace {
constexpr uint64_t kDefaultSpillBytes = 64ull << 20;
}  // namespace

Execution::Execution(ExecutionEnvironment& environment, SubqueryRunner& subqueries,
                     std::span<const Parameter> parameters, uint32_t constant_count,
                     uint32_t state_count)
    : environment_(environment),
      subqueries_(subqueries),
      parameters_(parameters),
      work_(environment.work()),
      constants_(constant_count),
      states_(state_count) {
  conversion_.sql_mode = environment.sql_mode();
  conversion_.statement_time_us = environment.statement_time_us();
  conversion_.diagnostics = &environment.diagnostics();
}

types::ConversionContext Execution::Conversion(Arena* arena) {
  if (conversion_.time_zone == nullptr) {
    const types::TimeZone* zone = types::TimeZone::Find(environment_.time_zone());
    conversion_.time_zone = zone != nullptr ? zone : &types::TimeZone::Utc();
  }
  types::ConversionContext context = conversion_;
  context.arena = arena;
  return context;
}

const types::LocaleWords& Execution::date_words() {
  if (date_words_ == nullptr) {
    Arena arena;
    types::DataType type;
    const types::Value name =
        instance().SystemVariable("lc_time_names", VariableScope::kSession, &type, &arena);
    const types::Locale* locale = name.is_string() ? types::FindLocale(name.bytes()) : nullptr;
    date_words_ = locale != nullptr ? locale->words : types::Locales().front().words;
  }
  return *date_words_;
}

Execution::~Execution() = default;

uint64_t Execution::SpillBytes() {
  if (spill_bytes_ == 0) {
    const uint64_t table_bytes = environment_.UnsignedVariable("tmp_table_size");
    spill_bytes_ = std::min(table_bytes == 0 ? kDefaultSpillBytes : 4 * table_bytes,
                            environment_.memory_limit_bytes() / 8);
  }
  return spill_bytes_;
}

EvalContext Execution::Context(Arena* arena, const EvalContext* outer) {
  EvalContext context;
  context.environment = &environment_;
  context.diagnostics = &environment_.diagnostics();
  context.arena = arena;
  context.outer = outer;
  context.execution = this;
  return context;
}

}  // namespace sixfold::plan
