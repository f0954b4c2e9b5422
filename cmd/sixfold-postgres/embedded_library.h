// The handoff library is part of this program, so that both always belong to one release.
#pragma once

#include <string_view>

namespace sixfold::postgres {

/// Returns the contents of the shared object that is built from cmd/sixfold-handoff.
std::string_view EmbeddedHandoffLibrary();

}  // namespace sixfold::postgres
