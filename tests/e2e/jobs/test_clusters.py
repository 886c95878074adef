"""Clusters, their files and their images on real daemons."""

import json
import os
import json
import pathlib
from typing import Any

import pytest

from docker_cli import Cli, Outcome
from herdlab import until
from herdlab.package_image import package_image
from working import bob, command_of, work, workers  # noqa: F401
from working_herd import TOKENS, WorkingHerd

LAB = ("cluster", "create", "lab", "--image", "busybox", "--share", "/files", "--wait")
FLOOD = """
x-dockherd: { share: /files, expire: 8h }
x-plain: &plain { image: busybox, init: true }
services:
  target:
    <<: *plain
    command: sh -c 'sleep 1; echo ${WORD:-hello} > /tmp/index.html; echo start >> /data/log; httpd -f -h /tmp'
    healthcheck: { test: "wget -qO- 127.0.0.1", interval: 1s, retries: 60 }
    volumes: [data:/data, /anonymous]
  client:
    <<: *plain
    command: sh -e "/files/ä b/client.sh"
    depends_on: { target: { condition: service_healthy } }
    deploy: { replicas: 3 }
  measure:
    image: busybox
    command: wget -O /out/{n}.txt target
    x-dockherd: { job: { array: 1-3, parallel: 2, results: /out } }
volumes: { data: }
"""


def nodes_by_host(work: WorkingHerd, user: str = "bob") -> dict[str, str]:
    return {node["host"]: f"lab/{node['name']}" for node in work.cluster("lab", "ready", user)["nodes"]}


