#include "storage/lmdb/frozen_layers.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/write_ring.h"
#include "storage/lmdb/lmdb_metas.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kLayerPageBytes = 4096;
constexpr uint64_t kFirstDataPage = 2;
constexpr size_t kLayerListAt = 1024;
constexpr uint64_t kLayerListMagic = 0x53524559414c4653;  // "SFLAYERS"
constexpr uint64_t kMaxListedLayers = 64;

/// One entry of the list of layers, stored byte for byte.
struct ListedLayer {
  uint64_t end_page;
  uint64_t file_bytes;
  uint64_t metas_checksum;
};
static_assert(sizeof(ListedLayer) == 24);

std::string TopPath(const std::string& directory) { return directory + "/data.mdb"; }

std::string LayerPath(const std::string& directory, const ListedLayer& layer) {
  return fmt::format("{}/layer-{}.mdb", directory, layer.end_page);
}

off_t PageOffset(uint64_t page) { return static_cast<off_t>(page * kLayerPageBytes); }

Status LayerFileError(int error_number, const std::string& path) {
  return error_number == ENOENT ? fscrypt::MissingFileError(path)
                                : ErrnoStatus(error_number, "open " + path);
}

StatusOr<UniqueFd> OpenLayerFile(const std::string& path, int flags) {
  UniqueFd file(::open(path.c_str(), flags | O_CLOEXEC));
  if (!file.valid()) return LayerFileError(errno, path);
  return file;
}

StatusOr<std::string> ReadMetaPages(int file, const std::string& path) {
  std::string metas(kFirstDataPage * kLayerPageBytes, '\0');
  const ssize_t got = ::pread(file, metas.data(), metas.size(), 0);
  if (got < 0) return ErrnoStatus(errno, "read " + path);
  if (static_cast<size_t>(got) < metas.size())
    return Corrupt("{} is truncated to {} bytes", path, got);
  return metas;
}

StatusOr<std::vector<ListedLayer>> DecodeLayerList(std::string_view metas,
                                                   const std::string& path) {
  const std::string_view bytes = metas.substr(kLayerListAt, kLayerPageBytes - kLayerListAt);
  ByteReader reader(bytes);
  std::vector<ListedLayer> layers;
  if (reader.Fixed<uint64_t>() != kLayerListMagic) return layers;
  layers.resize(std::min(reader.Fixed<uint64_t>(), kMaxListedLayers));
  for (ListedLayer& layer : layers)
    layer = {reader.Fixed<uint64_t>(), reader.Fixed<uint64_t>(), reader.Fixed<uint64_t>()};
  const uint64_t checksum = Checksum64(bytes.substr(0, bytes.size() - reader.remaining()));
  if (reader.Fixed<uint64_t>() != checksum)
    return Corrupt("{}: the list of frozen layers fails its checksum", path);
  return layers;
}

void StoreLayerList(const std::vector<ListedLayer>& layers, std::string* metas) {
  std::string bytes;
  PutFixed(&bytes, kLayerListMagic);
  PutFixed<uint64_t>(&bytes, layers.size());
  for (const ListedLayer& layer : layers) {
    for (const uint64_t field : {layer.end_page, layer.file_bytes, layer.metas_checksum})
      PutFixed(&bytes, field);
  }
  PutFixed(&bytes, Checksum64(bytes));
  ClearLayerList(metas);
  metas->replace(kLayerListAt, bytes.size(), bytes);
}

/// The first two pages of a top file, and the layers that they list.
struct TopHeader {
  std::string metas;
  std::vector<ListedLayer> layers;

  bool has_private_pages() const {
    const uint64_t frozen = layers.empty() ? kFirstDataPage : layers.back().end_page;
    return PageCountFromLmdbMetas(BranchLmdbMetas(metas)) > frozen;
  }
};

StatusOr<TopHeader> ReadTopHeader(const std::string& directory) {
  const std::string path = TopPath(directory);
  ASSIGN_OR_RETURN(const UniqueFd file, OpenLayerFile(path, O_RDONLY));
  TopHeader header;
  ASSIGN_OR_RETURN(header.metas, ReadMetaPages(file.get(), path));
  ASSIGN_OR_RETURN(header.layers, DecodeLayerList(header.metas, path));
  return header;
}

