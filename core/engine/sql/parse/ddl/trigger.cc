// Parses CREATE TRIGGER, CREATE EVENT and ALTER EVENT.
#include "core/engine/sql/ast/trigger.h"

#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

// Parses the body of a trigger or event.
const Program* Parser::ParseTriggerOrEventBody(RoutineKind kind) {
  Program* program = arena_->New<Program>();
  program->kind = kind;
  ProgramScope scope(program, arena_);
  program_ = &scope;
  struct ScopeReset {
    Parser& parser;
    ~ScopeReset() { parser.program_ = nullptr; }
  } scope_reset{*this};
  ParseProgramBody(program);
  return program;
}

namespace {

/// Throws if the trigger refers to a row (OLD or NEW) that its event does not have, or assigns to
/// NEW in an AFTER trigger.
void CheckRowColumns(const CreateTriggerStatement& trigger) {
  for (const ProgramVariable& variable : trigger.program->variables) {
    if (variable.kind == VariableKind::kOldColumn && trigger.event == TriggerEvent::kInsert) {
      throw MakeError(ErrorCode::kTrgNoSuchRowInTrg, "OLD", "on INSERT");
    }
    if (variable.kind != VariableKind::kNewColumn) continue;
    if (trigger.event == TriggerEvent::kDelete) {
      throw MakeError(ErrorCode::kTrgNoSuchRowInTrg, "NEW", "on DELETE");
    }
    if (variable.assigned && trigger.time == TriggerTime::kAfter) {
      throw MakeError(ErrorCode::kTrgCantChangeRow, "NEW", "after ");
    }
  }
}

}  // namespace

// Parses CREATE TRIGGER, starting at the keyword TRIGGER.
Statement* Parser::ParseCreateTrigger(const CreateViewStatement& prefix) {
  if (program_ != nullptr) throw MakeError(ErrorCode::kSpNoRecursiveCreate, "TRIGGER");
  auto* trigger = New<CreateTriggerStatement>();
  trigger->has_definer = prefix.has_definer;
  trigger->definer = prefix.definer;
  Expect(K::kTrigger);
  trigger->if_not_exists = AcceptIfNotExists();
  trigger->name = ProgramName();
  trigger->time = Accept(K::kAfter) ? TriggerTime::kAfter : TriggerTime::kBefore;
  if (trigger->time == TriggerTime::kBefore) Expect(K::kBefore);
  if (Accept(K::kUpdate)) {
    trigger->event = TriggerEvent::kUpdate;
  } else if (Accept(K::kDelete)) {
    trigger->event = TriggerEvent::kDelete;
  } else {
    Expect(K::kInsert);
  }
  Expect(K::kOn);
  trigger->table = QualifiedName();
  Expect(K::kFor);
  Expect(K::kEach);
  Expect(K::kRow);
  if (Accept(K::kFollows)) {
    trigger->place = TriggerOrder::kFollows;
  } else if (Accept(K::kPrecedes)) {
    trigger->place = TriggerOrder::kPrecedes;
  }
  if (trigger->place != TriggerOrder::kLast) trigger->other = IdentifierOrString();
  trigger->program = ParseTriggerOrEventBody(RoutineKind::kTrigger);
  trigger->body = TextBetween(trigger->program->body_span.begin, trigger->program->body_span.end);
  CheckRowColumns(*trigger);
  RequireAllowedInFunction(*trigger->program, "trigger");
  return Finish(trigger);
}

void Parser::ParseEventSchedule(EventSchedule* schedule) {
  Expect(K::kSchedule);
  schedule->written = true;
  if (Accept(K::kAt)) {
    schedule->at = ParseExpr();
    return;
  }
  Expect(K::kEvery);
  schedule->every = ParseExpr();
  schedule->unit = ParseIntervalUnit();
  if (Accept(K::kStarts)) schedule->starts = ParseExpr();
  if (Accept(K::kEnds)) schedule->ends = ParseExpr();
}

EventStatus Parser::OptionalEventStatus() {
  if (Accept(K::kEnable)) return EventStatus::kEnabled;
  if (!Accept(K::kDisable)) return EventStatus::kNotWritten;
  if (!Accept(K::kOn)) return EventStatus::kDisabled;
  if (!Accept(K::kReplica)) Expect(K::kSlave);
  return EventStatus::kDisabledOnReplica;
}

// Parses CREATE EVENT or ALTER EVENT, starting at the keyword EVENT.
Statement* Parser::ParseEvent(const CreateViewStatement& prefix, bool alter) {
  auto* event = New<EventStatement>();
  event->alter = alter;
  event->has_definer = prefix.has_definer;
  event->definer = prefix.definer;
  Expect(K::kEvent);
  if (!alter) event->if_not_exists = AcceptIfNotExists();
  event->name = ProgramName();
  if (!alter && !(Is(K::kOn) && PeekIs(1, K::kSchedule))) SyntaxError();
  if (Is(K::kOn) && PeekIs(1, K::kSchedule)) {
    Advance();
    ParseEventSchedule(&event->schedule);
  }
  if (Accept(K::kOn)) {
    Expect(K::kCompletion);
    event->preserve = Accept(K::kNot) ? YesNo::kNo : YesNo::kYes;
    Expect(K::kPreserve);
  }
  if (alter && Accept(K::kRename)) {
    Expect(K::kTo);
    event->rename = true;
    event->new_name = ProgramName();
  }
  event->status = OptionalEventStatus();
  if (Accept(K::kComment)) {
    event->has_comment = true;
    event->comment = String();
  }
  if (!alter || Is(K::kDo)) {
    Expect(K::kDo);
    if (program_ != nullptr) throw MakeError(ErrorCode::kEventRecursionForbidden);
    event->program = ParseTriggerOrEventBody(RoutineKind::kEvent);
    event->body = TextBetween(event->program->body_span.begin, event->program->body_span.end);
  }
  const bool changes = event->schedule.written || event->preserve != YesNo::kNotWritten ||
                       event->rename || event->status != EventStatus::kNotWritten ||
                       event->has_comment || event->program != nullptr || event->has_definer;
  if (!changes) SyntaxError();
  return Finish(event);
}

}  // namespace sixfold::sql
