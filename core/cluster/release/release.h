// Release identifies the version of a program and the feature levels that it supports. Every
// program carries its release as text in the ELF section `.sixfold_release`:
//
//   <version> <lowest feature level> <highest feature level>, padded with zero bytes
//
// The release of an installed program can therefore be read without running it, and that of a
// process through /proc/<pid>/exe, even if the process hangs or its file has been replaced.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

struct Release {
  std::string version;
  uint32_t min_level = 1;
  uint32_t max_level = 1;

  /// Returns a text such as "0.1.0 (feature levels 1 to 2)".
  std::string ToString() const;
  bool operator==(const Release&) const = default;
};

/// Returns the release of the running program.
Release ThisRelease();
/// Parses the contents of the section. Returns InvalidArgument if they are malformed.
StatusOr<Release> ParseRelease(std::string_view text);
/// Returns the release of the program at `path`. Returns an error if the file cannot be read or is
/// not a Sixfold program.
StatusOr<Release> ReadRelease(const std::string& path);

}  // namespace sixfold
