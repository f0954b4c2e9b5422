#include "storage/node/disk/mount_label.h"

#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "storage/copy/format/small_file.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kMountLabelKind{"mount label", 0x4c4d4653 /* "SFML" */, 1};

}  // namespace

std::string MountLabelFile::Encode() const {
  std::string bytes = BeginSmallFile(kMountLabelKind);
  PutFixed(&bytes, id);
  PutFixed(&bytes, static_cast<uint8_t>(copy));
  PutFixed(&bytes, static_cast<uint8_t>(draining));
  PutLengthPrefixed(&bytes, az);
  EndSmallFile(&bytes);
  return bytes;
}

StatusOr<MountLabelFile> MountLabelFile::Decode(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kMountLabelKind, bytes));
  MountLabelFile label;
  label.id = file.body.Fixed<MountLabel>();
  label.copy = file.body.Fixed<uint8_t>();
  label.draining = file.body.Fixed<uint8_t>() != 0;
  label.az = file.body.LengthPrefixed();
  if (!file.body.ok() || label.id == kHomeMount || label.copy > 1)
    return Corrupt("mount label: invalid contents");
  return label;
}

StatusOr<MountLabelFile> MountLabelFile::Load(const std::string& cluster_directory) {
  const std::string path = cluster_directory + "/label";
  ASSIGN_OR_RETURN(const std::string bytes, ReadSmallFile(path));
  auto label = Decode(bytes);
  if (!label.ok()) return WithContext(label.status(), path);
  return label;
}

Status MountLabelFile::Store(const std::string& cluster_directory) const {
  RETURN_IF_ERROR(CreatePrivateDirectories(cluster_directory));
  RETURN_IF_ERROR(SyncDirectory(cluster_directory + "/.."));
  return ReplaceFile(cluster_directory + "/label", Encode());
}

}  // namespace sixfold::storage
