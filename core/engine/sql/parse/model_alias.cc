// Parses the ALIAS clause, which replaces the body of a function that calls a machine learning
// model. Its words are not keywords, so they remain valid as names.
#include <algorithm>
#include <cctype>

#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::sql {
namespace {

[[noreturn]] void RejectAliasOption(std::string_view option, std::string_view value,
                                    std::string_view rule) {
  throw SqlError(ErrorCode::kWrongValue, "HY000",
                 fmt::format("Incorrect {} value: '{:.128}'; it must {}", option, value, rule));
}

/// Returns `text`, which becomes part of an HTTP request, if it has only the permitted characters.
std::string_view CheckedAliasText(std::string_view option, std::string_view text, size_t max_bytes,
                                  std::string_view punctuation) {
  const auto is_alphanumeric = [](unsigned char c) { return c < 128 && std::isalnum(c) != 0; };
  const auto is_permitted = [&](char c) {
    return is_alphanumeric(static_cast<unsigned char>(c)) || punctuation.contains(c);
  };
  if (!text.empty() && text.size() <= max_bytes && std::ranges::all_of(text, is_permitted) &&
      !text.contains("..") && text != ".") {
    return text;
  }
  RejectAliasOption(option, text,
                    fmt::format("consist of 1 to {} letters, digits or the characters '{}'",
                                max_bytes, punctuation));
}

uint32_t CheckedAliasNumber(std::string_view option, uint64_t number) {
  if (number >= 1 && number <= INT32_MAX) return static_cast<uint32_t>(number);
  RejectAliasOption(option, std::to_string(number), fmt::format("be from 1 to {}", INT32_MAX));
}

void CheckAliasParameters(const Program& program) {
  const bool is_bedrock = program.alias->service == ModelAlias::Service::kBedrock;
  if (is_bedrock ? program.parameter_count == 1 : program.parameter_count >= 1) return;
  throw MakeError(ErrorCode::kWrongArguments,
                  is_bedrock ? "AWS_BEDROCK_INVOKE_MODEL; the function must have exactly one "
                               "parameter, which is the body of the request"
                             : "AWS_SAGEMAKER_INVOKE_ENDPOINT; the function must have at least "
                               "one parameter");
}

}  // namespace

bool Parser::ParseModelAlias(Program* program) {
  const auto accept = [this](std::string_view word) {
    if (!Is(T::kIdentifier) || !EqualNames(lexer_.TextOf(token_), word)) return false;
    Advance();
    return true;
  };
  // A body may begin with a label that is named "alias".
  if (program->kind != RoutineKind::kFunction || (IsIdentifier() && PeekIs(1, T::kColon)))
    return false;
  if (!accept("alias")) return false;
  auto* alias = arena_->New<ModelAlias>();
  if (accept("aws_sagemaker_invoke_endpoint")) {
    if (!accept("endpoint") || !accept("name")) SyntaxError();
    alias->name = CheckedAliasText("ENDPOINT NAME", String(), 63, "-_");
    if (accept("max_batch_size"))
      alias->max_batch_rows = CheckedAliasNumber("MAX_BATCH_SIZE", UnsignedInteger());
  } else {
    if (!accept("aws_bedrock_invoke_model") || !accept("model") || !accept("id")) SyntaxError();
    alias->service = ModelAlias::Service::kBedrock;
    alias->name = CheckedAliasText("MODEL ID", String(), 2048, "-_.:/");
    alias->max_batch_rows = 1;
    constexpr std::string_view kMediaTypePunctuation = "-_.+*/;=, ";
    while (!AtEnd()) {
      if (accept("content_type")) {
        alias->content_type =
            CheckedAliasText("CONTENT_TYPE", String(), 255, kMediaTypePunctuation);
      } else if (accept("accept")) {
        alias->accept = CheckedAliasText("ACCEPT", String(), 255, kMediaTypePunctuation);
      } else if (accept("timeout_ms")) {
        alias->timeout_ms = CheckedAliasNumber("TIMEOUT_MS", UnsignedInteger());
      } else {
        SyntaxError();
      }
    }
  }
  program->alias = alias;
  CheckAliasParameters(*program);
  return true;
}

}  // namespace sixfold::sql
