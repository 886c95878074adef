"""The agent looks after its containers: their health, and their limits."""

import os
import time

import pytest

from herdlab import until
from moving_herd import Moving, containers, moving, three  # noqa: F401

CHECKED = ("--health-interval", "200ms", "--health-retries", "1", "--health-cmd")
CPUS = "grep Cpus_allowed_list /proc/1/status | cut -f 2"


def test_unhealthy_containers_are_restarted_unless_they_decline_or_are_being_stopped(moving: Moving) -> None:
    with moving.settings(unhealthy="restart"):
        check = (*CHECKED, "test ! -e /dev/shm/ill")
        moving.run("cured", *check)
        moving.run("left", *check, "-l", "dockherd.unhealthy=ignore")
        moving.run("stopped", *check, "--stop-signal", "TERM", "--stop-timeout", "6", script="trap 'touch /dev/shm/ill' TERM; "
                   "while :; do sleep 60 & wait; done")
        for name in ("cured", "left"):
            moving.shell(name, "touch /dev/shm/ill")
        moving.docker("stop", "stopped")
        until(lambda: moving.warnings() and moving.inspect("cured")["State"]["Health"]["Status"] == "healthy", 30)
        assert moving.warnings() == {"cured": "unhealthy: restart 1"}
        assert moving.inspect("left")["State"]["Health"]["Status"] == "unhealthy"
        assert "stopped exited" in containers(moving.old)


@pytest.mark.long  # The unit tests of health_controller have the decision.
def test_a_container_that_is_unhealthy_on_its_host_only_goes_to_another(moving: Moving) -> None:
    on_old_host = f"ip address | grep -q 'inet {moving.old.address}/'"
    moving.run("web", "--network", "host", "-l", "dockherd.unhealthy=move", *CHECKED, f"! {on_old_host}")
    until(lambda: moving.warnings() == {"web": "unhealthy: restart 2"}, 60, interval=0.5)
    until(lambda: containers(moving.old) == [], 60, interval=0.5)
    assert moving.inspect("web")["State"]["Health"]["Status"] == "healthy"


@pytest.mark.old_docker
def test_a_container_beyond_its_disk_is_warned_and_then_stopped(moving: Moving) -> None:
    writes = "head -c 600000 /dev/urandom | tee /file > /data/file; exec sleep 3600"
    moving.run("small", "-v", "/data", "-l", "dockherd.disk=2m", script=writes)
    moving.run("warned", "-v", "/data", "-l", "dockherd.disk=1m", "-l", "dockherd.disk.action=warn", script=writes)
    moving.run("full", "-v", "/data", "-l", "dockherd.disk=1m", "--restart", "always", script=writes)
    until(lambda: "of 1 MiB are used: it was stopped" in moving.warnings().get("full", ""), 30)
    assert set(moving.warnings()) == {"full", "warned"} and "stopped at the next check" in moving.herd[0].log_text()
    assert containers(moving.old) == ["full exited", "small running", "warned running"]


@pytest.mark.long  # The full run has it on the old Docker.
def test_bandwidth_is_limited_in_both_directions_and_for_that_container_only(moving: Moving) -> None:
    serves = "head -c 4000000 /dev/zero > /tmp/file; exec httpd -f -p 80 -h /tmp"
    moving.docker("network", "create", "shop")
    moving.run("slow", "--network", "shop", "-l", "dockherd.bandwidth=8mbit", script=serves)
    for name in ("free", "other"):
        moving.run(name, "--network", "shop", script=serves)
    until(lambda: "dockherd_rates" in moving.old.run("nft", "list", "tables").stdout, 30)

    def seconds(client: str, server: str) -> float:
        began = time.monotonic()
        assert moving.shell(client, f"wget -qO- http://{server}/file | wc -c") == "4000000"
        return time.monotonic() - began

    unlimited = min(seconds("free", "other") for _ in range(3))
    assert min(seconds("slow", "free"), seconds("free", "slow")) > 3 * unlimited
    moving.docker("rm", "-f", "slow")
    until(lambda: "dockherd_rates" not in moving.old.run("nft", "list", "tables").stdout, 30)


def has_a_spare_core() -> bool:
    with open("/sys/devices/system/cpu/cpu0/topology/thread_siblings", encoding="ascii") as file:
        threads = int(file.read().replace(",", ""), 16).bit_count()
    return threads < len(os.sched_getaffinity(0)) == os.cpu_count()


@pytest.mark.skipif(not has_a_spare_core(), reason="needs a whole machine with two cores")
def test_others_are_kept_off_a_containers_own_cpus(moving: Moving) -> None:
    def cpus(name: str) -> set[int]:
        ranges = [part.split("-") for part in moving.shell(name, CPUS).split(",")]
        return {cpu for ends in ranges for cpu in range(int(ends[0]), int(ends[-1]) + 1)}

    for name in ("stays", "leaves"):
        moving.run(name)
    everything = cpus("stays")
    moving.run("own", "--cpus", "1", "-l", "dockherd.cpuset=own")
    until(lambda: cpus("stays") == cpus("leaves") == everything - cpus("own"), 30)
    greedy = moving.docker("create", "--cpus", len(everything), "-l", "dockherd.cpuset=own", "busybox", check=False)
    assert "too few free cores" in greedy.err
    moving.dockherd("move", "leaves")
    assert moving.inspect("leaves")["HostConfig"]["CpusetCpus"] == ""
    moving.docker("rm", "-f", "own")
    until(lambda: cpus("stays") == everything, 30)


def test_a_host_gives_no_more_than_it_offers(moving: Moving) -> None:
    def refusal(memory: str, disk: str, cpus: str) -> str:
        return moving.docker("create", "-e", "constraint:node==host1", "-m", memory, "--cpus", cpus,
                             "-l", f"dockherd.disk={disk}", "busybox", check=False).err

    moving.old.docker("create", "-m", "1g", "-l", "dockherd.resident", "busybox")
    assert refusal("60m", "6m", "0.6") == ""
    with moving.settings(offer={"cpus": 1, "memory": "100m", "disk": "10m"}):
        assert "it offers 100 MiB of memory: 60 are taken, 41 more asked" in refusal("41m", "4m", "0.4")
        assert "10 MiB of disk: 6 are taken" in refusal("40m", "5m", "0.4")
        assert "1 CPUs: 0.6 are taken" in refusal("40m", "4m", "0.5")
        assert "to containers with --memory" in refusal("0", "4m", "0.4")
        assert "dockherd.disk must be a size" in refusal("40m", "much", "0.4")
        assert refusal("40m", "4m", "0.4") == ""
