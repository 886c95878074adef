"""Containers move to other hosts with all that they have; test_moving_faults.py breaks moves."""

import pathlib
import time

import pytest

from herdlab import until
from herdlab.image import busybox_tar, image_archive, random_layer
from linked_herd import SERVE
from herdlab.host import Host
from moving_herd import Moving, containers, moving, three  # noqa: F401
from test_linked_shop import Asking

FILL = """
mkdir -p {0}/deep/$(printf 'long%.0s' $(seq 40)); cd {0}
echo rows > 'grüße 1'; ln 'grüße 1' hard; ln -s /nowhere soft; mkfifo pipe; head -c 300000 /dev/urandom > deep/large
chown 70:71 . hard; chmod 700 .; chmod 4751 deep/large; touch -d '2020-01-02 03:04' hard
"""
LOOK = "find {0} | sort | while read -r f; do stat -c '%N %F %u:%g %a' \"$f\"; [ ! -f \"$f\" ] || " \
       "{{ stat -c '%h %Y' \"$f\"; md5sum \"$f\"; }}; done"


@pytest.mark.old_docker
@pytest.mark.main
def test_a_container_moves_with_its_files_and_volumes_and_back(moving: Moving) -> None:
    moving.docker("volume", "create", "--label", "kind=rows", "data")
    moving.run("db", "-v", "data:/data", "-v", "/data/within", "--mount", "type=volume,dst=/etc", "-l", "app=shop",
               "--restart", "always", "-m", "64m", "-e", "STAGE=test")
    for folder in ("/data", "/data/within", "/srv"):
        moving.shell("db", FILL.format(folder))
    moving.shell("db", "rm /etc/group")  # Docker would put it into an empty volume again.
    look = LOOK.format("/data /srv") + "; ls /etc; hostname; echo $STAGE"
    before = moving.shell("db", look)
    assert "nothing was moved" in moving.dockherd("move", "db", "host2", check=False).err
    assert "its volume" in moving.dockherd("move", "db", "--dry-run").out
    assert moving.dockherd("move", "db", "--to", "host2").text == "db: moved to host2"
    moving.comes_to([], ["db running"], [])
    assert moving.shell("db", look) == before
    told = moving.inspect("db")
    assert (told["Config"]["Image"], told["Config"]["Labels"]["app"]) == ("busybox", "shop")
    assert (told["HostConfig"]["RestartPolicy"]["Name"], told["HostConfig"]["Memory"]) == ("always", 64 << 20)
    volume = moving.herd[2].get("/volumes/data").json
    assert (volume["Home"], volume["Labels"]) == ("host2", {"kind": "rows"})
    assert moving.old.docker("volume", "ls", "-q") == "data"
    moving.dockherd("move", "db", "--to", "host1")
    assert moving.shell("db", look) == before
    moving.docker("rm", "-f", "db")
    assert moving.docker("run", "--rm", "-v", "data:/data", "busybox", "cat", "/data/hard").text == "rows"


def test_volumes_are_copied_while_it_writes_and_nothing_is_lost(moving: Moving) -> None:
    counts = "touch /data/log; while usleep 20000; do wc -l < /data/log | tee -a /data/log; done"
    moving.run("db", "-v", "data:/data", script=counts)
    files = moving.shell("db", "head -c 12000000 /dev/urandom > /data/rows; md5sum /data/rows")
    moving.old.limit(24)
    before = moving.old.sent()
    moving.herd[2].action("move-container", id="db", to="host2")
    until(lambda: moving.old.sent() - before > 3_000_000, 60)
    assert "db running" in containers(moving.old)
    assert "is under way" in moving.herd[2].action("move-container", id="db", to="host3").text
    last = int(moving.old.docker("logs", "-f", "db").split()[-1])
    assert moving.old.sent() - before > 12_000_000
    moving.comes_to([], ["db running"], [])
    assert "same name name=dockherd-carrier" not in moving.herd[2].log_text()
    assert moving.row("db")["bytes"] < 13_000_000 and moving.shell("db", "md5sum /data/rows") == files
    assert int(moving.new.docker("logs", "db").split()[0]) in (last, last + 1, last + 2)


