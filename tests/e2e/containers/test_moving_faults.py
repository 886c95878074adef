"""Moves that break: one container runs in the end, with its data, and two never write at once."""

import os
import signal

import pytest

from herdlab import throughout, until
from moving_herd import Moving, containers, moving, three  # noqa: F401
from promise import Stopwatch, assert_promise
from test_image_chain import FAULTS

pytestmark = pytest.mark.sanitized

# Healthy when the test says so: /dev/shm is not copied.
GATED = ("--health-cmd", "test -e /dev/shm/well", "--health-interval", "300ms", "--health-start-period", "1h")
FILES = "md5sum /data/rows"


def database(moving: Moving, *options: str) -> str:
    moving.run("db", "-v", "data:/data", "--restart", "always", *options)
    return moving.shell("db", f"head -c 12000000 /dev/urandom > /data/rows; sync; {FILES}")


def begin(moving: Moving, precopy: bool = False) -> None:
    assert moving.herd[2].action("move-container", id="db", to="host2", precopy=precopy).status == 200


def until_successor_runs(moving: Moving) -> None:
    until(lambda: any(each.startswith("db") and each.endswith(" running") for each in containers(moving.new)), 60)


def is_as_before(moving: Moving, files: str) -> None:
    moving.comes_to(["db running"], [], [])
    assert moving.old.docker("exec", "db", *FILES.split()) == files
    assert moving.old.docker("inspect", "-f", "{{.HostConfig.RestartPolicy.Name}}", "db") == "always"
    assert moving.new.docker("volume", "ls", "-q") == ""
    assert not any("dockherd" in host.docker("images") for host in moving.herd.hosts)


def long(side: str, fault: str) -> object:
    """The full run has some faults here, and all of them in the simulation."""
    return pytest.param(side, fault, marks=pytest.mark.long)


@pytest.mark.parametrize("side, fault", [
    ("old", "agent"), ("new", "link"), long("new", "daemon"), long("old", "host"),
    long("new", "agent"), long("old", "daemon"), long("new", "host"), long("old", "link")])
def test_a_fault_while_volumes_are_copied_leaves_the_old_one_running(moving: Moving, side: str, fault: str) -> None:
    files = database(moving)
    moving.old.limit(8)
    begin(moving)
    until(lambda: moving.row("db")["bytes"] > 0, 60)
    FAULTS[fault](getattr(moving, side))
    if side == "new" or fault == "link":
        until(lambda: containers(moving.old) == ["db running"], 60, what="it runs before the other host is back")
    moving.herd.repair()
    moving.old.limit(None)
    is_as_before(moving, files)


@pytest.mark.parametrize("side, fault", [long("old", "agent"), ("new", "host")])
def test_a_fault_before_the_stop_interrupts_nothing(moving: Moving, side: str, fault: str) -> None:
    files = database(moving, "--stop-timeout", "1")
    started = moving.inspect("db")["State"]["StartedAt"]
    moving.old.limit(8)
    begin(moving, precopy=True)
    until(lambda: moving.row("db")["seconds_left"], 60)
    FAULTS[fault](getattr(moving, side))
    moving.herd.repair()
    is_as_before(moving, files)
    assert moving.inspect("db")["State"]["StartedAt"] == started


@pytest.mark.long  # The test of a successor that somebody stops has a user who interferes.
@pytest.mark.parametrize("command, left", [("stop db", ["db exited"]), ("update --cpu-shares 512 db", ["db running"]),
                                           ("create --name other -v data:/data busybox", ["db running", "other created"])])
def test_what_somebody_does_during_the_copy_is_not_undone(moving: Moving, command: str, left: list[str]) -> None:
    database(moving)
    moving.old.limit(8)
    begin(moving, precopy=True)
    until(lambda: moving.row("db")["bytes"] > 0, 60)
    moving.old.docker(*command.split())
    moving.old.limit(None)
    moving.comes_to(left, [], [])


def test_a_successor_that_somebody_stops_keeps_what_it_has_written(moving: Moving) -> None:
    database(moving, *GATED)
    moving.run("second", "-v", "/data")
    begin(moving)
    until_successor_runs(moving)
    moving.new.docker("exec", "db", "sh", "-c", "touch /data/newer; sleep 3")
    moving.new.docker("stop", "db")
    assert "db, which has the same image, is undecided" in moving.dockherd("move", "second", check=False).err
    moving.new.docker("start", "db")
    moving.new.docker("exec", "db", "cp", "/data/newer", "/dev/shm/well")
    moving.comes_to(["second running"], ["db running"], [])


