// Encodes the requests and decodes the responses of the machine learning services. A response is
// untrusted input: a malformed one yields InvalidArgument with a description of the problem.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/engine/plan/services/model_endpoints.h"

namespace sixfold::server {

/// Makes text from a response safe to show in an error message.
using QuoteResponse = std::function<std::string(std::string_view)>;

/// Appends `fields` as one CSV record (RFC 4180) that ends with a line feed. NULL is an empty
/// field, and the empty string is a pair of quotes.
void AppendModelRecord(std::span<const plan::ModelText> fields, std::string* out);

/// Returns the `rows` values of a CSV response. It must have one value on each line, or all values
/// on a single line, as some of SageMaker's built-in algorithms write them. An empty field without
/// quotes is NULL.
StatusOr<std::vector<plan::ModelText>> ParseModelResults(std::string_view csv, size_t rows);

/// Returns the body of a BatchDetectSentiment request. Invalid UTF-8 is replaced with U+FFFD.
std::string SentimentRequest(std::string_view language, std::span<const std::string_view> texts);

struct Sentiment {
  std::string label;      // POSITIVE, NEGATIVE, NEUTRAL or MIXED.
  double confidence = 0;  // The score of `label`, from 0 to 1.
};

/// Returns the results of BatchDetectSentiment in the order of its `documents` texts. Fails if the
/// response reports an error for any of them.
StatusOr<std::vector<Sentiment>> ParseSentiments(std::string_view json, size_t documents,
                                                 const QuoteResponse& quote);

}  // namespace sixfold::server
