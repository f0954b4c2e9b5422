// Fuzzes the requests and replies of pushed-down scans. The input is one step (input.h), whose type
// selects a query of pushdown_database.h.
//
// If the action is even, a read server evaluates the body in place of the query's first request.
// The version is added, so that the corpus stays valid across releases. If the action is odd, the
// query receives the body as its first reply.
#include "core/base/log.h"
#include "core/base/version.h"
#include "core/engine/exec/pushdown/scan_messages.h"
#include "test/fuzz/input.h"
#include "test/fuzz/protocols/pushdown_database.h"

namespace sixfold::exec::pushdown::fuzzer {
namespace {

void Run(const fuzz::Step& step) {
  static fuzz::PushdownDatabase database;
  size_t requests = 0;
  database.on_request = [&](std::string_view begin, std::string_view end,
                            std::string_view) -> StatusOr<std::string> {
    if (++requests > 1) return Unavailable("no read server answers");
    if (step.action % 2 == 1) return step.body;
    std::string request;
    PutLengthPrefixed(&request, kVersion);
    const StatusOr<std::string> reply = database.Serve(begin, end, request + step.body);
    CHECK(reply.ok() ? DecodeReply(*reply).ok() : absl::IsAborted(reply.status()));
    return Unavailable("the reply belongs to another request");
  };
  database.Run(fuzz::kPushdownQueries[step.type % std::size(fuzz::kPushdownQueries)]);
  CHECK_GT(requests, size_t{0});
}

}  // namespace
}  // namespace sixfold::exec::pushdown::fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  [[maybe_unused]] static const bool quiet =
      (log::Redirect([](log::Level, std::string_view) {}), true);
  exec::pushdown::fuzzer::Run(fuzz::Input(data, size).TakeStep());
  return 0;
}