@pytest.mark.main
def test_a_cluster_from_its_creation_to_its_deletion(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    ann = command_of("ann", work, tmp_path)
    made = ann(*LAB, "-n", 3)
    assert made.text == "lab: ready, 3 of 3 nodes run" and "no locks" in made.err and "512 MiB" in made.err
    assert len(nodes_by_host(work, "ann")) > 1
    address = ann("ssh", "lab/node-2", "httpd -h /etc; hostname -i").text
    (tmp_path / "it's.sh").write_text("wget -qO- node-2/hostname >> /files/seen")
    ann("scp", tmp_path / "it's.sh", "lab/node-1:/files/sim.sh")
    ann("job", "run", "sim", "--cluster", "lab", "--array", "1-6", "--wait", "--", "sh", "/files/sim.sh")
    ann("scp", "lab/node-3:/files", tmp_path)
    assert (tmp_path / "files/seen").read_text() == "node-2\n" * 6

    bob("cluster", "create", "lab", "--image", "busybox", "--wait")
    assert bob("ssh", "lab", f"timeout 2 wget -qO- {address}/hostname || echo apart").text == "apart"
    assert bob("cluster", "ls", "-q").lines == ["lab"] and "no cluster" in bob("ssh", "lab.ann", check=False).err
    assert "quota of ann" in ann("cluster", "scale", "lab", 30, check=False).err

    ann("ssh", "lab/node-1", "echo mine > /note")
    assert "/files" in ann("cluster", "save", "lab/node-1", "ann/lab:1").err
    assert work.everywhere("run", "--rm", "--network", "none", "ann/lab:1", "cat", "/note") == ["mine"] * 3
    assert "ann/NAME" in ann("cluster", "save", "lab", "busybox", check=False).err
    work.everywhere("rmi", "ann/lab:1")
    assert ann("cluster", "scale", "lab", 2, "--wait").text == "lab: ready, 2 of 2 nodes run"
    assert ann("cluster", "stop", "lab", "--wait").text == "lab: stopped, 0 of 2 nodes run"
    work.everywhere("system", "prune", "-f", "--volumes")
    ann("cluster", "start", "lab", "--wait")
    ann("move", "node-2.lab.ann")
    assert ann("ssh", "lab/node-2", "wc -l < /files/seen").text == "6"
    work.clear()
    assert work.everywhere("ps", "-aq") + work.everywhere("network", "ls", "-qf", "type=custom") == []
    assert [name for name in work.everywhere("volume", "ls", "-q") if "card" not in name] == []


@pytest.mark.long  # The first test has the same by actions.
def test_the_command_line_has_dockers_habits(work: WorkingHerd, bob: Cli) -> None:
    assert bob("whoami").text.startswith("bob (operator) at host") and json.loads(bob("whoami", "--format", "json").out)["name"] == "bob"
    bob("cluster", "create", "one", "--image", "busybox", "-n", 2, "--wait", "--", "sh", "-c", "trap exit TERM; echo I am $DOCKHERD_NODE; sleep 600 & wait")
    bob("cluster", "create", "two", "--image", "busybox", "--wait")
    assert [each["name"] for each in json.loads(bob("cluster", "inspect", "one", "two").out)] == ["one", "two"]
    partly = bob("cluster", "inspect", "-f", "{{.name}} {{.services.node.replicas}}", "none", "one", check=False)
    assert (partly.code, partly.lines) == (1, ["one 2"]) and "none" in partly.err
    assert sorted(line.split()[-1] for line in bob("cluster", "logs", "one").lines) == ["1", "2"]
    for name in ("one/node-2", "node-2.one.bob"):
        assert bob("logs", name).text == "I am 2"
        assert bob("exec", name, "hostname").text == bob("ssh", name, "hostname").text == "node-2"
    assert bob("network", "inspect", "-f", "{{.IPAM.Driver}}", "cluster-one.bob", "cluster-two.bob").lines == ["default"] * 2
    for name in ("a", "b"):
        bob("job", "run", name, "--cluster", "two", "--", "true")
    bob("job", "wait", "a", "b")
    assert bob("job", "inspect", "--format", "{{.state}}", "a", "b").lines == ["done"] * 2
    assert bob("job", "rm", "a", "b").lines == ["a", "b"] and bob("cluster", "rm", "one", "two").lines == ["one", "two"]


@pytest.mark.long  # test_shared_files has a hang, and test_standby a home that is lost.
def test_shared_files_outlast_a_home_that_hangs_and_boots(work: WorkingHerd, bob: Cli) -> None:
    work.action("create-cluster", at=1, name="lab", image="busybox", nodes=2, share="/files", host="host3")
    assert work.cluster("lab", "ready")["home"] == "host2"
    bob("ssh", "lab", "echo kept > /files/note")
    work.hosts[1].pause()
    work.hosts[2].docker("exec", "-d", "node-2.lab.bob", "cat", "/files/note")
    work.hosts[2].docker("rm", "-f", "node-2.lab.bob")
    assert any("host2 does not answer" in line for line in work.cluster("lab", "degraded")["missing"])
    work.hosts[1].resume()
    for host in work.hosts[1:]:
        host.off()
        work.repair()
        until(lambda: bob("ssh", "lab", "cat /files/note").text == "kept", 90, what=f"{host.name} is back", interval=0.5)
    assert bob("cluster", "start", "lab", "--wait").text == "lab: ready, 2 of 2 nodes run"


@pytest.mark.long  # The first test has shared files.
def test_the_herds_own_storage_is_used_where_there_is_one(work: WorkingHerd, bob: Cli) -> None:
    storage = work.hosts[2].directory / "storage"
    with work.settings(2, sharedFiles=str(storage)):
        refused = bob(*LAB, "--host", "host3", "--timeout", 5, check=False)
        assert refused.code != 0 and "no shared files" in refused.out
        storage.mkdir()
        assert "no locks" not in bob(*LAB, "--host", "host3").err
        bob("ssh", "lab", "echo kept > /files/note")
        bob("cluster", "rm", "lab")
        assert [each.read_text() for each in storage.glob("lab.bob-*/note")] == ["kept\n"]


@pytest.mark.long  # test_a_cluster_from_its_creation_to_its_deletion has the main case of clusters.
def test_ssh_and_scp_need_no_port(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    work.hosts[0].daemon.load(package_image("sshd:latest", "openssh-server"))
    bob("cluster", "create", "lab", "--image", "sshd", "--host", "host1", "--wait")
    bob("exec", "node-1.lab.bob", "sh", "-c", "umask 0; mkdir -p /run/sshd")  # As an exec with the umask 0 makes it.
    login = bob("ssh", "lab/node-1", '[ "$SSH_CONNECTION" ] && hostname; exit 7', check=False)
    assert (login.text, login.err, login.code) == ("node-1", "", 7)
    (tmp_path / "data").write_bytes(os.urandom(2 << 20))
    bob("scp", tmp_path / "data", "lab/node-1:/tmp")
    (tmp_path / "config").write_text(bob("ssh", "--config").out)
    back = bob.raw("-F", tmp_path / "config", "node-1.lab.dockherd", "cat /tmp/data", program="ssh")
    assert back.stdout == (tmp_path / "data").read_bytes()


@pytest.mark.long  # The simulation has clusters that expire.
def test_an_idle_cluster_stops_and_a_forgotten_one_expires(work: WorkingHerd, bob: Cli) -> None:
    work.action("create-cluster", name="busy", image="busybox", idle="4s", cpus=0.2, cmd="while :; do :; done")
    work.cluster("busy", "ready")
    assert "is deleted in 7h59m" in bob("cluster", "create", "lab", "--image", "busybox", "--idle", "6s", "--expire", "479m59s", "--wait").out
    assert work.cluster("lab", "stopped")["stopped"] == "idle for 6s"
    assert work.told("cluster-idle")["name"] == "lab.bob" and work.cluster("busy", "ready")
    bob("cluster", "extend", "lab", "4s")
    assert work.told("cluster-expires")["time"] <= work.told("cluster-expired")["time"]
    until(lambda: bob("cluster", "ls", "-q").lines == ["busy"], 60, what="it is gone")


@pytest.mark.long  # test_pages.py brings up the file of the guide to clusters.
def test_one_file_brings_up_an_experiment_once(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    file = tmp_path / "flood.yaml"
    file.write_text(FLOOD, encoding="utf-16", newline="\r\n")
    script = tmp_path / "files/ä b/client.sh"
    script.parent.mkdir(parents=True)
    script.write_text("wget -qO- target >> /files/got; sleep 600")
    assert "flood: ready, 4 of 4 nodes run" in bob("up", file, "--wait").out
    job, nodes = work.job("flood-measure", state="done"), work.cluster("flood", "ready")["nodes"]
    assert len({node["host"] for node in nodes}) > 1
    bob("up", file, "--wait")
    assert (work.job("flood-measure"), work.cluster("flood", "ready")["nodes"]) == (job, nodes)
    (tmp_path / ".env").write_text("WORD=other\n")
    script.write_text("changed")
    bob("up", file, "--wait")
    assert bob("ssh", "flood/client-3", "cat /files/*/client.sh").text == "changed"
    assert len([name for name in work.everywhere("volume", "ls", "-q") if len(name) == 64]) == 2
    assert bob("ssh", "flood/target", "cat /files/got /tmp/index.html /data/log").lines == ["hello"] * 3 + ["other", "start", "start"]

    ids = work.everywhere("ps", "-q")
    file.write_text(FLOOD.replace("image: busybox, init", "image: bysubox, init"))
    assert "stays as it is: No such image" in bob("up", file, "--wait", check=False).out and work.everywhere("ps", "-q") == ids
    file.write_text("services: {a: {build: ., deploy: {mode: global}}}\nsecrets: {}")
    assert "not supported: secrets, services.a.build, services.a.deploy.mode" in bob("up", file, check=False).err
    file.write_text("x-dockherd: {share: /files, files: nowhere}\nservices: {a: {image: busybox}}")
    assert "nowhere: No such file" in bob("up", file, "-p", "other", check=False).err
    for name, service, missing in (("ill", "image: busybox, command: sh -c 'exit 3'", "a-1: Exited (3)"), ("typo", "image: bysubox", "No such image"),
                                   ("loop", "image: busybox, restart: always, init: true, command: ehco", "dockherd logs a-1.loop.bob")):
        (tmp_path / "compose.yml").write_text(f"services: {{a: {{{service}}}}}")
        failed = bob("up", tmp_path, "-p", name, "--cluster", "--wait", check=False)
        assert failed.code == 1 and missing in failed.out


@pytest.mark.long  # test_updates.py has the same rollback for plain containers.
def test_a_member_whose_new_settings_fail_is_rolled_back(work: WorkingHerd, tmp_path: pathlib.Path) -> None:
    ann, file = command_of("ann", work, tmp_path), tmp_path / "shop.yaml"

    def up(release: int, command: str) -> Outcome:
        file.write_text("services: {web: {image: busybox, init: true, ports: ['9400:80'], "
                        f"command: \"{command}\", environment: {{RELEASE: '{release}'}}}}}}")
        return ann("up", file, "--cluster", "--wait", check=False)

    assert up(1, "sleep 600").code == up(2, "sleep 600").code == 0
    assert ann("ssh", "shop/web-1", "echo $RELEASE").text == "2"
    ids = work.everywhere("ps", "-aq")
    failed = up(3, "sh -c 'exit 3'")
    assert failed.code == 1 and "web-1: it was rolled back to its old settings: it ended" in failed.out
    assert ann("ssh", "shop/web-1", "echo $RELEASE").text == "2" and work.everywhere("ps", "-aq") == ids
    assert up(4, "echo done").code == 0 and ann("logs", "shop/web").lines == ["done"]


def test_operators_have_images_below_their_name_within_a_quota(work: WorkingHerd, tmp_path: pathlib.Path) -> None:
    (tmp_path / "config.json").write_text(json.dumps({"HttpHeaders": {"Authorization": f"Bearer {TOKENS['ann']}"}}))
    docker, recipe = Cli(work.agents[2], tmp_path), "FROM busybox\nRUN head -c {} /dev/urandom > /data\n"
    for options in ("-t busybox", "-t ann/a -t bob/a", "", "-t ann/a --network host"):
        assert "Error response" in docker("build", *options.split(), "-", stdin=recipe.format(1), check=False).err
    docker("create", "--name", "own", "-e", "constraint:node==host1", "-m", "64m", "--cpus", "0.1", "busybox")
    work.action("create-container", name="other", image="busybox")
    assert "No such container" in docker("commit", "other", "ann/stolen", check=False).err
    docker("commit", "own", "ann/saved")
    for arguments in (["tag", "ann/saved", "busybox"], ["rmi", "busybox"], ["commit", "own", "bob/saved"]):
        assert "ann/NAME" in docker(*arguments, check=False).err
    docker("build", "-t", "ann/big", "-", stdin=recipe.format(12 << 20))
    assert len(work.everywhere("images", "-q", "ann/big")) == 3
    assert "quota of ann" in docker("tag", "ann/saved", "ann/more", check=False).err
    docker("rmi", "ann/big")
    docker("tag", "ann/saved", "ann/more")
    assert "quota.images" in work.ask()("POST", "/commit?container=other&repo=bob/a").json["message"]


def test_an_external_volume_is_the_one_that_exists(work: WorkingHerd) -> None:
    def up() -> Any:
        file = {"services": {"db": {"image": "busybox", "volumes": ["rows:/d"]}}, "volumes": {"rows": {"external": {"name": "old-rows"}}}}
        return work.ask("root").action("up", name="shop", body=file)

    assert 'no host that answers has a volume "old-rows"' in up().json["error"]
    work.hosts[1].docker("volume", "create", "old-rows")
    assert up().status == 200
    until(lambda: "old-rows" in work.hosts[1].docker("ps", "-a", "--no-trunc", "--format", "{{.Mounts}}"), 60)
    work.clear()
    work.hosts[1].docker("volume", "rm", "old-rows")


def test_an_operator_cannot_take_the_names_of_anothers_clusters(work: WorkingHerd) -> None:
    ask = work.ask()
    for reply in (ask.create("node-1.lab.ann"), ask("POST", "/networks/create", {"Name": "cluster-lab.ann"}),
                  ask("POST", "/volumes/create", {"Name": "rows.lab.ann"})):
        assert reply.status == 403 and "reserved for the clusters of ann" in reply.json["message"]
    assert ask.create("web.ann").status == 201
    assert ask("POST", "/containers/web.ann/rename?name=node-1.lab.ann").status == 403
    assert ask("DELETE", "/containers/web.ann").status == 204
    mistyped = ask.create("web", NetworkMode="shopp")
    assert (mistyped.status, "network shopp not found" in mistyped.json["message"]) == (403, True)
