#include "core/server/programs/program_frame.h"

#include "core/engine/types/store.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/server/session/session.h"

namespace sixfold::server {

ProgramFrame::ProgramFrame(std::span<const types::DataType> types)
    : values_(types.size()), storage_(types.size()) {
  for (size_t i = 0; i < types.size(); ++i) values_[i].type = types[i];
}

void ProgramFrame::Clear() {
  for (plan::Parameter& variable : values_) variable.value = types::Value::Null();
}

void ProgramFrame::Assign(Session& session, uint32_t slot, std::string_view name,
                          const types::Value& value, const types::DataType& type) {
  if (value.is_null()) return SetNull(slot);
  const types::DataType& target_type = values_[slot].type;
  Arena arena;
  types::StoreContext context;
  context.conversion.sql_mode = session.sql_mode();
  context.conversion.statement_time_us = session.statement_time_us();
  context.conversion.diagnostics = &session.diagnostics();
  context.conversion.arena = &arena;
  if (target_type.IsTemporal() || type.IsTemporal()) {
    const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
    context.conversion.time_zone = zone != nullptr ? zone : &types::TimeZone::Utc();
  }
  Put(slot, types::StoreValue(value, type, target_type, name, context));
}

void ProgramFrame::Put(uint32_t slot, const types::Value& value) {
  Storage& storage = storage_[slot];
  types::Value& stored = values_[slot].value;
  switch (value.kind()) {
    case types::ValueKind::kString:
    case types::ValueKind::kJson: {
      const std::string_view bytes = value.bytes();
      storage.bytes.assign(bytes.data(), bytes.size());  // The source may be this same buffer.
      stored = value.is_string() ? types::Value::String(storage.bytes, value.enum_index())
                                 : types::Value::Json(storage.bytes);
      return;
    }
    case types::ValueKind::kDecimal:
      storage.decimal = value.decimal();
      stored = types::Value::DecimalRef(&storage.decimal);
      return;
    default:
      stored = value;
  }
}

void ProgramFrame::Put(uint32_t slot, const types::Value& value, const types::DataType& type) {
  Put(slot, value);
  values_[slot].type = type;
}

}  // namespace sixfold::server
