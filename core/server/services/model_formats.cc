#include "core/server/services/model_formats.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::server {
namespace {

using plan::ModelText;

/// Reads the quoted field at the start of `*csv`, and removes it from there.
StatusOr<ModelText> TakeQuotedResult(std::string_view* csv) {
  std::string text;
  while (true) {
    const size_t quote = csv->find('"', 1);
    if (quote == std::string_view::npos)
      return InvalidArgument("the response is not valid CSV: a quote is not closed");
    text.append(csv->substr(1, quote - 1));
    csv->remove_prefix(quote + 1);
    if (!csv->starts_with('"')) return ModelText(std::move(text));
    text.push_back('"');
  }
}

/// Reads the field at the start of `*csv`, and removes it from there.
StatusOr<ModelText> TakeResult(std::string_view* csv) {
  if (csv->starts_with('"')) return TakeQuotedResult(csv);
  const std::string_view text = csv->substr(0, csv->find_first_of(",\r\n"));
  csv->remove_prefix(text.size());
  return text.empty() ? ModelText() : ModelText(text);
}

bool TakeResultSeparator(std::string_view separator, std::string_view* csv) {
  if (!csv->starts_with(separator)) return false;
  csv->remove_prefix(separator.size());
  return true;
}

/// Returns the member `name` of `object`, or JSON null if there is none.
const nlohmann::json& SentimentMember(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kMissing;
  const auto found = object.find(name);
  return found != object.end() ? *found : kMissing;
}

std::string SentimentErrorText(const nlohmann::json& error, const char* name) {
  const nlohmann::json& member = SentimentMember(error, name);
  return member.is_string() ? member.get<std::string>() : "";
}

StatusOr<Sentiment> ParseSentiment(const nlohmann::json& result) {
  constexpr std::pair<const char*, const char*> kScoreNames[] = {{"POSITIVE", "Positive"},
                                                                 {"NEGATIVE", "Negative"},
                                                                 {"NEUTRAL", "Neutral"},
                                                                 {"MIXED", "Mixed"}};
  for (const auto& [label, score_name] : kScoreNames) {
    if (SentimentMember(result, "Sentiment") != label) continue;
    const nlohmann::json& score =
        SentimentMember(SentimentMember(result, "SentimentScore"), score_name);
    if (score.is_number()) return Sentiment{label, score.get<double>()};
  }
  return InvalidArgument("a result in the response has no valid sentiment and score");
}

}  // namespace

void AppendModelRecord(std::span<const ModelText> fields, std::string* out) {
  for (const ModelText& field : fields) {
    if (&field != fields.data()) out->push_back(',');
    if (!field) continue;
    if (!field->empty() && field->find_first_of(",\"\r\n") == std::string::npos) {
      out->append(*field);
      continue;
    }
    out->push_back('"');
    for (const char c : *field) out->append(c == '"' ? 2 : 1, c);
    out->push_back('"');
  }
  out->push_back('\n');
}

StatusOr<std::vector<ModelText>> ParseModelResults(std::string_view csv, size_t rows) {
  std::vector<ModelText> results;
  size_t lines = 0, values = 0;
  for (; !csv.empty(); ++lines) {
    do {
      StatusOr<ModelText> result = TakeResult(&csv);
      if (!result.ok()) return result.status();
      if (++values <= rows) results.push_back(*std::move(result));
    } while (TakeResultSeparator(",", &csv));
    if (!csv.empty() && !TakeResultSeparator("\n", &csv) && !TakeResultSeparator("\r\n", &csv)) {
      return InvalidArgument(
          "the response is not valid CSV: line {} has unexpected text after a field", lines + 1);
    }
  }
  if (values == rows && (lines == rows || lines == 1)) return results;
  return InvalidArgument(
      "the model must return one value for each row, but the request had {} row(s) and "
      "the response has {} value(s) on {} line(s)",
      rows, values, lines);
}

std::string SentimentRequest(std::string_view language, std::span<const std::string_view> texts) {
  nlohmann::json request = {{"LanguageCode", language}, {"TextList", nlohmann::json::array()}};
  for (const std::string_view text : texts) request["TextList"].push_back(text);
  return FormatJsonLossy(request);
}

StatusOr<std::vector<Sentiment>> ParseSentiments(std::string_view json, size_t documents,
                                                 const QuoteResponse& quote) {
  const auto response = TryParseJsonText(json);
  const nlohmann::json& errors = SentimentMember(response, "ErrorList");
  if (errors.is_array() && !errors.empty()) {
    return InvalidArgument("a text could not be analyzed: {}: {}",
                           quote(SentimentErrorText(errors[0], "ErrorCode")),
                           quote(SentimentErrorText(errors[0], "ErrorMessage")));
  }
  const nlohmann::json& results = SentimentMember(response, "ResultList");
  if (!results.is_array() || results.size() != documents) {
    return InvalidArgument("the response does not have one result for each of {} text(s)",
                           documents);
  }
  std::vector<Sentiment> sentiments(documents);
  for (const nlohmann::json& result : results) {
    const nlohmann::json& index = SentimentMember(result, "Index");
    const size_t position = index.is_number_unsigned() ? index.get<size_t>() : documents;
    if (position >= documents || !sentiments[position].label.empty())
      return InvalidArgument("a result in the response has an invalid index");
    StatusOr<Sentiment> sentiment = ParseSentiment(result);
    if (!sentiment.ok()) return sentiment.status();
    sentiments[position] = *std::move(sentiment);
  }
  return sentiments;
}

}  // namespace sixfold::server
