// Implements CREATE, ALTER and DROP EVENT.
//
// The times in a schedule are evaluated in the session's time zone and stored as UTC timestamps.
// The time zone is stored as well, for display and for daylight saving time changes.
#include <algorithm>

#include "core/base/clock.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/catalog/event_schedule.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/trigger.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::EventDef;
using catalog::EventPtr;
using catalog::EventStatus;

/// MySQL's limit for each component of an interval.
constexpr uint64_t kMaxInterval = 2'147'483'647;

EventPtr FindEvent(SessionContext& session, const DdlName& name) {
  for (EventPtr& event : session.transaction().catalog().ListEvents(name.schema)) {
    if (EqualNames(event->name, name.table)) return event;
  }
  return nullptr;
}

/// Evaluates the expressions of a schedule.
class ScheduleReader {
 public:
  ScheduleReader(SessionContext& session, std::string_view text)
      : session_(session), binder_(session, BuiltinFunctions(), memory_, {}, text) {
    scope_ = binder_.arena()->New<Scope>();
    scope_->block = binder_.arena()->New<QueryBlock>();
  }

  /// Evaluates a point in time and returns it in microseconds since the Unix epoch, truncated to
  /// whole seconds. Throws ER_WRONG_VALUE (1525), naming the clause `what`, if it is invalid.
  int64_t EvaluateTime(const sql::Expression& written, std::string_view what) {
    Expression* value = binder_.expressions().BindScalarIn(written, scope_, plan::Clause::kSelect);
    types::DataType type;
    type.id = types::TypeId::kDatetime;
    Execution execution(session_, Subqueries(), {}, memory_.constant_count, memory_.state_count);
    EvalContext context = execution.Context(execution.arena());
    const types::Value given = value->Eval(context);
    const types::Value datetime = binder_.calls().CastTo(value, type)->Eval(context);
    const types::TimeZone* zone = types::TimeZone::Find(session_.time_zone());
    int64_t utc = 0;
    if (datetime.is_null() || zone == nullptr ||
        !zone->LocalToTimestamp(datetime.int_value(), &utc, types::TimeZone::kLastSecond) ||
        utc == 0) {
      throw MakeError(ErrorCode::kWrongValue, what, TextOf(execution, given, value->type()));
    }
    const int64_t us = types::UnixMicrosOfDatetime(utc);
    return us - us % types::kMicrosPerSecond;
  }

  /// Evaluates the quantity of an EVERY clause and returns it as text in the format of `unit`.
  /// Throws ER_EVENT_INTERVAL_NOT_POSITIVE_OR_TOO_BIG (1542) if it is out of range.
  std::string EvaluateInterval(const sql::Expression& written, types::IntervalUnit unit) {
    if (types::UnitHasMicroseconds(unit)) {
      throw MakeError(ErrorCode::kNotSupportedYet, "MICROSECOND");
    }
    Expression* value = binder_.expressions().BindScalarIn(written, scope_, plan::Clause::kSelect);
    Execution execution(session_, Subqueries(), {}, memory_.constant_count, memory_.state_count);
    EvalContext context = execution.Context(execution.arena());
    const std::string text = TextOf(execution, value->Eval(context), value->type());
    types::Interval interval;
    if (!catalog::ParseEventInterval(text, unit, &interval)) {
      throw MakeError(ErrorCode::kEventIntervalNotPositiveOrTooBig);
    }
    for (const uint64_t part : {interval.year, interval.month, interval.day, interval.hour,
                                interval.minute, interval.second}) {
      if (part > kMaxInterval) throw MakeError(ErrorCode::kEventIntervalNotPositiveOrTooBig);
    }
    return types::IsCompositeUnit(unit) ? text : text.substr(0, text.find('.'));
  }

 private:
  static std::string TextOf(Execution& execution, const types::Value& value,
                            const types::DataType& type) {
    if (value.is_null()) return "NULL";
    return std::string(types::ToText(value, type, execution.Conversion(execution.arena())));
  }

  SessionContext& session_;
  PlanMemory memory_;
  Binder binder_;
  Scope* scope_;
};

