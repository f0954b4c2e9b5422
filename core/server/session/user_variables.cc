#include "core/server/session/user_variables.h"

#include <utility>

#include "core/base/arena.h"
#include "core/base/text.h"
#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/user_variable.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/names.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxValueBytes = 64 << 10;

}  // namespace

const UserVariables::Slot* UserVariables::Find(std::string_view name) const {
  const auto found = all().find(LowerName(name));
  return found == all().end() ? nullptr : &found->second;
}

void UserVariables::Set(std::string_view name, const types::Value& given,
                        const types::DataType& type) {
  // A TIMESTAMP keeps its type, because its text depends on the session's time zone when it is
  // read.
  const types::DataType own =
      type.id == types::TypeId::kTimestamp
          ? type
          : plan::VariableType(type, types::FindCollation("latin1_swedish_ci"));
  Arena arena;
  const types::Value value = types::ConvertToType(given, type, own, {.arena = &arena});
  const std::string_view text = value.is_string() ? value.bytes() : std::string_view();
  // The value may consist of the old value's own bytes, so it is copied before those are freed.
  std::string bytes(text);
  CountWork();
  MutexLock lock(mutex_);
  Slot& slot = slots_[LowerName(name)];
  slot.type = own;
  slot.bytes.swap(bytes);
  if (value.is_string()) {
    slot.value = types::Value::String(slot.bytes);
  } else if (value.kind() == types::ValueKind::kDecimal) {
    auto decimal = std::make_shared<const types::Decimal>(value.decimal());
    slot.value = types::Value::DecimalRef(decimal.get());
    slot.decimal = std::move(decimal);
  } else {
    slot.value = value;
  }
}

void UserVariables::Clear() {
  MutexLock lock(mutex_);
  slots_.clear();
}

std::map<std::string, std::optional<std::string>> UserVariables::CopyAsStrings() const {
  std::map<std::string, std::optional<std::string>> strings;
  Arena arena;
  MutexLock lock(mutex_);
  for (const auto& [name, slot] : slots_) {
    std::optional<std::string>& text = strings[name];
    if (slot.value.is_null()) continue;
    text = TruncateUtf8(types::ToText(slot.value, slot.type, {.arena = &arena}), kMaxValueBytes);
  }
  return strings;
}

}  // namespace sixfold::server
