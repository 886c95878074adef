"""`dockherd up`, `down` and `ls` on real daemons, in a herd where nobody has run `docker swarm init`."""

import base64
import json
import pathlib

import pytest

from herdlab import client, until
from registries import Registry, pulled
from service_clients import Clients, serves
from swarming import IDLE, SERVER, SERVICES, Swarm, plain, uninitialized  # noqa: F401
from working import command_of
from working_herd import working_herd

SHOP = f"""
services:
  web:
    build: web
    ports: ["8090:80"]
    labels: {{dockherd.http: shop.example.org}}
    environment: [RELEASE]
    volumes: ["./html:/srv:ro", "./start.sh:/start.sh:ro"]
    secrets: [word]
    depends_on: {{migrate: {{condition: service_completed_successfully}}}}
    deploy: {{replicas: 3, update_config: {{parallelism: 3, monitor: 1s}}, rollback_config: {{monitor: 1s}}}}
  db:
    image: busybox
    container_name: shop-database
    command: [sh, -c, "sleep 1; echo start >> /rows/log; httpd -h /rows; {IDLE}"]
    healthcheck: {{test: wget -qO- 127.0.0.1/log, interval: 1s, retries: 60}}
    volumes: ["rows:/rows"]
    devices: ["/dev/null:/dev/extra"]
  migrate:
    image: busybox
    command: wget -qO- db/log
    depends_on: {{db: {{condition: service_healthy}}}}
  debug: {{image: busybox, profiles: [tools]}}
volumes: {{rows: }}
secrets: {{word: {{file: word}}}}
"""


def write(folder: pathlib.Path, files: dict[str, str]) -> pathlib.Path:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def idle(keys: str) -> str:
    return f'services:\n  app: {{image: busybox, command: [sh, -c, "{IDLE}"], deploy: {{update_config: {{monitor: 1s}}}}, {keys}}}\n'


