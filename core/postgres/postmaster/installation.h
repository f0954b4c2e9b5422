// Finds the programs of PostgreSQL where the packages of Debian and of the PostgreSQL project
// install them: in /usr/lib/postgresql/<major version>/bin.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::postgres {

struct Installation {
  uint32_t major_version = 0;

  /// Returns the supported versions that are installed, the oldest first.
  static std::vector<Installation> All();
  /// Returns the given major version, or with 0 the newest supported one. Returns InvalidArgument,
  /// with the remedy, if it is not installed.
  static StatusOr<Installation> Find(uint32_t major_version);

  /// Returns the path of a program, such as "initdb".
  std::string PathOf(std::string_view program) const;
};

}  // namespace sixfold::postgres
