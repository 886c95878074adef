dockherd_folder(agent/state LINKS dockherd_config dockherd_engine_api)
dockherd_folder(agent/actions WITH agent/state LINKS dockherd_agent_state)
dockherd_folder(agent/store LINKS dockherd_agent_actions PkgConfig::SQLITE)
dockherd_folder(agent/claims WITH agent/store LINKS dockherd_agent_store)

dockherd_folder(agent/network LINKS dockherd_agent_state dockherd_model dockherd_programs_net)
dockherd_folder(agent/ingress WITH agent/network LINKS dockherd_agent_network)
dockherd_folder(agent/proxy LINKS dockherd_agent_ingress)

dockherd_folder(agent/runtime LINKS dockherd_agent_claims dockherd_agent_ingress dockherd_shared_fs_program dockherd_task_helper_program)
dockherd_folder(agent/runtime/replace WITH agent/runtime LINKS dockherd_agent_runtime dockherd_volume_sync_program)

dockherd_folder(agent/controllers LINKS dockherd_agent_runtime_replace)
dockherd_folder(agent/controllers/health WITH agent/controllers LINKS dockherd_agent_controllers)
dockherd_folder(agent/controllers/drain WITH agent/controllers LINKS dockherd_agent_controllers)
dockherd_folder(agent/controllers/updates WITH agent/controllers LINKS dockherd_agent_controllers)
dockherd_folder(agent/controllers/reschedule WITH agent/controllers LINKS dockherd_agent_controllers)

dockherd_folder(agent/controllers/workloads LINKS dockherd_agent_controllers dockherd_model)
dockherd_folder(agent/controllers/jobs WITH agent/controllers/workloads LINKS dockherd_agent_controllers_workloads)
dockherd_folder(agent/controllers/clusters WITH agent/controllers/workloads LINKS dockherd_agent_controllers_jobs dockherd_compose_translation)

dockherd_folder(agent/controllers/services LINKS dockherd_agent_controllers_workloads dockherd_agent_controllers_drain
                dockherd_compose_translation)
dockherd_folder(agent/controllers/certificates LINKS dockherd_agent_controllers_services)
dockherd_folder(agent/controllers/routes WITH agent/controllers/certificates LINKS dockherd_agent_controllers_services)
dockherd_folder(agent/controllers/traffic WITH agent/controllers/certificates LINKS dockherd_agent_controllers_services)
dockherd_folder(agent/controllers/standby LINKS dockherd_agent_controllers_services dockherd_compose)
dockherd_folder(agent/controllers/projects LINKS dockherd_agent_controllers_routes)

dockherd_folder(agent/problems LINKS dockherd_agent_controllers_jobs dockherd_agent_controllers_projects)

dockherd_folder(agent/history LINKS dockherd_agent_problems PkgConfig::ZLIB)

dockherd_folder(agent/api LINKS dockherd_agent_history dockherd_agent_controllers_clusters dockherd_agent_controllers_drain dockherd_agent_controllers_updates
                dockherd_agent_controllers_certificates dockherd_agent_controllers_standby dockherd_agent_controllers_traffic dockherd_herd_api)
dockherd_folder(agent/swarm LINKS dockherd_agent_api dockherd_agent_controllers_routes dockherd_agent_controllers_projects)
dockherd_folder(agent LINKS dockherd_agent_swarm dockherd_agent_controllers_health dockherd_agent_controllers_reschedule
                dockherd_agent_proxy dockherd_herd_api)
