#include "core/cluster/config/size_class.h"

#include <fmt/format.h>

#include <vector>

namespace sixfold {
namespace {

constexpr uint64_t kGiB = 1ull << 30;

struct InstanceSize {
  std::string_view name;
  uint64_t vcpus;
  uint64_t memory_gib;
  uint64_t max_connections;
};
// The values are those of Aurora's burstable and memory-optimized classes.
constexpr InstanceSize kBurstableSizes[] = {
    {"small", 2, 2, 45}, {"medium", 2, 4, 90}, {"large", 2, 8, 135}};
constexpr InstanceSize kMemoryOptimizedSizes[] = {
    {"large", 2, 16, 1'000},     {"xlarge", 4, 32, 2'000},    {"2xlarge", 8, 64, 3'000},
    {"4xlarge", 16, 128, 4'000}, {"8xlarge", 32, 256, 5'000}, {"12xlarge", 48, 384, 6'000},
    {"16xlarge", 64, 512, 6'000}};

void AddFamily(std::string_view family, std::span<const InstanceSize> sizes,
               std::vector<SizeClass>* classes) {
  for (const InstanceSize& size : sizes)
    classes->push_back({fmt::format("db.{}.{}", family, size.name), size.vcpus,
                        size.memory_gib * kGiB, size.max_connections});
}

std::vector<SizeClass> MakeSizeClasses() {
  std::vector<SizeClass> classes;
  for (const char* family : {"t", "t3", "t4g"}) AddFamily(family, kBurstableSizes, &classes);
  for (const char* family : {"r", "r5", "r6g", "r6i", "r7g", "r7i", "r8g"})
    AddFamily(family, kMemoryOptimizedSizes, &classes);
  return classes;
}

}  // namespace

std::span<const SizeClass> SizeClasses() {
  static const std::vector<SizeClass> kClasses = MakeSizeClasses();
  return kClasses;
}

const SizeClass* FindSizeClass(std::string_view name) {
  for (const SizeClass& size : SizeClasses())
    if (size.name == name) return &size;
  return nullptr;
}

}  // namespace sixfold
