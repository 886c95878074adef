dockherd_folder(main LINKS dockherd_cli dockherd_agent EXCLUDE main.cpp)

add_executable(dockherd main.cpp)
target_link_libraries(dockherd PRIVATE dockherd_main)
install(TARGETS dockherd RUNTIME DESTINATION bin)
# Whoever builds the agent to run it needs both.
add_dependencies(dockherd dockherd-net)
