#include "cli/command_table.hpp"

#include <algorithm>
#include <iterator>

#include "cli/commands/commands.hpp"
#include "cli/health/local_host.hpp"
#include "cli/hosts/host_command.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view common_group = "Common commands";
constexpr std::string_view project_group = "Services and containers";
constexpr std::string_view containers_group = "Plain containers";
constexpr std::string_view resources_group = "Volumes, networks and images";
constexpr std::string_view work_group = "Jobs and clusters";
constexpr std::string_view monitoring_group = "Monitoring";
constexpr std::string_view hosts_group = "Maintaining hosts";
constexpr std::string_view herd_group = "Users and settings";
constexpr std::string_view program_group = "This client";
constexpr std::string_view host_group = "Only on a host";
constexpr std::string_view synonyms_group;

constexpr CommandEntry commands[] = {
    {"host", common_group, "Adds, removes and upgrades servers over ssh.",
     "dockherd host add root@203.0.113.10 ubuntu@home-box\n"
     "dockherd host rm home-box\n"
     "dockherd host upgrade\n",
     &make_host_command},
    {"up", common_group, "Deploys the services of a Compose file.",
     "dockherd up\n"
     "dockherd up web\n"
     "dockherd up -f compose.yaml -f production.yaml --dry-run\n",
     &make_up_command},
    {"ls", common_group, "Lists projects, or the services of a project.",
     "dockherd ls\n"
     "dockherd ls shop\n",
     &make_ls_command},
    {"logs", common_group, "Prints the output of containers, a service or a project.",
     "dockherd logs -f shop/web\n"
     "dockherd logs --since 1d shop/web\n"
     "dockherd logs -f --tail 20 web-1\n"
     "dockherd logs -l app=web --since 10m\n",
     &make_logs_command},
    {"exec", common_group, "Runs a command in a container, or in many at once.",
     "dockherd exec -it web-1 sh\n"
     "dockherd exec -l app=web -- cat /etc/hostname\n",
     &make_exec_command},
    {"releases", common_group, "Lists the releases of a project.",
     "dockherd releases shop\n"
     "dockherd releases shop 7\n",
     &make_releases_command},
    {"rollback", common_group, "Returns to an earlier release, or cancels a deploy.",
     "dockherd rollback shop\n"
     "dockherd rollback shop 5\n",
     &make_rollback_command},
    {"down", common_group, "Removes a project, and keeps its volumes.",
     "dockherd down\n"
     "dockherd down shop --volumes\n",
     &make_down_command},
    {"ps", common_group, "Lists the containers of all hosts.",
     "dockherd ps\n"
     "dockherd ps -a --filter label=app=web\n"
     "dockherd ps --format 'table {{.Name}}\\t{{.Host}}\\t{{.Status}}'\n",
     &make_ps_command},
    {"nodes", common_group, "Lists the hosts and their state.",
     "dockherd nodes\n"
     "dockherd nodes --format '{{.Host}} {{.State}}'\n",
     &make_nodes_command},
    {"doctor", common_group, "Checks the herd, and says how to fix what is wrong.",
     "dockherd doctor\n"
     "dockherd doctor --format json\n",
     &make_doctor_command},
    {"ui", common_group, "Opens the web UI in your browser, signed in.", "dockherd ui\n",
     &make_ui_command},

    {"run", project_group, "Runs a one-off command with a service's image, variables and secrets.",
     "dockherd run shop/web -- ./manage.py shell\n"
     "dockherd run -T shop/db psql -h db < dump.sql\n",
     &make_run_command},
    {"scale", project_group, "Sets the number of a service's replicas.",
     "dockherd scale shop/web=5\n", &make_scale_command},
    {"start", project_group, "Starts containers, services or projects.",
     "dockherd start shop/worker\n"
     "dockherd start web-1 web-2\n"
     "dockherd start --template web --state exited\n",
     &make_start_command},
    {"stop", project_group, "Stops containers, services or projects.",
     "dockherd stop shop/worker\n"
     "dockherd stop web-1\n"
     "dockherd stop -l app=web --time 30\n"
     "dockherd stop --host host3 -y\n",
     &make_stop_command},
    {"restart", project_group, "Restarts containers, or the replicas of a service one by one.",
     "dockherd restart shop/web\n"
     "dockherd restart -l app=web\n",
     &make_restart_command},
    {"port-forward", project_group, "Forwards a local port to a container.",
     "dockherd port-forward shop/db 5432\n"
     "dockherd port-forward web-1 8000:80\n",
     &make_port_forward_command},

    {"create", containers_group, "Creates containers, spread over the hosts.",
     "dockherd create --image busybox --start sleep 600\n"
     "dockherd create -n 100 --template web --name 'web-{n}' -e STAGE=test --start\n"
     "dockherd create -n 100 --template web --dry-run\n",
     &make_create_command},
    {"templates", containers_group, "Lists the templates that containers can be created from.",
     "dockherd templates\n", &make_templates_command},
    {"wait", containers_group, "Waits until containers run, are healthy or have exited.",
     "dockherd wait --for healthy --timeout 60 -l app=web\n"
     "dockherd wait --for exited backup\n",
     &make_wait_command},
    {"kill", containers_group, "Sends a signal to containers.",
     "dockherd kill web-1\n"
     "dockherd kill -s HUP -l app=proxy\n",
     &make_kill_command},
    {"pause", containers_group, "Pauses containers.", "dockherd pause -l app=batch\n",
     &make_pause_command},
    {"unpause", containers_group, "Resumes paused containers.", "dockherd unpause -l app=batch\n",
     &make_unpause_command},
    {"rm", containers_group, "Removes containers.",
     "dockherd rm web-1 web-2\n"
     "dockherd rm --state exited\n"
     "dockherd rm -f --template web\n",
     &make_rm_command},
    {"update", containers_group, "Updates containers to a newer image, one at a time.",
     "dockherd update web --image shop:2\n"
     "dockherd update --all --dry-run\n",
     &make_update_command},
    {"move", containers_group, "Moves containers to other hosts, with their files and volumes.",
     "dockherd move web --to host2\n"
     "dockherd move -l app=shop --dry-run\n",
     &make_move_command},
    {"moves", containers_group, "Lists current and recent moves of containers.", "dockherd moves\n",
     &make_moves_command},

    {"volume", resources_group,
     "Lists volumes with their standbys; backs them up and restores them.",
     "dockherd volume ls\n"
     "dockherd volume label db dockherd.standby=1 dockherd.backup=@daily\n"
     "dockherd volume restore db --as db-yesterday\n",
     &make_volume_command},
    {"failover", resources_group, "Starts a volume's containers on its standby copy.",
     "dockherd failover db --dry-run\n"
     "dockherd failover db\n",
     &make_failover_command},
    {"network", resources_group, "Manages herd-wide networks.",
     "dockherd network ls\n"
     "dockherd network create shop\n"
     "dockherd network rm shop\n",
     &make_network_command},
    {"ports", resources_group, "Lists published ports and HTTP routes, with their addresses.",
     "dockherd ports\n"
     "dockherd ports --public\n",
     &make_ports_command},
    {"certificate", resources_group, "Lists and renews the certificates of HTTP routes.",
     "dockherd certificate ls\n"
     "dockherd certificate renew shop.example.org\n"
     "dockherd certificate credentials dns.env\n",
     &make_certificate_command},
    {"maintenance", resources_group, "Shows a maintenance page instead of an HTTP route.",
     "dockherd maintenance on shop.example.org --page sorry.html\n"
     "dockherd maintenance off shop.example.org\n",
     &make_maintenance_command},
    {"images", resources_group, "Lists images, and which hosts have them.",
     "dockherd images\n"
     "dockherd images --missing\n"
     "dockherd images --missing --copy --filter 'reference=shop*'\n",
     &make_images_command},

    {"job", work_group, "Runs batch jobs: once, in parallel or on a schedule.",
     "dockherd job run sim --cluster lab --array 1-1000 --retries 2 -- python /files/sim.py {n}\n"
     "dockherd job watch sim\n",
     &make_job_command},
    {"cluster", work_group, "Manages clusters: containers with a network and files of their own.",
     "dockherd cluster create lab -n 4 --image python --share /files --workspace --wait\n"
     "dockherd cluster open lab\n",
     &make_cluster_command},
    {"ssh", work_group, "Logs in to a member of a cluster.",
     "dockherd ssh lab/node-2\n"
     "dockherd ssh --config >> ~/.ssh/config && ssh node-2.lab.dockherd\n",
     &make_ssh_command},
    {"scp", work_group, "Copies files and folders to and from a cluster's member.",
     "dockherd scp sim.py lab/node-1:/files\n", &make_scp_command},

    {"problems", monitoring_group, "Lists what is wrong with the herd, and since when.",
     "dockherd problems\n"
     "dockherd problems --all\n",
     &make_problems_command},
    {"notify", monitoring_group, "Sends problems to Slack, Discord, ntfy, mail or a webhook.",
     "dockherd notify add phone https://ntfy.sh/TOPIC\n"
     "dockherd notify add ops smtp://mail.example.org --to ops@example.org\n"
     "dockherd notify test ops\n",
     &make_notify_command},
    {"timeline", monitoring_group, "Lists releases, failovers, problems, and who changed what.",
     "dockherd timeline\n"
     "dockherd timeline shop --since 1d\n",
     &make_timeline_command},
    {"usage", monitoring_group, "Shows the CPU, memory, disk and requests of the last week.",
     "dockherd usage shop/web --since 1d\n"
     "dockherd usage --host host2\n",
     &make_usage_command},
    {"top", monitoring_group, "Shows the live resource usage of containers and hosts.",
     "dockherd top\n"
     "dockherd top --once --sort mem -n 10\n",
     &make_top_command},
    {"events", monitoring_group, "Prints the events of all hosts.",
     "dockherd events\n"
     "dockherd events --since 1h --until 0m --filter event=die\n"
     "dockherd events --filter type=container --format '{{.Host}} {{.Action}} {{.Name}}'\n",
     &make_events_command},
    {"warnings", monitoring_group, "Lists containers that were unhealthy, or are at their limits.",
     "dockherd warnings\n", &make_warnings_command},

    {"cordon", hosts_group, "Keeps new containers off hosts. Running containers stay.",
     "dockherd cordon host3\n", &make_cordon_command},
    {"uncordon", hosts_group, "Lets hosts take new containers again.", "dockherd uncordon host3\n",
     &make_uncordon_command},
    {"drain", hosts_group, "Cordons a host, and moves its containers away.",
     "dockherd drain host3 --dry-run\n"
     "dockherd drain host3 --wait\n",
     &make_drain_command},
    {"rebalance", hosts_group, "Moves containers from the fullest hosts to the emptiest.",
     "dockherd rebalance --dry-run\n"
     "dockherd rebalance --moves 10\n",
     &make_rebalance_command},
    {"off", hosts_group, "Stops lending a host to the herd until you run dockherd on.",
     "dockherd off host3 --guests stop\n", &make_off_command},
    {"on", hosts_group, "Lends a host to the herd again, and starts its stopped guests.",
     "dockherd on host3\n", &make_on_command},
    {"forget", hosts_group, "Tells the herd that lost hosts will not return.",
     "dockherd forget host3\n", &make_forget_command},

    {"user", herd_group, "Adds and removes users and their tokens, on all hosts.",
     "dockherd user add ann --role operator\n"
     "dockherd user add ci --role admin --project shop --expires 90d\n"
     "dockherd user rm ann t1\n",
     &make_user_command},
    {"whoami", herd_group, "Shows your user name and role.", "dockherd whoami\n",
     &make_whoami_command},
    {"config", herd_group, "Changes settings on all hosts.",
     "dockherd config set rescheduleAfter 30000\n"
     "dockherd config ls\n",
     &make_config_command},
    {"backup", herd_group, "Saves services, secrets, certificates, schedules and clusters.",
     "dockherd backup herd.backup\n", &make_backup_command},
    {"restore", herd_group, "Restores the missing definitions from a backup.",
     "dockherd restore herd.backup\n"
     "dockherd restore herd.backup --key old.key\n",
     &make_restore_command},

    {"context", program_group, "Saves the addresses of herds, and selects the one to use.",
     "dockherd context create prod --herd https://a:8080,https://b:8080 --token-file token\n"
     "dockherd context use prod\n"
     "dockherd --context prod nodes\n",
     &make_context_command},
    {"docker", program_group, "Runs the docker command against the herd, with your token.",
     "dockherd docker build -t shop .\n"
     "dockherd docker service ls\n",
     &make_docker_command},
    {"completion", program_group, "Prints a shell completion script.",
     "source <(dockherd completion bash)\n", &make_completion_command},
    {"version", program_group, "Shows the versions of this program, the agents and the daemons.",
     "dockherd version\n", &make_version_command},

    {"agent", host_group, "Runs the agent of this Docker host until SIGTERM or SIGINT.",
     "dockherd agent\n"
     "dockherd agent --key herd.key\n"
     "dockherd agent --conf conf.json --cluster cluster.yaml --check\n",
     &make_agent_command},
    {"proxy", host_group, "Serves DNS names and ports, even while the agent is down.",
     "dockherd proxy\n", &make_proxy_command},
    {"dial-stdio", host_group, "Connects standard input and output to the agent, for ssh://.",
     "dockherd dial-stdio\n", &make_dial_command},
    {"keygen", host_group, "Generates the secret key that the hosts of a herd share.",
     "dockherd keygen herd.key\n", &make_keygen_command},
    {"token", host_group, "Manages users' tokens in this host's users file.",
     "dockherd token add ann --role operator --users users.json\n"
     "dockherd token list\n"
     "dockherd token remove ann t1\n",
     &make_token_command},

    {"register", synonyms_group, "The same as uncordon.", "dockherd register host3\n",
     &make_uncordon_command},
    {"unregister", synonyms_group, "The same as cordon.", "dockherd unregister host3\n",
     &make_cordon_command},
};

}  // namespace

std::span<const CommandEntry> command_table() {
  return commands;
}

const CommandEntry* find_command(std::string_view name) {
  const auto* const found =
      std::ranges::find_if(commands, [name](const auto& entry) { return entry.name == name; });
  return found == std::end(commands) ? nullptr : found;
}

}  // namespace dockherd::cli
