"""Who owns an object: when an operator has taken its name first, and when its creator is removed."""

import json
import pathlib
import signal
from collections.abc import Iterator

import pytest

from herdlab import client, processes, throughout, until
from service_clients import serves
from swarming import IDLE, Swarm
from test_up import idle, write
from working_herd import working_herd

CREATE = ["service", "create", "-d", "--no-resolve-image", "--replicas=0"]


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Swarm]:
    with working_herd(2) as herd:
        swarm = Swarm(herd, tmp_path_factory.mktemp("owners"))
        swarm.docker("swarm", "init")
        yield swarm


@pytest.mark.parametrize("kind, taking, keys, top", [
    ("secret", ["secret", "create", "secret_key", "-"], "secrets: [key]", "secrets: {key: {file: key}}"),
    ("config", ["config", "create", "config_key", "-"], "configs: [key]", "configs: {key: {file: key}}"),
    ("secret", ["secret", "create", "outside", "-"], "secrets: [outside]", "secrets: {outside: {external: true}}"),
    ("service", [*CREATE, "--name=service_app", "-l=com.docker.stack.namespace=service", "busybox"], "environment: [KEY=hush]", ""),
    ("volume", ["volume", "create", "volume_rows"], "volumes: ['rows:/rows']", "volumes: {rows: }"),
    ("network", ["network", "create", "-d=overlay", "--label=com.docker.stack.namespace=network", "network_default"], "init: false", ""),
])
def test_an_admins_stack_takes_no_object_of_an_operator(pair: Swarm, tmp_path: pathlib.Path, kind: str, taking: list[str], keys: str, top: str) -> None:
    pair.docker_of("bob")(*taking, stdin="bob's")
    write(tmp_path, {"stack.yml": f"version: '3.8'\n{idle(keys)}{top}", "key": "hush"})
    said = pair.docker("stack", "deploy", "--resolve-image=never", "-c", tmp_path / "stack.yml", kind, check=False)
    assert said.code != 0 and f"the {kind} " in said.err and "belongs to the operator bob" in said.err, said


def test_an_admin_uses_an_operators_objects_on_purpose(pair: Swarm) -> None:
    bob, root = pair.docker_of("bob"), pair.docker
    bob("volume", "create", "notes")
    bob("volume", "create", "host1/far")
    bob("network", "create", "bobs")
    root("create", "--name=composed", "-l=com.docker.compose.service=db", "busybox")
    bob(*CREATE, "--name=worker", "busybox")
    for refused in (["volume", "create", "notes"], ["create", "-l=com.docker.compose.service=db", "-v=notes:/notes", "busybox"], [*CREATE, "ann/tool"],
                    [*CREATE, "--mount=src=far,dst=/far", "busybox"], ["network", "connect", "bobs", "composed"]):
        said = root(*refused, check=False)
        assert said.code != 0 and "belongs to the operator" in said.err, said
    assert "belongs to the operator" in root("create", "-v=notes:/notes", "busybox").err
    assert root("create", "-v=notes:/notes", "-l=dockherd.trust=bob", "busybox").err == ""
    for command in (["job", "run", "reading"], ["cluster", "create", "reading"]):
        assert "belongs to the operator bob" in pair.dockherd()(*command, "--image=busybox", "-v", "notes:/notes").err
    pair.update("worker", "--env-add=A=1")
    assert bob("service", "inspect", "-f", "{{.Spec.TaskTemplate.ContainerSpec.Env}} {{.Spec.Labels}}", "worker").text == "[A=1] map[]"


def test_only_an_earlier_releases_backup_is_restored_onto_an_operators_volume(pair: Swarm) -> None:
    pair.docker(*CREATE, "--name=saved", "--mount=src=later,dst=/later", "busybox")
    item = pair.get("/swarm/backup?key=service/saved")
    pair.docker("service", "rm", "saved")
    pair.docker_of("bob")("volume", "create", "later")
    assert "belongs to the operator" in pair.herd.ask("root")("POST", "/swarm/backup", item).json["message"]
    del item["checks_owners"]
    assert "belongs to the operator" in pair.herd.ask("root")("POST", "/swarm/backup", item).json["Warnings"][0]


