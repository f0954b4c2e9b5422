#include "core/publisher/log_group.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::publisher {
namespace {

bool IsMissingResource(const Status& status) {
  return cloud::AwsErrorType(status) == "ResourceNotFoundException";
}

Status UnlessAlreadyExists(const Status& status) {
  return cloud::AwsErrorType(status) == "ResourceAlreadyExistsException" ? OkStatus() : status;
}

/// Returns true if `json` can be the result of PutLogEvents, whose members are all optional.
bool IsResultOfPut(const nlohmann::json& json) {
  return json.is_object() &&
         (json.empty() || json.contains("nextSequenceToken") ||
          json.contains("rejectedLogEventsInfo") || json.contains("rejectedEntityInfo"));
}

/// Returns how many of `count` events a response of PutLogEvents rejects.
size_t CountRejectedEvents(const nlohmann::json& json, size_t count) {
  const auto rejected = json.find("rejectedLogEventsInfo");
  if (rejected == json.end() || rejected->empty()) return 0;
  const auto index = [&](const char* name, size_t otherwise) {
    const auto found = rejected->find(name);
    return found != rejected->end() && found->is_number_unsigned()
               ? std::min(found->get<size_t>(), count)
               : otherwise;
  };
  const size_t too_old =
      std::max(index("tooOldLogEventEndIndex", 0), index("expiredLogEventEndIndex", 0));
  const size_t too_new = count - index("tooNewLogEventStartIndex", count);
  return std::clamp<size_t>(too_old + too_new, 1, count);
}

}  // namespace

StatusOr<std::string> LogGroup::Call(std::string_view action, const nlohmann::json& request) const {
  return context_.aws.CallJson(cloud::AwsService::kLogs, fmt::format("Logs_20140328.{}", action),
                               FormatJsonLossy(request), context_.limits);
}

/// Tries the stream first, so that an existing group needs no permission to create groups.
Status LogGroup::CreateStream(const std::string& stream) const {
  const nlohmann::json request{{"logGroupName", name_}, {"logStreamName", stream}};
  const Status created = Call("CreateLogStream", request).status();
  if (!IsMissingResource(created)) return UnlessAlreadyExists(created);
  RETURN_IF_ERROR(UnlessAlreadyExists(Call("CreateLogGroup", {{"logGroupName", name_}}).status()));
  return UnlessAlreadyExists(Call("CreateLogStream", request).status());
}

Status LogGroup::Put(const std::string& stream, const LogBatch& batch, Round* round) const {
  const size_t count = batch.events().size();
  if (count == 0) return OkStatus();
  nlohmann::json request{{"logGroupName", name_}, {"logStreamName", stream}};
  for (const LogEvent& event : batch.events())
    request["logEvents"].push_back({{"timestamp", event.time_ms}, {"message", event.message}});
  StatusOr<std::string> response = Call("PutLogEvents", request);
  if (IsMissingResource(response.status())) {
    RETURN_IF_ERROR(CreateStream(stream));
    response = Call("PutLogEvents", request);
  }
  RETURN_IF_ERROR(response.status());
  const auto result = TryParseJsonText(*response);
  if (!IsResultOfPut(result))
    return Unavailable(
        "CloudWatch Logs: the response is not a result of PutLogEvents; check aws.endpoint and "
        "aws.endpoints.logs");
  const size_t rejected = CountRejectedEvents(result, count);
  round->published += count - rejected;
  if (rejected != 0)
    round->gaps.push_back(fmt::format(
        "CloudWatch Logs rejected {} entries of stream {} because they are too old or too new",
        rejected, stream));
  return OkStatus();
}

}  // namespace sixfold::publisher
