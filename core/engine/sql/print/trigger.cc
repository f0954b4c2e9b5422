// Prints HANDLER, CREATE TRIGGER, CREATE EVENT and ALTER EVENT.
#include "core/engine/sql/ast/trigger.h"

#include "core/engine/sql/print/statement_printer.h"

namespace sixfold::sql {

void Printer::PrintHandler(const HandlerStatement& handler) {
  constexpr std::string_view kSteps[] = {"first", "next", "prev", "last", ""};
  constexpr std::string_view kMatches[] = {"=", ">=", "<=", ">", "<"};
  Text("handler ");
  Name(handler.table);
  if (handler.action == HandlerAction::kClose) return Text(" close");
  if (handler.action == HandlerAction::kOpen) {
    Text(" open");
    if (handler.alias.empty()) return;
    Text(" as ");
    return Name(handler.alias);
  }
  Text(" read ");
  if (!handler.index.empty()) {
    Name(handler.index);
    Text(" ");
  }
  if (handler.step == HandlerStep::kKey) {
    Text(kMatches[static_cast<size_t>(handler.match)]);
    Text(" (");
    Expressions(handler.key);
    Text(")");
  } else {
    Text(kSteps[static_cast<size_t>(handler.step)]);
  }
  if (handler.where != nullptr) {
    Text(" where ");
    Print(*handler.where);
  }
  if (handler.has_limit) {
    Text(" limit ");
    PrintLimit(handler.limit);
  }
}

void Printer::PrintTrigger(const CreateTriggerStatement& trigger) {
  Text("CREATE ");
  if (trigger.has_definer) {
    Text("DEFINER=");
    Account(trigger.definer);
    Text(" ");
  }
  Text("TRIGGER ");
  if (trigger.if_not_exists) Text("IF NOT EXISTS ");
  Name(trigger.name);
  constexpr std::string_view kEvents[] = {" INSERT ON ", " UPDATE ON ", " DELETE ON "};
  Text(trigger.time == TriggerTime::kBefore ? " BEFORE" : " AFTER");
  Text(kEvents[static_cast<size_t>(trigger.event)]);
  Name(trigger.table);
  Text(" FOR EACH ROW ");
  if (trigger.place != TriggerOrder::kLast) {
    Text(trigger.place == TriggerOrder::kFollows ? "FOLLOWS " : "PRECEDES ");
    Name(trigger.other);
    Text(" ");
  }
  Text(trigger.body);
}

void Printer::PrintSchedule(const EventSchedule& schedule) {
  if (!schedule.written) return;
  Text(" ON SCHEDULE ");
  if (schedule.at != nullptr) {
    Text("AT ");
    return Print(*schedule.at);
  }
  Text("EVERY ");
  Print(*schedule.every);
  Text(" ");
  Text(IntervalUnitName(schedule.unit));
  if (schedule.starts != nullptr) {
    Text(" STARTS ");
    Print(*schedule.starts);
  }
  if (schedule.ends != nullptr) {
    Text(" ENDS ");
    Print(*schedule.ends);
  }
}

void Printer::PrintEvent(const EventStatement& event) {
  Text(event.alter ? "ALTER " : "CREATE ");
  if (event.has_definer) {
    Text("DEFINER=");
    Account(event.definer);
    Text(" ");
  }
  Text("EVENT ");
  if (event.if_not_exists) Text("IF NOT EXISTS ");
  Name(event.name);
  PrintSchedule(event.schedule);
  if (event.preserve != YesNo::kNotWritten) {
    Text(event.preserve == YesNo::kYes ? " ON COMPLETION PRESERVE" : " ON COMPLETION NOT PRESERVE");
  }
  if (event.rename) {
    Text(" RENAME TO ");
    Name(event.new_name);
  }
  constexpr std::string_view kStatus[] = {"", " ENABLE", " DISABLE", " DISABLE ON REPLICA"};
  Text(kStatus[static_cast<size_t>(event.status)]);
  if (event.has_comment) {
    Text(" COMMENT ");
    Quoted(event.comment);
  }
  if (event.program != nullptr) {
    Text(" DO ");
    Text(event.body);
  }
}

}  // namespace sixfold::sql
