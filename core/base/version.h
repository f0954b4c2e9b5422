// The release of everything built from this tree; CMakeLists.txt and `make deb` read it here.
#pragma once

#include <string_view>

namespace sixfold {

inline constexpr char kVersion[] = "0.1.0";
/// What clients are told: the MySQL whose behaviour is followed, then the release.
inline constexpr char kServerVersion[] = "8.0.36-sixfold-0.1.0";
static_assert(std::string_view(kServerVersion).ends_with(kVersion));

/// All that a cluster keeps on disk, under one number. It goes up with a change of any format that
/// the releases before would refuse or misread: sixfoldd and the packages refuse data of a higher
/// one.
inline constexpr int kDataFormat = 2;

}  // namespace sixfold