void ReadSchedule(SessionContext& session, const sql::EventSchedule& written, std::string_view text,
                  EventDef* event) {
  ScheduleReader reader(session, text);
  event->time_zone = session.time_zone();
  event->at_us = event->starts_us = event->ends_us = 0;
  event->every.clear();
  if (written.at != nullptr) {
    event->at_us = reader.EvaluateTime(*written.at, "AT");
    return;
  }
  event->unit = static_cast<types::IntervalUnit>(written.unit);
  event->every = reader.EvaluateInterval(*written.every, event->unit);
  const int64_t now = session.statement_time_us();
  event->starts_us = written.starts != nullptr ? reader.EvaluateTime(*written.starts, "STARTS")
                                               : now - now % types::kMicrosPerSecond;
  if (written.ends == nullptr) return;
  event->ends_us = reader.EvaluateTime(*written.ends, "ENDS");
  if (event->ends_us < event->starts_us) throw MakeError(ErrorCode::kEventEndsBeforeStarts);
}

/// Handles a schedule that has already ended: disables a preserved event, and otherwise rejects
/// ALTER EVENT. Returns false if a new event should be discarded rather than stored.
bool HandleExpiredSchedule(SessionContext& session, bool alter, EventDef* event) {
  const int64_t last = event->at_us != 0 ? event->at_us : event->ends_us;
  const int64_t now = session.statement_time_us();
  if (last == 0 || last >= now - now % types::kMicrosPerSecond) return true;
  if (event->preserve) {
    if (event->status != EventStatus::kEnabled) return true;
    event->status = EventStatus::kDisabled;
    session.diagnostics().Note(ErrorCode::kEventExecTimeInThePast);
    return true;
  }
  if (alter) throw MakeError(ErrorCode::kEventCannotAlterInThePast);
  session.diagnostics().Note(ErrorCode::kEventCannotCreateInThePast);
  return false;
}

void ApplyOptions(const sql::EventStatement& tree, EventDef* event) {
  if (tree.preserve != sql::YesNo::kNotWritten) event->preserve = tree.preserve == sql::YesNo::kYes;
  if (tree.status != sql::EventStatus::kNotWritten) {
    event->status = static_cast<EventStatus>(static_cast<uint8_t>(tree.status) - 1);
  }
  if (tree.has_comment) event->comment = tree.comment;
}

void SetBody(SessionContext& session, const sql::EventStatement& tree, EventDef* event) {
  event->body = tree.body;
  event->sql_mode = session.sql_mode();
  event->character_set_client = ClientCharsetFor(session, tree.body);
  event->collation_connection = session.connection_collation()->name;
}

StatementResult CreateEvent(SessionContext& session, const sql::EventStatement& tree,
                            std::string_view text) {
  const DdlName name = ResolveDdlName(session, tree.name);
  session.RequirePrivilege("EVENT", name.schema, "", "");
  CheckProgramName(name.table);
  RequireSchema(session, name.schema);
  EventDef event;
  event.schema = name.schema;
  event.name = name.table;
  event.definer = ResolveDefiner(session, tree.has_definer, tree.definer);
  ReadSchedule(session, tree.schedule, text, &event);
  if (FindEvent(session, name) != nullptr) {
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kEventAlreadyExists, name.table);
    session.diagnostics().Note(ErrorCode::kEventAlreadyExists, name.table);
    return {};
  }
  ApplyOptions(tree, &event);
  SetBody(session, tree, &event);
  event.created_us = event.altered_us = session.statement_time_us();
  if (!HandleExpiredSchedule(session, /*alter=*/false, &event)) return {};
  session.transaction().catalog_writer().PutEvent(std::move(event));
  return {};
}

void Rename(SessionContext& session, const sql::EventStatement& tree, const EventDef& old_event,
            EventDef* event) {
  const DdlName name = ResolveDdlName(session, tree.new_name);
  CheckProgramName(name.table);
  if (name.schema == old_event.schema && EqualNames(name.table, old_event.name)) {
    throw MakeError(ErrorCode::kEventSameName);
  }
  session.RequirePrivilege("EVENT", name.schema, "", "");
  RequireSchema(session, name.schema);
  if (FindEvent(session, name) != nullptr) {
    throw MakeError(ErrorCode::kEventAlreadyExists, name.table);
  }
  event->schema = name.schema;
  event->name = name.table;
}

