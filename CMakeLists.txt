# The build that the Makefile drives. A module is a directory: its *_test.cc files form its unit test program, and all
# other *.cc files form its library. Adding a source file needs no change here.
cmake_minimum_required(VERSION 4.4)
file(STRINGS core/base/version.h version REGEX "kVersion")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${version}")
project(sixfold VERSION ${version} LANGUAGES CXX)

# packaging/check_toolchain.sh reads the minimum versions of CMake and GCC from this file.
set(minimum_GNU 16)
set(minimum_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${minimum_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "Sixfold needs GCC ${minimum_GNU} or Clang ${minimum_Clang}, but ${CMAKE_CXX_COMPILER} is version "
    "${CMAKE_CXX_COMPILER_VERSION}. Install a newer compiler as docs/how-to/install.md describes, and run `make clean`.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # The code has no modules, and scanning would disable unity builds.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

option(SIXFOLD_UNITY "Compile each module as a few large units, which speeds up clean builds" OFF)
option(SIXFOLD_TESTS "Build the tests" ON)
option(SIXFOLD_STATIC_DEPENDENCIES "Link everything except the system libraries statically" OFF)
set(SIXFOLD_SANITIZE "" CACHE STRING "The sanitizers to enable: address,undefined or thread")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# NDEBUG disables DCHECK but not CHECK. There is no -march flag, so release builds run on any x86-64 CPU.
set(CMAKE_CXX_FLAGS_RELEASE
    "-O2 -DNDEBUG -g1 -fno-omit-frame-pointer -fno-plt -fstack-protector-strong -D_FORTIFY_SOURCE=2")
# The packages of debug symbols find their programs by the build ID, which not every build of GCC adds by default.
set(CMAKE_EXE_LINKER_FLAGS_RELEASE "-Wl,-z,relro,-z,now,--as-needed,--build-id")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  # Make the programs independent of the build location: embedded paths are relative to the source directory, whether
  # the compiler received them as absolute paths or as relative ones (from ccache). The last matching prefix applies.
  cmake_path(RELATIVE_PATH CMAKE_SOURCE_DIR BASE_DIRECTORY ${CMAKE_BINARY_DIR} OUTPUT_VARIABLE up)
  foreach(map "${up}/=" "${CMAKE_SOURCE_DIR}/=" "${CMAKE_BINARY_DIR}=." "${CMAKE_BINARY_DIR}/=")
    add_compile_options(-ffile-prefix-map=${map})
    add_link_options(-ffile-prefix-map=${map})  # Link-time optimization also writes debug information.
  endforeach()
endif()
add_compile_options(-Wall -Wextra -Wno-unused-parameter -Wno-missing-field-initializers -Werror=return-type
  $<IF:$<CXX_COMPILER_ID:GNU>,-Wno-subobject-linkage,-Wno-unused-private-field>)
add_compile_options(-Wno-cpp)  # Debian's Abseil includes <ciso646>, which has a #warning since C++20.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wthread-safety -Werror=thread-safety)  # See core/base/mutex.h.
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # Clang rejects a precompiled header that has another optimization level.
  set(light_optimization $<$<CONFIG:Release>:-O1>)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    # -O2 implies these options. GCC rejects the precompiled header if they differ.
    list(APPEND light_optimization $<$<CONFIG:Release>:-munroll-only-small-loops> $<$<CONFIG:Release>:-mvzeroupper>)
  endif()
endif()
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-ffp-contract=off)  # Fused multiply-add would change the results of SQL functions.
endif()
option(SIXFOLD_FUZZ "Build only the fuzzers, with full coverage instrumentation (needs Clang)" OFF)
if(SIXFOLD_FUZZ)
  set(SIXFOLD_TESTS OFF)
  set(SIXFOLD_SANITIZE address,undefined)
  add_compile_options(-fsanitize=fuzzer-no-link -Wno-unused-function)
  set(with_fuzzers ON)
elseif(SIXFOLD_SANITIZE MATCHES address AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Edge counters barely slow down the tests, and are sufficient for a short run of the fuzzers.
  add_compile_options(-fsanitize-coverage=inline-8bit-counters,pc-table)
  set(with_fuzzers ON)
endif()
if(SIXFOLD_SANITIZE AND NOT SIXFOLD_FUZZ)
  # Optimizing instrumented code takes three times as long as compiling it, which the tests of these modules would not
  # recover. The first module in the list provides the precompiled header for all of them.
  set(unoptimized core_sql core_catalog core_plan core_exec core_server core_control core_rds)
endif()
if(SIXFOLD_SANITIZE)
  add_compile_options(-fsanitize=${SIXFOLD_SANITIZE} -O1 -g1 -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${SIXFOLD_SANITIZE})
endif()
find_program(MOLD mold)
if(MOLD)
  set(CMAKE_LINKER_TYPE MOLD)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC adds libatomic, which nothing here needs, with a linker script that the mold of Debian 13 cannot read.
    foreach(kind EXE MODULE SHARED)  # Unlike add_link_options(), these variables also apply to the checks of find_package().
      string(APPEND CMAKE_${kind}_LINKER_FLAGS " -fno-link-libatomic")
    endforeach()
  endif()
endif()
find_program(CCACHE ccache)
if(CCACHE)
  # Let checkouts and build directories share the cache. Paths are hashed relative to the checkout's parent. A
  # precompiled header contains only system headers, so it is identified by its build settings rather than its bytes.
  cmake_path(GET CMAKE_SOURCE_DIR PARENT_PATH checkouts)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
      CCACHE_SLOPPINESS=pch_defines,time_macros
      CCACHE_BASEDIR=${checkouts} CCACHE_NOHASHDIR=1 CCACHE_PCH_EXTSUM=1 ${CCACHE})
  foreach(owner core_base core_sql test_main)
    foreach(kind gch pch)  # The extensions of GCC and Clang.
      file(WRITE ${CMAKE_BINARY_DIR}/CMakeFiles/${owner}.dir/cmake_pch.hxx.${kind}.sum
           "${owner} ${CMAKE_BUILD_TYPE} ${SIXFOLD_SANITIZE} ${CMAKE_CXX_COMPILER_VERSION}")
    endforeach()
  endforeach()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-fpch-preprocess)
  else()
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  endif()
endif()
if(SIXFOLD_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)  # A target is one unit, unless sixfold_unity_units() divides it.
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options("SHELL:--param ggc-min-heapsize=1048576")  # In KiB. Trades memory for compile time.
endif()

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(CURL 7.66 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
if(SIXFOLD_STATIC_DEPENDENCIES)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
endif()
find_package(absl REQUIRED)
find_package(fmt REQUIRED)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND fmt_VERSION_MAJOR EQUAL 10)
  # Clang rejects the code with which this version, that of Debian 13, checks format strings at compile time.
  add_compile_definitions(FMT_CONSTEVAL=)
