// Fuzzes the import of a base store image that a peer sends. The input is a list of pieces, each a
// 16-bit length followed by the piece without its checksum.
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/disk/temporary_directory.h"
#include "storage/copy/split/group_changes.h"
#include "storage/copy/transfer/base_image.h"
#include "test/fuzz/input.h"

namespace sixfold::storage {
namespace {

Status AddWithChecksum(BaseImport& import, std::string piece) {
  PutFixed(&piece, Checksum64(piece));
  return import.Add(piece);
}

/// Returns the first piece of an image with one protection group. The group is never completed,
/// because LMDB itself is not under test.
std::string MapPiece() {
  std::string piece;
  PutLengthPrefixed(&piece, GroupMap::FromSplitKeys({}).Encode());
  PutLengthPrefixed(&piece, EncodeGroupChanges({}));
  return piece;
}

}  // namespace
}  // namespace sixfold::storage

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold::storage;
  static const sixfold::TemporaryDirectory directory("fuzz", "/dev/shm");
  sixfold::fuzz::Input input(data, size);
  BaseOptions options;
  options.directory = directory / "base";
  options.map_bytes = 1 << 20;
  auto import = BaseImport::Begin(options, sixfold::Lsn(1));
  CHECK(import.ok());
  CHECK(AddWithChecksum(**import, MapPiece()).ok());
  while (!input.empty()) {
    const auto bytes = input.Take<uint16_t>();
    (void)AddWithChecksum(**import, std::string(input.Bytes(bytes)));
  }
  return 0;
}
