# Links all libraries statically except those of the system (glibc, OpenSSL, libcurl and libmariadb). Only linking
# differs from other builds, so their ccache entries are reused. If SIXFOLD_STATIC_DEPENDENCIES is on, CMakeLists.txt
# searches for static archives and includes this file once all libraries are found.

add_link_options(-static-libstdc++ -static-libgcc)  # No library of the system is written in C++.

# Abseil's CMake package names the shared libraries. The static archives are in the same directory.
get_property(imported DIRECTORY PROPERTY IMPORTED_TARGETS)
foreach(target IN LISTS imported)
  get_target_property(type ${target} TYPE)
  if(target MATCHES "^absl::" AND type STREQUAL "SHARED_LIBRARY")
    get_target_property(shared ${target} IMPORTED_LOCATION_NONE)
    string(REGEX REPLACE "\\.so.*" ".a" archive "${shared}")
    if(NOT EXISTS "${archive}")
      message(FATAL_ERROR "${target}: the static library ${archive} does not exist")
    endif()
    set_target_properties(${target} PROPERTIES IMPORTED_LOCATION_NONE ${archive})
  endif()
endforeach()

add_library(portable_fmt STATIC packaging/portable/fmt.cc)
set_target_properties(portable_fmt PROPERTIES ARCHIVE_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
set_target_properties(fmt::fmt PROPERTIES IMPORTED_LOCATION_NONE ${CMAKE_BINARY_DIR}/libportable_fmt.a)
add_dependencies(fmt::fmt portable_fmt)
set(CMAKE_SKIP_RPATH ON)  # CMake still treats fmt::fmt as a shared library.

add_library(portable_curl SHARED packaging/portable/curl_stub.cc)
set_target_properties(portable_curl PROPERTIES
  OUTPUT_NAME curl SOVERSION 4 LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/curl_stub)
foreach(property IMPORTED_LOCATION IMPORTED_LOCATION_RELEASE)
  set_target_properties(CURL::libcurl PROPERTIES ${property} ${CMAKE_BINARY_DIR}/curl_stub/libcurl.so.4)
endforeach()
add_dependencies(CURL::libcurl portable_curl)

# Static archives do not record their own dependencies.
set_property(TARGET ICU::uc APPEND PROPERTY INTERFACE_LINK_LIBRARIES ICU::data)
set_property(TARGET ICU::i18n APPEND PROPERTY INTERFACE_LINK_LIBRARIES ICU::uc)

add_library(portable_older_systems OBJECT packaging/portable/older_systems.cc)
target_compile_options(portable_older_systems PRIVATE -fno-builtin)
set(SIXFOLD_PROGRAM_OBJECTS portable_older_systems)
