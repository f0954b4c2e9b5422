// Syntax tree nodes for CREATE TRIGGER, CREATE EVENT and ALTER EVENT.
#pragma once

#include "core/engine/sql/ast/program.h"

namespace sixfold::sql {

enum class TriggerTime : uint8_t { kBefore, kAfter };
enum class TriggerEvent : uint8_t { kInsert, kUpdate, kDelete };
/// The position of a trigger among the table's triggers that have the same action time and event.
enum class TriggerOrder : uint8_t { kLast, kFollows, kPrecedes };

struct CreateTriggerStatement : Statement {
  static constexpr Kind kKind = Kind::kCreateTrigger;
  CreateTriggerStatement() : Statement(kKind) {}

  bool if_not_exists = false;
  bool has_definer = false;
  AccountName definer;
  TableName name;  // The schema and name of the trigger.
  TriggerTime time = TriggerTime::kBefore;
  TriggerEvent event = TriggerEvent::kInsert;
  TableName table;
  TriggerOrder place = TriggerOrder::kLast;
  std::string_view other;  // The trigger named by FOLLOWS or PRECEDES.
  const Program* program = nullptr;
  std::string_view body;  // The source text of the body.
};

enum class EventStatus : uint8_t { kNotWritten, kEnabled, kDisabled, kDisabledOnReplica };

/// The ON SCHEDULE clause of an event.
struct EventSchedule {
  /// False if the statement has no ON SCHEDULE clause.
  bool written = false;
  Expression* at = nullptr;  // The time given with AT, or null for an EVERY schedule.
  Expression* every = nullptr;
  IntervalUnit unit = IntervalUnit::kDay;
  Expression* starts = nullptr;
  Expression* ends = nullptr;
};

/// The statement CREATE EVENT or ALTER EVENT. In ALTER EVENT, every clause is optional.
struct EventStatement : Statement {
  static constexpr Kind kKind = Kind::kEvent;
  EventStatement() : Statement(kKind) {}

  bool alter = false;
  bool if_not_exists = false;
  bool has_definer = false;
  AccountName definer;
  TableName name;  // The schema and name of the event.
  EventSchedule schedule;
  /// The ON COMPLETION [NOT] PRESERVE clause.
  YesNo preserve = YesNo::kNotWritten;
  bool rename = false;
  TableName new_name;
  EventStatus status = EventStatus::kNotWritten;
  bool has_comment = false;
  std::string_view comment;
  const Program* program = nullptr;  // The body, or null if ALTER EVENT does not change it.
  std::string_view body;             // The source text of the body.
};

}  // namespace sixfold::sql
