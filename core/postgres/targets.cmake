# Builds sixfold-postgres, with the handoff library inside it.
pkg_check_modules(FUSE REQUIRED IMPORTED_TARGET fuse3)
pkg_check_modules(LIBPQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
sixfold_module(core/postgres DEPS core_instance storage_files PkgConfig::FUSE PkgConfig::LIBPQ PkgConfig::SECCOMP)
sixfold_program(sixfold-postgres core_postgres)

# PostgreSQL loads this library, so it has no sanitizers and needs nothing but the C library.
add_library(sixfold-handoff MODULE cmd/sixfold-handoff/handoff_library.cc)
set_target_properties(sixfold-handoff PROPERTIES UNITY_BUILD OFF LINK_OPTIONS "-s;-Wl,--as-needed"
  COMPILE_OPTIONS "-Wall;-Wextra;-O2;-fno-exceptions")
set_source_files_properties(cmd/sixfold-postgres/embedded_library.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON OBJECT_DEPENDS ${CMAKE_BINARY_DIR}/libsixfold-handoff.so)
add_dependencies(sixfold-postgres sixfold-handoff)
