#include "cmd/sixfold-postgres/embedded_library.h"

// The assembler runs in the build directory.
asm(R"(
  .pushsection .rodata
handoff_library_begin:
  .incbin "libsixfold-handoff.so"
handoff_library_end:
  .popsection
)");

extern "C" __attribute__((visibility("hidden"))) const char handoff_library_begin[],
    handoff_library_end[];

namespace sixfold::postgres {

std::string_view EmbeddedHandoffLibrary() { return {handoff_library_begin, handoff_library_end}; }

}  // namespace sixfold::postgres
