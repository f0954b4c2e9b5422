// CREATE TRIGGER, and CREATE and ALTER EVENT.
#pragma once

#include "core/sql/ast/program.h"

namespace sixfold::sql {

enum class TriggerTime : uint8_t { kBefore, kAfter };
enum class TriggerEvent : uint8_t { kInsert, kUpdate, kDelete };
/// Where it stands among those of the same time and event.
enum class TriggerPlace : uint8_t { kLast, kFollows, kPrecedes };

struct CreateTriggerStatement : Statement {
  static constexpr Kind kKind = Kind::kCreateTrigger;
  CreateTriggerStatement() : Statement(kKind) {}

  bool if_not_exists = false;
  bool has_definer = false;
  AccountName definer;
  TableName name;  // schema, name
  TriggerTime time = TriggerTime::kBefore;
  TriggerEvent event = TriggerEvent::kInsert;
  TableName table;
  TriggerPlace place = TriggerPlace::kLast;
  std::string_view other;  // the trigger it follows or precedes
  const Program* program = nullptr;
  std::string_view body;  // its text
};

enum class EventStatus : uint8_t { kNotWritten, kEnabled, kDisabled, kDisabledOnReplica };

struct EventSchedule {
  bool written = false;
  Expression* at = nullptr;  // null: EVERY
  Expression* every = nullptr;
  IntervalUnit unit = IntervalUnit::kDay;
  Expression* starts = nullptr;
  Expression* ends = nullptr;
};

/// CREATE EVENT, and ALTER EVENT, where everything but the name may be left out.
struct EventStatement : Statement {
  static constexpr Kind kKind = Kind::kEvent;
  EventStatement() : Statement(kKind) {}

  bool alter = false;
  bool if_not_exists = false;
  bool has_definer = false;
  AccountName definer;
  TableName name;  // schema, name
  EventSchedule schedule;
  YesNo preserve = YesNo::kNotWritten;
  bool rename = false;
  TableName new_name;
  EventStatus status = EventStatus::kNotWritten;
  bool has_comment = false;
  std::string_view comment;
  const Program* program = nullptr;  // null: ALTER leaves it as it is
  std::string_view body;             // its text
};

}  // namespace sixfold::sql
