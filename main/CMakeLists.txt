add_executable(dockherd-client client.cpp)
target_link_libraries(dockherd-client PRIVATE dockherd_cli)
if(NOT DOCKHERD_AGENT)
  set_target_properties(dockherd-client PROPERTIES OUTPUT_NAME dockherd INSTALL_RPATH_USE_LINK_PATH ON)
  install(TARGETS dockherd-client RUNTIME DESTINATION bin)
  return()
endif()

dockherd_folder(main LINKS dockherd_cli dockherd_cli_local dockherd_agent EXCLUDE main.cpp client.cpp)

add_executable(dockherd main.cpp)
target_link_libraries(dockherd PRIVATE dockherd_main)
install(TARGETS dockherd RUNTIME DESTINATION bin)
# Whoever builds the agent to run it needs both.
add_dependencies(dockherd dockherd-net)
