#include "storage/copy/transfer/replacement_rows.h"

#include "storage/copy/base_store.h"
#include "storage/copy/transfer/base_compare.h"

namespace sixfold::storage {

Status ReplacementRows::ReadFrom(const BaseStore& source) {
  const auto base = source.Export();
  auto rows = base.ok() ? (*base)->ChunkOf(begin, end) : StatusOr<std::string>(base.status());
  if (!rows.ok()) return Unavailable("cannot read the other copy: {}", MessageOf(rows.status()));
  chunk = *std::move(rows);
  return OkStatus();
}

Status ReplacementRows::WriteTo(BaseStore& target) const {
  if (const auto actual = HashOfChunk(chunk); !actual.ok() || *actual != hash)
    return Unavailable("the replacement rows do not have the expected hash");
  RETURN_IF_ERROR(target.ReplaceRows(begin, end, chunk));
  ASSIGN_OR_RETURN(const auto repaired, target.Export());
  const BaseExport* const copy = repaired.get();
  ASSIGN_OR_RETURN(const auto digests, DigestRange({&copy, 1}, begin, end, SIZE_MAX));
  RETURN_IF_ERROR(digests[0].corruption);
  if (digests[0].hash != hash) return Corrupt("the repaired rows read back with a different hash");
  return OkStatus();
}

}  // namespace sixfold::storage
