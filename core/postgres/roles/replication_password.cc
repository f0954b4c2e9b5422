#include "core/postgres/roles/replication_password.h"

#include "core/base/bytes.h"
#include "core/base/random.h"
#include "storage/log/system_keys.h"

namespace sixfold::postgres {

StatusOr<std::string> ReadReplicationPassword(storage::VolumeReader& reader, const Uuid& volume) {
  ASSIGN_OR_RETURN(const auto view, reader.OpenView(reader.Progress().applied));
  storage::RowView row;
  ASSIGN_OR_RETURN(const bool exists, view->Get(storage::kReplicationPasswordKey, &row));
  const std::string prefix = volume.ToString() + " ";
  if (!exists || !row.value.starts_with(prefix)) return NotFound("the volume has had no writer");
  return std::string(row.value.substr(prefix.size()));
}

StatusOr<std::string> EnsureReplicationPassword(storage::VolumeReader& reader, const Uuid& volume,
                                                storage::files::VolumeFiles& files) {
  constexpr size_t kPasswordBytes = 24;
  auto existing = ReadReplicationPassword(reader, volume);
  if (!absl::IsNotFound(existing.status())) return existing;
  std::string password = ToHex(SystemRandom().Bytes(kPasswordBytes));
  files.PutRow(storage::kReplicationPasswordKey, volume.ToString() + " " + password);
  return password;
}

}  // namespace sixfold::postgres
