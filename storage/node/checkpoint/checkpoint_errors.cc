#include "storage/node/checkpoint/checkpoint_errors.h"

#include <fmt/format.h>

namespace sixfold::storage {

std::string CheckpointErrors::Update(CopyId copy, std::string_view directory,
                                     const Status& status) {
  if (status.ok()) {
    if (errors_.erase(copy) == 0) return {};
    return fmt::format("copy {}: checkpoints have resumed", copy);
  }
  const auto [known, fresh] = errors_.try_emplace(copy, status.code());
  if (!fresh && known->second == status.code()) return {};
  known->second = status.code();
  std::string what = fmt::format("checkpoint of copy {} failed: {}", copy, ToString(status));
  if (status.code() != StatusCode::kResourceExhausted) return what;
  return what +
         fmt::format(
             "; checkpoints resume automatically once there is space. Free some space on the disk "
             "of {}, or on the data mount that the error names, or detach the copy and replace "
             "the disk",
             directory);
}

}  // namespace sixfold::storage
