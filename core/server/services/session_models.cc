#include "core/server/services/session_models.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "core/aws/signature/signature_v4.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/services/model_formats.h"
#include "core/server/services/service_caller.h"

namespace sixfold::server {
namespace {

using plan::ModelKind;
using plan::ModelText;
using plan::RemoteModel;

/// The largest body of a request to SageMaker, whose own limit is 6 MB.
constexpr size_t kMaxSageMakerRequestBytes = 5'000'000;

cloud::AwsService ServiceOfModel(const RemoteModel& model) {
  if (model.kind == ModelKind::kSageMaker) return cloud::AwsService::kSageMaker;
  return model.kind == ModelKind::kBedrock ? cloud::AwsService::kBedrock
                                           : cloud::AwsService::kComprehend;
}

/// Sends the requests of one model, and names the model in errors.
class ModelCaller {
 public:
  ModelCaller(Session& session, const RemoteModel& model)
      : model_(model), caller_(session, ServiceOfModel(model)) {}

  std::vector<ModelText> InvokeEndpoint(std::span<const ModelText> arguments);
  std::vector<ModelText> InvokeModel(std::span<const ModelText> bodies);
  std::vector<ModelText> DetectSentiment(std::span<const ModelText> arguments);

  std::string Quote(std::string_view text) const { return caller_.aws().Quote(text); }
  [[noreturn]] void Fail(const Status& status) const;

 private:
  using Request = std::function<StatusOr<cloud::HttpResponse>(const cloud::CallLimits&)>;

  /// Runs `request` as a wait of the session, and returns the body of its response.
  std::string Await(const Request& request);
  std::string Post(cloud::AwsCall call);
  std::string PostRecords(std::string_view csv);
  size_t SentimentBatchRows(std::span<const ModelText> row) const;
  std::vector<Sentiment> AnalyzeTexts(std::string_view language,
                                      std::span<const std::string_view> texts);

