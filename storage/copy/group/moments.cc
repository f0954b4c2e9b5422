#include "storage/copy/group/moments.h"

#include <algorithm>

#include "core/base/disk/replace_file.h"
#include "storage/copy/format/small_file.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kMomentsFile{"restore point list", 0x57484653 /* "SFHW" */, 1};
// Bounds the list if the clock is set far back.
constexpr ptrdiff_t kMomentsMax = 2 * kMomentsAWindow;

}  // namespace

std::vector<Moment> MoveWindow(std::vector<Moment> listed, const std::vector<Moment>& coming,
                               Lsn applied, int64_t start_us) {
  for (const Moment& moment : coming) {
    const Moment last = listed.empty() ? Moment() : listed.back();
    if (moment.lsn >= applied && moment.lsn > last.lsn)
      listed.push_back({std::max(moment.wall_us, last.wall_us), moment.lsn});
  }
  const auto inside = std::ranges::upper_bound(listed, start_us, {}, &Moment::wall_us);
  const ptrdiff_t gone = std::max(inside - listed.begin() - 1, std::ssize(listed) - kMomentsMax);
  if (gone > 0) listed.erase(listed.begin(), listed.begin() + gone);
  return listed;
}

std::string EncodeMoments(const std::vector<Moment>& moments) {
  std::string bytes = BeginSmallFile(kMomentsFile);
  for (const Moment& moment : moments) {
    PutFixed(&bytes, static_cast<uint64_t>(moment.wall_us));
    PutFixed(&bytes, moment.lsn.value());
  }
  EndSmallFile(&bytes);
  return bytes;
}

StatusOr<std::vector<Moment>> DecodeMoments(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kMomentsFile, bytes));
  std::vector<Moment> moments;
  for (Moment last; !file.body.empty(); last = moments.back()) {
    const Moment moment{static_cast<int64_t>(file.body.Fixed<uint64_t>()),
                        Lsn(file.body.Fixed<uint64_t>())};
    if (!file.body.ok() || moment.lsn <= last.lsn || moment.wall_us < last.wall_us)
      return Corrupt("restore point list is truncated or out of order");
    moments.push_back(moment);
  }
  return moments;
}

StatusOr<std::vector<Moment>> LoadMoments(const std::string& base_directory) {
  const auto bytes = ReadSmallFile(base_directory + "/moments");
  if (absl::IsNotFound(bytes.status())) return std::vector<Moment>();
  RETURN_IF_ERROR(bytes.status());
  return DecodeMoments(*bytes);
}

Status StoreMoments(const std::string& base_directory, const std::vector<Moment>& moments) {
  return ReplaceFile(base_directory + "/moments", EncodeMoments(moments));
}

}  // namespace sixfold::storage
