dockherd_folder(base LINKS dockherd_asio nlohmann_json::nlohmann_json dockherd_spdlog EXCLUDE json_syntax.cpp spdlog_library.cpp
                AGENT_ONLY child_process.cpp inherited_sockets.cpp)
dockherd_folder(base/yaml LINKS dockherd_base yaml-cpp)

# Looked up at each build; a new commit has this one file compiled.
set(version ${CMAKE_CURRENT_BINARY_DIR}/version.cpp)
add_custom_target(
  dockherd_version
  COMMAND ${CMAKE_COMMAND} -DVERSION=${PROJECT_VERSION} -DSOURCES=${CMAKE_SOURCE_DIR} -DTO=${version}
          -P ${CMAKE_SOURCE_DIR}/cmake/version.cmake
  BYPRODUCTS ${version}
  COMMENT "Looking which version this is" VERBATIM)
target_sources(dockherd_base PRIVATE ${version})
# In no unit, as it has all of Boost.JSON in it.
target_sources(dockherd_base PRIVATE json_syntax.cpp)
add_dependencies(dockherd_base dockherd_version)