  const RemoteModel& model_;
  ServiceCaller caller_;
};

void ModelCaller::Fail(const Status& status) const {
  if (model_.name.empty()) caller_.Fail(status);
  const std::string service = fmt::format("{}: ", cloud::ToString(ServiceOfModel(model_)));
  std::string_view cause = MessageOf(status);
  if (cause.starts_with(service)) cause.remove_prefix(service.size());
  const char* subject = model_.kind == ModelKind::kSageMaker ? "endpoint" : "model";
  caller_.Fail(Status(status.code(), fmt::format("{} '{}': {}", subject, model_.name, cause)));
}

std::string ModelCaller::Await(const Request& request) {
  std::string body;
  const std::string state = fmt::format("Waiting for {}", cloud::ToString(ServiceOfModel(model_)));
  const Status status = caller_.Wait(state, [&](cloud::CallLimits limits) {
    if (model_.timeout_ms > 0) limits.timeout_ms = model_.timeout_ms;
    StatusOr<cloud::HttpResponse> response = request(limits);
    if (response.ok()) body = std::move(response->body);
    return response.status();
  });
  if (!status.ok()) Fail(status);
  return body;
}

std::string ModelCaller::Post(cloud::AwsCall call) {
  call.service = ServiceOfModel(model_);
  return Await([&](const cloud::CallLimits& limits) {
    call.limits = limits;
    return caller_.aws().Call(call);
  });
}

std::string ModelCaller::PostRecords(std::string_view csv) {
  cloud::AwsCall call;
  call.headers = {{"content-type", "text/csv"}, {"accept", "text/csv"}};
  // The prefix keeps the URLs of Lambda functions out of reach of the SageMaker role.
  const auto& urls = caller_.aws().config().function_urls;
  if (const auto container = urls.find("sagemaker/" + model_.name); container != urls.end()) {
    return Await([&](const cloud::CallLimits& limits) {
      return caller_.aws().PostJson(container->second, csv, call.headers, limits,
                                    cloud::AwsService::kSageMaker);
    });
  }
  call.path = fmt::format("/endpoints/{}/invocations", model_.name);
  call.body = csv;
  call.idempotent = true;
  return Post(std::move(call));
}

std::vector<ModelText> ModelCaller::InvokeEndpoint(std::span<const ModelText> arguments) {
  const size_t width = model_.parameters.size();
  std::vector<ModelText> results;
  while (!arguments.empty()) {
    std::string csv;
    size_t rows = 0;
    for (; !arguments.empty() && rows < model_.max_batch_rows; ++rows) {
      const size_t before = csv.size();
      AppendModelRecord(arguments.first(width), &csv);
      if (csv.size() > kMaxSageMakerRequestBytes) {
        csv.resize(before);
        break;
      }
      arguments = arguments.subspan(width);
    }
    if (rows == 0) {
      Fail(InvalidArgument("the arguments of one row exceed the limit of {} bytes",
                           kMaxSageMakerRequestBytes));
    }
    StatusOr<std::vector<ModelText>> parsed = ParseModelResults(PostRecords(csv), rows);
    if (!parsed.ok()) Fail(parsed.status());
    std::ranges::move(*parsed, std::back_inserter(results));
  }
  return results;
}

std::vector<ModelText> ModelCaller::InvokeModel(std::span<const ModelText> bodies) {
  cloud::AwsCall call;  // It is not retried after a failure, because each invocation is charged.
  call.path = fmt::format("/model/{}/invoke", signature::PercentEncode(model_.name, false));
  call.headers = {{"content-type", model_.content_type}, {"accept", model_.accept}};
  std::vector<ModelText> results(bodies.size());
  for (size_t row = 0; row < bodies.size(); ++row) {
    if (!bodies[row]) continue;
    call.body = *bodies[row];
    results[row] = Post(call);
  }
  return results;
}

size_t ModelCaller::SentimentBatchRows(std::span<const ModelText> row) const {
  if (row.size() < 3) return model_.max_batch_rows;
  int64_t rows = 0;
  if (row[2]) std::from_chars(row[2]->data(), row[2]->data() + row[2]->size(), rows);
  if (rows >= 1) return static_cast<size_t>(std::min<int64_t>(rows, model_.max_batch_rows));
  throw MakeError(ErrorCode::kWrongArguments,
                  "aws_comprehend_detect_sentiment; max_batch_size must be a positive integer");
}

std::vector<Sentiment> ModelCaller::AnalyzeTexts(std::string_view language,
                                                 std::span<const std::string_view> texts) {
  const std::string body = SentimentRequest(language, texts);
  cloud::AwsCall call;
  call.headers = {{"content-type", "application/x-amz-json-1.1"},
                  {"x-amz-target", "Comprehend_20171127.BatchDetectSentiment"}};
  call.body = body;
  call.idempotent = true;
  StatusOr<std::vector<Sentiment>> parsed = ParseSentiments(
      Post(std::move(call)), texts.size(), [this](std::string_view text) { return Quote(text); });
  if (!parsed.ok()) Fail(parsed.status());
  return *std::move(parsed);
}

std::vector<ModelText> ModelCaller::DetectSentiment(std::span<const ModelText> arguments) {
  const size_t width = model_.parameters.size();
  std::vector<ModelText> results(arguments.size() / width);
  // Maps a language and a batch size to their rows. Comprehend rejects empty texts.
  std::map<std::pair<std::string_view, size_t>, std::vector<size_t>> groups;
  for (size_t i = 0; i < results.size(); ++i) {
    const std::span<const ModelText> row = arguments.subspan(i * width, width);
    if (row[0] && !row[0]->empty() && row[1])
      groups[{*row[1], SentimentBatchRows(row)}].push_back(i);
  }
  for (const auto& [key, rows] : groups) {
    const auto [language, batch_rows] = key;
    for (size_t first = 0; first < rows.size(); first += batch_rows) {
      std::vector<std::string_view> texts;
      for (size_t i = first; i < std::min(rows.size(), first + batch_rows); ++i)
        texts.push_back(*arguments[rows[i] * width]);
      size_t next = first;
      for (const Sentiment& sentiment : AnalyzeTexts(language, texts)) {
        results[rows[next++]] = model_.kind == ModelKind::kSentiment
                                    ? sentiment.label
                                    : fmt::format("{}", sentiment.confidence);
      }
    }
  }
  return results;
}

}  // namespace

std::vector<ModelText> SessionModels::Predict(const RemoteModel& model,
                                              std::span<const ModelText> arguments) {
  if (model.kind == ModelKind::kSageMaker) {
    RequireServiceRole(session_, ServiceRole::kSageMaker);
    return ModelCaller(session_, model).InvokeEndpoint(arguments);
  }
  if (model.kind == ModelKind::kBedrock) {
    RequireServiceRole(session_, ServiceRole::kBedrock);
    return ModelCaller(session_, model).InvokeModel(arguments);
  }
  RequireServiceRole(session_, ServiceRole::kComprehend);
  return ModelCaller(session_, model).DetectSentiment(arguments);
}

void SessionModels::RejectResult(const RemoteModel& model, std::string_view result,
                                 std::string_view problem) {
  const ModelCaller caller(session_, model);
  caller.Fail(InvalidArgument("the result '{}' {}", caller.Quote(result), problem));
}

}  // namespace sixfold::server
