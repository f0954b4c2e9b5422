// Fuzzes both ends of the read protocol. The input is a sequence of steps (input.h).
//
// If the action is even, a ReadService answers the step as a request, to which a valid header is
// added. If it is odd, a RemoteVolumeReader performs the operation that `type` selects, and
// receives the body in place of the first reply.
#include "core/base/log.h"
#include "storage/remote/client/server_link.h"
#include "test/fuzz/input.h"
#include "test/fuzz/protocols/read_servers.h"

namespace sixfold::storage::remote::fuzzer {
namespace {

ReadServiceOptions OptionsFor(MappedVolumeReader& reader) {
  return {
      .cluster_id = "test",
      .volume = reader.volume(),
      .read_changes = [&reader](Lsn from, Lsn to) { return ReadRecentChanges(reader, from, to); },
      .evaluate = [](const EvaluateRequest& request) { return request.payload; },
      .apply_wait_us = 0};
}

void AnswerRequest(ReadService& service, const Uuid& volume, const fuzz::Step& step) {
  std::string request, reply;
  EncodeMessage(RequestHeader{.volume = volume}, &request);
  const auto changes = DecodeMessage<ChangesRequest>(step.body);
  if (step.type == static_cast<uint8_t>(RequestType::kChanges) && changes.ok()) {
    EncodeMessage(ChangesRequest{changes->from}, &request);  // The server must not wait.
  } else {
    request += step.body;
  }
  if (service.Handle(step.type, request, &reply) == ReplyType::kError)
    CHECK(DecodeMessage<ErrorReply>(reply).value().code != StatusCode::kOk);
}

void ReceiveReply(TestServers& servers, RemoteVolumeReader& reader, const fuzz::Step& step) {
  bool is_first = true;
  servers.server("a").on_reply = [&](RequestType, std::string* reply) {
    if (std::exchange(is_first, false)) *reply = step.body;
  };
  fuzz::UseRemoteReader(reader, step.type);
  servers.server("a").on_reply = nullptr;
}

void Run(fuzz::Input input) {
  TestServers& servers = fuzz::FilledReadServers();
  MappedVolumeReader& mapped = servers.volume().mapped_reader();
  ReadService service(servers.volume(), servers, OptionsFor(mapped));
  const auto reader = servers.Open().value();
  while (!input.empty()) {
    const fuzz::Step step = input.TakeStep();
    if (step.action % 2 == 0) {
      AnswerRequest(service, mapped.volume(), step);
    } else {
      ReceiveReply(servers, *reader, step);
    }
  }
  servers.Advance(3'600'000);
  servers.server("a").service->ExpireLeases();
}

}  // namespace
}  // namespace sixfold::storage::remote::fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  [[maybe_unused]] static const bool quiet =
      (log::Redirect([](log::Level, std::string_view) {}), true);
  storage::remote::fuzzer::Run({data, size});
  return 0;
}