def test_a_removed_admins_project_keeps_running_and_belongs_to_the_others(pair: Swarm, tmp_path: pathlib.Path) -> None:
    root, alice = pair.dockherd(), pair.dockherd()
    alice.environment["DOCKHERD_TOKEN"] = root("user", "add", "alice", "--role=admin").text
    shop = write(tmp_path / "shop", {"word": "1", "compose.yaml": f"""
services:
  web:
    image: busybox
    command: [sh, -c, "cp /run/secrets/word /index.html; httpd; {IDLE}"]
    labels: {{dockherd.http: "*.example.org"}}
    secrets: [word]
    cap_add: [NET_ADMIN]
    deploy: {{update_config: {{monitor: 1s}}}}
secrets: {{word: {{file: word}}}}"""})
    alice("up", shop)
    alice("cluster", "create", "lab", "--image=busybox", "--share=/files", "--wait")
    alice("exec", "lab/node-1", "touch", "/files/hers")
    until(lambda: serves(pair, 80), 30)
    assert "service shop_web" in root("user", "set", "alice", "--role=operator", check=False).err
    assert "(admin)" in alice("whoami").out
    said = root("user", "set", "alice", "--role=operator", "--rename=alice2").err
    assert all(text in said for text in ("belong to the admins", "service shop_web", "secret shop_word", "network shop_default")), said
    assert "alice2 (operator)" in alice("whoami").out and alice("ps", "-q").lines == []
    assert "objects of the admins" in root("user", "add", "alice", "--role=operator", check=False).err
    root("job", "run", "inherited", "--cluster=lab.alice", "--wait", "--", "cat", "/files/hers")
    (before,) = pair.tasks("shop_web")
    root("up", write(shop, {"word": "2"}))
    until(lambda: before["ID"] not in [task["ID"] for task in pair.tasks("shop_web")], 60)
    assert pair.shell(pair.runs_on("shop_web", "*")[0], "cat /index.html") == "2"
    throughout(lambda: serves(pair, 80), 2)


@pytest.mark.long  # The test above has an admin who is renamed and demoted.
def test_a_removed_admins_site_and_backups_go_on(pair: Swarm, tmp_path: pathlib.Path) -> None:
    root, carol = pair.dockherd(), pair.dockherd()
    carol.environment["DOCKHERD_TOKEN"] = root("user", "add", "carol", "--role=admin").text
    carol("docker", "secret", "create", "dockherd-backup", "-", stdin=f"RESTIC_REPOSITORY={tmp_path}\nRESTIC_PASSWORD=hush\n")
    carol("docker", "run", "-d", "-v=carols:/data", "-l=dockherd.http=*.example.com", "busybox", "httpd", "-f", "-h", "/etc")

    def is_served() -> bool:
        return all(client.request(host.address, 80, "GET", "/passwd", None, {"Host": "a.example.com"}).status == 200 for host in pair.hosts)

    until(is_served, 30)
    assert "secret dockherd-backup" in root("user", "rm", "carol").err
    throughout(is_served, 8)  # Rights to routes are checked every 5 s.
    assert [root("volume", "backup", "carols").text] == root("volume", "snapshots", "-q", "carols").lines


def test_a_removed_operators_objects_are_listed_and_transferred_on_request(pair: Swarm) -> None:
    root = pair.dockherd()
    pair.docker_of("dora")(*CREATE, "--name=left", "busybox", "sh", "-c", IDLE)
    said = root("user", "rm", "dora").err
    assert "service left" in said and "dockherd user transfer dora" in said
    assert pair.get("/services/left")["Operator"] == "dora"
    root("user", "transfer", "dora")
    pair.update("left", "--replicas=1")
    pair.runs_on("left", "*")


def test_an_admin_who_is_taken_out_of_the_users_file_leaves_their_objects_to_the_others(pair: Swarm) -> None:
    file = pathlib.Path(pair.herd.lab.directory) / "users.json"

    def set_role(role: str) -> None:
        users = json.loads(file.read_text())
        users["users"]["vera"]["role"] = role
        file.write_text(json.dumps(users))
        for at, agent in enumerate(pair.herd.agents):
            processes.send_signal(agent.pid, signal.SIGHUP)
            until(lambda at=at: pair.herd.action("whoami", "vera", at)["role"] == role, 10)

    set_role("admin")
    pair.docker_of("vera")("secret", "create", "veras", "-", stdin="hush")
    set_role("viewer")
    assert "Operator" not in pair.get("/secrets/veras")
