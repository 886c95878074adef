# What really goes over the wire, and foreign peers: czmq's zbeacon and zgossip. Both programs make a
# network namespace of their own before the first test (main.cpp): they need root or user namespaces.
pkg_check_modules(CZMQ REQUIRED IMPORTED_TARGET libczmq)
dockherd_tests(wire_tests LINKS dockherd_bus PkgConfig::CZMQ PkgConfig::ZMQ)
# Apart from the others, for czmq's beacons have one interface per process.
dockherd_tests(wire_namespace_tests DIR ${CMAKE_CURRENT_SOURCE_DIR}/namespace SOURCES main.cpp
               LINKS dockherd_bus PkgConfig::CZMQ PkgConfig::ZMQ)
# What releases have written, read by today's agents.
add_library(dockherd_wire_samples STATIC)
dockherd_add_sources(dockherd_wire_samples wire_samples samples/sample_files.cpp samples/message_shape.cpp)
target_compile_definitions(dockherd_wire_samples
                           PRIVATE DOCKHERD_WIRE_SAMPLES="${CMAKE_CURRENT_SOURCE_DIR}/samples")
target_link_libraries(dockherd_wire_samples PUBLIC dockherd_base)
add_library(dockherd_talking_herd STATIC)
dockherd_add_sources(dockherd_talking_herd talking_herd samples/message_book.cpp samples/talking_herd.cpp
                     samples/written_today.cpp ${CMAKE_SOURCE_DIR}/tests/sim/sim_host.cpp)
target_link_libraries(dockherd_talking_herd PUBLIC dockherd_wire_samples dockherd_agent dockherd_fakes)
dockherd_tests(wire_sample_tests DIR ${CMAKE_CURRENT_SOURCE_DIR}/samples/tests
               SOURCES ${CMAKE_SOURCE_DIR}/tests/sim/bus_herd.cpp LINKS dockherd_talking_herd)
add_executable(write_wire_samples samples/writer/main.cpp)
target_link_libraries(write_wire_samples PRIVATE dockherd_talking_herd)
set_tests_properties(wire_tests wire_namespace_tests PROPERTIES TIMEOUT 300)
