set(dockherd_net_sources connection_resets.cpp filters.cpp flows.cpp links.cpp local_ports.cpp main.cpp mesh.cpp name_sockets.cpp net_server.cpp netlink.cpp
    nft_tables.cpp port_guard.cpp programs.cpp redirects.cpp virtual_addresses.cpp tunnel.cpp)
# The library has only what the agent needs too: the requests, and pure rules.
dockherd_folder(programs/net LINKS dockherd_base EXCLUDE ${dockherd_net_sources})
if(NOT DOCKHERD_AGENT)
  return()
endif()
list(TRANSFORM dockherd_net_sources PREPEND net/)
add_executable(dockherd-net)
dockherd_add_sources(dockherd-net program_net ${dockherd_net_sources})
target_link_libraries(dockherd-net PRIVATE dockherd_programs_net PkgConfig::MNL)
install(TARGETS dockherd-net RUNTIME DESTINATION libexec/dockherd)

dockherd_folder(programs/volume_sync LINKS dockherd_base xxhash EXCLUDE main.cpp)
dockherd_static_program(volume_sync dockherd-carrier xxhash)

dockherd_folder(programs/shared_fs LINKS dockherd_base fuse3 resolv EXCLUDE main.cpp)
dockherd_static_program(shared_fs dockherd-files fuse3 resolv -Wl,--wrap=dlopen)
target_compile_definitions(dockherd_programs_shared_fs PUBLIC FUSE_USE_VERSION=312 _FILE_OFFSET_BITS=64)
target_compile_definitions(dockherd-files PRIVATE FUSE_USE_VERSION=312)

dockherd_folder(programs/task_helper LINKS dockherd_base EXCLUDE main.cpp)
dockherd_static_program(task_helper dockherd-task)
