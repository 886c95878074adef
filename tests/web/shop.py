"""A herd as somebody might have it: four hosts that run a shop. For pictures; all is busybox at heart."""

import json
import pathlib
import time
from typing import TYPE_CHECKING

from herdlab.lab import herd_is_whole

if TYPE_CHECKING:
    from routed_herd import RoutedHerd

HOSTS = ["oslo", "bergen", "tromso", "molde"]
IMAGES = {"nginx": "nginx:1.27", "api": "registry.example/shop/api:4.2.0", "worker": "registry.example/shop/worker:4.2.0",
          "postgres": "postgres:16", "redis": "redis:7", "prometheus": "prom/prometheus:v2.53.0"}

# Work for about a share of a processor, between lines of a log.
WORK = "n=0; while [ $n -lt {effort} ]; do n=$((n+1)); done"
LOGS = {
    "web": r"""i=0; while :; do i=$((i+1)); p=$(echo / /cart /search?q=lamp /item/$((i%90)) | cut -d' ' -f$((i%4+1)));
        s=200; [ $((i%23)) = 0 ] && s=304; [ $((i%61)) = 0 ] && s=502 && echo "upstream timed out while reading from api-2" >&2;
        echo "10.0.4.$((i%200+2)) \"GET $p HTTP/1.1\" $s $((i*7919%24000+180)) 0.0$((i%89+10))"; WORK; usleep 200000; done""",
    "api": r"""i=0; while :; do i=$((i+1)); echo "INFO order $((41000+i)) accepted, $((i%7+1)) items"; WORK; usleep 300000; done""",
    "worker": r"""while :; do echo "INFO mail sent"; WORK; sleep 1; done""",
}


def template(image, kind, effort, port=None, memory=256, check=True):
    body = {
        "Image": image,
        "Cmd": ["sh", "-c", LOGS[kind].replace("WORK", WORK.format(effort=effort))],
        "StopSignal": "SIGKILL",
        "Labels": {"app": "shop", "tier": kind},
        "HostConfig": {"Memory": memory << 20, "NanoCpus": 250_000_000, "NetworkMode": "bridge",
                       "RestartPolicy": {"Name": "unless-stopped"}},
    }
    if check:
        body["Healthcheck"] = {"Test": ["CMD", "test", "!", "-e", "/sick"], "Interval": 10**9, "Retries": 1}
    if port:
        body["ExposedPorts"] = {f"{port}/tcp": {}}
        body["HostConfig"]["PublishAllPorts"] = True
    return body


TEMPLATES = {
    "web": template(IMAGES["nginx"], "web", 2000, port=80),
    "api": template(IMAGES["api"], "api", 4000, port=3000, memory=512),
    "worker": template(IMAGES["worker"], "worker", 6000, check=False),
}


PROJECT = f"""
x-server: &server
  command: [sh, -c, "echo shop > /tmp/index.html; exec httpd -f -h /tmp"]
  init: true
services:
  web:
    <<: *server
    image: {IMAGES["nginx"]}
    labels: {{dockherd.http: "shop.example.org,www.example.org"}}
    deploy: {{replicas: 3}}
  api:
    <<: *server
    image: {IMAGES["api"]}
    labels: {{dockherd.http: shop.example.org/api, dockherd.http.strip-prefix: "true"}}
    deploy: {{replicas: 2}}
  worker: {{<<: *server, image: "{IMAGES["worker"]}", deploy: {{mode: global}}}}
  db:
    image: {IMAGES["postgres"]}
    command: [sh, -c, "dd if=/dev/urandom of=/var/lib/postgresql/data/rows bs=1M count=48; exec sleep 100000"]
    init: true
    volumes: ["orders:/var/lib/postgresql/data"]
volumes: {{orders: {{labels: {{dockherd.standby: 2, dockherd.backup: "@daily"}}}}}}
"""


BLOG = f"""
services:
  web: {{image: "{IMAGES["nginx"]}", command: httpd -f -h /etc, init: true, labels: {{dockherd.http: blog.example.org}}, volumes: ["posts:/posts"]}}
  mailer: {{image: "{IMAGES["worker"]}", command: sleep 100000, init: true, deploy: {{update_config: {{order: stop-first, failure_action: continue}}}}}}
volumes: {{posts: null}}
"""


