# One libFuzzer target per codec and parser (clang): NAME_fuzz.cpp, with seeds in corpus/NAME. All are in one
# program, fuzz_targets. An input that fails becomes a unit test and joins the corpus.
# The pure parts only, compiled here: libFuzzer wants its instrumentation in what it looks into.
set(pure
         agent/state/container_directory.cpp agent/state/node_table.cpp agent/state/notice_codec.cpp
         agent/state/reschedule_rules.cpp
         agent/actions/container_actions.cpp agent/actions/key_labels.cpp agent/actions/move_actions.cpp agent/actions/peer_actions.cpp
         agent/actions/replies.cpp agent/actions/run_options.cpp agent/actions/template_render.cpp
         agent/actions/action_encoding.cpp agent/actions/action_user.cpp agent/actions/actions.cpp
         agent/ingress/ingress_plan.cpp agent/ingress/haproxy_files.cpp
         agent/ingress/served_notice.cpp agent/ingress/served_table.cpp agent/ingress/web_tables.cpp
         agent/ingress/local_targets.cpp agent/network/name_lookup.cpp base/subnet.cpp
         agent/network/dns_message.cpp agent/network/network_directory.cpp agent/network/networks_notice.cpp
         programs/net/request_decoder.cpp programs/net/requests.cpp
         agent/actions/workload_actions.cpp agent/controllers/workloads/cluster.cpp agent/controllers/workloads/fields.cpp
         agent/controllers/jobs/job.cpp agent/controllers/jobs/job_fields.cpp agent/controllers/jobs/task_container.cpp agent/controllers/jobs/task_set.cpp
         agent/controllers/jobs/task_log.cpp
         agent/controllers/clusters/cluster_plan.cpp agent/controllers/clusters/cluster_request.cpp agent/controllers/clusters/cluster_service.cpp
         base/durations.cpp placement/hours.cpp placement/schedule.cpp placement/volume_policy.cpp
         compose/translation/colocation.cpp compose/translation/compose_container.cpp compose/translation/compose_deploy.cpp
         compose/translation/compose_mounts.cpp compose/translation/compose_networks.cpp compose/translation/local_mounts.cpp
         compose/translation/data_risks.cpp compose/translation/project_facts.cpp
         compose/translation/pre_start.cpp compose/translation/project_names.cpp compose/translation/project_specs.cpp
         model/constraints.cpp model/default_limits.cpp model/file_bundle.cpp model/placeholders.cpp model/service_extensions.cpp
         model/port_config.cpp model/task_spec.cpp model/route_options.cpp model/served_container.cpp model/service_settings.cpp model/service_spec.cpp model/spec_validation.cpp model/spec_shapes.cpp
         compose/cluster_file.cpp compose/document.cpp compose/merge.cpp compose/project_checks.cpp compose/project_defaults.cpp
         compose/project_files.cpp compose/project_loader.cpp compose/schema.cpp compose/short_syntax.cpp compose/variables.cpp
         base/address.cpp base/commented_json.cpp base/error.cpp base/event_time.cpp base/size_text.cpp base/hex.cpp base/ids.cpp
         base/json_fields.cpp base/json_reader.cpp base/log.cpp
         base/log_line.cpp base/log_output.cpp base/object_text.cpp base/quantity.cpp base/sentence.cpp
         base/text.cpp base/text_encoding.cpp base/text_file.cpp base/time_parts.cpp base/words.cpp
         bus/beacon_codec.cpp bus/envelope.cpp bus/gossip_codec.cpp bus/zre_codec.cpp
         config/cluster_file.cpp config/conf_file.cpp config/conf_options.cpp
         config/herd_settings.cpp config/resolve_config.cpp config/settings_store.cpp
         config/tls_conf.cpp config/hosts/tunnel_hosts.cpp base/yaml/yaml_reader.cpp
         docker_client/api_version.cpp docker_client/container_stats.cpp docker_client/create_body.cpp
         docker_client/docker.cpp docker_client/docker_codec.cpp docker_client/docker_requests.cpp docker_client/docker_status.cpp
         docker_client/container_health.cpp docker_client/output_frames.cpp
         engine_api/containers/container_view.cpp
         engine_api/containers/merge_containers.cpp
         engine_api/events/event_cache.cpp engine_api/events/event_cursor.cpp engine_api/events/event_log.cpp
         engine_api/events/event_merge.cpp engine_api/events/event_text.cpp
         engine_api/herd/access_table.cpp engine_api/herd/docker_error.cpp engine_api/herd/docker_routes.cpp
         engine_api/herd/event_query.cpp engine_api/herd/host_answer.cpp engine_api/herd/host_failures.cpp
         engine_api/herd/list_query.cpp engine_api/herd/named_things.cpp engine_api/herd/network_id.cpp
         engine_api/herd/node_filters.cpp engine_api/herd/node_view.cpp engine_api/herd/owned_view.cpp
         engine_api/images/architecture.cpp engine_api/images/build_progress.cpp engine_api/images/merge_images.cpp
         engine_api/images/progress_lines.cpp engine_api/images/tar_filter.cpp
         engine_api/networks/address_ranges.cpp engine_api/networks/asked.cpp engine_api/networks/borrowed_address.cpp
         engine_api/networks/merge_networks.cpp engine_api/networks/network_span.cpp
         engine_api/networks/overlay_networks.cpp engine_api/networks/published_ports.cpp engine_api/networks/served_names.cpp
         engine_api/networks/subnet_checks.cpp
         engine_api/system/merge_info.cpp engine_api/system/merge_prune.cpp engine_api/system/merge_version.cpp
         engine_api/system/node_rows.cpp
         engine_api/volumes/merge_volumes.cpp
         herd_api/console_query.cpp herd_api/feed_query.cpp herd_api/metrics_text.cpp
         http/chunk_framing.cpp http/message_head.cpp http/tls_buffers.cpp http/tls_channel.cpp
         trust/token_protocol.cpp
         http_api/browser_guard.cpp http_api/client_limits.cpp http_api/head_reader.cpp http_api/responses.cpp
         http_api/routes.cpp
         placement/container_places.cpp placement/create_rules.cpp placement/kept_together.cpp
         placement/cpu_weight.cpp placement/data_places.cpp
         placement/placement_filter.cpp placement/reservation.cpp placement/rule_expression.cpp
         placement/limit_labels.cpp placement/cpu_set.cpp placement/rule_check.cpp placement/volume_home.cpp
         trust/atomic_file.cpp trust/call_policy.cpp trust/create_policy.cpp trust/herd_key.cpp trust/herd_tls.cpp
         trust/herd_key_writer.cpp trust/key_file.cpp
         trust/host_paths.cpp trust/body_checks.cpp trust/log_options.cpp trust/members.cpp trust/ownership.cpp
         trust/principal.cpp trust/ssl_error.cpp trust/token.cpp trust/user_book.cpp trust/users.cpp
         trust/users_file.cpp)