StatusOr<UniqueFd> OpenListedLayer(const std::string& path, const ListedLayer& layer) {
  ASSIGN_OR_RETURN(UniqueFd file, OpenLayerFile(path, O_RDONLY));
  struct stat info;
  if (::fstat(file.get(), &info) != 0) return ErrnoStatus(errno, "stat " + path);
  if (static_cast<uint64_t>(info.st_size) < layer.file_bytes)
    return Corrupt("{} is truncated from {} to {} bytes", path, layer.file_bytes, info.st_size);
  ASSIGN_OR_RETURN(const std::string metas, ReadMetaPages(file.get(), path));
  if (Checksum64(metas) != layer.metas_checksum)
    return Corrupt("{} has changed since it was frozen", path);
  return file;
}

Status LinkLayer(const std::string& from, const std::string& to) {
  if (::link(from.c_str(), to.c_str()) == 0) return OkStatus();
  return errno == ENOENT ? fscrypt::MissingFileError(from)
                         : ErrnoStatus(errno, fmt::format("link {} to {}", from, to));
}

/// Releases the space that was preallocated beyond the end of the file, and returns its size.
StatusOr<uint64_t> TrimTopFile(const std::string& path) {
  ASSIGN_OR_RETURN(const UniqueFd file, OpenLayerFile(path, O_WRONLY));
  struct stat info;
  if (::fstat(file.get(), &info) != 0 || ::ftruncate(file.get(), info.st_size) != 0)
    return ErrnoStatus(errno, "truncate " + path);
  return static_cast<uint64_t>(info.st_size);
}

Status CreateTopFile(const std::string& path, std::string_view metas) {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return ErrnoStatus(errno, "create " + path);
  RETURN_IF_ERROR(WithContext(WriteFully(file.get(), 0, metas), path));
  if (::ftruncate(file.get(), PageOffset(PageCountFromLmdbMetas(metas))) != 0 ||
      ::fsync(file.get()) != 0)
    return ErrnoStatus(errno, "write " + path);
  return OkStatus();
}

Status AddFileUsage(const std::string& path, bool may_be_shared, LayerUsage* usage) {
  struct stat info;
  if (::stat(path.c_str(), &info) != 0) return LayerFileError(errno, path);
  (may_be_shared && info.st_nlink > 1 ? usage->shared_bytes : usage->private_bytes) +=
      static_cast<uint64_t>(info.st_blocks) * 512;
  return OkStatus();
}

}  // namespace

StatusOr<FrozenLayers> FrozenLayers::Open(const std::string& directory, int top_file) {
  const std::string top_path = TopPath(directory);
  ASSIGN_OR_RETURN(const std::string metas, ReadMetaPages(top_file, top_path));
  ASSIGN_OR_RETURN(const std::vector<ListedLayer> listed, DecodeLayerList(metas, top_path));
  FrozenLayers opened;
  if (listed.empty()) return opened;
  opened.directory_ = directory;
  for (const ListedLayer& layer : listed) {
    if (layer.end_page <= std::max(opened.end_page(), kFirstDataPage))
      return Corrupt("{}: the frozen layers are out of order", top_path);
    ASSIGN_OR_RETURN(UniqueFd file, OpenListedLayer(LayerPath(directory, layer), layer));
    opened.layers_.push_back({layer.end_page, std::move(file)});
  }
  ASSIGN_OR_RETURN(opened.top_file_, OpenLayerFile(top_path, O_RDONLY));
  return opened;
}

Status FrozenLayers::MapOver(std::span<char> map) const {
  if (end_page() > map.size() / kLayerPageBytes)
    return Unavailable("cannot map the frozen layers of {}: its mapping is unknown or too small",
                       directory_);
  uint64_t first = kFirstDataPage;
  for (const Layer& layer : layers_) {
    char* const at = map.data() + PageOffset(first);
    const size_t bytes = (layer.end_page - first) * kLayerPageBytes;
    if (::mmap(at, bytes, PROT_READ, MAP_SHARED | MAP_FIXED, layer.file.get(), PageOffset(first)) ==
        MAP_FAILED)
      return ErrnoStatus(errno, "map a frozen layer of " + directory_);
    (void)::madvise(at, bytes, MADV_RANDOM);  // As MDB_NORDAHEAD does for the top file.
    first = layer.end_page;
  }
  return OkStatus();
}

