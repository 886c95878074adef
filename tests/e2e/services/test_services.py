"""Services by the docker command, as in Swarm mode: what runs, updates, stacks, secrets and users."""

import json
import pathlib

import pytest

from herdlab import until
from service_clients import Clients, serves
from swarming import IDLE, SERVER, Swarm, initialized, swarm  # noqa: F401

STACK = """
version: "3.8"
services:
  web:
    image: busybox
    command: [sh, -c, "mkdir /w; cp /run/secrets/word /etc/greeting /w; httpd -p 80 -h /w; trap exit TERM; sleep 3600 & wait"]
    user: "0"
    secrets: [{source: word, uid: "33", gid: "3000000", mode: 0440}]
    configs: [{source: greeting, target: /etc/greeting}]
    deploy: {replicas: 2, update_config: {parallelism: 2, monitor: 1s}}
  probe:
    image: busybox
    command: [sh, -c, "trap exit TERM; sleep 3600 & wait"]
secrets:
  word: {file: ./word}
configs:
  greeting: {file: ./greeting}
"""


@pytest.mark.long  # test_up.py has an update under load, and the simulation kills leaders.
def test_an_update_loses_no_request_also_when_the_leader_dies(swarm: Swarm) -> None:
    swarm.create("web", "--replicas", 3, "-p", "8090:80", "-l", "dockherd.http=shop.example.org", "-e", "RELEASE=1", script=SERVER)
    before = swarm.runs_on("web", "host1", "host2", "host3")
    until(lambda: serves(swarm, 80) and serves(swarm, 8090), 30)
    assert swarm.docker("service", "ls", "--format", "{{.Name}} {{.Replicas}} {{.Ports}}").text == "web 3/3 *:8090->80/tcp"
    logs = swarm.docker("service", "logs", "web").lines
    assert sorted(line.split(".")[1] for line in logs) == ["1", "2", "3"] and all(line.endswith("| started 1") for line in logs)

    swarm.update("web", "--label-add", "note=only a label")
    with Clients(swarm) as clients, swarm.docker.begin("service", "logs", "-f", "--raw", "web") as following:
        assert [task["ID"] for task in swarm.tasks("web")] == [task["ID"] for task in before]
        swarm.update("web", "--env-add", "RELEASE=2")
        until(lambda: "2" in clients.answers, 60)
        swarm.herd.agents[0].kill()
        swarm.herd.agents[0].start()
        assert swarm.update_ends("web", "completed") == "update completed"
        until(lambda: len(swarm.containers()) == 3, 60, interval=0.3)
        following.expect("started 2")
    assert set(clients.answers) == {"1", "2"}, [each for each in clients.answers if each not in "12"]
    assert {swarm.shell(task, "echo $RELEASE") for task in swarm.runs_on("web", "*", "*", "*")} == {"2"}


def test_a_failing_update_keeps_the_old_tasks_and_is_paused_or_rolled_back(swarm: Swarm) -> None:
    swarm.create("app", "--replicas", 2, "-e", "CODE=", "--update-order", "start-first", "--update-monitor", "1s",
                 "--rollback-monitor", "1s", script=f'[ -z "$CODE" ] || exit $CODE; {IDLE}')
    before = {task["ID"] for task in swarm.runs_on("app", "*", "*")}

    ended = swarm.docker("service", "update", "--no-resolve-image", "--env-add", "CODE=3", "app", check=False)
    assert ended.code == 1 and "update paused" in ended.err and "non-zero exit (3)" in ended.err, ended
    swarm.docker("service", "rollback", "app")
    assert {task["ID"] for task in swarm.runs_on("app", "*", "*")} == before

    swarm.update("app", "--image", "away.invalid/none", "--update-order", "stop-first", "--update-failure-action", "rollback")
    assert "No such image" in swarm.update_ends("app", "rollback_completed")
    assert {task["ID"] for task in swarm.runs_on("app", "*", "*")} == before
    assert swarm.get("/services/app")["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"].startswith("busybox")


