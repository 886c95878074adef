dockherd_folder(herd_api LINKS dockherd_base dockherd_http_api dockherd_engine_api)

# The web page, as scripts/build-web has left it. Without one the agent says so; nothing here needs npm.
set(web ${CMAKE_SOURCE_DIR}/build/web)
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/embedded_web.cpp)
file(GLOB_RECURSE web_files CONFIGURE_DEPENDS ${web}/*)
string(MD5 web_names "${web_files}")  # In the command, so that it also runs when a file is gone.
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DFROM=${web} -DTO=${embedded} -DNAMES=${web_names}
          -P ${CMAKE_SOURCE_DIR}/cmake/embed_web.cmake
  DEPENDS ${web_files} ${CMAKE_SOURCE_DIR}/cmake/embed_web.cmake
  COMMENT "Embedding the web page" VERBATIM)
target_sources(dockherd_herd_api PRIVATE ${embedded})

# The description of the API, as text in the program.
set(openapi_text ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp)
foreach(part paths actions)
  file(READ openapi_${part}.json openapi_${part})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi_${part}.json)
endforeach()
configure_file(openapi_text.cpp.in ${openapi_text} @ONLY)
target_sources(dockherd_herd_api PRIVATE ${openapi_text})
