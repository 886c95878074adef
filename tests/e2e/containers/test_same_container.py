"""What is made anew is what it was: a container with all kinds of settings is moved, updated and rescheduled."""

import json
from typing import Any

import pytest

from herdlab import until
from moving_herd import Moving, moving, three  # noqa: F401

CONFIG = {
    "Image": "busybox", "Hostname": "db", "Domainname": "example.org", "User": "7:8", "Tty": True, "OpenStdin": True, "StdinOnce": True,
    "AttachStdin": True, "AttachStdout": True, "AttachStderr": True, "ExposedPorts": {"80/tcp": {}, "53/udp": {}},
    "Env": ["A=b c", "EMPTY="], "Entrypoint": ["sleep"], "Cmd": ["3600"], "WorkingDir": "/tmp", "Volumes": {"/anonymous": {}},
    "Healthcheck": {"Test": ["CMD", "true"], "Interval": 10**9, "Timeout": 9 * 10**9, "Retries": 7, "StartPeriod": 10**9},
    "Labels": {"ä": "ö", "com.docker.swarm.reschedule-policies": '["on-node-failure"]', "com.docker.swarm.constraints": '["node==~host1"]'},
    "StopSignal": "SIGKILL", "StopTimeout": 3, "Shell": ["/bin/sh", "-ec"], "OnBuild": ["RUN true"], "ArgsEscaped": True,
}
HOST_CONFIG = {
    "Binds": ["rows:/rows:ro"], "LogConfig": {"Type": "json-file", "Config": {"max-size": "1m"}}, "NetworkMode": "front",
    "PortBindings": {"80/tcp": [{"HostIp": "", "HostPort": "9480"}]}, "RestartPolicy": {"Name": "on-failure", "MaximumRetryCount": 4},
    "ConsoleSize": [24, 80], "Annotations": {"a": "b"}, "CapAdd": ["NET_ADMIN"], "CapDrop": ["MKNOD"], "CgroupnsMode": "private",
    "Dns": ["192.0.2.53"], "DnsOptions": ["ndots:2"], "DnsSearch": ["example.org"], "ExtraHosts": ["far:192.0.2.9"], "GroupAdd": ["9"],
    "IpcMode": "shareable", "OomScoreAdj": 100, "ReadonlyRootfs": True, "SecurityOpt": ["no-new-privileges"], "Tmpfs": {"/run": "size=1m"},
    "ShmSize": 1 << 20, "Sysctls": {"net.ipv4.ip_forward": "0"}, "Runtime": "runc", "CpuShares": 1, "Memory": 64 << 20,
    "MemoryReservation": 32 << 20, "MemorySwap": 128 << 20, "CpuPeriod": 50_000, "CpuQuota": 25_000, "CpusetCpus": "0", "PidsLimit": 99,
    "DeviceCgroupRules": ["c 1:3 r"], "Ulimits": [{"Name": "nofile", "Soft": 100, "Hard": 200}], "Init": True,
    "Mounts": [{"Type": "tmpfs", "Target": "/fast", "TmpfsOptions": {"SizeBytes": 1 << 20, "Mode": 0o700}},
               {"Type": "volume", "Source": "more", "Target": "/more", "VolumeOptions": {"NoCopy": True}}],
    "MaskedPaths": ["/proc/kcore"], "ReadonlyPaths": ["/proc/sys"],
}
ENDPOINTS = {
    "front": {"Aliases": ["d", "db0"], "MacAddress": "02:00:00:00:00:01", "GwPriority": 1, "DriverOpts": {"a": "b"}},
    "back": {"IPAMConfig": {"IPv4Address": "10.201.9.5", "LinkLocalIPs": ["169.254.1.1"]}, "MacAddress": "02:00:00:00:00:02", "GwPriority": 9},
}
# The herd notes there what it has done.
OWN_LABELS = ("dockherd.move", "dockherd.placed", "dockherd.origin", "dockherd.supersedes", "dockherd.started-empty",
              "dockherd.former-addresses")