StatementResult AlterEvent(SessionContext& session, const sql::EventStatement& tree,
                           std::string_view text) {
  const DdlName name = ResolveDdlName(session, tree.name);
  session.RequirePrivilege("EVENT", name.schema, "", "");
  const EventPtr found = FindEvent(session, name);
  if (found == nullptr) throw MakeError(ErrorCode::kEventDoesNotExist, name.table);
  RequireSystemUserForDefiner(session, found->definer);
  EventDef event = *found;
  if (tree.schedule.written) ReadSchedule(session, tree.schedule, text, &event);
  ApplyOptions(tree, &event);
  if (tree.program != nullptr) SetBody(session, tree, &event);
  // Without a DEFINER clause, the user who alters an event becomes its definer.
  event.definer = ResolveDefiner(session, tree.has_definer, tree.definer);
  event.altered_us = session.statement_time_us();
  if (tree.schedule.written) HandleExpiredSchedule(session, /*alter=*/true, &event);
  txn::CatalogWriter& writer = session.transaction().catalog_writer();
  if (tree.rename) {
    Rename(session, tree, *found, &event);
    writer.DropEvent(*found);
  }
  writer.PutEvent(std::move(event));
  return {};
}

std::string LocalText(const EventDef& event, int64_t us) {
  const types::TimeZone* zone = types::TimeZone::Find(event.time_zone);
  if (zone == nullptr) zone = &types::TimeZone::Utc();
  std::string text = "'";
  types::AppendDatetime(zone->TimestampToLocal(types::DatetimeFromUnixMicros(us)), 0, &text);
  return text += '\'';
}

std::string ScheduleText(const EventDef& event) {
  if (event.at_us != 0) return "AT " + LocalText(event, event.at_us);
  const bool composite = types::IsCompositeUnit(event.unit);
  std::string text = "EVERY ";
  text.append(composite ? "'" + event.every + "'" : event.every).append(" ");
  text.append(sql::IntervalUnitName(static_cast<sql::IntervalUnit>(event.unit)));
  text.append(" STARTS ").append(LocalText(event, event.starts_us));
  if (event.ends_us != 0) text.append(" ENDS ").append(LocalText(event, event.ends_us));
  return text;
}

}  // namespace

StatementResult ChangeEvent(SessionContext& session, const sql::EventStatement& tree,
                            std::string_view text) {
  return tree.alter ? AlterEvent(session, tree, text) : CreateEvent(session, tree, text);
}

StatementResult DropEvent(SessionContext& session, const sql::DropRoutineStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  session.RequirePrivilege("EVENT", name.schema, "", "");
  const EventPtr event = FindEvent(session, name);
  if (event == nullptr) {
    if (!tree.if_exists) throw MakeError(ErrorCode::kEventDoesNotExist, name.table);
    session.diagnostics().Note(ErrorCode::kSpDoesNotExist, "Event", name.table);
    return {};
  }
  RequireSystemUserForDefiner(session, event->definer);
  session.transaction().catalog_writer().DropEvent(*event);
  return {};
}

std::string ShowCreateEvent(const EventDef& event, EngineVersion version) {
  const size_t at = event.definer.rfind('@');
  std::string text = "CREATE DEFINER=";
  sql::AppendIdentifier(&text, event.definer.substr(0, at));
  text += '@';
  sql::AppendIdentifier(&text, event.definer.substr(at + 1));
  text += " EVENT ";
  sql::AppendIdentifier(&text, event.name);
  text.append(" ON SCHEDULE ").append(ScheduleText(event));
  text += event.preserve ? " ON COMPLETION PRESERVE" : " ON COMPLETION NOT PRESERVE";
  const std::string_view clauses[] = {"ENABLE", "DISABLE",
                                      ValueIn(version, "clause of a replicated event")};
  text.append(" ").append(clauses[static_cast<size_t>(event.status)]);
  if (!event.comment.empty()) {
    text += " COMMENT ";
    sql::AppendString(&text, event.comment);
  }
  return text.append(" DO ").append(event.body);
}

}  // namespace sixfold::exec
