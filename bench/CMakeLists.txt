find_package(benchmark REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_bench.cpp)
add_executable(bench_micro)
dockherd_add_sources(bench_micro bench_micro ${sources})
target_link_libraries(bench_micro PRIVATE dockherd_agent benchmark::benchmark_main)

# What bench/herd uses beside the agent itself.
add_executable(http_load)
dockherd_add_sources(http_load http_load http_load.cpp http_connection.cpp http_streams.cpp)
target_include_directories(http_load PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(http_load PRIVATE dockherd_flags Threads::Threads CLI11::CLI11)
add_executable(bus_ping bus_ping.cpp)
target_link_libraries(bus_ping PRIVATE dockherd_bus CLI11::CLI11)

if(DOCKHERD_TESTS)
  add_executable(sim_scale)
  dockherd_add_sources(sim_scale sim_scale sim_scale.cpp scale_herd.cpp ${CMAKE_SOURCE_DIR}/tests/sim/sim_host.cpp
                       ${CMAKE_SOURCE_DIR}/tests/sim/checkers.cpp)
  target_link_libraries(sim_scale PRIVATE dockherd_agent dockherd_fakes CLI11::CLI11)
endif()
