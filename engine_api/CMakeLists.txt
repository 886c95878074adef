dockherd_folder(engine_api/herd LINKS dockherd_docker_client dockherd_http_api dockherd_placement)
dockherd_folder(engine_api/networks WITH engine_api/herd LINKS dockherd_engine_api_herd)
dockherd_folder(engine_api/volumes WITH engine_api/herd LINKS dockherd_engine_api_herd)
dockherd_folder(engine_api/images LINKS dockherd_engine_api_herd)
dockherd_folder(engine_api/events WITH engine_api/herd LINKS dockherd_engine_api_networks dockherd_engine_api_volumes)
dockherd_folder(engine_api/containers WITH engine_api/images LINKS dockherd_engine_api_images dockherd_engine_api_networks
                dockherd_engine_api_volumes)
dockherd_folder(engine_api/system WITH engine_api/images LINKS dockherd_engine_api_containers)
dockherd_folder(engine_api WITH engine_api/images LINKS dockherd_engine_api_events dockherd_engine_api_system)
