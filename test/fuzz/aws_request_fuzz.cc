// Fuzzes the parsers of the AWS-compatible APIs. The input has five lines: the Authorization
// header, the signing name of the service, the path, the X-Amz-Target header, and the body. The
// body is parsed even though the signature is wrong, as it would be for a caller with a key.
#include <absl/strings/str_split.h>

#include "core/base/check.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/server/request_signature.h"
#include "core/rds/server/wire_protocol.h"

namespace aws_request_fuzzer {

using namespace sixfold;       // NOLINT
using namespace sixfold::rds;  // NOLINT

constexpr int64_t kNowSeconds = 1'772'375'400;

template <typename Function>
void IgnoreAwsError(const WireProtocol& protocol, Function function) {
  try {
    function();
  } catch (const AwsError& error) {
    CHECK(protocol.EncodeError(error).http_status / 100 == 4, "{}", error.what());
  }
}

/// Reads every parameter as every type.
void ReadParameters(const WireProtocol& protocol, const Parameters& parameters) {
  for (const auto& member : parameters.json().items()) {
    const std::string& name = member.key();
    IgnoreAwsError(protocol, [&] { parameters.Text(name); });
    IgnoreAwsError(protocol, [&] { parameters.Bool(name); });
    IgnoreAwsError(protocol, [&] { parameters.Integer(name, -5, 500); });
    IgnoreAwsError(protocol, [&] { parameters.Double(name); });
    IgnoreAwsError(protocol, [&] { parameters.Time(name); });
    IgnoreAwsError(protocol, [&] { parameters.TextList(name); });
    IgnoreAwsError(protocol, [&] {
      if (const auto structure = parameters.Structure(name)) ReadParameters(protocol, *structure);
    });
    IgnoreAwsError(protocol, [&] {
      for (const Parameters& item : parameters.StructureList(name)) ReadParameters(protocol, item);
    });
  }
  IgnoreAwsError(protocol, [&] { Filters(parameters, {"engine"}).Match("engine", {"mysql"}); });
  IgnoreAwsError(protocol, [&] { Paginate(parameters, {{"a", 1}, {"b", 2}}, "Items", "Item"); });
}

void FuzzRequest(const std::string& input) {
  std::vector<std::string> lines = absl::StrSplit(input, absl::MaxSplits('\n', 4));
  lines.resize(5);
  control::ApiRequest request{.method = "POST", .path = lines[2], .body = lines[4]};
  request.headers = {
      {"authorization", lines[0]}, {"host", "localhost"}, {"x-amz-date", "20260301T143000Z"}};
  if (!lines[3].empty()) request.headers["x-amz-target"] = lines[3];
  WireProtocol protocol(request, "id");
  IgnoreAwsError(protocol, [&] {
    VerifySignature(
        request,
        [](const std::string& id) {
          return AccessKey{id, "secret", "admin"};
        },
        kNowSeconds);
    CHECK(false, "a forged signature was accepted");
  });
  IgnoreAwsError(protocol, [&] {
    protocol.set_service(FindService(lines[1]));
    ReadParameters(protocol, Parameters(protocol.Decode().parameters));
  });
  CHECK(protocol.EncodeResult("Echo", {{"Text", input}}).http_status == 200);
}

}  // namespace aws_request_fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  aws_request_fuzzer::FuzzRequest({reinterpret_cast<const char*>(data), size});
  return 0;
}
