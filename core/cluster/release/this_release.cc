// Defines the release of this source tree, in the section that release.h describes.
#include <array>

#include "core/base/version.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/release/release.h"

namespace sixfold {
namespace {

using ReleaseText = std::array<char, 64>;

constexpr ReleaseText MakeReleaseText() {
  ReleaseText text{};
  size_t size = 0;
  for (const char character : std::string_view(kVersion)) text[size++] = character;
  for (const uint32_t level : {feature_level::kLowestSupported, feature_level::kHighestSupported}) {
    text[size++] = ' ';
    for (uint32_t unit = 1'000; unit > 0; unit /= 10)
      if (level >= unit) text[size++] = static_cast<char>('0' + level / unit % 10);
  }
  return text;
}

// The text is not const, so that the program reads the section instead of a compile-time copy.
[[gnu::used, gnu::section(".sixfold_release")]] constinit ReleaseText release_text =
    MakeReleaseText();

}  // namespace

Release ThisRelease() { return ParseRelease({release_text.data(), release_text.size()}).value(); }

}  // namespace sixfold