endif()
find_package(spdlog REQUIRED)
find_package(ICU REQUIRED COMPONENTS uc i18n data)
pkg_check_modules(LIBEVENT REQUIRED IMPORTED_TARGET libevent libevent_pthreads libevent_openssl)
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
pkg_check_modules(YAMLCPP REQUIRED IMPORTED_TARGET yaml-cpp)
pkg_check_modules(PUGIXML REQUIRED IMPORTED_TARGET pugixml)
pkg_check_modules(URING REQUIRED IMPORTED_TARGET liburing)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
find_library(MYSQL_CONNECTOR_CPP mysqlcppconn REQUIRED)
find_package(CLI11 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(nlohmann_json REQUIRED)
if(SIXFOLD_STATIC_DEPENDENCIES)
  include(packaging/portable/link_statically.cmake)
endif()
include_directories(${CMAKE_SOURCE_DIR})
if(SIXFOLD_TESTS)
  find_package(GTest REQUIRED)
  enable_testing()
endif()

# Gives a target its precompiled header. Optimized and unoptimized targets cannot share one.
function(sixfold_precompile name)
  set(owner core_base)
  if(name IN_LIST unoptimized)
    target_compile_options(${name} PRIVATE -O0)
    list(GET unoptimized 0 owner)
  endif()
  if(name STREQUAL owner)
    target_precompile_headers(${name} PRIVATE core/base/precompiled.h)
  else()
    target_precompile_headers(${name} REUSE_FROM ${owner})
  endif()
endfunction()

# sixfold_unity_units(<target> <directory> [<path> ...]) divides the sources of a target into the units of a unity
# build. The sources are sorted by their path below the directory, and a new unit begins at each of the given paths.
# A new file therefore changes one unit only, and ccache still has the others. Every unit parses its headers and
# instantiates its templates again, which takes 3 to 10 seconds, so a unit should have 4,000 to 8,000 lines.
function(sixfold_unity_units name directory)
  set_target_properties(${name} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${name} SOURCES)
  foreach(source ${sources})
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR}/${directory} OUTPUT_VARIABLE path)
    set(unit first)
    foreach(start ${ARGN})
      if(NOT path STRLESS start)
        string(MAKE_C_IDENTIFIER ${start} unit)
      endif()
    endforeach()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

