find_package(GTest REQUIRED)

file(GLOB fakes CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/fakes/*.cpp)
list(FILTER fakes EXCLUDE REGEX "_main\\.cpp$")
add_library(dockherd_fakes STATIC)
dockherd_add_sources(dockherd_fakes fakes ${fakes})
target_link_libraries(dockherd_fakes PUBLIC dockherd_trust dockherd_bus dockherd_docker_client dockherd_http_api)
# Programs of their own that tests start: fakes/NAME_main.cpp becomes NAME.
file(GLOB programs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/fakes/*_main.cpp)
foreach(source ${programs})
  get_filename_component(name ${source} NAME_WE)
  string(REGEX REPLACE "_main$" "" name ${name})
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE dockherd_fakes CLI11::CLI11)
endforeach()

# The unit tests of a top folder. Further arguments are those of dockherd_tests.
function(dockherd_unit_tests folder)
  dockherd_tests(unit_${folder} DIR ${CMAKE_CURRENT_SOURCE_DIR}/unit/${folder} WITH_FOLDERS ${ARGN}
                 LINKS dockherd_${folder} dockherd_fakes)
endfunction()
foreach(folder base trust bus docker_client placement model http http_api config)
  dockherd_unit_tests(${folder})
endforeach()
dockherd_unit_tests(compose LINKS dockherd_compose_translation)
dockherd_unit_tests(cli LINKS dockherd_main)
set(servers_on_loopback unit/http_api/loopback.cpp unit/http_api/scripted_upstream.cpp)
dockherd_unit_tests(engine_api APART events+herd+networks SOURCES ${servers_on_loopback})
dockherd_unit_tests(herd_api SOURCES ${servers_on_loopback} unit/engine_api/fake_herd.cpp)
dockherd_unit_tests(agent APART state+actions+store+controllers/services+swarm+controllers/projects+problems+history
                    network+ingress+proxy+runtime+runtime/replace+controllers/drain+controllers/reschedule SOURCES sim/sim_host.cpp)
dockherd_tests(unit_programs DIR ${CMAKE_CURRENT_SOURCE_DIR}/unit/programs WITH_FOLDERS LINKS dockherd_programs_net
               dockherd_programs_task_helper SOURCES ${CMAKE_SOURCE_DIR}/programs/net/programs.cpp)
dockherd_tests(sim_tests DIR ${CMAKE_CURRENT_SOURCE_DIR}/sim
               LINKS dockherd_agent dockherd_fakes dockherd_wire_samples)
add_subdirectory(wire)
if(DOCKHERD_FUZZ)
  add_subdirectory(fuzz)
endif()