@pytest.mark.long  # The second test loses the new host, too.
def test_forgetting_the_new_host_ends_an_undecided_move(moving: Moving) -> None:
    database(moving, *GATED)
    begin(moving)
    until_successor_runs(moving)
    moving.new.off()
    until(lambda: moving.row("db")["state"] == "undecided", 60)
    until(lambda: moving.herd[2].nodes()["host2"]["state"] == "lost", 30)  # Each agent notices it in its own time.
    moving.dockherd("forget", "host2")
    until(lambda: (containers(moving.old), moving.old.docker("volume", "ls", "-q")) == (["db running"], "data"), 60)


def test_a_full_disk_at_the_new_host_leaves_the_old_one_running(moving: Moving) -> None:
    files = database(moving)
    moving.new.daemon.fill_disk("volumes")
    try:
        assert "No space left" in moving.dockherd("move", "db", "--to", "host2", check=False).err
        is_as_before(moving, files)
    finally:
        moving.new.off()


@pytest.mark.long  # test_updates.py rolls back a failing successor.
def test_a_successor_that_is_not_healthy_is_taken_back(moving: Moving) -> None:
    files = database(moving, *GATED[:4])
    assert "did not become healthy on host2" in moving.dockherd("move", "db", "--to", "host2", check=False).err
    is_as_before(moving, files)


@pytest.mark.parametrize("side, fault", [long("old", "agent"), ("old", "host"), long("new", "link"), long("new", "daemon")])
def test_a_move_is_finished_when_a_fault_comes_after_the_start(moving: Moving, side: str, fault: str) -> None:
    files = database(moving, *GATED)
    begin(moving)
    until_successor_runs(moving)
    moving.new.docker("exec", "db", "touch", "/data/newer")
    FAULTS[fault](getattr(moving, side))
    if side == "new":
        until(lambda: moving.row("db")["state"] == "undecided", 60)
    moving.herd.repair()
    throughout(lambda: moving.old.docker("ps", "-q", "--filter", "name=^db") == "", 2, what="the old one stands still")
    until_successor_runs(moving)
    moving.new.docker("exec", "db", "touch", "/dev/shm/well")
    moving.comes_to([], ["db running"], [])
    assert moving.shell("db", f"test -e /data/newer; {FILES}") == files


@pytest.mark.long  # The test of a successor that somebody stops has a user who interferes.
def test_starting_the_old_one_takes_an_undecided_move_back(moving: Moving) -> None:
    files = database(moving, *GATED)
    old = moving.inspect("db")["Id"]
    begin(moving)
    until_successor_runs(moving)
    new = moving.new.docker("ps", "-q", "--filter", "name=^db$")
    moving.new.off()
    until(lambda: f"starting db-leaving-{old[:12]} rolls the move back" in moving.dockherd("moves").out, 60)
    moving.docker("start", old)
    until(lambda: containers(moving.old) == ["db running"], 60)
    moving.herd.repair()
    moving.comes_to(["db running"], [f"db-superseded-{new} exited"], [])
    assert moving.shell("db", FILES) == files and moving.new.docker("volume", "ls", "-q") == "data"


@pytest.mark.long  # The simulation has agents that die at each step.
def test_a_start_first_whose_agent_dies_leaves_the_old_one_alone(moving: Moving) -> None:
    moving.run("db", *GATED)
    started = moving.inspect("db")["State"]["StartedAt"]
    begin(moving)
    until_successor_runs(moving)
    moving.herd[0].kill()
    moving.herd.repair()
    moving.comes_to(["db running"], [], [])
    assert moving.inspect("db")["State"]["StartedAt"] == started


@pytest.mark.long  # The simulation has agents that die at each step.
def test_a_container_runs_again_whose_agent_dies_while_it_stops(moving: Moving) -> None:
    files = database(moving, "--stop-signal", "TERM", "--stop-timeout", "8")
    begin(moving)
    until(lambda: moving.old.docker("events", "--since", "1m", "--until", "0s", "--filter", "event=kill",
                                    "--filter", f"container={moving.inspect('db')['Id']}"), 60)
    started = moving.inspect("db")["State"]["StartedAt"]
    moving.herd[0].kill()
    moving.herd.repair()
    is_as_before(moving, files)
    assert moving.inspect("db")["State"]["StartedAt"] != started


