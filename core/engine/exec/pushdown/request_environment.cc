#include "core/engine/exec/pushdown/request_environment.h"

#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec::pushdown {
namespace {

constexpr uint64_t kMaxRequestMemoryBytes = 256 << 20;
constexpr uint64_t kMaxRequestMs = 2'000;
constexpr size_t kMaxTimeZoneNameBytes = 64;

/// Returns a hash of the zone's offsets in the years of the TIMESTAMP type. A name alone does not
/// identify a zone, because SYSTEM and the tz database can differ between hosts.
uint64_t FingerprintOfTimeZone(const std::string& name) {
  constexpr int64_t kSampleIntervalSeconds = 91 * 86'400;
  const types::TimeZone* const zone = types::TimeZone::Find(name);
  Require(zone != nullptr, "the time zone is unknown");
  uint64_t hash = 0;
  for (int64_t at = 0; at < types::TimeZone::kLastColumnSecond; at += kSampleIntervalSeconds)
    hash = hash * 1'000'003 + static_cast<uint64_t>(zone->OffsetAt(at));
  return hash;
}

}  // namespace

void PutSessionSettings(std::string* out, plan::ExecutionEnvironment& environment) {
  PutVarint(out, environment.sql_mode());
  PutVarint(out, environment.connection_collation()->id);
  PutLengthPrefixed(out, environment.time_zone());
  PutVarint(out, FingerprintOfTimeZone(environment.time_zone()));
  PutVarint(out, static_cast<uint64_t>(environment.statement_time_us()));
  PutVarint(out, environment.UnsignedVariable("div_precision_increment"));
  PutVarint(out, environment.UnsignedVariable("max_allowed_packet"));
}

RequestEnvironment::RequestEnvironment(ByteReader& in, Clock& clock, const MemoryAccount& account)
    : clock_(clock), account_(account), deadline_ms_(clock.MonotonicMillis() + kMaxRequestMs) {
  sql_mode_ = in.Varint();
  collation_ = types::FindCollation(static_cast<uint16_t>(TakeNumber(in, UINT16_MAX)));
  Require(collation_ != nullptr, "the connection's collation is unknown");
  time_zone_ = in.LengthPrefixed();
  Require(time_zone_.size() <= kMaxTimeZoneNameBytes &&
              in.Varint() == FingerprintOfTimeZone(time_zone_),
          "the time zone has other offsets than on the instance");
  statement_time_us_ =
      static_cast<int64_t>(TakeNumber(in, types::TimeZone::kLastSecond * 1'000'000));
  div_precision_increment_ = TakeNumber(in, types::Decimal::kMaxScale);
  max_allowed_packet_ = TakeNumber(in, UINT32_MAX);
}

void RequestEnvironment::Check() {
  Require(diagnostics_.total() == 0, "the request raises a warning");
  Require(AllowsAllocation(0), "the request needs too much memory");
  Require(clock_.MonotonicMillis() < deadline_ms_, "the request takes too long");
}

bool RequestEnvironment::AllowsAllocation(size_t bytes) const {
  return bytes <= kMaxRequestMemoryBytes &&
         account_.bytes() <= static_cast<int64_t>(kMaxRequestMemoryBytes - bytes);
}

uint64_t RequestEnvironment::memory_limit_bytes() const { return kMaxRequestMemoryBytes; }

uint64_t RequestEnvironment::UnsignedVariable(std::string_view name) {
  if (name == "div_precision_increment") return div_precision_increment_;
  if (name == "max_allowed_packet") return max_allowed_packet_;
  if (name == "sixfold_optimizer") return 1;  // Otherwise nothing is pushed down.
  if (name == "tmp_table_size") return kMaxRequestMemoryBytes;
  throw plan::SessionRequired();
}

}  // namespace sixfold::exec::pushdown
