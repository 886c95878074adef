# Compiler, linker and cache settings that hold for every target.

# Earlier versions compile coroutines wrongly without an error. GCC 15 and 16.1 do not destroy the object
# behind a structured binding (GCC bug 124584).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16.2)
  message(FATAL_ERROR "dockherd needs GCC 16.2 or later, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "Remove ${CMAKE_BINARY_DIR}, and see CONTRIBUTING.md for how to get a newer compiler.")
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND DOCKHERD_FUZZ)
  # By itself, clang would take the standard library of Debian's older GCC.
  execute_process(COMMAND c++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  string(APPEND CMAKE_CXX_FLAGS " \"--gcc-install-dir=${gcc_folder}\"")
endif()

# With this option, g++ collects garbage only above 3 GB, which saves time. The objects are the same.
set(larger_heap --param=ggc-min-heapsize=1500000)
cmake_host_system_information(RESULT megabytes QUERY TOTAL_PHYSICAL_MEMORY)
if(EXISTS /sys/fs/cgroup/memory.max) # A container's limit, in bytes, or "max".
  file(STRINGS /sys/fs/cgroup/memory.max memory_limit)
  math(EXPR physical_bytes "${megabytes} << 20")
  if(memory_limit LESS physical_bytes)
    math(EXPR megabytes "${memory_limit} >> 20")
  endif()
endif()
cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
math(EXPR megabytes_per_core "${megabytes} / ${cores}")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND megabytes_per_core GREATER 6000)
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:${larger_heap}>)
endif()

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Without the sloppiness ccache does not trust files that a fresh clone has just written.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=time_macros,include_file_mtime,include_file_ctime
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_IGNOREOPTIONS=${larger_heap} ${CCACHE_PROGRAM})
endif()

add_library(dockherd_flags INTERFACE)
target_compile_options(dockherd_flags INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Werror=return-type
  # In a target whose property DOCKHERD_MAY_SHADOW is set, names may hide others.
  $<$<NOT:$<BOOL:$<TARGET_PROPERTY:DOCKHERD_MAY_SHADOW>>>:-Wshadow>)
# The same objects whatever folder the sources are in: a fresh clone finds them in the cache, and a
# package tells nothing of the machine that built it.
target_compile_options(dockherd_flags INTERFACE -ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ takes the deallocation of the frame of an Asio coroutine for a mismatched delete.
  target_compile_options(dockherd_flags INTERFACE -Wno-mismatched-new-delete)
endif()
if(DOCKHERD_SANITIZE)
  # Without vptr: to see whether an object may be looked at that check opens a pipe, and takes every
  # object for broken when no descriptor is free.
  target_compile_options(dockherd_flags INTERFACE
    -fsanitize=${DOCKHERD_SANITIZE} -fno-sanitize=vptr -fno-sanitize-recover=all
    -fno-omit-frame-pointer)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # The sanitizers' instrumentation makes g++ take empty results for uninitialized.
    target_compile_options(dockherd_flags INTERFACE
      -Wno-maybe-uninitialized
      # Half of the time that compiling takes, for what AddressSanitizer sees, too, or does no harm on
      # the processors that tests run on. clang, which builds the fuzz targets, checks these.
      -fno-sanitize=null,alignment,pointer-overflow)
  endif()
  target_link_options(dockherd_flags INTERFACE -fsanitize=${DOCKHERD_SANITIZE})
  # GCC's run-time libraries may be newer than the system's, and in a folder of their own.
  execute_process(COMMAND c++ -print-file-name=libasan.so OUTPUT_VARIABLE libasan
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  file(REAL_PATH ${libasan} libasan)
  cmake_path(GET libasan PARENT_PATH CMAKE_BUILD_RPATH)
elseif(LINUX)
  # Servers have an older libstdc++ than the compiler, so the programs contain their own. Its symbols are
  # hidden, because libzmq must keep using the system's.
  add_link_options(-static-libstdc++ LINKER:--exclude-libs,ALL)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
  # mold is faster than the default linker, but Debian 13's cannot read the linker scripts of GCC 16.
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold MOLD_WORKS)
  if(MOLD_WORKS)
    target_link_options(dockherd_flags INTERFACE -fuse-ld=mold)
  endif()
endif()

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
if(DOCKHERD_AGENT)
  pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET libzmq)
  pkg_check_modules(CZMQ REQUIRED IMPORTED_TARGET libczmq)
  pkg_check_modules(MNL REQUIRED IMPORTED_TARGET libmnl)
  pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
  pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
endif()

# pkg-config names the folders of what these were built with, too, in an order that changes, and CMake
# takes some of them the first time only: everything would be compiled anew, for nothing. Their own
# headers need none.
foreach(library PkgConfig::ZMQ PkgConfig::CZMQ PkgConfig::CURL)
  if(TARGET ${library})
    set_target_properties(${library} PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "" INTERFACE_COMPILE_OPTIONS "")
  endif()
endforeach()

find_path(BOOST_INCLUDE_DIR boost/asio.hpp REQUIRED)
add_library(dockherd_asio INTERFACE)
target_include_directories(dockherd_asio SYSTEM INTERFACE ${BOOST_INCLUDE_DIR})
target_compile_definitions(dockherd_asio INTERFACE
  BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_COROUTINE)
target_link_libraries(dockherd_asio INTERFACE Threads::Threads)

# The shared libraries of fmt, spdlog, yaml-cpp and Abseil have other names in each release of Debian and Ubuntu. So that one
# package fits all, they are a part of the programs. Debian has no static spdlog: base/spdlog_library.cpp compiles it.
add_library(dockherd_spdlog STATIC ${CMAKE_SOURCE_DIR}/base/spdlog_library.cpp)
target_compile_definitions(dockherd_spdlog PUBLIC SPDLOG_COMPILED_LIB)
target_compile_options(dockherd_spdlog PRIVATE -ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
target_link_libraries(dockherd_spdlog PUBLIC fmt::fmt-header-only Threads::Threads)
find_library(YAML_CPP_ARCHIVE NAMES libyaml-cpp.a yaml-cpp REQUIRED)
add_library(yaml-cpp INTERFACE)
target_link_libraries(yaml-cpp INTERFACE ${YAML_CPP_ARCHIVE})
add_library(abseil-time INTERFACE)
foreach(part time time_zone civil_time strings int128 base raw_logging_internal)
  find_library(ABSEIL_${part}_ARCHIVE NAMES libabsl_${part}.a absl_${part} REQUIRED)
  target_link_libraries(abseil-time INTERFACE ${ABSEIL_${part}_ARCHIVE})
endforeach()
