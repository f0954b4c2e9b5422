// Fuzzes the messages between writers, storage daemons and peers. The input is the message type
// followed by the body. A message that decodes must survive a round trip through its encoder.
#include "core/base/check.h"
#include "storage/placement/node_report.h"
#include "storage/placement/placement_messages.h"
#include "storage/quorum/messages.h"
#include "test/fuzz/input.h"

namespace sixfold::storage {
namespace {

template <typename Message>
void Try(std::string_view body) {
  auto message = Message::Decode(body);
  if (!message.ok()) return;
  const std::string again = message->Encode();
  auto back = Message::Decode(again);
  CHECK(back.ok());
  CHECK(back->Encode() == again);
}

}  // namespace
}  // namespace sixfold::storage

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold::storage;
  sixfold::fuzz::Input input(data, size);
  const uint8_t type = input.Take<uint8_t>();
  // Copy the body into its own allocation, so that the sanitizer detects a read past its end.
  const std::string body(input.rest());
  switch (type) {
    case 1:
      Try<Hello>(body);
      break;
    case 2:
      Try<HelloReply>(body);
      break;
    case 3:
      Try<Promise>(body);
      break;
    case 4:
      Try<PromiseReply>(body);
      break;
    case 5:
      (void)AppendView::Decode(body);
      break;
    case 6:
      Try<Ack>(body);
      break;
    case 7:
      Try<VdlNotice>(body);
      Try<Probe>(body);
      Try<ProbeReply>(body);
      break;
    case 8:
      Try<Fetch>(body);
      break;
    case 9:
      Try<FetchReply>(body);
      break;
    case 10:
      Try<FetchBase>(body);
      break;
    case 11:
      Try<FetchBaseReply>(body);
      break;
    case 15:
      Try<Compare>(body);
      break;
    case 16:
      Try<CompareReply>(body);
      break;
    case 33:
      Try<FollowLogReply>(body);
      break;
    case 34:
      Try<NodeReport>(body);
      break;
    case 35:
      Try<Placement>(body);
      break;
    default:
      Try<Membership>(body);
  }
  return 0;
}