def test_a_project_is_built_updated_without_a_lost_request_and_removed(plain: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd = plain.dockherd()
    shop = write(tmp_path / "shop", {
        "compose.yaml": SHOP, ".env": "RELEASE=1", "word": "hush", "html/css/site.css": "one",
        "web/Dockerfile": 'FROM busybox\nCMD ["/start.sh"]\n',
        "start.sh": f'#!/bin/sh\n[ $RELEASE != ill ] || {{ echo no such release; exit 3; }}\n{SERVER}'})
    (shop / "start.sh").chmod(0o755)
    assert "web: would be created" in dockherd("up", shop, "--dry-run").out and not plain.get("/services")
    said = dockherd("up", shop).out
    assert "shop: ready, 4 containers run" in said and "web: shop.example.org on every host" in said
    tasks = plain.runs_on("shop_web", "host1", "host2", "host3")
    assert {plain.shell(task, "cat /srv/css/site.css /run/secrets/word") for task in tasks} == {"onehush"}
    assert dockherd("logs", "shop/migrate").text == "start"
    assert plain.docker("exec", "shop-database", "ls", "/dev/extra").text == "/dev/extra"
    assert dockherd("ls", "--format", "{{.Name}} {{.Kind}} {{.State}}").text == "shop project ready"
    assert "not a swarm manager" in plain.docker("service", "ls", check=False).err

    ids = plain.herd.everywhere("ps", "-aq")
    assert "nothing has changed" in dockherd("up", shop).out and plain.herd.everywhere("ps", "-aq") == ids
    until(lambda: serves(plain, 80) and serves(plain, 8090), 30)
    with Clients(plain) as clients:
        write(shop, {".env": "RELEASE=2", "html/css/site.css": "two"})
        assert "web: would be updated (environment RELEASE, local files)" in dockherd("up", shop, "--dry-run").out
        dockherd("up", shop, "--no-build")
        write(shop, {".env": "RELEASE=ill"})
        failed = dockherd("up", shop, "--no-build", check=False)
    assert failed.code == 1 and "rolled back" in failed.out and "non-zero exit (3)" in failed.err, failed
    assert set(clients.answers) == {"1", "2"}, [each for each in clients.answers if each not in "12"]
    assert dockherd("ssh", "shop/web-3", "cat /srv/css/site.css; hostname; wget -qO- db/log").lines == ["twoweb-3", "start"]

    dockherd("down", "-f", shop / "compose.yaml")
    assert not [name for name in plain.containers() if "shop" in name] and not plain.get("/configs") and not plain.get("/secrets")
    assert "shop_default" not in plain.docker("network", "ls").out and "shop_rows" in plain.docker("volume", "ls").out
    assert dockherd("down", "shop", "-v").text == "volume shop_rows: removed"


@pytest.mark.long  # The first test has a project's life.
def test_a_folder_that_is_written_to_is_kept_and_follows_local_changes(plain: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd = plain.dockherd()
    file = idle("volumes: ['./data:/data', './uploads:/uploads', /anonymous]").replace("deploy: {", "deploy: {placement: {constraints: [node.hostname==host2]}, ")
    blog = write(tmp_path / "blog", {"compose.yaml": file, "data/ä b/kept": "1", "data/both": "1", "data/gone": "1"})
    assert "./data: copied (to the volume blog_data.local)" in dockherd("up", blog).out
    plain.shell(plain.runs_on("blog_app", "host2")[0], "echo theirs | tee /data/both /data/new /uploads/a /anonymous/a")

    write(blog, {"compose.yaml": file.replace("/anonymous", "/anonymous, './more:/more'"), "more/a": "more\n",
                 "data/ä b/kept": "2\n", "data/both": "ours\n"})
    (blog / "data/gone").unlink()
    assert "containers have changed both" in dockherd("up", blog, check=False).err
    dockherd("up", blog, "--overwrite")
    (task,) = plain.runs_on("blog_app", "host2")
    assert plain.shell(task, "echo /data/*; cat /data/*/kept /data/both /uploads/a /anonymous/a /more/a").splitlines() == [
        "/data/both /data/new /data/ä b", "2", "ours", "theirs", "theirs", "more"]
    dockherd("down", "blog", "--volumes")
    assert "blog" not in plain.docker("volume", "ls").out and not plain.get("/configs")


def test_an_operator_s_project_is_their_own_and_answers_to_the_commands_of_clusters(plain: Swarm, tmp_path: pathlib.Path) -> None:
    ann, root = plain.dockherd("ann"), plain.dockherd()
    lab = write(tmp_path, {"lab.yaml": idle("environment: {WORD: whispered}"), "bad.yaml": idle("privileged: true")}) / "lab.yaml"
    ann("up", lab, "--wait")
    assert "Privileged" in ann("up", tmp_path / "bad.yaml", check=False).err
    assert plain.get("/services/lab-ann_app")["Spec"]["TaskTemplate"]["Resources"]["Limits"]["MemoryBytes"] == 512 << 20
    assert (ann("ls", "-q").lines, root("ls", "-q").lines, plain.dockherd("bob")("ls", "-q").lines) == (["lab"], ["lab-ann"], [])
    assert "belongs to the operator ann" in root("up", lab, "-p", "lab-ann", check=False).err

    ann("cluster", "scale", "lab", 2, "--wait")
    assert "lab: ready, 2 of 2 nodes run" in ann("cluster", "show", "lab").out and ann("cluster", "ls", "-q").text == "lab"
    assert plain.docker_of("ann")("exec", "app-1.lab.ann", "sh", "-c", "echo $DOCKHERD_NODE").text == "1"
    ann("job", "run", "look", "--cluster", "lab", "--image", "busybox", "--wait", "--", "nslookup", "-type=a", "app-2.")

    container = plain.tasks("lab-ann_app")[0]["Status"]["ContainerStatus"]["ContainerID"]
    asked = ["/services", "/services/lab-ann_app", "/tasks", "/containers/json?all=1", f"/containers/{container}/json", "/volumes",
             "/system/df", "/events?since=0&until=1s", "/services/lab-ann_app/logs?stdout=1", "/swarm/backup?key=service/lab-ann_app",
             '/volumes?filters={"name":["dockherd"]}']

    def shown_to(user: str) -> list[str]:
        ask = plain.herd.ask(user)
        answers = {target: ask("GET", target, **SERVICES) for target in asked}
        answers |= {"inspect-container": ask.action("inspect-container", id=container), "list-containers": ask.action("list-containers")}
        assert answers["/services"].status == answers["list-containers"].status == 200
        return [what for what, answer in answers.items() if "whispered" in answer.text]

    assert shown_to("vera") == [*asked[:3], asked[4], "inspect-container"] and shown_to("mona") == []
    ann("job", "rm", "look")
    ann("cluster", "rm", "lab")
    ann("down", "bad")
    assert not plain.containers()


def test_what_cannot_work_is_refused_before_anything_changes(plain: Swarm, tmp_path: pathlib.Path) -> None:
    for file, error in ((idle("enviroment: []"), 'did you mean "environment"'),
                        (idle("volumes: ['rows:/a']") + "volumes: {rows: {external: true}}", "the volume rows is external"),
                        (idle("secrets: [a]") + "secrets: {a: {file: nowhere}}", "nowhere: No such file"),
                        (idle("labels: {dockherd.http: 'https://a.org'}"), "app: the label dockherd.http must be"),
                        (idle("restart: sometimes"), "services.app.restart must be no, always"),
                        ("services: {app: {image: away.invalid/none}}", "away.invalid")):
        ended = plain.dockherd()("up", write(tmp_path / "typo", {"compose.yaml": file}), check=False)
        assert ended.code != 0 and error in ended.err, ended
    assert not plain.get("/services") and "typo" not in plain.docker("network", "ls").out
    body = {"Image": "busybox", "Labels": {"com.docker.compose.project": "typo"}, "HostConfig": {"Binds": ["/no/where:/srv"]}}
    created = plain.herd.ask("root")("POST", "/containers/create", body).json
    plain.docker("rm", created["Id"])
    assert "no host has /no/where" in created["Warnings"][0]


def test_a_backup_brings_all_back_to_an_empty_herd(plain: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd, backup = plain.dockherd(), tmp_path / "herd.backup"
    file = idle("secrets: [word], ports: ['8090:80']").replace(IDLE, f"httpd -h /run/secrets; {IDLE}")
    file += f'  db: {{image: busybox, command: [sh, -c, "{IDLE}"], volumes: ["rows:/rows"]}}\nvolumes: {{rows: }}\nsecrets: {{word: {{file: word}}}}'
    shop = write(tmp_path / "shop", {"compose.yaml": file, "word": "hush-hush"})
    dockherd("up", shop)
    plain.herd.run("nightly", "true", schedule="30 2 * * *")
    plain.herd.action("create-cluster", name="lab", image="busybox")
    assert "1 cluster, 1 schedule, 1 network, 1 secret, 2 services" in dockherd("backup", backup).err
    assert "hush-hush" not in backup.read_text() and "aHVzaC1odXNo" not in backup.read_text() and backup.stat().st_mode & 0o77 == 0
    assert "does not permit" in plain.dockherd("vera")("backup", "-", check=False).err
    dockherd("down", "shop", "-v")
    plain.herd.clear()

    ended = dockherd("restore", backup, check=False)
    assert ended.code == 1 and "service/shop_db: it had the volume shop_rows" in ended.err, ended
    assert "service/shop_app: already exists" in dockherd("restore", backup, "--empty-volumes").out
    assert "nothing has changed" in dockherd("up", shop).out
    until(lambda: client.request(plain.hosts[0].address, 8090, target="/word", timeout=5).text == "hush-hush", 30)
    assert plain.herd.job("nightly")["state"] == "scheduled" and plain.herd.cluster("lab", "ready")
    backup.write_text(backup.read_text()[:-20])
    assert "truncated" in dockherd("restore", backup, check=False).err
    plain.herd.clear()
    dockherd("down", "shop", "-v")


@pytest.mark.long  # tests/unit/agent/controllers/projects has what these keys become.
def test_namespaces_hooks_and_docker_sock(plain: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd = plain.dockherd()
    file = idle("post_start: [{command: touch /started}], volumes: ['/var/run/docker.sock:/docker.sock:ro'], environment: [RELEASE]")
    file += f'  side: {{image: busybox, command: [sh, -c, "echo side > /tmp/index.html; httpd -h /tmp; {IDLE}"], network_mode: "service:app"}}\n'
    for release in (1, 2):
        dockherd("up", write(tmp_path / "pair", {"compose.yaml": file, ".env": f"RELEASE={release}"}))
        until(lambda: dockherd("ssh", "pair/app", "ls /started && wget -qO- 127.0.0.1", check=False).lines == ["/started", "side"], 60, interval=0.5)
    assert json.loads(plain.docker("inspect", "app-1.pair.root").out)[0]["Mounts"][0]["Source"].endswith("/dockherd.sock")
    write(tmp_path / "pair", {"compose.yaml": idle("")})
    assert "side: removed" in dockherd("up", tmp_path / "pair").out
    dockherd("down", "pair")


@pytest.mark.long  # It starts a registry on each host.
def test_the_credentials_of_docker_login_pull_an_image_and_are_kept_encrypted(plain: Swarm, registry: Registry, tmp_path: pathlib.Path) -> None:
    login, image = base64.b64encode(b"ann:open-sesame").decode(), pulled("private:1")
    for host in plain.hosts:
        registry.start(host, "private:1", login=login)
    dockherd = plain.dockherd()
    shop = write(tmp_path / "private", {"compose.yaml": f"services: {{app: {{image: '{image}', scale: 0}}}}"})
    dockherd.environment["DOCKER_CONFIG"] = str(shop)
    assert dockherd("up", shop, check=False).code != 0 and not plain.get("/services")
    write(shop, {"config.json": json.dumps({"auths": {image.partition("/")[0]: {"auth": login}}})})
    dockherd("up", shop)
    plain.docker("rmi", image)
    dockherd("cluster", "scale", "private", 1)
    until(lambda: plain.herd.everywhere("images", "-q", image), 60, what="a host has pulled it with the service's credentials", interval=0.3)
    (item,) = [json.loads(line) for line in dockherd("backup", "-").lines if "service/private_app" in line]
    assert set(item["sealed"]) == {"data", "keys"}
    dockherd("down", "private")


@pytest.mark.long  # test_a_backup_brings_all_back_to_an_empty_herd has the same with one key.
def test_a_herd_with_another_key_needs_the_old_one_to_restore_secrets(plain: Swarm, tmp_path: pathlib.Path) -> None:
    file = idle("secrets: [word]") + "secrets: {word: {file: word}}"
    plain.dockherd("ann")("up", write(tmp_path / "shop", {"compose.yaml": file, "word": "hush"}))
    plain.dockherd()("backup", tmp_path / "herd.backup")
    plain.dockherd("ann")("down", "shop")
    with working_herd(1) as other:
        dockherd, ann = (command_of(user, other, tmp_path) for user in ("root", "ann"))
        assert "encrypted with another key" in dockherd("restore", tmp_path / "herd.backup", check=False).err
        dockherd("restore", tmp_path / "herd.backup", "--key", plain.herd.agents[0].conf["key"])
        assert "nothing has changed" in ann("up", tmp_path / "shop").out
        assert ann("ssh", "shop/app", "cat /run/secrets/word").text == "hush"
