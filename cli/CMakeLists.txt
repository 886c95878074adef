dockherd_folder(cli/output LINKS dockherd_engine_api CLI11::CLI11)
dockherd_folder(cli/herd WITH cli/output LINKS dockherd_cli_output PkgConfig::CURL)
dockherd_folder(cli/containers WITH cli/output LINKS dockherd_cli_herd)
dockherd_folder(cli/streams WITH cli/output LINKS dockherd_cli_containers)
dockherd_folder(cli/health WITH cli/output LINKS dockherd_cli_herd dockherd_agent)
dockherd_folder(cli/commands LINKS dockherd_cli_streams dockherd_cli_health)
dockherd_folder(cli/work WITH cli/commands LINKS dockherd_cli_streams dockherd_config)
dockherd_folder(cli WITH cli/commands LINKS dockherd_cli_commands dockherd_cli_work EXCLUDE main.cpp)

add_executable(dockherd main.cpp)
target_link_libraries(dockherd PRIVATE dockherd_cli)
install(TARGETS dockherd RUNTIME DESTINATION bin)
# Whoever builds the agent to run it needs both.
add_dependencies(dockherd dockherd-net)
