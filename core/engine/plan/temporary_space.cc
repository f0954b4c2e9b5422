#include "core/engine/plan/temporary_space.h"

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

void TemporarySpace::Reserve(uint64_t bytes, uint64_t limit_bytes, uint64_t free_bytes) {
  const uint64_t used_bytes = used_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  const uint64_t allowed_bytes = limit_bytes != 0 ? limit_bytes : (used_bytes + free_bytes) / 2;
  if (used_bytes + bytes <= allowed_bytes) return;
  Release(bytes);
  throw SqlError(ErrorCode::kRecordFileFull, "HY000",
                 fmt::format("The temporary table is full: the temporary files of this instance "
                             "are limited to {} bytes{}. Sort or group fewer rows, or raise "
                             "sixfold_max_temporary_bytes",
                             allowed_bytes, limit_bytes != 0 ? "" : " (half of the free space)"));
}

}  // namespace sixfold::plan
