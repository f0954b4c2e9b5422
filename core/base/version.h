// Defines the version numbers of this source tree. CMakeLists.txt and `make deb` read the release
// number from this file.
#pragma once

#include <string_view>

namespace sixfold {

inline constexpr char kVersion[] = "0.1.0";

/// The version of all of a cluster's on-disk formats. Increase it with any format change that
/// earlier releases would reject or misread. sixfoldd and the packages refuse data with a higher
/// version.
inline constexpr int kDataFormat = 4;

}  // namespace sixfold
