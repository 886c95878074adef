"""`dockherd up` reads Compose files as Debian 13's `docker compose config` does."""

import json
import pathlib
import subprocess

import pytest

from compose_reading import differences, normal
from herdlab.agent import find_binaries
from herdlab.recent import RecentClient

FILES = {
    ".env": "TAG=1.10\nexport GREETING='a $b' # note\nTWICE=1\nTWICE=2\nCOLON: ${TAG}-x\nEMPTY=\n",
    "other.env": "TAG=other\nCOMPOSE_PROJECT_NAME=named\n",
    "web.env": 'FIRST="one\\ntwo"\nGREETING\nLATER=${FIRST}!\nQUOTED="a # b"\nOVERRULED=file\n',
    "second.env": "FROM_EARLIER=$LATER\n",
    "word": "hush",
    "compose.yaml": """
include: [db/compose.yaml]
x-base: &base {restart: on-failure:3, init: yes, read_only: off, logging: {driver: local, options: {max-file: 3}}}
services:
  web:
    <<: *base
    image: shop:${TAG}
    command: run --name "a b" 'c $$d' e\\ f
    env_file: [web.env, second.env, {path: absent.env, required: false}]
    environment: {OVERRULED: own, ON: on, ZERO: 0, OCTAL: 0755, FLOAT: 1.10, TWICE: , COLON: , D: "${EMPTY:-d}${EMPTY-e}${TAG:+f}"}
    ports: [80, "8080:80", "127.0.0.1:53:53/udp", "9000-9001:90-91", "[::1]:6000:60", {target: 443, published: 8443, mode: host}]
    expose: [3000, 4000-4002]
    volumes: ["./html:/srv:ro", "rows:/rows:nocopy", /cache, "~/a:/a", {type: tmpfs, target: /t, tmpfs: {size: 1m}}]
    secrets: [word, {source: word, target: other, uid: "33", mode: 0440}]
    configs: [{source: inline, target: /etc/inline}]
    networks: {front: {aliases: [www], ipv4_address: 10.9.0.9}, default: }
    depends_on: {db: {condition: service_healthy, restart: true}}
    extra_hosts: ["a:10.0.0.1", "b=::1"]
    dns: 1.1.1.1
    ulimits: {nproc: 100, nofile: {soft: 10, hard: 20}}
    sysctls: [net.core.somaxconn=1024]
    labels: [a=b, c]
    shm_size: 1.5g
    stop_grace_period: 1m30s
    deploy:
      replicas: 2
      resources: {limits: {cpus: "0.5", memory: 64M, pids: 10}, reservations: {devices: [{capabilities: [gpu], count: all}]}}
      update_config: {parallelism: 2, delay: 500ms, order: start-first}
      restart_policy: {condition: any, window: 2m}
      placement: {constraints: [node.labels.zone == a], preferences: [{spread: node.labels.zone}]}
  worker:
    extends: {file: base/common.yaml, service: common}
    container_name: worker
    environment: [B=2]
    network_mode: service:web
  debug: {image: busybox, profiles: [tools], links: ["web:site"], volumes_from: ["web:ro"]}
volumes: {rows: {labels: {a: b}}, unused: }
networks: {front: {internal: true, ipam: {config: [{subnet: 10.9.0.0/24}]}}}
secrets: {word: {file: word}}
configs: {inline: {content: "tag $TAG"}}
""",
    "compose.override.yaml": "services: {web: {command: [other], ports: ['8080:80', '81:81'], volumes: ['./other:/srv'], labels: {a: c}}}",
    "production.yaml": "services: {web: {ports: !override ['443:443'], dns: !reset null, environment: {ZERO: !reset null}}}",
    "base/common.yaml": "services: {common: {build: {context: ../app, args: [TAG]}, environment: [A=1, B=1], volumes: ['./x:/x']}}",
    "db/compose.yaml": "services: {db: {image: 'db:$VERSION', healthcheck: {test: ready, interval: 5s}, volumes: ['./data:/data']}}",
    "db/.env": "VERSION=17",
}
CASES: list[tuple[list[str], dict[str, str]]] = [
    ([], {}),
    (["-f", "compose.yaml", "-f", "production.yaml", "--profile", "tools"], {"TAG": "shell"}),
    (["--env-file", "other.env"], {"COMPOSE_FILE": "compose.yaml:production.yaml", "COMPOSE_PROFILES": "tools"}),
]


@pytest.mark.parametrize("options,variables", CASES)
def test_both_read_the_same(options: list[str], variables: dict[str, str], tmp_path: pathlib.Path) -> None:
    folder = tmp_path / "My Shop"
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    theirs = RecentClient(tmp_path, "unix:///none")("compose", *options, "config", "--format", "json", where=folder.name, **variables)
    ours = subprocess.run([find_binaries() / "dockherd", "up", "--print", *options], cwd=folder, capture_output=True, text=True,
                          env={"HOME": str(tmp_path), **variables}, check=False)
    assert ours.returncode == 0, ours.stderr
    assert "web" in json.loads(ours.stdout)["services"]
    assert differences(normal(json.loads(ours.stdout)), normal(json.loads(theirs.stdout))) == []