/// A file system with large blocks or without holes reports data where there are only zeros. The
/// first page of each extent decides: LMDB's pages start with their number, which is not zero.
Status FrozenLayers::CheckTopFile() const {
  const off_t end = PageOffset(end_page());
  for (off_t at = PageOffset(kFirstDataPage); at >= 0 && at < end;) {
    at = ::lseek(top_file_.get(), at, SEEK_DATA);
    if (at < 0 || at >= end) break;
    uint64_t number = 0;
    if (::pread(top_file_.get(), &number, sizeof(number), at) < 0)
      return ErrnoStatus(errno, "read " + TopPath(directory_));
    if (number != 0)
      return Corrupt("{}: frozen page {} has been overwritten", TopPath(directory_),
                     static_cast<uint64_t>(at) / kLayerPageBytes);
    at = ::lseek(top_file_.get(), at, SEEK_HOLE);
  }
  return OkStatus();
}

FrozenLayers::Location FrozenLayers::Locate(uint64_t page, int top_file) const {
  if (page < kFirstDataPage) return {top_file, kFirstDataPage};
  for (const Layer& layer : layers_) {
    if (page < layer.end_page) return {layer.file.get(), layer.end_page};
  }
  return {top_file, UINT64_MAX};
}

StatusOr<bool> HasPrivatePages(const std::string& directory) {
  ASSIGN_OR_RETURN(const TopHeader header, ReadTopHeader(directory));
  return header.has_private_pages();
}

Status BranchEnvironment(const std::string& from, const std::string& to) {
  RETURN_IF_ERROR(CheckLmdbMetas(TopPath(from), SIZE_MAX));
  ASSIGN_OR_RETURN(const TopHeader header, ReadTopHeader(from));
  if (header.has_private_pages() && header.layers.size() == kMaxListedLayers)
    return FailedPrecondition("{} already has {} frozen layers; retry after it has been flattened",
                              from, kMaxListedLayers);
  if (::mkdir(to.c_str(), 0700) != 0 && errno != EEXIST) return ErrnoStatus(errno, "create " + to);
  std::vector<ListedLayer> layers = header.layers;
  for (const ListedLayer& layer : layers)
    RETURN_IF_ERROR(LinkLayer(LayerPath(from, layer), LayerPath(to, layer)));
  std::string metas = BranchLmdbMetas(header.metas);
  if (header.has_private_pages()) {
    ASSIGN_OR_RETURN(const uint64_t file_bytes, TrimTopFile(TopPath(from)));
    layers.push_back({PageCountFromLmdbMetas(metas), file_bytes, Checksum64(header.metas)});
    RETURN_IF_ERROR(LinkLayer(TopPath(from), LayerPath(to, layers.back())));
  }
  StoreLayerList(layers, &metas);
  RETURN_IF_ERROR(CreateTopFile(TopPath(to), metas));
  return SyncDirectory(to);
}

StatusOr<LayerUsage> MeasureLayers(const std::string& directory) {
  ASSIGN_OR_RETURN(const TopHeader header, ReadTopHeader(directory));
  LayerUsage usage{.layers = header.layers.size()};
  RETURN_IF_ERROR(AddFileUsage(TopPath(directory), /*may_be_shared=*/false, &usage));
  for (const ListedLayer& layer : header.layers)
    RETURN_IF_ERROR(AddFileUsage(LayerPath(directory, layer), /*may_be_shared=*/true, &usage));
  return usage;
}

void ClearLayerList(std::string* metas) {
  for (uint64_t page = 0; page < kFirstDataPage; ++page)
    std::fill_n(metas->data() + PageOffset(page) + kLayerListAt, kLayerPageBytes - kLayerListAt, 0);
}

}  // namespace sixfold::storage
