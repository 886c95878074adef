#include "cli/command_table.hpp"

#include <algorithm>
#include <iterator>

#include "cli/commands/commands.hpp"
#include "cli/hosts/host_command.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view containers_group = "Containers of all hosts";
constexpr std::string_view project_group = "Compose projects";
constexpr std::string_view work_group = "Clusters and jobs";
constexpr std::string_view herd_group = "The herd";
constexpr std::string_view program_group = "This program";
constexpr std::string_view host_group = "On each host";

constexpr CommandEntry commands[] = {
    {"ps", containers_group, "Lists the containers of all hosts.",
     "dockherd ps\n"
     "dockherd ps -a --filter label=app=web\n"
     "dockherd ps --format 'table {{.Name}}\\t{{.Host}}\\t{{.Status}}'\n",
     &make_ps_command},
    {"logs", containers_group, "Prints the output of containers, a service or a project.",
     "dockherd logs -f shop/web\n"
     "dockherd logs --since 1d shop/web\n"
     "dockherd logs -f --tail 20 web-1\n"
     "dockherd logs -l app=web --since 10m\n",
     &make_logs_command},
    {"exec", containers_group, "Runs a command in a container, or in many at once.",
     "dockherd exec -it web-1 sh\n"
     "dockherd exec -l app=web -- cat /etc/hostname\n",
     &make_exec_command},
    {"port-forward", containers_group, "Forwards a local port to a container.",
     "dockherd port-forward shop/db 5432\n"
     "dockherd port-forward web-1 8000:80\n",
     &make_port_forward_command},
    {"create", containers_group, "Creates containers, spread over the hosts.",
     "dockherd create --image busybox --start sleep 600\n"
     "dockherd create -n 100 --template web --name 'web-{n}' -e STAGE=test --start\n"
     "dockherd create -n 100 --template web --dry-run\n",
     &make_create_command},
    {"wait", containers_group, "Waits until containers run, are healthy or have exited.",
     "dockherd wait --for healthy --timeout 60 -l app=web\n"
     "dockherd wait --for exited backup\n",
     &make_wait_command},
    {"start", containers_group, "Starts containers, services or projects.",
     "dockherd start shop/worker\n"
     "dockherd start web-1 web-2\n"
     "dockherd start --template web --state exited\n",
     &make_start_command},
    {"stop", containers_group, "Stops containers, services or projects.",
     "dockherd stop shop/worker\n"
     "dockherd stop web-1\n"
     "dockherd stop -l app=web --time 30\n"
     "dockherd stop --host host3 -y\n",
     &make_stop_command},
    {"restart", containers_group, "Restarts containers, or the replicas of a service one by one.",
     "dockherd restart shop/web\n"
     "dockherd restart -l app=web\n",
     &make_restart_command},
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
    {"move", containers_group, "Moves containers to other hosts, with their files and volumes.",
     "dockherd move web --to host2\n"
     "dockherd move -l app=shop --dry-run\n",
     &make_move_command},
    {"update", containers_group,
     "Replaces containers by ones of a newer image, one after the other.",
     "dockherd update web --image shop:2\n"
     "dockherd update --all --dry-run\n",
     &make_update_command},
    {"moves", containers_group, "Lists the moves under way, and how the latest have ended.",
     "dockherd moves\n", &make_moves_command},
    {"warnings", containers_group, "Lists containers that were unhealthy, or are at their limits.",
     "dockherd warnings\n", &make_warnings_command},

    {"up", project_group, "Builds, starts and updates the services of a Compose file.",
     "dockherd up\n"
     "dockherd up web\n"
     "dockherd up -f compose.yaml -f production.yaml --dry-run\n",
     &make_up_command},
    {"down", project_group, "Removes a project. Its volumes stay.",
     "dockherd down\n"
     "dockherd down shop --volumes\n",
     &make_down_command},
    {"ls", project_group, "Lists projects, or the services of one.",
     "dockherd ls\n"
     "dockherd ls shop\n",
     &make_ls_command},
    {"releases", project_group, "Lists the releases of a project.",
     "dockherd releases shop\n"
     "dockherd releases shop 7\n",
     &make_releases_command},
    {"rollback", project_group, "Goes back to an earlier release, or cancels one in progress.",
     "dockherd rollback shop\n"
     "dockherd rollback shop 5\n",
     &make_rollback_command},
    {"run", project_group, "Runs a one-off command with a service's image, variables and secrets.",
     "dockherd run shop/web -- ./manage.py shell\n"
     "dockherd run -T shop/db psql -h db < dump.sql\n",
     &make_run_command},
    {"scale", project_group, "Sets the number of a service's replicas.",
     "dockherd scale shop/web=5\n", &make_scale_command},

    {"cluster", work_group, "Manages clusters: containers with a network and files of their own.",
     "dockherd cluster create lab -n 4 --image python --share /files --workspace --wait\n"
     "dockherd cluster open lab\n",
     &make_cluster_command},
    {"ssh", work_group, "Logs into a cluster's member, without a port.",
     "dockherd ssh lab/node-2\n"
     "dockherd ssh --config >> ~/.ssh/config && ssh node-2.lab.dockherd\n",
     &make_ssh_command},
    {"scp", work_group, "Copies files and folders to and from a cluster's member.",
     "dockherd scp sim.py lab/node-1:/files\n", &make_scp_command},
    {"job", work_group, "Runs a program once, a thousand times or by a schedule, until it is done.",
     "dockherd job run sim --cluster lab --array 1-1000 --retries 2 -- python /files/sim.py {n}\n"
     "dockherd job watch sim\n",
     &make_job_command},

    {"nodes", herd_group, "Lists the hosts and their state.",
     "dockherd nodes\n"
     "dockherd nodes --format '{{.Host}} {{.State}}'\n",
     &make_nodes_command},
    {"host", herd_group, "Adds servers to the herd by ssh, removes them, and upgrades them.",
     "dockherd host add root@203.0.113.10 ubuntu@home-box\n"
     "dockherd host rm home-box\n"
     "dockherd host upgrade\n",
     &make_host_command},
    {"user", herd_group, "Adds and removes users and their tokens, on all hosts.",
     "dockherd user add ann --role operator\n"
     "dockherd user add ci --role admin --project shop --expires 90d\n"
     "dockherd user rm ann t1\n",
     &make_user_command},
    {"config", herd_group, "Changes settings on all hosts.",
     "dockherd config set rescheduleAfter 30000\n"
     "dockherd config ls\n",
     &make_config_command},
    {"backup", herd_group, "Saves services, secrets, certificates, schedules and clusters.",
     "dockherd backup herd.backup\n", &make_backup_command},
    {"restore", herd_group, "Creates what a backup has and the herd lacks.",
     "dockherd restore herd.backup\n"
     "dockherd restore herd.backup --key old.key\n",
     &make_restore_command},
    {"ports", herd_group, "Lists published ports and HTTP routes, and where they are reached.",
     "dockherd ports\n"
     "dockherd ports --public\n",
     &make_ports_command},
    {"certificate", herd_group, "Lists the certificates of HTTP routes, or has one ordered now.",
     "dockherd certificate ls\n"
     "dockherd certificate renew shop.example.org\n"
     "dockherd certificate credentials dns.env\n",
     &make_certificate_command},
    {"maintenance", herd_group, "Shows a maintenance page instead of an HTTP route.",
     "dockherd maintenance on shop.example.org --page sorry.html\n"
     "dockherd maintenance off shop.example.org\n",
     &make_maintenance_command},
    {"cordon", herd_group, "Keeps new containers off hosts; what runs there keeps running.",
     "dockherd cordon host3\n", &make_cordon_command},
    {"uncordon", herd_group, "Lets hosts take new containers again.", "dockherd uncordon host3\n",
     &make_uncordon_command},
    {"register", herd_group, "The same as uncordon.", "dockherd register host3\n",
     &make_uncordon_command},
    {"unregister", herd_group, "The same as cordon.", "dockherd unregister host3\n",
     &make_cordon_command},
    {"drain", herd_group, "Cordons a host, and moves its containers away.",
     "dockherd drain host3 --dry-run\n"
     "dockherd drain host3 --wait\n",
     &make_drain_command},
    {"rebalance", herd_group, "Moves containers from the fullest hosts to the emptiest.",
     "dockherd rebalance --dry-run\n"
     "dockherd rebalance --moves 10\n",
     &make_rebalance_command},
    {"off", herd_group, "Takes a host back from the herd, until it is switched on.",
     "dockherd off host3 --guests stop\n", &make_off_command},
    {"on", herd_group, "Offers a host again, and starts the containers that were stopped.",
     "dockherd on host3\n", &make_on_command},
    {"forget", herd_group, "Frees the names that lost hosts had: they do not come back.",
     "dockherd forget host3\n", &make_forget_command},
    {"images", herd_group, "Lists images, and which hosts have them.",
     "dockherd images\n"
     "dockherd images --missing\n"
     "dockherd images --missing --copy --filter 'reference=shop*'\n",
     &make_images_command},
    {"network", herd_group, "Manages herd-wide networks.",
     "dockherd network ls\n"
     "dockherd network create shop\n"
     "dockherd network rm shop\n",
     &make_network_command},
    {"volume", herd_group, "Lists volumes with their standbys; backs them up and restores them.",
     "dockherd volume ls\n"
     "dockherd volume label db dockherd.standby=1 dockherd.backup=@daily\n"
     "dockherd volume restore db --as db-yesterday\n",
     &make_volume_command},
    {"failover", herd_group, "Starts a volume's containers on its standby copy.",
     "dockherd failover db --dry-run\n"
     "dockherd failover db\n",
     &make_failover_command},
    {"templates", herd_group, "Lists the templates that containers can be created from.",
     "dockherd templates\n", &make_templates_command},
    {"events", herd_group, "Prints the events of all hosts.",
     "dockherd events\n"
     "dockherd events --since 1h --until 0m --filter event=die\n"
     "dockherd events --filter type=container --format '{{.Host}} {{.Action}} {{.Name}}'\n",
     &make_events_command},
    {"top", herd_group, "Shows what containers and hosts use, as it changes.",
     "dockherd top\n"
     "dockherd top --once --sort mem -n 10\n",
     &make_top_command},
    {"problems", herd_group, "Lists what is wrong with the herd, and since when.",
     "dockherd problems\n"
     "dockherd problems --all\n",
     &make_problems_command},
    {"timeline", herd_group, "Lists releases, failovers, problems, and who changed what.",
     "dockherd timeline\n"
     "dockherd timeline shop --since 1d\n",
     &make_timeline_command},
    {"usage", herd_group, "Shows the CPU, memory, disk and requests of the last week.",
     "dockherd usage shop/web --since 1d\n"
     "dockherd usage --host host2\n",
     &make_usage_command},
    {"notify", herd_group, "Sends problems to Slack, Discord, ntfy, mail or a webhook.",
     "dockherd notify add phone https://ntfy.sh/TOPIC\n"
     "dockherd notify add ops smtp://mail.example.org --to ops@example.org\n"
     "dockherd notify test ops\n",
     &make_notify_command},
    {"doctor", herd_group, "Looks for what is wrong, and says what to do.",
     "dockherd doctor\n"
     "dockherd doctor --format json\n",
     &make_doctor_command},
    {"ui", herd_group, "Opens the web UI in your browser, signed in.", "dockherd ui\n",
     &make_ui_command},
    {"docker", herd_group, "Runs the docker command against the herd, with your token.",
     "dockherd docker build -t shop .\n"
     "dockherd docker service ls\n",
     &make_docker_command},
    {"whoami", herd_group, "Shows as which user the herd knows you, and your role.",
     "dockherd whoami\n", &make_whoami_command},
    {"version", herd_group, "Shows the versions of this program, the agents and the daemons.",
     "dockherd version\n", &make_version_command},

    {"context", program_group, "Gives herds names, and says which is in use.",
     "dockherd context create prod --herd https://a:8080,https://b:8080 --token-file token\n"
     "dockherd context use prod\n"
     "dockherd --context prod nodes\n",
     &make_context_command},
    {"completion", program_group, "Prints a script by which a shell completes dockherd's words.",
     "source <(dockherd completion bash)\n", &make_completion_command},

    {"agent", host_group, "Runs the agent of this Docker host until SIGTERM or SIGINT.",
     "dockherd agent\n"
     "dockherd agent --key herd.key\n"
     "dockherd agent --conf conf.json --cluster cluster.yaml --check\n",
     &make_agent_command},
    {"proxy", host_group, "Serves names and ports for the agent, also while that is away.",
     "dockherd proxy\n", &make_proxy_command},
    {"dial-stdio", host_group, "Connects its input and output to the agent, for ssh:// addresses.",
     "dockherd dial-stdio\n", &make_dial_command},
    {"keygen", host_group, "Generates the key of a herd: whoever has the file is in it.",
     "dockherd keygen herd.key\n", &make_keygen_command},
    {"token", host_group, "Manages users' tokens in this host's users file.",
     "dockherd token add ann --role operator --users users.json\n"
     "dockherd token list\n"
     "dockherd token remove ann t1\n",
     &make_token_command},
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
