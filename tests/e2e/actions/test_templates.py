"""Templates are judged as a daemon judges them."""

import json
import subprocess

from herdlab.daemon import ask

# Name -> a body, which lacks nothing but its image.
BODIES = {
    "texts": {"Cmd": "sleep 5", "Entrypoint": ["a"], "Env": ["A=b"], "Labels": {"a": "b"}},
    "any-case": {"hostconfig": {"MEMORY": 67108864, "VolumesFrom": []}},
    "nothing": {"Env": None, "HostConfig": {"Memory": None, "Ulimits": [None]}},
    "ports": {"HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": "8080"}]}}},
    "unknown": {"Imge": "busybox", "HostConfig": {"Memry": "64m"}},
    "memory-as-text": {"HostConfig": {"Memory": "64m"}},
    "memory-as-fraction": {"HostConfig": {"Memory": 67108864.0}},
    "memory-in-any-case": {"HostConfig": {"memory": "64m"}},
    "one-volume": {"HostConfig": {"VolumesFrom": ""}},
    "port-as-number": {"HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": 8080}]}}},
    "env-as-object": {"Env": {"A": "b"}},
    "label-as-number": {"Labels": {"a": 1}},
    "flag-as-text": {"Tty": "true"},
    "interval-as-text": {"Healthcheck": {"Interval": "30s"}},
    "mount-alone": {"HostConfig": {"Mounts": {"Type": "tmpfs", "Target": "/a"}}},
    "restart-as-text": {"HostConfig": {"RestartPolicy": "always"}},
    "network-as-text": {"NetworkingConfig": {"EndpointsConfig": {"bridge": ""}}},
}


def daemon_takes(host, body):
    status, answer = ask(host.docker_socket, "POST", "/containers/create",
                         json.dumps({"Image": "no-such-image", **body}), {"Content-Type": "application/json"})
    assert status >= 400
    return b"unmarshal" not in answer


def test_what_no_daemon_takes_is_wrong_for_the_check_as_well(herd, tmp_path):
    for name, body in BODIES.items():
        (tmp_path / f"{name}.json").write_text(json.dumps(body))
    report = subprocess.run([herd[0].program, "agent", "--templates", tmp_path, "--check"],
                            capture_output=True, text=True).stdout
    lines = dict(line.split(": ", 1) for line in map(str.strip, report.splitlines()) if ": " in line)
    judged = {name: lines[name].startswith("good") for name in BODIES}
    assert judged == {name: daemon_takes(herd.hosts[0], body) for name, body in BODIES.items()}
    assert set(judged.values()) == {True, False}
    assert 'did you mean "Image"?' in lines["unknown"] and 'did you mean "Memory"?' in lines["unknown"]
