#include "core/server/session/plan_cache.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxPlans = 64;

/// Returns true unless the literals, which are extracted in utf8mb4, are valid as they are in the
/// connection's character set.
bool NeedConversion(std::span<const sql::TextLiteral> literals, const types::Charset& charset) {
  if (&charset == &types::kUtf8mb4Charset) return false;
  if (!charset.IsAsciiBased() || &charset == &types::kBinaryCharset) return true;
  return !std::ranges::all_of(literals, types::IsAscii, &sql::TextLiteral::text);
}

void BindLiteral(const sql::TextLiteral& literal, const types::Collation* collation, Arena* arena,
                 plan::Parameter* out) {
  out->type = types::DataType{};
  out->type.nullable = false;
  switch (literal.type) {
    case sql::LiteralType::kInteger:
      out->type.id = types::TypeId::kBigInt;
      out->type.length = 20;
      if (literal.integer > static_cast<uint64_t>(INT64_MAX)) {
        out->type.is_unsigned = true;
        out->value = types::Value::Uint(literal.integer);
      } else {
        out->value = types::Value::Int(static_cast<int64_t>(literal.integer));
      }
      return;
    case sql::LiteralType::kDecimal: {
      auto* decimal = arena->New<types::Decimal>(types::Decimal::FromLiteral(literal.text));
      out->type.id = types::TypeId::kDecimal;
      out->type.precision = static_cast<uint8_t>(std::min(decimal->Precision(), 65));
      out->type.scale = static_cast<uint8_t>(std::min(decimal->scale(), types::Decimal::kMaxScale));
      out->value = types::Value::DecimalRef(decimal);
      return;
    }
    case sql::LiteralType::kFloat: {
      size_t consumed = 0;
      out->type.id = types::TypeId::kDouble;
      out->type.scale = 31;
      out->value = types::Value::Double(types::ParseDouble(literal.text, &consumed));
      return;
    }
    default:
      out->type.id = types::TypeId::kVarchar;
      out->type.length = static_cast<uint32_t>(literal.text.size());
      out->type.collation = collation;
      out->value = types::Value::String(literal.text);
  }
}

}  // namespace

PlanCache::~PlanCache() = default;

void PlanCache::Clear() {
  by_key_.clear();
  entries_.clear();
  bytes_ = 0;
}

CachedPlan* PlanCache::Find(Session& session, std::string_view text,
                            std::vector<plan::Parameter>* parameters) {
  arena_.Reset();
  if (!plan::IsOptimizerEnabled(session)) return nullptr;
  sql::Parameterize(text, session.sql_mode(), &arena_, &parameterized_);
  if (!parameterized_.cacheable) return nullptr;
  if (NeedConversion(parameterized_.literals, *session.connection_collation()->charset))
    return nullptr;
  key_.assign(session.settings().PlanVariables(session));
  const std::optional<EngineVersion> dialect = session.settings().dialect();
  key_.push_back(dialect ? static_cast<char>(*dialect) : '*');
  PutLengthPrefixed(&key_, session.current_schema());
  key_.push_back(static_cast<char>(session.HasLowerCaseNames()));
  key_ += parameterized_.key;
  CachedPlan* entry = nullptr;
  if (const auto found = by_key_.find(key_); found != by_key_.end()) {
    entries_.splice(entries_.begin(), entries_, found->second);
    entry = found->second->get();
  } else if (const SharedPlans::LookupResult lookup = shared_.Find(key_); lookup.plan != nullptr) {
    entry = Insert(Adopt(*lookup.plan));
    StatusCounters::Add(session.server().monitoring().counters().adopted_plans);
  } else if (lookup.seen_before) {
    entry = Insert(Parse(session, text));
  }
  if (entry != nullptr) BindLiterals(session, parameters);
  return entry;
}

std::unique_ptr<CachedPlan> PlanCache::Adopt(const SharedPlan& shared) {
  auto entry = std::make_unique<CachedPlan>();
  entry->source = shared.source;
  entry->plan = shared.plan->Share();
  CHECK(entry->plan != nullptr);
  entry->shared_plans = entry->plan->plans_made();
  return entry;
}

std::unique_ptr<CachedPlan> PlanCache::Parse(Session& session, std::string_view text) {
  auto source = std::make_shared<StatementSource>();
  source->text = text;
  sql::ParseOptions options;
  options.sql_mode = session.sql_mode();
  options.dialect = session.settings().dialect();
  options.parameterized = &parameterized_;
  options.lower_case_names = session.HasLowerCaseNames();
  const sql::ParseResult parsed = sql::Parse(source->text, options, &source->arena);
  if (!parsed.is_last || parsed.parameter_count != parameterized_.literals.size()) return nullptr;
  // A warning about an invalid hint quotes the statement, including this session's literals, so
  // such a statement must not be shared.
  if (std::ranges::contains(parsed.statement->warnings, ErrorCode::kParseError,
                            &sql::ParseWarning::code)) {
    return nullptr;
  }
  source->tree = parsed.statement;
  auto entry = std::make_unique<CachedPlan>();
  entry->source = std::move(source);
  return entry;
}

CachedPlan* PlanCache::Insert(std::unique_ptr<CachedPlan> entry) {
  if (entry == nullptr) return nullptr;
  while (entries_.size() >= kMaxPlans) Erase(std::prev(entries_.end()));
  entry->key = key_;
  entries_.push_front(std::move(entry));
  by_key_.emplace(entries_.front()->key, entries_.begin());
  return entries_.front().get();
}

void PlanCache::Erase(Entries::iterator entry) {
  bytes_ -= (*entry)->bytes;
  by_key_.erase((*entry)->key);
  entries_.erase(entry);
}

void PlanCache::RecordExecution(CachedPlan* entry) {
  if (entry->plan == nullptr) return Erase(by_key_.at(entry->key));
  bytes_ -= entry->bytes;
  entry->bytes = entry->key.size() + entry->source->text.size() +
                 entry->source->arena.bytes_allocated() + entry->plan->plan_bytes();
  bytes_ += entry->bytes;
  Share(entry);
  while (bytes_ > max_bytes_) Erase(std::prev(entries_.end()));
}

void PlanCache::Share(CachedPlan* entry) {
  if (entry->plan->plans_made() == entry->shared_plans) return;
  entry->shared_plans = entry->plan->plans_made();
  auto plan = entry->plan->Share();
  if (plan == nullptr) return;
  auto shared = std::make_shared<SharedPlan>();
  shared->source = entry->source;
  shared->plan = std::move(plan);
  shared->bytes = entry->bytes;
  shared_.Put(entry->key, std::move(shared));
}

void PlanCache::BindLiterals(Session& session, std::vector<plan::Parameter>* parameters) {
  parameters->resize(parameterized_.literals.size());
  for (size_t i = 0; i < parameters->size(); ++i) {
    BindLiteral(parameterized_.literals[i], session.connection_collation(), &arena_,
                &(*parameters)[i]);
  }
}

}  // namespace sixfold::server
