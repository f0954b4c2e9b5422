// Parses ALTER SYSTEM, which implements Aurora's fault injection queries:
//
//   ALTER SYSTEM CRASH [INSTANCE | DISPATCHER | NODE]
//   ALTER SYSTEM SIMULATE p PERCENT READ REPLICA FAILURE [TO ALL | TO "name"] FOR INTERVAL q unit
//   ALTER SYSTEM SIMULATE p PERCENT DISK FAILURE [place] FOR INTERVAL q unit
//   ALTER SYSTEM SIMULATE p PERCENT DISK CONGESTION BETWEEN m AND n MILLISECONDS [place]
//       FOR INTERVAL q unit
//
// `place` is IN DISK i, IN NODE i or NODE i. `unit` is YEAR, QUARTER, MONTH, WEEK, DAY, HOUR,
// MINUTE or SECOND.
#include <charconv>

#include "core/engine/sql/keyword.h"
#include "core/engine/sql/parse/grammar.h"

namespace sixfold::sql {

Statement* Parser::ParseAlterSystem() {
  AlterSystemStatement* alter = New<AlterSystemStatement>();
  Expect(K::kSystem);
  if (Accept(K::kCrash)) {
    alter->target = "INSTANCE";
    if (Is(K::kInstance) || Is(K::kDispatcher) || Is(K::kNode)) {
      alter->target = InfoOf(token_.keyword).text;
      Advance();
    }
    return Finish(alter);
  }
  Expect(K::kSimulate);
  alter->percent = ParseFaultNumber();
  Expect(K::kPercent);
  if (Accept(K::kRead)) {
    Expect(K::kReplica, K::kFailure);
    alter->fault = SystemFault::kReplicaFailure;
    if (Accept(K::kTo) && !Accept(K::kAll)) alter->target = IdentifierOrString();
  } else {
    ParseDiskFault(alter);
  }
  Expect(K::kFor, K::kInterval);
  alter->quantity = UnsignedInteger();
  if (!IsFaultUnit()) SyntaxError();
  alter->unit = ParseIntervalUnit();
  return Finish(alter);
}

void Parser::ParseDiskFault(AlterSystemStatement* alter) {
  Expect(K::kDisk);
  alter->fault = SystemFault::kDiskFailure;
  if (!Accept(K::kFailure)) {
    Expect(K::kCongestion, K::kBetween);
    alter->fault = SystemFault::kDiskCongestion;
    alter->minimum_ms = ParseFaultNumber();
    Expect(K::kAnd);
    alter->maximum_ms = ParseFaultNumber();
    Expect(K::kMilliseconds);
  }
  const bool in = Accept(K::kIn);
  if (!Is(K::kNode) && !(in && Is(K::kDisk))) {
    if (in) SyntaxError();
    return;
  }
  alter->place = InfoOf(token_.keyword).text;
  Advance();
  alter->index = UnsignedInteger();
}

double Parser::ParseFaultNumber() {
  if (!Is(T::kInteger) && !Is(T::kDecimal) && !Is(T::kFloat)) SyntaxError();
  const std::string_view text = lexer_.TextOf(token_);
  double number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
    SyntaxError();
  Advance();
  return number;
}

bool Parser::IsFaultUnit() const {
  return Is(K::kYear) || Is(K::kQuarter) || Is(K::kMonth) || Is(K::kWeek) || Is(K::kDay) ||
         Is(K::kHour) || Is(K::kMinute) || Is(K::kSecond);
}

}  // namespace sixfold::sql
