dockherd_folder(trust LINKS dockherd_base OpenSSL::SSL OpenSSL::Crypto AGENT_ONLY herd_key_writer.cpp)
if(DOCKHERD_AGENT)
  target_link_libraries(dockherd_trust PUBLIC PkgConfig::ZMQ PkgConfig::CZMQ)
endif()
