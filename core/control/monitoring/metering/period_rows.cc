#include "core/control/monitoring/metering/period_rows.h"

#include <algorithm>

#include "core/base/bytes.h"

namespace sixfold::control {

std::string PeriodRows::Key(int64_t at_s) const {
  std::string key = prefix_;
  PutBigEndian32(&key, static_cast<uint32_t>(std::clamp<int64_t>(at_s / period_s_, 0, UINT32_MAX)));
  return key;
}

Status PeriodRows::Scan(
    int64_t from_s, int64_t to_s,
    const std::function<void(int64_t start_s, std::string_view row)>& visit) const {
  if (from_s >= to_s) return OkStatus();
  RETURN_IF_ERROR(store_.CheckResponds());
  return store_.Scan(Key(from_s), [&](std::string_view key, std::string_view row) {
    if (!key.starts_with(prefix_) || key.size() != prefix_.size() + sizeof(uint32_t)) return false;
    const int64_t start_s = LoadBigEndian32(key.data() + prefix_.size()) * period_s_;
    if (start_s >= to_s) return false;
    visit(start_s, row);
    return true;
  });
}

Status PeriodRows::DeleteBefore(int64_t before_s, KeyStore::Changes* changes) const {
  return Scan(0, before_s, [&](int64_t start_s, std::string_view) {
    changes->emplace_back(Key(start_s), std::nullopt);
  });
}

}  // namespace sixfold::control