def test_nobody_gets_a_volume_that_is_half_copied(moving: Moving) -> None:
    files = database(moving)
    moving.old.limit(8)
    begin(moving)
    until(lambda: moving.row("db")["bytes"] > 0, 60)
    assert "volume data is being moved" in moving.docker("create", "-v", "data:/data", "busybox", check=False).err
    moving.docker("rm", "db")
    moving.old.limit(None)
    moving.comes_to([], [], [])
    assert moving.docker("run", "--rm", "-v", "data:/data", "busybox", *FILES.split()).text == files


def pair(moving: Moving, *options: str) -> str:
    """db, and backup with these options, which shares its volume. Their move is begun."""
    files = database(moving)
    moving.run("backup", "-v", "data:/data", *options, script="until [ -e /dev/shm/fail ]; do sleep 0.1; done; exit 3")
    assert moving.herd[2].action("move-container", id="db", to="host2", precopy=False, together=True).status == 200
    return files


@pytest.mark.long  # The test of a successor that somebody stops has writes that are kept.
def test_what_one_of_a_group_has_written_is_kept_when_another_fails(moving: Moving) -> None:
    pair(moving, *GATED)
    until(lambda: containers(moving.new).count("backup running") == 1, 60)
    moving.new.docker("exec", "db", "touch", "/data/newer")
    successors = {name: moving.new.docker("ps", "-q", "--filter", f"name=^{name}$") for name in ("backup", "db")}
    moving.new.docker("exec", "-d", "backup", "touch", "/dev/shm/fail")
    moving.comes_to(["backup running", "db running"], [f"{name}-superseded-{short} exited" for name, short in successors.items()], [])
    moving.new.docker("run", "--rm", "--network", "none", "-v", "data:/data", "busybox", "ls", "/data/newer")


@pytest.mark.long  # A fault at these moments is in the full run for one container.
@pytest.mark.parametrize("side, fault", [("old", "agent"), ("old", "host"), ("new", "link")])
@pytest.mark.parametrize("is_started", [False, True])
def test_a_group_ends_on_one_host_whatever_breaks(moving: Moving, side: str, fault: str, is_started: bool) -> None:
    moving.old.limit(None if is_started else 8)
    files = pair(moving, *GATED)
    until(lambda: "backup running" in containers(moving.new) if is_started else moving.row("db")["bytes"] > 0, 60)
    FAULTS[fault](getattr(moving, side))
    if side == "new":
        until(lambda: moving.row("db")["state"] != "moving", 60)
    moving.herd.repair()
    moving.old.limit(None)
    both = ["backup running", "db running"]
    if is_started:
        moving.new.docker("exec", "backup", "touch", "/dev/shm/well")
    moving.comes_to([] if is_started else both, both if is_started else [], [])
    assert moving.shell("backup", FILES) == files


@pytest.mark.long  # It is taken back as in test_what_one_of_a_group_has_written_is_kept_when_another_fails.
def test_a_group_is_taken_back_when_its_last_one_cannot_start(moving: Moving) -> None:
    server, pid = moving.new.spawn("python3", "-m", "http.server", "-b", "127.0.0.1", "9099", log=moving.new.directory / "port.log")
    try:
        pair(moving, "-p", "127.0.0.1:9099:80")
        until(lambda: moving.row("db")["state"] == "failed", 60)
        assert containers(moving.old) == ["backup running", "db running"]
    finally:
        os.kill(pid, signal.SIGKILL)
        server.wait(10)


def test_a_prune_spares_a_container_that_stands_still_for_its_move(moving: Moving) -> None:
    files = database(moving)
    moving.old.limit(8)
    begin(moving)
    until(lambda: moving.row("db")["bytes"] > 0, 60)
    moving.docker("container", "prune", "-f")
    moving.old.limit(None)
    moving.comes_to([], ["db running"], [])
    assert moving.shell("db", FILES) == files


@pytest.mark.long  # It waits for a cut of 13 s. test_a_fault_while_volumes_are_copied… has the take-back.
def test_a_move_ends_soon_after_a_cut_during_the_copy_of_files(moving: Moving) -> None:
    def attempt() -> float:
        moving.old.limit(8)
        begin(moving)
        until(lambda: moving.row("db")["bytes"] > 500_000, 60)
        moving.new.cut()
        throughout(lambda: "db" in moving.old.docker("ps", "-a"), 13)  # TCP has doubled its pauses meanwhile.
        moving.new.heal()
        with Stopwatch() as settling:
            moving.comes_to(["db running"], [], [])
        return settling.seconds

    moving.run("db", "-v", "data:/data")
    moving.shell("db", "head -c 12000000 /dev/urandom > /rows")
    assert_promise(7, attempt, tries=2)
