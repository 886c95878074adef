"""The same docker commands at real Swarm mode and at a herd, each of one host. What they say is the same."""

import pathlib
import re
import shlex

import pytest

from docker_cli import Cli
from herdlab import Lab, until
from herdlab.lab import herd_is_whole

pytestmark = pytest.mark.long  # test_services.py has the same commands at a herd.

STACK = """
version: "3.8"
services:
  web:
    image: busybox
    command: [sh, -c, "echo up; exec sleep 3600"]
    stop_signal: SIGKILL
    environment: {A: b}
    configs: [greeting]
    ports: [{target: 80, published: 8181, mode: host}]
    deploy: {endpoint_mode: dnsrr, update_config: {monitor: 1s}, resources: {limits: {memory: 32M}}}
configs:
  greeting: {file: ./greeting}
"""
CREATE = "service create --no-resolve-image --stop-signal SIGKILL --update-monitor 1s --rollback-monitor 1s"
PS = "--format '{{.Name}} {{.Image}} {{.DesiredState}} {{.Error}} {{.Ports}}'"
COMMANDS = [
    "node ls --format '{{.Status}} {{.Availability}} {{.ManagerStatus}} {{.Self}}'",
    "info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}} {{.Swarm.Nodes}} {{.Swarm.Managers}}'",
    "node inspect self --format '{{json .Spec}} {{json .Description.Platform}}'",
    f"{CREATE} -q --name app --replicas 2 -l tier=front -e A=b busybox sleep 3600",
    f"{CREATE} -d --name app busybox",
    f"{CREATE} -d --name a.b busybox",
    f"{CREATE} -d --network none-such busybox",
    f"{CREATE} -d --config none-such busybox",
    f"{CREATE} -d --constraint nonsense busybox",
    "service ls --format '{{.Name}} {{.Mode}} {{.Replicas}} {{.Image}}'",
    "service ls -q --filter label=tier=back",
    "service ls --filter colour=red",
    "service inspect --pretty app",
    f"service ps {PS} app",
    "service rollback -q app",
    "service update -q --no-resolve-image --env-add A=c app",
    "service inspect app --format '{{.Spec.TaskTemplate.ContainerSpec.Env}} {{.PreviousSpec.TaskTemplate.ContainerSpec.Env}}'",
    "service rollback -q app",
    "service scale -d app=0",
    "service rm app none-such",
    "service inspect app",
    "service create -q --no-resolve-image --name once --mode replicated-job --replicas 3 --max-concurrent 2 busybox true",
    "service create -q --no-resolve-image --name each --mode global-job busybox true",
    "service ls --format '{{.Name}} {{.Mode}} {{.Replicas}}'",
    f"service ps {PS} once",
    "service rm once each",
    "stack deploy --resolve-image never -c STACK shop",
    "service update -q --no-resolve-image shop_web",
    "stack ls --format '{{.Name}} {{.Services}}'",
    "stack services --format '{{.Name}} {{.Mode}} {{.Replicas}} {{.Ports}}' shop",
    f"stack ps {PS} shop",
    "service logs --raw shop_web",
    "service inspect shop_web --format '{{json .Spec.TaskTemplate.ContainerSpec}} {{json .Endpoint}}'",
    "network ls --filter label=com.docker.stack.namespace=shop --format '{{.Name}} {{.Driver}} {{.Scope}}'",
    "config inspect --format '{{json .Spec}}' shop_greeting",
    "config rm shop_greeting",
    "stack rm shop",
    "swarm leave --force",
]
# What is meant to differ: what it is, what both are read as, and why.
MEANT = [
    (r"\b[a-z0-9]{25}\b", "<id>", "ids are random"),
    (r"(?<=Error response from daemon: ).*", "<reason>", "refusals have words of their own"),
    (r"(Update|Rollback) order: *(stop-first)?", r"\1 order:", "without an order the herd chooses one for each task"),
    (r'"DNSConfig":\{\},', "", "an inspection gets no empty members as defaults"),
    (r"(\*:\d+->\d+/tcp),\1", r"\1", "a port is shown once, not for IPv4 and for IPv6"),
]


def told(docker: Cli, command: str) -> str:
    ended = docker(*shlex.split(command), check=False, timeout=60)
    text = f"exit {ended.code}\n{ended.out}{ended.err}"
    for pattern, instead, _ in MEANT:
        text = re.sub(pattern, instead, text)
    return text


def test_the_docker_command_says_the_same_of_both(tmp_path: pathlib.Path) -> None:
    (tmp_path / "stack.yml").write_text(STACK)
    (tmp_path / "greeting").write_text("hello")
    with Lab(linked=True) as lab:
        ours, theirs = lab.up(2)
        agent = ours.agent()
        agent.start()
        herd_is_whole([agent])
        herd, swarm = Cli(agent, tmp_path), Cli(agent, tmp_path)
        swarm.environment["DOCKER_HOST"] = f"unix://{theirs.docker_socket}"
        for docker in (herd, swarm):
            docker("swarm", "init", "--advertise-addr", theirs.address)
            until(lambda: docker("node", "ls", "--format", "{{.Status}}").text == "Ready", 30)
        commands = [command.replace("STACK", str(tmp_path / "stack.yml")) for command in COMMANDS]
        said = {command: (told(herd, command), told(swarm, command)) for command in commands}
    different = [f"docker {command}\nherd:  {one}\nswarm: {other}" for command, (one, other) in said.items() if one != other]
    assert not different, "\n\n".join(different)