add_library(dockherd_fuzzed STATIC EXCLUDE_FROM_ALL ${CMAKE_SOURCE_DIR}/base/json_syntax.cpp)
foreach(source ${pure})
  if(source MATCHES "^(compose|model)/")
    set(unit fuzzed_projects)
  elseif(source MATCHES "^(agent|programs)/")
    set(unit fuzzed_agent)
  elseif(source MATCHES "^(engine_api|herd_api|http|http_api)/")
    set(unit fuzzed_api)
  else()
    set(unit fuzzed_base)
  endif()
  dockherd_add_sources(dockherd_fuzzed ${unit} ${CMAKE_SOURCE_DIR}/${source})
endforeach()
target_include_directories(dockherd_fuzzed PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(dockherd_fuzzed PUBLIC dockherd_flags dockherd_asio dockherd_spdlog yaml-cpp abseil-time
                      PkgConfig::ZMQ PkgConfig::CZMQ OpenSSL::SSL OpenSSL::Crypto)
target_compile_options(dockherd_fuzzed PRIVATE -fsanitize=fuzzer-no-link)

file(GLOB targets CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
add_executable(fuzz_targets)
dockherd_add_sources(fuzz_targets fuzz_targets ${targets})
target_link_libraries(fuzz_targets PRIVATE dockherd_fuzzed)
target_link_options(fuzz_targets PRIVATE -fsanitize=fuzzer)