def test_tasks_that_end_turn_unhealthy_or_are_removed_come_back(swarm: Swarm) -> None:
    swarm.create("app", "--restart-delay", "100ms", "--health-cmd", "test ! -e /dev/shm/ill", "--health-interval", "500ms",
                 "--health-retries", 1, script=f"rm -f /dev/shm/ill; echo run >> /runs; {IDLE}")
    swarm.create("once", "--restart-condition", "on-failure", "--restart-delay", "100ms", "--restart-max-attempts", 2,
                 script="echo try; exit 4")

    def has_run(times: int) -> bool:
        return swarm.shell(swarm.runs_on("app", "*")[0], "wc -l < /runs") == str(times)

    container = swarm.runs_on("app", "*")[0]["Status"]["ContainerStatus"]["ContainerID"]
    swarm.docker("kill", container)
    until(lambda: has_run(2), 60)
    swarm.docker("exec", container, "touch", "/dev/shm/ill")
    until(lambda: has_run(3), 60)
    swarm.docker("rm", "-f", container)
    until(lambda: has_run(1), 60)

    until(lambda: not swarm.tasks("once"), 60)
    assert swarm.docker("service", "logs", "--raw", "once").lines == ["try"] * 3
    assert "non-zero exit (4)" in swarm.docker("service", "ps", "--no-trunc", "once").out


@pytest.mark.long  # Unit tests have where tasks go.
def test_constraints_and_global_services_follow_the_nodes(swarm: Swarm) -> None:
    docker = swarm.docker
    assert docker("node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}} {{.Self}}").lines == [
        "host1 Ready Active Leader false", "host2 Ready Active Reachable false", "host3 Ready Active Reachable true"]
    swarm.create("each", "--mode", "global", "--constraint", "node.role==manager", "--hostname", "on-{{.Node.Hostname}}")
    swarm.create("east", "--replicas", 2, "--replicas-max-per-node", 1, "--constraint", "node.labels.zone==east")
    swarm.tells("east", "constraint node.labels.zone==east is not met")
    docker("node", "update", "--label-add", "zone=east", "host2")
    swarm.tells("east", "host2: max replicas per node limit exceeded")
    docker("node", "update", "--label-add", "zone=east", "host1")
    swarm.runs_on("east", "host1", "host2")
    assert all(swarm.shell(task, "hostname") == "on-" + task["host"] for task in swarm.runs_on("each", "host1", "host2", "host3"))

    docker("service", "scale", "-d", "east=1")
    docker("node", "update", "--label-rm", "zone", "host1")
    swarm.runs_on("east", "host2")
    docker("node", "update", "--availability", "drain", "host1")
    swarm.runs_on("each", "host2", "host3")
    docker("node", "update", "--availability", "active", "host1")
    swarm.runs_on("each", "host1", "host2", "host3")