def settings_of(inspection: dict[str, Any]) -> dict[str, Any]:
    """Field by field, without what differs between any two containers."""
    config: dict[str, Any] = {**inspection["Config"], "Image": None}
    config["Labels"] = {key: value for key, value in config["Labels"].items() if key not in OWN_LABELS}
    config["Env"] = sorted(config["Env"])
    host_config = dict(inspection["HostConfig"])
    # An anonymous volume is kept by its name.
    host_config["Binds"] = [each for each in host_config["Binds"] if ":/anonymous" not in each]
    host_config["Mounts"] = [each for each in host_config["Mounts"] if each["Target"] != "/anonymous"]
    fields = {f"{part}.{key}": value for part, members in (("Config", config), ("HostConfig", host_config)) for key, value in members.items()}
    for network, endpoint in inspection["NetworkSettings"]["Networks"].items():
        fields.update({f"{network}.{key}": endpoint.get(key) for key in ("IPAMConfig", "Links", "MacAddress", "GwPriority", "DriverOpts")})
        fields[f"{network}.Aliases"] = sorted(set(endpoint["Aliases"] or []) - {inspection["Id"][:12]})
    fields["Mounts"] = sorted((each["Destination"], each["Type"], each["RW"]) for each in inspection["Mounts"])
    return fields


@pytest.mark.long  # test_moving.py, test_updates.py and test_rescheduling.py each have one of these.
def test_all_settings_outlast_a_move_an_update_and_the_loss_of_the_host(moving: Moving) -> None:
    moving.docker("network", "create", "front")
    moving.docker("network", "create", "--subnet", "10.201.9.0/24", "back")
    api_version = moving.herd[2].get("/version").json["ApiVersion"]
    knows_priorities = api_version >= "1.48"
    endpoints = {name: {**each, "GwPriority": each["GwPriority"] if knows_priorities else 0} for name, each in ENDPOINTS.items()}
    host_config = {**HOST_CONFIG, "Annotations": HOST_CONFIG["Annotations"] if api_version >= "1.43" else None}
    body = {**CONFIG, "HostConfig": host_config, "NetworkingConfig": {"EndpointsConfig": endpoints}}
    made = moving.herd[2].request("POST", "/containers/create?name=db", json.dumps(body), {"Content-Type": "application/json"})
    assert made.status == 201, made
    moving.docker("start", "db")
    first = moving.inspect("db")
    wanted = settings_of(first)
    assert wanted["HostConfig.CpuShares"] == 1
    assert wanted["front.MacAddress"] == "02:00:00:00:00:01"
    assert api_version < "1.44" or wanted["back.MacAddress"] == "02:00:00:00:00:02"  # An older daemon sets only the first.

    moving.dockherd("move", "db", "--to", "host2")
    assert settings_of(moving.inspect("db")) == wanted
    moving.docker("tag", "busybox", "next")
    moving.dockherd("update", "db", "--image", "next")
    updated = moving.inspect("db")
    assert updated["Config"]["Image"] == "next" and settings_of(updated) == wanted
    moving.comes_to([], ["db running"], [])
    moving.new.off()
    until(lambda: "db" in moving.old.docker("ps", "--format", "{{.Names}}"), 60, what="it is rescheduled")
    assert settings_of(moving.inspect("host1/db")) == wanted
    moving.new.on()


def test_shares_that_are_changed_later_are_shown_as_they_were_asked_for(moving: Moving) -> None:
    moving.run("busy", "--cpu-shares", "1")
    moving.docker("update", "--cpu-shares", "2", "busy")
    assert moving.inspect("busy")["HostConfig"]["CpuShares"] == 2


def test_the_command_line_passes_on_the_policy_for_rescheduling(moving: Moving) -> None:
    moving.dockherd("create", "--image", "busybox", "--name", "kept", "-e", "reschedule:on-node-failure")
    assert moving.inspect("kept")["Config"]["Labels"]["com.docker.swarm.reschedule-policies"] == '["on-node-failure"]'