def deploy(routed: "RoutedHerd", folder: pathlib.Path) -> None:
    """The shop as a project, served by HTTPS."""
    for image in IMAGES.values():
        routed.docker("tag", "busybox", image)
    for name in ("shop.example.org", "www.example.org"):
        routed.pebble.point(name, routed.hosts[0].address)
    (folder / "shop.yaml").write_text(PROJECT)
    routed.dockherd()("up", folder / "shop.yaml")
    (folder / "restic").write_text("RESTIC_REPOSITORY=/mnt/backups\nRESTIC_PASSWORD=for the picture\n")
    routed.docker("swarm", "init")
    routed.docker("secret", "create", "dockherd-backup", folder / "restic")
    for name in ("shop.example.org", "www.example.org"):
        routed.everywhere(f"https://{name}/")


def trade(routed: "RoutedHerd", folder: pathlib.Path, minutes: int) -> None:
    """Some requests and a second release for the charts, and another project, whose worker crashes."""
    (folder / "blog.yaml").write_text(BLOG)
    routed.pebble.point("blog.example.org", routed.hosts[0].address)
    routed.dockherd()("up", folder / "blog.yaml")
    routed.docker("service", "update", "-d", "--args", "false", "blog_mailer")
    for second in range(minutes * 60):
        for _ in range(1 + second // 45):
            routed.fetch(routed.hosts[second % 3], "https://shop.example.org/")
        if second == minutes * 30:
            (folder / "shop.yaml").write_text(PROJECT.replace("echo shop", "echo sale"))
            routed.dockherd()("up", folder / "shop.yaml")
        time.sleep(1)


def start(lab):
    """The agents of a new herd of four in `lab`."""
    templates = lab.directory / "templates"
    templates.mkdir()
    for name, body in TEMPLATES.items():
        (templates / f"{name}.json").write_text(json.dumps(body))
    hosts = lab.up(len(HOSTS))
    agents = [host.agent(name=name, conf={"templates": str(templates)}) for host, name in zip(hosts, HOSTS)]
    for agent in agents:
        agent.begin()
    for agent in agents:
        agent.wait_until_up()
    herd_is_whole(agents)
    return agents


def fill(agents):
    """Containers on all hosts, in all states."""
    hosts = [agent.host for agent in agents]
    for name in IMAGES.values():
        for host in hosts[:2] if name.startswith("prom") else hosts[:3] if name.startswith("redis") else hosts:
            host.docker("tag", "busybox", name)
    for name, count in [("web", 10), ("api", 7), ("worker", 6)]:
        reply = agents[0].action("create-container", template=name, instances=count, name=name + "-{n}", start=True,
                               timeout_seconds=120)
        assert reply.status == 200, reply
    for number, host in enumerate(hosts[:2], start=1):
        host.docker("run", "-d", "--name", f"orders-db-{number}", "--memory", "1g", "--label", "app=shop",
                    "--label", "tier=data", "--volume", "orders:/var/lib/postgresql/data", IMAGES["postgres"],
                    "sleep", "100000")
    hosts[2].docker("run", "-d", "--name", "sessions", "--label", "app=shop", IMAGES["redis"], "sleep", "100000")
    hosts[1].docker("run", "-d", "--name", "metrics", "--publish", "9090:9090", IMAGES["prometheus"], "sleep", "100000")
    hosts[3].docker("run", "--name", "nightly-report", "--label", "app=shop", IMAGES["worker"], "sh", "-c",
                    "echo 'ERROR no such table: returns'; exit 3", check=False)
    hosts[3].docker("create", "--name", "import", "--label", "app=shop", IMAGES["worker"], "sleep", "9")
    agents[0].action("stop-container", id="worker-6")
    agents[0].action("pause-container", id="worker-2")
    owner = next(host for host in hosts if "api-5" in host.docker("ps", "--format", "{{.Names}}").split())
    owner.docker("exec", "api-5", "touch", "/sick")