@pytest.mark.old_docker
@pytest.mark.main
def test_a_stack_has_names_secrets_and_configs_and_a_changed_secret_rolls_it(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    def deploy(word: str) -> None:
        (tmp_path / "word").write_text(word)
        swarm.docker("stack", "deploy", "--resolve-image", "never", "-c", tmp_path / "stack.yml", "shop")

    (tmp_path / "stack.yml").write_text(STACK)
    (tmp_path / "greeting").write_text("hello")
    with swarm.docker.begin("events", "--filter", "type=service", "--format", "{{.Action}} {{.Actor.Attributes.name}}") as events:
        deploy("open-sesame")
        web, (probe,) = swarm.runs_on("shop_web", "*", "*"), swarm.runs_on("shop_probe", "*")
        deploy("open-sesame")
        events.expect("update shop_web")
    assert swarm.docker("network", "ls", "--filter", "scope=swarm", "--format", "{{.Name}} {{.Driver}}").lines == ["shop_default overlay"]
    until(lambda: swarm.shell(probe, "wget -qO- http://web/word http://shop_web/greeting || true") == "open-sesamehello", 30)
    addresses = {task["NetworksAttachments"][0]["Addresses"][0].partition("/")[0] for task in web}
    until(lambda: addresses <= set(swarm.shell(probe, "nslookup -type=a tasks.web || true").split()), 30)
    assert swarm.shell(web[0], "stat -c '%u %g %a' /run/secrets/word; stat -f -c %T /run/secrets/word").split() == [
        "33", "3000000", "440", "tmpfs"]
    assert [task["ID"] for task in swarm.tasks("shop_web")] == [task["ID"] for task in web]

    stored = "".join(host.agents[0].stored_text() for host in swarm.hosts)
    told = stored + json.dumps([swarm.get("/secrets"), swarm.get("/services"), swarm.get("/containers/json")])
    assert "secret/shop_word" in stored and "open-sesame" not in told and "b3Blbi1zZXNhbW" not in told
    assert "is in use by" in swarm.docker("secret", "rm", "shop_word", check=False).err

    deploy("changed")
    until(lambda: swarm.shell(probe, "wget -qO- http://web/word || true") == "changed", 60)
    assert [task["ID"] for task in swarm.tasks("shop_probe")] == [probe["ID"]]
    swarm.docker("stack", "rm", "shop")
    assert "shop_default" not in swarm.herd.everywhere("network", "ls", "--format", "{{.Name}}")
    until(lambda: not any(host.run("ls", "/run/dockherd-secrets", check=False).stdout for host in swarm.hosts), 60, interval=0.3)


def test_operators_have_their_own_services_within_their_rights(swarm: Swarm) -> None:
    bob, quentin, vera = (swarm.docker_of(user) for user in ("bob", "quentin", "vera"))
    create = ("service", "create", "-d", "--no-resolve-image")
    bob("network", "create", "-d", "overlay", "bobs")
    bob("secret", "create", "key", "-", stdin="bob's")
    bob(*create, "--name", "mine", "--network", "bobs", "--secret", "key", "busybox", "sh", "-c", IDLE)
    container = swarm.runs_on("mine", "*")[0]["Status"]["ContainerStatus"]["ContainerID"]
    assert bob("exec", container, "cat", "/run/secrets/key").text == "bob's"
    assert swarm.herd.action("move-container", "bob", id=container, dry_run=True)["moves"][0]["state"] == "planned"
    assert vera("service", "ls", "-q").lines == bob("service", "ls", "-q").lines != []
    assert quentin("service", "ls", "-q").lines == quentin("secret", "ls", "-q").lines == []
    secret = swarm.get("/secrets/key")["ID"]
    stolen = swarm.herd.ask("quentin")("POST", "/services/create", {"TaskTemplate": {"ContainerSpec": {
        "Image": "busybox", "Secrets": [{"SecretID": secret, "SecretName": "key", "File": {"Name": "key"}}]}}})
    assert stolen.status == 400 and "secret/key not found" in stolen.json["message"]
    for docker, arguments, why in (
            (bob, (*create, "--mount", "type=bind,src=/etc,dst=/host", "busybox"), "Mounts"),
            (bob, ("network", "create", "dockherd-ingress-ann"), "reserved for the herd"),
            (swarm.docker_of("ann"), (*create, "--limit-cpu", "0.1", "--limit-memory", "8m", "--reserve-memory", "1g", "busybox"),
             "reservations must not be above"),
            (bob, ("node", "update", "--label-add", "a=b", "host1"), "does not permit"),
            (bob, ("swarm", "leave", "--force"), "does not permit"),
            (vera, ("service", "rm", "mine"), "does not permit"),
            (quentin, ("service", "rm", "mine"), "not found"),
            (quentin, ("service", "logs", "mine"), "no such task or service"),
            (quentin, (*create, "--network", "bobs", "busybox"), "not found"),
            (quentin, (*create, "--replicas", 3, "busybox"), "quota"),
            (bob, ("network", "rm", "bobs"), "is in use by service")):
        ended = docker(*arguments, check=False)
        assert ended.code != 0 and why in ended.err, (arguments, ended)


@pytest.mark.long  # The first test has clients through an update.
def test_a_client_that_has_looked_a_name_up_once_keeps_working(swarm: Swarm) -> None:
    swarm.docker("network", "create", "-d", "overlay", "once")
    swarm.create("web", "--replicas", 2, "--network", "once", "-e", "RELEASE=1", "--update-parallelism", 2, "--update-monitor", "1s",
                 "--update-order", "start-first", script=SERVER)
    swarm.docker("run", "-d", "--name", "plain", "-l", "plain", "--network", "once", "-e", "RELEASE=plain", "busybox", "sh", "-c", SERVER)
    swarm.docker("run", "-d", "--name", "client", "-l", "plain", "--network", "once", "busybox", "sh", "-c", IDLE)
    tasks = swarm.runs_on("web", "*", "*")

    def inside(script: str) -> list[str]:
        return list(swarm.docker("exec", "client", "sh", "-c", script).lines)

    def addresses(name: str) -> list[str]:
        return sorted(inside(f"nslookup -type=a {name} | sed -n '/^Name/,$s/^Address: //p'"))

    virtual = swarm.get("/services/web")["Endpoint"]["VirtualIPs"][0]["Addr"].partition("/")[0]
    own = sorted(task["NetworksAttachments"][0]["Addresses"][0].partition("/")[0] for task in tasks)
    until(lambda: (addresses("web"), addresses("tasks.web")) == ([virtual], own), 30, interval=0.3)
    (first,) = addresses("plain")
    assert swarm.shell(tasks[0], f"for n in 1 2 3 4 5 6 7 8; do timeout 5 wget -qO- {virtual}; done | uniq") == "1"
    assert "virtual IP" in swarm.docker("run", "--rm", "--network", "once", "--ip", virtual, "busybox", "true", check=False).err

    swarm.docker("exec", "-d", "client", "sh", "-c",
                 f"for n in $(seq 2000); do timeout 5 wget -qO- {virtual} || echo lost; sleep 0.05; done > /answers 2>&1")
    swarm.update("web", "--env-add", "RELEASE=2")
    host = swarm.get("/containers/plain/json")["Node"]["Name"]
    swarm.dockherd()("move", "plain", "--to", next(each.name for each in swarm.hosts if each.name != host))
    swarm.update_ends("web", "completed")
    until(lambda: len(swarm.containers()) == 4, 60, interval=0.3)
    assert inside("sort -u /answers") == ["1", "2"]
    assert addresses("plain") != [first] and inside(f"timeout 10 wget -qO- {first}") == ["plain"]


def test_jobs_run_to_their_end_and_again_after_an_update(swarm: Swarm) -> None:
    create = ("service", "create", "--no-resolve-image", "-q")
    swarm.docker(*create, "--name", "some", "--mode", "replicated-job", "--replicas", 3, "--max-concurrent", 2, "busybox", "echo", "done")
    swarm.docker(*create, "--name", "each", "--mode", "global-job", "busybox", "true")
    assert swarm.docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}").lines == ["each 0/0 (3/3 completed)", "some 0/2 (3/3 completed)"]
    assert swarm.docker("service", "logs", "--raw", "some").lines == ["done"] * 3
    swarm.docker("service", "update", "-q", "--no-resolve-image", "--args", "echo again", "some")
    until(lambda: swarm.docker("service", "logs", "--raw", "some").lines.count("again") == 3, 30, interval=0.3)