# Sets a variable to the name of a directory's target, which omits the group: core/engine/txn becomes core_txn.
function(sixfold_target_name variable directory)
  string(REGEX REPLACE "/((aws|cluster|engine)/)?" "_" name ${directory})
  set(${variable} ${name} PARENT_SCOPE)
endfunction()

# sixfold_unit_tests(<directory> <module> <source> ...) defines the unit test program of a directory.
function(sixfold_unit_tests directory module)
  sixfold_target_name(name ${directory})
  add_executable(${name}_test ${ARGN})
  target_link_libraries(${name}_test PRIVATE ${module} test_main)
  target_precompile_headers(${name}_test REUSE_FROM test_main)
  if(directory MATCHES "^(storage/|core/engine/txn)")
    add_dependencies(tsan_tests ${name}_test)
  endif()
  add_test(NAME ${name} COMMAND ${name}_test)
endfunction()

# sixfold_module(<directory> [SEPARATE_TESTS <sub-directory> ...] [UNITS <path> ...] DEPS <module or library> ...)
# defines a module's library and its unit test program. Each of the listed sub-directories gets a test program of its
# own. UNITS lists, in alphabetical order, the paths for sixfold_unity_units().
function(sixfold_module directory)
  cmake_parse_arguments(ARG "" "" "SEPARATE_TESTS;UNITS;DEPS" ${ARGN})
  sixfold_target_name(name ${directory})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${directory}/*.cc)
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  if(sources)
    add_library(${name} STATIC ${sources})
    target_link_libraries(${name} PUBLIC ${ARG_DEPS})
    sixfold_precompile(${name})
    sixfold_unity_units(${name} ${directory} ${ARG_UNITS})
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_DEPS})
  endif()
  if(tests AND SIXFOLD_TESTS)
    foreach(part ${ARG_SEPARATE_TESTS})
      set(own_tests ${tests})
      list(FILTER own_tests INCLUDE REGEX "/${directory}/${part}/")
      list(REMOVE_ITEM tests ${own_tests})
      sixfold_unit_tests(${directory}/${part} ${name} ${own_tests})
    endforeach()
    sixfold_unit_tests(${directory} ${name} ${tests})
  endif()
endfunction()

if(SIXFOLD_TESTS)
  add_library(test_main STATIC test/tools/test_main.cc)
  add_custom_target(tsan_tests)  # The tests that `make test-tsan` runs.
  target_link_libraries(test_main PUBLIC core_base GTest::gtest GTest::gmock)
  # Test code runs only once, so it is built for compile speed. The code under test keeps the flags of the build type.
  target_compile_options(test_main PUBLIC $<IF:$<CONFIG:Release>,-Og,-O0>)
  target_precompile_headers(test_main PRIVATE core/base/precompiled.h <gtest/gtest.h> <gmock/gmock.h>)
endif()

sixfold_module(core/base DEPS Threads::Threads fmt::fmt spdlog::spdlog_header_only absl::status absl::statusor
  absl::flat_hash_map absl::flat_hash_set absl::btree absl::synchronization absl::time absl::symbolize
  nlohmann_json::nlohmann_json PkgConfig::LIBEVENT PkgConfig::XXHASH PkgConfig::URING OpenSSL::SSL OpenSSL::Crypto)
sixfold_module(core/cluster/config DEPS core_base PkgConfig::YAMLCPP)
sixfold_module(core/cluster/release DEPS core_base)
sixfold_module(core/cluster/topology DEPS core_config nlohmann_json::nlohmann_json)
sixfold_module(core/aws/signature DEPS core_config absl::strings OpenSSL::Crypto)
sixfold_module(core/aws/cloud DEPS core_signature CURL::libcurl PkgConfig::PUGIXML
  nlohmann_json::nlohmann_json PkgConfig::ZSTD ZLIB::ZLIB)
sixfold_module(core/aws/encryption DEPS core_cloud nlohmann_json::nlohmann_json OpenSSL::Crypto)
sixfold_module(core/protocol DEPS core_base OpenSSL::SSL OpenSSL::Crypto PkgConfig::ZSTD ZLIB::ZLIB)
sixfold_module(core/engine/types UNITS geometry numeric DEPS core_base ICU::uc ICU::i18n absl::time absl::strings absl::inlined_vector)
set(target ${CMAKE_BINARY_DIR}/weight_table_text.cc)
include(core/engine/types/weights/embed.cmake)
target_sources(core_types PRIVATE ${target})
# Boost.Geometry compiles slowly, so these files are compiled separately, and without the debug information and higher
# optimization levels that would double the time. GCC's warnings about Boost's own headers are suppressed.
set_source_files_properties(core/engine/types/geometry/boost_geometry.cc core/engine/types/geometry/transform.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS BOOST_ALLOW_DEPRECATED_HEADERS
  COMPILE_OPTIONS "-g0;$<IF:$<CONFIG:Release>,-O1,-O0>;$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>")
sixfold_module(core/engine/sql UNITS parse/e DEPS core_types)
sixfold_module(core/engine/catalog DEPS core_sql nlohmann_json::nlohmann_json)
sixfold_module(core/engine/binlog DEPS core_catalog ZLIB::ZLIB PkgConfig::ZSTD)
sixfold_module(core/engine/replication DEPS core_binlog PkgConfig::MARIADB)
sixfold_module(storage/log DEPS core_base PkgConfig::URING PkgConfig::ZSTD)
sixfold_module(storage/quorum DEPS storage_log)
sixfold_module(storage/lmdb DEPS storage_log PkgConfig::LMDB)
sixfold_module(storage/recent DEPS storage_lmdb)
sixfold_module(storage/copy DEPS storage_recent storage_quorum PkgConfig::LMDB)
sixfold_module(storage/placement DEPS storage_copy)
sixfold_module(storage/stream DEPS storage_placement)
sixfold_module(storage/node UNITS placement DEPS storage_stream core_topology)
sixfold_module(storage/client DEPS storage_placement core_topology)
sixfold_module(storage/backtrack DEPS storage_client)
sixfold_module(storage/remote DEPS storage_client)
sixfold_module(storage/routing DEPS storage_remote)
sixfold_module(storage/access DEPS storage_routing)
sixfold_module(storage/backup UNITS jobs restore DEPS storage_node core_encryption PkgConfig::ZSTD)
sixfold_module(storage/global DEPS storage_backtrack storage_node PkgConfig::ZSTD)
sixfold_module(storage/files DEPS storage_client PkgConfig::ZSTD)
sixfold_module(core/instance DEPS storage_access storage_global core_protocol core_release core_topology)
sixfold_module(core/engine/txn SEPARATE_TESTS multi_writer UNITS maintenance table
  DEPS core_binlog storage_backtrack)
sixfold_module(core/engine/plan UNITS expression
  DEPS core_txn)
sixfold_module(core/engine/exec UNITS ddl/table dml functions functions/spatial maintenance operators/scan
  DEPS core_plan core_protocol OpenSSL::Crypto ZLIB::ZLIB)
sixfold_module(core/server UNITS export replication replication/replica session system_tables system_tables/performance_schema
  DEPS core_instance core_exec core_cloud core_replication)
sixfold_module(core/control UNITS cluster cluster_control fleet/import host monitoring
  DEPS core_release core_topology core_protocol core_encryption nlohmann_json::nlohmann_json
  PkgConfig::LMDB)
set(directory ${CMAKE_SOURCE_DIR}/core/control/api/console)
set(target ${CMAKE_BINARY_DIR}/console_files.cc)
include(core/control/api/console/embed.cmake)
target_sources(core_control PRIVATE ${target})
# The control plane mostly waits for users and other processes, so it needs little optimization.
target_compile_options(core_control PRIVATE ${light_optimization})
sixfold_module(core/publisher DEPS core_control core_cloud)
target_compile_options(core_publisher PRIVATE ${light_optimization})
sixfold_module(core/rds DEPS core_control core_publisher PkgConfig::MARIADB)
target_compile_options(core_rds PRIVATE ${light_optimization})
sixfold_module(core/migrate DEPS core_replication ${MYSQL_CONNECTOR_CPP} PkgConfig::MARIADB nlohmann_json::nlohmann_json)
sixfold_module(proxy DEPS core_protocol core_topology nlohmann_json::nlohmann_json)

# Each directory under cmd/ is one program. The target `programs` builds all of them, without the tests.
add_custom_target(programs)
function(sixfold_program name)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS cmd/${name}/*.cc)
  if(sources)
    add_executable(${name} ${sources})
    target_link_libraries(${name} PRIVATE ${ARGN} core_release CLI11::CLI11 ${SIXFOLD_PROGRAM_OBJECTS})
    target_compile_options(${name} PRIVATE ${light_optimization})  # The hot code is in the libraries.
    if(unoptimized)
      list(APPEND unoptimized ${name})
    endif()
    sixfold_precompile(${name})
    if(NOT SIXFOLD_STATIC_DEPENDENCIES)
      # The packages bring the compiler's runtime libraries. See packaging/copy_runtime.sh.
      target_link_options(${name} PRIVATE "LINKER:-rpath,$ORIGIN/../lib/sixfold")
    endif()
    add_dependencies(programs ${name})
    install(TARGETS ${name} RUNTIME)
  endif()
endfunction()
sixfold_program(sixfoldd core_control)
sixfold_program(sixfold-storage storage_node)
sixfold_program(sixfold-backup storage_backup)
sixfold_program(sixfold-replicator storage_global storage_access)
sixfold_program(sixfold-compute core_server)
sixfold_program(sixfold-read-server storage_access core_exec)
target_sources(sixfold-read-server PRIVATE cmd/sixfold-compute/operator_new.cc)  # Limits the memory of a request.
sixfold_program(sixfold-proxy proxy)
sixfold_program(sixfold-publisher core_publisher)
sixfold_program(sixfold-rds-api core_rds)
sixfold_program(sixfold-migrate core_migrate)
sixfold_program(sixfoldctl core_control PkgConfig::MARIADB)
# The portable packages have no PostgreSQL, because they do not depend on a distribution's libraries.
if(NOT SIXFOLD_STATIC_DEPENDENCIES)
  include(core/postgres/targets.cmake)
endif()

if(NOT SIXFOLD_TESTS AND with_fuzzers)
  include(test/fuzz/targets.cmake)
endif()
if(SIXFOLD_TESTS)
  set(directories test/fuzz test/sim test/integration)
  if(NOT SIXFOLD_SANITIZE)
    list(APPEND directories test/bench)
  endif()
  foreach(directory ${directories})
    include(${directory}/targets.cmake)
  endforeach()
endif()
