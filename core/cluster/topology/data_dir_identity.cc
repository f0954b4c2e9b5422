#include "core/cluster/topology/data_dir_identity.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/disk/replace_file.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::topology {
namespace {

constexpr char kIdentityFile[] = "/control/identity";

std::string FirstWordOfFile(const std::string& path) {
  std::string word;
  std::ifstream(path) >> word;
  return word;
}

void DescribeMachine(DirectoryPlace* place) {
  // A pod may start on any machine, and the machine ID of a container may change at each start.
  if (std::getenv("KUBERNETES_SERVICE_HOST") != nullptr) return;
  const bool in_container =
      ::access("/.dockerenv", F_OK) == 0 || ::access("/run/.containerenv", F_OK) == 0;
  if (const std::string id = FirstWordOfFile("/etc/machine-id"); !id.empty() && !in_container)
    place->machine.push_back(Checksum64(id));
  // The image of a virtual machine often keeps its machine ID, but gets new adapters.
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/sys/class/net", error), end;
       !error && entry != end; entry.increment(error)) {
    const std::filesystem::path& adapter = entry->path();
    const bool permanent = ::access((adapter / "device").c_str(), F_OK) == 0 &&
                           FirstWordOfFile(adapter / "addr_assign_type") == "0";
    if (permanent) place->adapters.push_back(Checksum64(FirstWordOfFile(adapter / "address")));
  }
}

StatusOr<DirectoryPlace> PlaceOf(const std::string& data_dir) {
  std::error_code error;
  DirectoryPlace place{.path = std::filesystem::canonical(data_dir, error)};
  if (error) return ErrnoStatus(error.value(), "examine " + data_dir);
  // The data directory itself may be a mount point, which outlasts its contents.
  const std::string control = data_dir + "/control";
  struct statx info {};
  if (::statx(AT_FDCWD, control.c_str(), 0, STATX_INO | STATX_BTIME, &info) != 0)
    return ErrnoStatus(errno, "examine " + control);
  place.inode = info.stx_ino;
  if (info.stx_mask & STATX_BTIME)
    place.created_ns = info.stx_btime.tv_sec * 1'000'000'000 + info.stx_btime.tv_nsec;
  char host_name[HOST_NAME_MAX + 1] = {};
  if (::gethostname(host_name, HOST_NAME_MAX) == 0) place.host_name = host_name;
  DescribeMachine(&place);
  return place;
}

bool OverlapIfKnown(const std::vector<uint64_t>& a, const std::vector<uint64_t>& b) {
  return a.empty() || b.empty() || std::ranges::find_first_of(a, b) != a.end();
}

}  // namespace

bool DirectoryPlace::Matches(const DirectoryPlace& other) const {
  // File systems reuse inode numbers, and some assign new ones when they are mounted.
  const bool same_directory = created_ns != 0 && other.created_ns != 0
                                  ? created_ns == other.created_ns
                                  : inode == other.inode;
  return same_directory && path == other.path && OverlapIfKnown(machine, other.machine) &&
         OverlapIfKnown(adapters, other.adapters);
}

std::string DirectoryPlace::Encode() const {
  std::string bytes;
  PutLengthPrefixed(&bytes, host_name);
  PutLengthPrefixed(&bytes, path);
  PutFixed(&bytes, inode);
  PutFixed(&bytes, created_ns);
  for (const auto* hashes : {&machine, &adapters}) {
    PutFixed(&bytes, static_cast<uint32_t>(hashes->size()));
    for (const uint64_t hash : *hashes) PutFixed(&bytes, hash);
  }
  return bytes;
}

StatusOr<DirectoryPlace> DirectoryPlace::Decode(std::string_view bytes) {
  ByteReader reader(bytes);
  DirectoryPlace place;
  place.host_name = reader.LengthPrefixed();
  place.path = reader.LengthPrefixed();
  place.inode = reader.Fixed<uint64_t>();
  place.created_ns = reader.Fixed<int64_t>();
  for (auto* hashes : {&place.machine, &place.adapters}) {
    for (auto count = reader.Fixed<uint32_t>(); count > 0 && reader.ok(); --count)
      hashes->push_back(reader.Fixed<uint64_t>());
  }
  if (!reader.ok()) return Corrupt("the description of a data directory is truncated");
  return place;
}

StatusOr<std::optional<DataDirIdentity>> LoadDataDirIdentity(const ClusterConfig& cluster) {
  const std::string data_dir = DeploymentDataDir(cluster);
  const std::string path = data_dir + kIdentityFile;
  const std::ifstream file(path, std::ios::binary);
  if (!file && errno != ENOENT) return ErrnoStatus(errno, "open " + path);
  std::ostringstream contents;
  contents << file.rdbuf();
  ByteReader reader(contents.view());
  const auto checksum = reader.Fixed<uint64_t>();
  if (!reader.ok() || checksum != Checksum64(reader.rest()))
    return std::optional<DataDirIdentity>();
  DataDirIdentity identity;
  identity.id = reader.LengthPrefixed();
  identity.cluster_id = reader.LengthPrefixed();
  ASSIGN_OR_RETURN(identity.origin, DirectoryPlace::Decode(reader.rest()));
  ASSIGN_OR_RETURN(identity.current, PlaceOf(data_dir));
  return std::optional(std::move(identity));
}

Status AssignDataDirIdentity(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const auto existing, LoadDataDirIdentity(cluster));
  if (existing || DeploymentDataDir(cluster) != cluster.data_dir) return OkStatus();
  ASSIGN_OR_RETURN(const DirectoryPlace place, PlaceOf(cluster.data_dir));
  SystemRandom random;
  std::string checksum, body;
  PutLengthPrefixed(&body, Uuid::Generate(random).ToString());
  PutLengthPrefixed(&body, cluster.storage_id());
  body += place.Encode();
  PutFixed(&checksum, Checksum64(body));
  return ReplaceFile(cluster.data_dir + kIdentityFile, checksum + body);
}

std::string DeploymentDataDir(const ClusterConfig& cluster) {
  const std::string& own = cluster.data_dir;
  const std::string suffix = RuntimeClusterSuffix(cluster.storage_id());
  if (!own.ends_with(suffix)) return own;
  const std::string outer = own.substr(0, own.size() - suffix.size());
  return ::access((outer + "/control").c_str(), F_OK) == 0 ? outer : own;
}

}  // namespace sixfold::topology
