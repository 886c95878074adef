# Several sources of a target are compiled as one where the build is to be quick (CMAKE_UNITY_BUILD):
# the headers of Asio and Beast take longer than what includes them. There a precompiled header does
# not pay, and g++ takes types of anonymous namespaces for ones of a header. In tests names may shadow
# those of the other files.
set(dockherd_longest_batch 10)

function(dockherd_quick_to_compile target)
  if(CMAKE_UNITY_BUILD)
    # Batches of one size, so that none is small.
    get_target_property(sources ${target} SOURCES)
    list(LENGTH sources count)
    math(EXPR batches "(${count} + ${dockherd_longest_batch} - 1) / ${dockherd_longest_batch}")
    math(EXPR size "(${count} + ${batches} - 1) / ${batches}")
    set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE ${size})
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      target_compile_options(${target} PRIVATE -Wno-subobject-linkage)
    endif()
  elseif(NOT CMAKE_CXX_CLANG_TIDY)
    target_precompile_headers(${target} PRIVATE ${CMAKE_SOURCE_DIR}/cmake/pch.hpp ${ARGN})
  endif()
endfunction()

# One library per folder: dockherd_folder(agent/state LINKS dockherd_bus ...) makes dockherd_agent_state.
# Sources are found by name.
function(dockherd_folder folder)
  cmake_parse_arguments(ARG "" "" "LINKS;EXCLUDE" ${ARGN})
  string(REPLACE "/" "_" name ${folder})
  set(directory ${CMAKE_SOURCE_DIR}/${folder})
  file(GLOB sources CONFIGURE_DEPENDS ${directory}/*.cpp)
  foreach(excluded ${ARG_EXCLUDE})
    list(REMOVE_ITEM sources ${directory}/${excluded})
  endforeach()
  add_library(dockherd_${name} STATIC ${sources})
  target_include_directories(dockherd_${name} PUBLIC ${CMAKE_SOURCE_DIR})
  target_link_libraries(dockherd_${name} PUBLIC dockherd_flags ${ARG_LINKS})
  dockherd_quick_to_compile(dockherd_${name})
endfunction()

# One GoogleTest program: dockherd_tests(unit_bus LINKS dockherd_bus). Sources: *.cpp beside it, and with
# WITH_FOLDERS those in folders below.
function(dockherd_tests name)
  cmake_parse_arguments(ARG "WITH_FOLDERS" "DIR" "LINKS" ${ARGN})
  if(NOT ARG_DIR)
    set(ARG_DIR ${CMAKE_CURRENT_SOURCE_DIR})
  endif()
  if(ARG_WITH_FOLDERS)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${ARG_DIR}/*.cpp)
  else()
    file(GLOB sources CONFIGURE_DEPENDS ${ARG_DIR}/*.cpp)
  endif()
  if(NOT sources)
    return()
  endif()
  add_executable(${name} ${sources})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} GTest::gmock GTest::gtest_main)
  dockherd_quick_to_compile(${name} <gmock/gmock.h> <gtest/gtest.h>)
  if(CMAKE_UNITY_BUILD)
    set_target_properties(${name} PROPERTIES DOCKHERD_MAY_SHADOW ON)
  endif()
  add_test(NAME ${name} COMMAND ${name})
endfunction()

# dockherd-NAME, of agent/NAME: a program for containers that have nothing else. So it is static, and has
# no sanitizers. The library dockherd_NAME_program has its bytes. Further arguments are for the linker.
function(dockherd_static_program name)
  get_target_property(sources dockherd_agent_${name} SOURCES)
  add_executable(dockherd-${name} ${name}/main.cpp ${sources})
  target_include_directories(dockherd-${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_compile_options(dockherd-${name} PRIVATE -O2 -D_FILE_OFFSET_BITS=64 -ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
  target_link_libraries(dockherd-${name} PRIVATE ${ARGN} -static -s -Wl,--gc-sections)
  set(bytes ${CMAKE_CURRENT_BINARY_DIR}/${name}_program.c)
  configure_file(${CMAKE_SOURCE_DIR}/cmake/program.c.in ${bytes})
  add_library(dockherd_${name}_program STATIC ${bytes})
  set_target_properties(dockherd_${name}_program PROPERTIES UNITY_BUILD OFF)
  set_source_files_properties(${bytes} PROPERTIES OBJECT_DEPENDS ${CMAKE_BINARY_DIR}/dockherd-${name})
  add_dependencies(dockherd_${name}_program dockherd-${name})
  # The same with sanitizers, for tests.
  add_executable(dockherd-${name}-checked EXCLUDE_FROM_ALL ${name}/main.cpp)
  target_link_libraries(dockherd-${name}-checked PRIVATE dockherd_agent_${name})
endfunction()
