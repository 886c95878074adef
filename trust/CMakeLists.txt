dockherd_folder(trust LINKS dockherd_base OpenSSL::SSL OpenSSL::Crypto
                AGENT_ONLY herd_key.cpp herd_tls.cpp sealed_data.cpp tunnel_keys.cpp)
if(DOCKHERD_AGENT)
  target_link_libraries(dockherd_trust PUBLIC PkgConfig::ZMQ PkgConfig::CZMQ)
endif()
