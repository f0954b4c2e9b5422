# C++ integration tests that use real processes. Each *_test.cc is one program, which runs with the unit tests.
file(GLOB_RECURSE integration_sources CONFIGURE_DEPENDS test/integration/*_test.cc)
foreach(source ${integration_sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(integration_${name} ${source})
  set_target_properties(integration_${name} PROPERTIES UNITY_BUILD OFF)
  target_link_libraries(integration_${name} PRIVATE storage_node storage_client test_main)
  target_precompile_headers(integration_${name} REUSE_FROM test_main)
  add_dependencies(integration_${name} sixfold-storage)
endforeach()
target_link_libraries(integration_promotion_test PRIVATE core_server)

# A client program for MySQL Connector/C++. The test in stock_clients.py runs it.
add_executable(connector_client test/integration/clients/connector_client.cc)
target_link_libraries(connector_client PRIVATE ${MYSQL_CONNECTOR_CPP} PkgConfig::MARIADB)

# The library with which lib/shifted_clock.py moves the clocks of a cluster.
add_library(shifted_clock MODULE test/integration/lib/shifted_clock.cc)
# The library with which control/supervision.py delays the signing of a certificate.
add_library(slow_signing MODULE test/integration/lib/slow_signing.cc)