@pytest.mark.long  # The first test has a container's own files.
def test_deleted_files_stay_deleted_and_the_others_are_synced(moving: Moving) -> None:
    moving.run("work")
    moving.shell("work", "rm /bin/vi; echo kept > /note")
    began = str(time.time())
    moving.dockherd("move", "work", "--to", "host2")
    assert moving.shell("work", "test ! -e /bin/vi; cat /note") == "kept"

    def first(host: Host, event: str, name: str) -> int:
        told = host.docker("events", "--since", began, "--until", str(time.time()), "--filter", f"event={event}",
                           "--format", "{{.TimeNano}} {{.Actor.Attributes.name}}")
        return min(int(line.split()[0]) for line in told.splitlines() if f" {name}" in line)

    # A power cut in the lab loses no file. The volume sync container's only job in a move without volumes is to sync.
    assert first(moving.new, "start", "dockherd-carrier") < first(moving.old, "destroy", "work")


@pytest.mark.long  # The first test has a container's own files.
def test_a_file_whose_name_is_not_utf8_comes_along(moving: Moving) -> None:
    moving.run("work")
    moving.shell("work", r"echo kept > /caf$(printf '\351')")
    moving.dockherd("move", "work")
    assert moving.shell("work", "cat /caf*") == "kept"


@pytest.mark.long  # The first test has a container's own files.
def test_a_stopped_container_stays_stopped_and_keeps_its_image(moving: Moving) -> None:
    for host, file in ((moving.third, "other"), (moving.old, "mine")):
        host.daemon.load(image_archive("tool:1", busybox_tar(), random_layer(1, file), Entrypoint=["false"]))
        host.docker("tag", "tool:1", "tool:1")  # The classic store does not record when a load has tagged an image.
    moving.old.docker("create", "--name", "job", "--entrypoint=", "tool:1", "ls", "/mine")
    until(lambda: moving.docker("inspect", "job", check=False).code == 0, 10)
    moving.dockherd("move", "job", "--to", "host2")
    assert moving.inspect("job")["Config"]["Image"] == "tool:1"
    moving.dockherd("move", "job", "--to", "host3")
    assert moving.third.docker("run", "--rm", "--entrypoint=", "tool:1", "ls", "/other") == "/other"
    assert moving.dockherd("update", "job").text == "job: has the current tool:1"
    moving.comes_to([], [], ["job created"])
    assert moving.docker("start", "-a", "job").text == "/mine"


def test_a_container_keeps_its_address_and_its_names(moving: Moving) -> None:
    moving.docker("network", "create", "--subnet", "10.201.7.0/24", "shop")
    moving.run("web", "--network", "shop", "--ip", "10.201.7.9", "--network-alias", "front", script=SERVE)
    moving.docker("run", "-d", "-e", "constraint:node==host3", "--name", "client", "--network", "shop", "busybox")
    ask = "for name in 10.201.7.9 web front; do timeout 5 wget -qO- http://$name/; done"
    assert moving.shell("client", ask).split() == ["sh"] * 3
    moving.dockherd("move", "web", "--to", "host2")
    assert moving.shell("client", ask).split() == ["sh"] * 3


