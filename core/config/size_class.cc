#include "core/config/size_class.h"

namespace sixfold {
namespace {

constexpr uint64_t kGiB = 1ull << 30;
/// The values are the vCPUs, memory and connection limits of Aurora's db.t3 and db.r6g classes.
constexpr SizeClass kSizeClasses[] = {
    {"db.t.small", 2, 2 * kGiB, 45},         {"db.t.medium", 2, 4 * kGiB, 90},
    {"db.t.large", 2, 8 * kGiB, 135},        {"db.r.large", 2, 16 * kGiB, 1'000},
    {"db.r.xlarge", 4, 32 * kGiB, 2'000},    {"db.r.2xlarge", 8, 64 * kGiB, 3'000},
    {"db.r.4xlarge", 16, 128 * kGiB, 4'000}, {"db.r.8xlarge", 32, 256 * kGiB, 5'000},
    {"db.r.16xlarge", 64, 512 * kGiB, 6'000}};

}  // namespace

std::span<const SizeClass> SizeClasses() { return kSizeClasses; }

const SizeClass* FindSizeClass(std::string_view name) {
  for (const SizeClass& size : kSizeClasses)
    if (size.name == name) return &size;
  return nullptr;
}

}  // namespace sixfold
