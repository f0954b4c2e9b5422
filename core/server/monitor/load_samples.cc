#include "core/server/monitor/load_samples.h"

#include <unordered_map>
#include <vector>

#include "core/base/text.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/engine/sql/digest_text.h"
#include "core/server/connection_registry.h"
#include "core/server/logs/logged_text.h"
#include "core/server/monitor/wait_meter.h"
#include "core/server/mysql/connection.h"
#include "core/server/session/session.h"
#include "core/server/variables/session_variables.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxSamples = 120;
// The limit per sample. Further sessions are grouped by wait event only.
constexpr size_t kMaxGroupsPerSample = 500;
constexpr size_t kMaxStatementTokens = 200;
constexpr size_t kMaxStatementBytes = 500;

std::string_view WaitName(txn::WaitFor what) {
  if (what == txn::WaitFor::kNothing) return "CPU";
  return WaitEvent(what).substr(std::string_view("wait/").size());
}

}  // namespace

void LoadSamples::TakeSample() {
  if (!globals_.IsOn("sixfold_performance_insights")) return;
  Sample second{clock_.WallMicros() / 1'000'000, {}};
  connections_.ForEachConnection([&](Connection& connection) {
    if (!connection.logged_in()) return;
    const Session& session = connection.session();
    const txn::WaitFor waits_for = session.activity().waits_for();
    const ProcessInfo process = session.activity().DescribeActive();
    if (!process.has_info) return;
    LoadDimensions kind;
    kind.wait = WaitName(waits_for);
    if (second.load.size() < kMaxGroupsPerSample) {
      kind.statement = TruncateUtf8(
          sql::DigestText(process.info, /*sql_mode=*/0, kMaxStatementTokens), kMaxStatementBytes);
      kind.text = TruncateUtf8(LoggedTextInUnknownMode(process.info), kMaxStatementBytes);
      kind.user = process.user;
      kind.host = process.host.substr(0, process.host.rfind(':'));
      kind.schema = process.schema;
    }
    ++second.load[std::move(kind)];
  });
  if (!second.load.empty()) samples_.push_back(std::move(second));
  if (samples_.size() > kMaxSamples) samples_.pop_front();
}

std::string LoadSamples::Json(int64_t after_s) const {
  messages::LoadReply reply{.now = clock_.WallMicros() / 1'000'000};
  std::unordered_map<std::string_view, size_t> indexes;
  const auto index_of = [&](const std::string& text) {
    const auto [entry, inserted] = indexes.try_emplace(text, reply.texts.size());
    if (inserted) reply.texts.push_back(text);
    return entry->second;
  };
  for (const Sample& second : samples_) {
    if (second.at_s <= after_s) continue;
    auto& load = reply.seconds.emplace_back(messages::LoadSecond{second.at_s}).load;
    for (const auto& [kind, count] : second.load)
      load.push_back({index_of(kind.wait), index_of(kind.statement), index_of(kind.user),
                      index_of(kind.host), index_of(kind.schema), count, index_of(kind.text)});
  }
  return EncodeSuccess(reply);
}

}  // namespace sixfold::server
