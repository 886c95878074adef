dockherd_folder(config/hosts LINKS dockherd_programs_net)
if(DOCKHERD_AGENT)
  dockherd_folder(config LINKS dockherd_bus dockherd_engine_api_herd dockherd_base_yaml dockherd_config_hosts)
endif()