def test_docker_sock_in_a_task_answers_as_a_manager_does(swarm: Swarm) -> None:
    swarm.create("agent", "--mode", "global", "--mount", "type=bind,src=/var/run/docker.sock,dst=/docker.sock")
    task = swarm.runs_on("agent", "host1", "host2", "host3")[1]
    container = task["Status"]["ContainerStatus"]["ContainerID"]
    (mount,) = swarm.get(f"/containers/{container}/json")["Mounts"]
    manager = swarm.docker_of("root")
    manager.environment["DOCKER_HOST"] = f"unix://{mount['Source']}"
    assert manager("service", "ls", "--format", "{{.Name}} {{.Replicas}}").text == "agent 3/3"
    assert manager("ps", "-q", "--no-trunc").lines == [container]
    assert manager("info", "--format", "{{.Name}} {{.Swarm.NodeID}} {{.Swarm.Nodes}}").text == f"{task['host']} {task['NodeID']} 3"
    with manager.begin("events", "--since", "1m", "--format", "{{.Type}} {{.Action}} {{.Actor.ID}}") as events:
        events.expect(f"container start {container}")
        swarm.update("agent", "--label-add", "a=b")
        events.expect("service update")
    assert len(manager("events", "--since", "1m", "--until=-1s", "--filter", "event=start", "--filter", "label=com.docker.swarm.service.name=agent").lines) == 1


def test_leaving_the_swarm_removes_its_services(swarm: Swarm) -> None:
    swarm.create("app")
    swarm.runs_on("app", "*")
    assert "removes its 1 services" in swarm.docker("swarm", "leave", check=False).err
    swarm.docker("swarm", "leave", "--force")
    until(lambda: not swarm.containers(), 60, interval=0.2)
    assert swarm.docker("info", "--format", "{{.Swarm.LocalNodeState}}").text == "inactive"
    assert "not a swarm manager" in swarm.docker("service", "ls", check=False).err
    swarm.docker("swarm", "init")
    assert swarm.docker("service", "ls", "-q").lines == []
