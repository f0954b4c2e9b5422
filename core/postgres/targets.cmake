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

if(SIXFOLD_TESTS)
  # Only the two files with the canary are compiled again. The linker prefers them to those of the libraries.
  get_target_property(program_sources sixfold-postgres SOURCES)
  add_executable(wrong_rebase ${program_sources} test/integration/postgresql/wrong_rebase.cc
    core/postgres/roles/standby.cc storage/files/overlay_files.cc)
  set_source_files_properties(core/postgres/roles/standby.cc storage/files/overlay_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  target_compile_definitions(wrong_rebase PRIVATE SIXFOLD_SIM)
  target_compile_options(wrong_rebase PRIVATE -O0)
  target_link_libraries(wrong_rebase PRIVATE core_postgres core_release CLI11::CLI11 ${SIXFOLD_PROGRAM_OBJECTS})
  set_target_properties(wrong_rebase PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/canaries)
  add_dependencies(wrong_rebase sixfold-handoff)
endif()