def test_what_cannot_move_is_named_and_stays(moving: Moving, tmp_path: pathlib.Path) -> None:
    reasons = {"bound": (f"uses {tmp_path} of its host", "-v", f"{tmp_path}:/srv"), "brief": ("(--rm)", "--rm"),
               "pinned": ("constraint node==host1 not met", "-e", "constraint:node==host1"),
               "main": ("side uses its network",), "side": ("needs the container", "--network", "container:main")}
    for name, (_, *options) in reasons.items():
        moving.run(name, *options)
    plan = moving.dockherd("drain", "host1", "--dry-run", check=False)
    assert plan.code == 1 and moving.herd[1].nodes()["host1"]["in_pool"]
    ended = moving.dockherd("drain", "host1", "--wait", check=False)
    for name, (reason, *_) in reasons.items():
        assert reason in plan.out and reason in moving.row(name)["error"] and reason in ended.err, (plan, ended)
    assert ended.code == 1 and containers(moving.old) == sorted(f"{name} running" for name in reasons)
    assert "moved to" in moving.dockherd("move", "bound", "--force").out


def test_files_of_the_new_host_are_not_overwritten(moving: Moving) -> None:
    moving.run("db", "-v", "data:/data")
    moving.new.docker("run", "--rm", "-v", "data:/data", "busybox", "touch", "/data/theirs")
    started = moving.inspect("db")["State"]["StartedAt"]
    assert "host2 has other files in its volume data" in moving.dockherd("move", "db", "--to", "host2", check=False).err
    assert moving.inspect("db")["State"]["StartedAt"] == started
    assert moving.dockherd("move", "db").text == "db: moved to host3"
    assert moving.new.docker("run", "--rm", "-v", "data:/data", "busybox", "ls", "/data") == "theirs"


@pytest.mark.long  # test_moving_faults has successors that are taken back.
def test_a_container_that_writes_while_its_successor_starts_is_kept(moving: Moving) -> None:
    moving.run("late", "--stop-signal", "TERM", script="trap 'echo last > /words; exit' TERM; sleep 3600 & wait")
    kept = f"late-superseded-{moving.inspect('late')['Id'][:12]}"
    assert f"{kept} is kept on host1" in moving.dockherd("move", "late", "--to", "host2").err
    moving.comes_to([f"{kept} exited"], ["late running"], [])


@pytest.mark.long  # test_data_places.py has a drain, and test_updates.py a replacement under load.
def test_a_host_with_ten_web_servers_is_drained_without_a_lost_request(moving: Moving, tmp_path: pathlib.Path) -> None:
    """By their name on the web, and by their name in the network. Each takes a moment before it listens."""
    moving.docker("network", "create", "shop")
    for number in range(10):
        moving.run(f"web{number}", "--network", "shop", "--network-alias", "web", "-l", "dockherd.http=shop.example.org",
                   script="echo shop > /tmp/index.html; sleep 0.7; exec httpd -f -p 80 -h /tmp")
    moving.docker("run", "-d", "--name", "client", "-e", "constraint:node==host3", "--stop-signal", "KILL", "--network", "shop", "busybox",
                  "sh", "-c", "for i in $(seq 9000); do wget -qO- web 2>&1; usleep 30000; done")
    asking = Asking(moving.third, tmp_path)
    try:
        until(lambda: asking.during(0, time.time())[0] > 20, 20)
        until(lambda: moving.docker("logs", "client").lines[-40:] == ["shop"] * 40, 60, interval=0.3)
        began = time.time()
        assert len(moving.dockherd("drain", "host1", "--wait", "--parallel", 4).lines) == 10
        answered, lost = asking.during(began, time.time())
    finally:
        asking.stop()
    assert answered > 100 and lost == []
    assert set(moving.docker("logs", "--since", began, "client").lines) == {"shop"}
    assert not any(moving.row(f"web{number}")["stops_because"] for number in range(10))
    assert sorted(moving.herd.counts()) == [0, 5, 6] and not moving.herd[1].nodes()["host1"]["in_pool"]


def test_a_setting_brings_back_the_names_with_their_hosts(moving: Moving) -> None:
    with moving.settings(prefixedNames=True):
        moving.docker("create", "--name", "web", "-e", "constraint:node==host1", "busybox")
        assert moving.docker.asking(moving.herd[0])("ps", "-a", "--format", "{{.Names}}").lines == ["host1/web"]
