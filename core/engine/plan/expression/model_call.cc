#include "core/engine/plan/expression/model_call.h"

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {
namespace {

/// The largest number of documents that Comprehend's BatchDetectSentiment accepts.
constexpr uint32_t kMaxSentimentBatchRows = 25;

types::DataType ModelTextType(const types::Collation& collation = types::kUtf8mb4Collation) {
  return {.id = types::TypeId::kLongText, .length = UINT32_MAX, .collation = &collation};
}

bool HoldsRawBytes(const types::DataType& type) {
  return type.IsString() && (type.collation == nullptr || type.collation->IsBinary());
}

/// Converts a result to `type`, or returns nullopt if it does not fit.
std::optional<types::Value> ConvertResult(std::string_view text, const types::DataType& type,
                                          const types::StoreContext& store) {
  const types::DataType from =
      HoldsRawBytes(type) ? ModelTextType(types::kBinaryCollation) : ModelTextType();
  try {
    return types::StoreValue(types::Value::String(text), from, type, "", store);
  } catch (const SqlError&) {
    // Any error means that the result is invalid. The caller's error names the model.
    return std::nullopt;
  }
}

}  // namespace

const StoredCallExpr* AsModelCall(const Expression* expression) {
  const auto* call = dynamic_cast<const StoredCallExpr*>(expression);
  return call != nullptr && call->function().model != nullptr ? call : nullptr;
}

bool CallsModel(Expression* root) {
  bool calls = false;
  WalkExpression(root, [&](Expression* node) {
    const auto* subquery = dynamic_cast<const SubqueryExpr*>(node);
    calls |= subquery != nullptr ? subquery->query().calls_model : AsModelCall(node) != nullptr;
  });
  return calls;
}

std::shared_ptr<StoredFunction> FindSentimentFunction(std::string_view name,
                                                      size_t argument_count) {
  const bool is_confidence = name == "aws_comprehend_detect_sentiment_confidence";
  if (!is_confidence && name != "aws_comprehend_detect_sentiment") return nullptr;
  auto model = std::make_shared<RemoteModel>();
  model->kind = is_confidence ? ModelKind::kSentimentConfidence : ModelKind::kSentiment;
  model->max_batch_rows = kMaxSentimentBatchRows;
  model->parameters = {"input_text", "language_code"};
  auto function = std::make_shared<StoredFunction>();
  function->name = name;
  function->parameters = {ModelTextType(), ModelTextType()};
  if (argument_count > 2) {
    model->parameters.emplace_back("max_batch_size");
    function->parameters.push_back({.id = types::TypeId::kBigInt, .length = 20});
  }
  if (is_confidence) {
    function->returns = {
        .id = types::TypeId::kDouble, .scale = types::kNotFixedScale, .length = 22};
  } else {
    function->returns = {
        .id = types::TypeId::kVarchar, .length = 8, .collation = &types::kUtf8mb4Collation};
  }
  function->model = std::move(model);
  return function;
}

PredictionBatch::PredictionBatch(const StoredCallExpr& call, SessionContext& session)
    : call_(call), model_(*call.function().model), session_(session) {
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  conversion_.time_zone = zone != nullptr ? zone : &types::TimeZone::Utc();
  conversion_.sql_mode = session.sql_mode();
  conversion_.statement_time_us = session.statement_time_us();
}

void PredictionBatch::AddRow(EvalContext& context) {
  for (size_t i = 0; i < call_.args().size(); ++i) {
    const ModelText& text = arguments_.emplace_back(ArgumentText(i, context));
    bytes_ += sizeof(ModelText) + (text ? text->size() : 0);
  }
}

ModelText PredictionBatch::ArgumentText(size_t i, EvalContext& context) const {
  const Expression& argument = *call_.args()[i];
  const types::Value given = argument.Eval(context);
  if (given.is_null()) return std::nullopt;
  types::StoreContext store;
  store.conversion = conversion_;
  store.conversion.diagnostics = &session_.diagnostics();
  store.conversion.arena = context.arena;
  const types::DataType& type = call_.function().parameters[i];
  const types::Value value =
      types::StoreValue(given, argument.type(), type, model_.parameters[i], store);
  if (value.is_null()) return std::nullopt;
  if (HoldsRawBytes(type)) return std::string(value.bytes());
  if (type.id == types::TypeId::kBit) return std::to_string(value.uint_value());
  // MySQL prints only six digits of a FLOAT, which would change the input of the model.
  if (type.id == types::TypeId::kFloat)
    return fmt::format("{}", static_cast<float>(value.double_value()));
  return std::string(
      types::ToTextIn(value, type, *types::kUtf8mb4Collation.charset, store.conversion));
}

std::vector<types::Value> PredictionBatch::Send(Arena* arena) {
  if (arguments_.empty()) return {};
  ModelEndpoints* endpoints = session_.model_endpoints();
  if (endpoints == nullptr)
    throw MakeError(ErrorCode::kNotSupportedYet, "machine learning functions in this context");
  std::vector<ModelText> results;
  RunAsDefinerOf(call_.function().called_by.get(), session_,
                 [&] { results = endpoints->Predict(model_, arguments_); });
  CHECK(results.size() * call_.args().size() == arguments_.size(), "each row has one result");
  arguments_.clear();
  bytes_ = 0;

  types::Diagnostics notes;  // Rounding to the scale of the return type is not worth a note.
  types::StoreContext store;
  store.conversion = conversion_;
  store.conversion.sql_mode |= types::kSqlModeStrict;
  store.conversion.diagnostics = &notes;
  store.conversion.arena = arena;
  std::vector<types::Value> values;
  values.reserve(results.size());
  for (const ModelText& text : results)
    values.push_back(text ? ResultValue(arena->Copy(*text), store) : types::Value::Null());
  return values;
}

types::Value PredictionBatch::ResultValue(std::string_view text,
                                          const types::StoreContext& store) const {
  const StoredFunction& function = call_.function();
  const std::optional<types::Value> value = ConvertResult(text, function.returns, store);
  if (!value) {
    session_.model_endpoints()->RejectResult(
        model_, text,
        fmt::format("is not a valid {}; check the return type of {}",
                    types::ColumnTypeText(function.returns), function.name));
  }
  return *value;
}

}  // namespace sixfold::plan
