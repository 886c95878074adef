"""Each fault at each step of a round and of a failover, on real daemons. The simulation has more of them, and in the full run."""

import contextlib
import pathlib
import time
from collections.abc import Callable

import pytest

from herdlab import throughout, until
from herdlab.host import Host
from standby_herd import Standbys, beside_the_daemon, read_volume, running, standby_hosts, standbys  # noqa: F401
from working_herd import working_herd

pytestmark = pytest.mark.long

# Keeps a large file changing, so that finding its changes takes a while.
BUSY = "while :; do dd if=/dev/urandom of=/a/large bs=4k count=1 conv=notrunc 2> /dev/null; usleep 100000; done"


def copy_on(host: Host) -> pathlib.Path:
    return until(lambda: next((host.directory / "data" / "volumes").glob("dockherd-storage-standby-*/_data"), None), 30)


def journal_of(host: Host) -> tuple[int, int]:
    """Its bytes that are not committed, and those that are."""
    sizes, copy = [0, 0], copy_on(host)
    last = int((copy / "state").read_text().partition("last_pass=")[2].split()[0])
    for each in (copy / "journal").iterdir():
        with contextlib.suppress(FileNotFoundError):
            sizes[int(each.name) <= last] += each.stat().st_size
    return sizes[0], sizes[1]


def is_frozen(host: Host, container: str) -> bool:
    top, below = pathlib.Path("/sys/fs/cgroup"), f"{host.lab.directory.name}-h{host.number}/{container}"
    files = (top / "freezer" / below / "freezer.state", top / below / "cgroup.freeze")
    return any(each.exists() and each.read_text() in ("FROZEN\n", "1\n") for each in files)


def kill_helpers(herd: Standbys, host: Host) -> None:
    host.run("pkill", "-KILL", "-f", "dockherd-carrier obey", check=False)


FAULTS: dict[str, Callable[[Standbys, Host], object]] = {
    "agent": lambda herd, host: herd.herd.agents[host.number - 1].kill(),
    "helper": kill_helpers,
    "daemon": lambda herd, host: host.crash_dockerd(),
    "cable": lambda herd, host: host.cut(),
    "power": lambda herd, host: host.off(),
}


@pytest.mark.parametrize("step", ["sending", "frozen", "applying"])
@pytest.mark.parametrize("side", ["primary", "standby"])
@pytest.mark.parametrize("fault", FAULTS)
def test_a_round_that_breaks_off_leaves_one_moment(standbys: Standbys, step: str, side: str, fault: str) -> None:  # noqa: F811
    standbys.write("db", "--restart", "always")
    standbys.docker("exec", "db", "dd", "if=/dev/zero", "of=/a/large", "bs=1M", "count=40")
    standbys.docker("exec", "-d", "db", "sh", "-c", BUSY)
    rows, container = standbys.rows("db"), standbys.docker("inspect", "-f", "{{.Id}}", "db").text
    primary, standby = standbys.hosts["host1"], standbys.hosts[standbys.current("db")[0]]
    if step != "frozen":
        standbys.docker("exec", "-d", "db", "dd", "if=/dev/urandom", "of=/a/new", "bs=1M", "count=30")
    reached = {"sending": lambda: journal_of(standby)[0] > 1 << 20, "applying": lambda: journal_of(standby)[1] > 1 << 20,
               "frozen": lambda: is_frozen(primary, container)}
    until(reached[step], 30, what=step, interval=0.001, backoff=0)
    FAULTS[fault](standbys, primary if side == "primary" else standby)

    if (side, fault) != ("primary", "power"):
        if fault != "helper":  # The agent must thaw what a killed sender has left.
            until(lambda: not is_frozen(primary, container), 15, what="it thaws without any agent")
        standbys.repair()
        standby = standbys.hosts[standbys.current("db")[0]]
        written = standbys.rows("db")
        until(lambda: standbys.rows("db") > written, what="the writer goes on")
        primary.off()
    standbys.until_lost("host1")
    standbys.dockherd("failover", "-y", "db")
    assert until(lambda: standbys.starts("db")[1:])[-1][0] >= rows and running(standby) == ["db"]


@pytest.mark.parametrize("step", ["decided", "closed", "promoted", "returned"])
@pytest.mark.parametrize("fault", ["agent", "helper", "daemon", "power"])
def test_a_failover_goes_on_after_a_fault(standbys: Standbys, step: str, fault: str) -> None:  # noqa: F811
    standbys.write("db", "--restart", "always")
    rows = until(lambda: standbys.rows("db"))
    old, new = standbys.hosts["host1"], standbys.hosts[standbys.current("db")[0]]
    copy, volumes = copy_on(new), new.directory / "data" / "volumes"
    standbys.off("host1")
    standbys.herd.action("failover", "root", 4 - new.number, name="db")
    reached = {"decided": lambda: True, "closed": lambda: not copy.exists() or "is_closed=1" in (copy / "state").read_text(),
               "promoted": (volumes / "db-log" / "_data" / "rows").exists, "returned": lambda: running(new)}
    until(reached[step], 30, what=step, interval=0.001, backoff=0)
    if step == "returned":
        old.on()
        standbys.herd.agents[0].start()
        until(lambda: any((old.directory / "data" / "volumes").glob("db-from-*")), 60, what="it puts its data aside", interval=0.001, backoff=0)
    FAULTS[fault](standbys, old if step == "returned" else new)

    standbys.repair()
    until(lambda: not standbys.volume("db")["former"] and running(new) == ["db"], 90, what="the failover is over", interval=0.3)
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows and running(old) == []
    assert all(read_volume(old, standbys.kept(name)["name"], "rows").count("row") >= rows - 1 for name in ("db", "db-log"))
    standbys.current("db")


def test_a_standby_with_a_full_disk_is_told_of_and_made_anew_elsewhere(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    full = standbys.hosts[standbys.current("db")[0]]
    other = ({"host2", "host3"} - {full.name}).pop()
    inside = beside_the_daemon(full)
    full.run(*inside, "mount", "-t", "tmpfs", "-o", "size=25m", "small", copy_on(full))
    try:
        with standbys.cordoned(other):
            kill_helpers(standbys, full)
            time.sleep(1)
            standbys.current("db")
            standbys.docker("exec", "db", "dd", "if=/dev/urandom", "of=/a/large", "bs=1M", "count=30")
            # On a busy machine, the copy has already been late once, while its helper was replaced.
            until(lambda: "No space left" in standbys.herd.told("standby-late")["text"], 60, what="the webhook hears the reason")
            assert "No space left" in " ".join(standbys.dockherd("doctor", "--format", "{{.Text}}", check=False).lines)
            assert 'dockherd_standbys_missing{volume="db, db-log"} 1' in standbys.herd.ask("mona", 0)("GET", "/metrics").text
            assert standbys.volume("db")["standbys"][0]["age"] > 10
        assert standbys.current("db") == [other]
    finally:
        full.run(*inside, "umount", "--lazy", copy_on(full))


def test_a_replaced_first_copy_is_removed_from_a_full_disk(tmp_path: pathlib.Path) -> None:
    """No container starts there, so its host cannot check the copy for newer data."""
    with working_herd(disks=True, lostTaskAfter=5_000) as hosts:
        herd = Standbys(hosts, tmp_path)
        primary, full = herd.hosts["host1"], herd.hosts["host2"]
        herd.dockherd("cordon", "host3")
        herd.docker("run", "-d", "--init", "--name", "db", "-e", "constraint:node==host1", "-v", "db:/a", "busybox", "sleep", "600")
        herd.docker("exec", "db", "dd", "if=/dev/urandom", "of=/a/large", "bs=1M", "count=80")
        primary.limit(16)
        herd.dockherd("volume", "label", "db", "dockherd.standby=1", "dockherd.standby.interval=1s")
        copy = copy_on(full)
        until(lambda: any(each.stat().st_blocks > 10_000 for each in copy.rglob("*")), 30, what="the first copy is under way")
        herd.dockherd("uncordon", "host3")
        hosts.agents[1].kill()
        primary.limit(None)
        assert herd.current("db") == ["host3"]
        kill_helpers(herd, full)
        until(lambda: not full.docker("ps", "-q"), 30, what="its helper has ended")
        with full.disk.filled():
            herd.repair()
            until(lambda: not copy.exists(), 60, what="the copy is removed", interval=0.3)


def test_a_replaced_whole_copy_stays_on_a_full_disk_until_it_can_be_checked(tmp_path: pathlib.Path) -> None:
    with working_herd(disks=True, lostTaskAfter=5_000) as hosts:
        herd = Standbys(hosts, tmp_path)
        full, agent = herd.hosts["host2"], hosts.agents[1]
        herd.dockherd("cordon", "host3")
        herd.docker("run", "-d", "--init", "--name", "db", "-e", "constraint:node==host1", "-v", "db:/a", "busybox", "sleep", "600")
        herd.dockherd("volume", "label", "db", "dockherd.standby=1", "dockherd.standby.interval=1s")
        assert herd.current("db") == ["host2"]
        copy = copy_on(full)
        herd.dockherd("uncordon", "host3")
        agent.kill()
        until(lambda: herd.current("db") == ["host3"], 60, what="the standby is replaced")
        kill_helpers(herd, full)
        until(lambda: not full.docker("ps", "-q"), 30, what="its helper has ended")
        with full.disk.filled():
            herd.repair()
            until(lambda: "stays until it can be checked" in agent.log_text(), 60, what="the check fails", interval=0.3)
            throughout(copy.exists, 10)
        until(lambda: not copy.exists(), 120, what="the copy is removed", interval=0.3)
        assert agent.log_text().count("stays until it can be checked") == 1


def test_a_volume_that_is_removed_and_created_again_gets_its_standby_where_it_is_used(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    standbys.current("db")
    standbys.docker("rm", "-f", "db")
    standbys.docker("volume", "rm", "db", "db-log")
    standbys.docker("volume", "create", "--label=dockherd.standby=1", "--label=dockherd.standby.interval=1s", "db")
    until(lambda: "state" not in standbys.volume("db"), 30, what="the old volume's record is gone", interval=0.3)
    throughout(lambda: "state" not in standbys.volume("db"), 3, what="the empty volume on the old host gets none")
    standbys.docker("run", "-d", "--init", "-e", "constraint:node==host2", "-v", "db:/a", "busybox", "sleep", "600")
    standbys.current("db")
    assert standbys.volume("db")["host"] == "host2"


@pytest.mark.parametrize("user", ["root", "bob"])
def test_anonymous_volumes_move_and_fail_over_with_their_container(standbys: Standbys, user: str) -> None:  # noqa: F811
    standbys.write("db", "-v", "/c", "--mount", "type=volume,dst=/d", user=user)
    standbys.docker("exec", "db", "sh", "-c", "echo c > /c/note; echo d > /d/note")
    standbys.current("db")
    standbys.dockherd("move", "db")
    for is_lost in (False, False, True):
        (host,) = standbys.current("db")
        if is_lost:
            standbys.off(standbys.volume("db")["host"])
        assert standbys.dockherd("failover", "-y", "db", user=user).out == f"db is on {host}\n"
        assert running(standbys.hosts[host]) == ["db"] and standbys.docker("exec", "db", "cat", "/c/note", "/d/note").lines == ["c", "d"]


@pytest.mark.parametrize("options", ["--volumes-from db", "--network container:db -v db:/a:ro", "--network host --uts host -v db:/a"])
def test_a_sidecar_fails_over_with_its_partner(standbys: Standbys, options: str) -> None:  # noqa: F811
    standbys.write("db", "-v", "/c")
    standbys.docker("run", "-d", "--init", "--name", "side", *options.split(), "busybox", "sleep", "600")
    for is_lost in (False, True):
        (host,) = standbys.current("db")
        if is_lost:
            standbys.off(standbys.volume("db")["host"])
        standbys.dockherd("failover", "-y", "db")
        assert sorted(running(standbys.hosts[host])) == ["db", "side"]


def test_a_container_is_not_stopped_for_a_failover_after_which_it_cannot_start(standbys: Standbys) -> None:  # noqa: F811
    standbys.docker("run", "-d", "--init", "--name", "cache", "-e", "constraint:node==host1", "busybox", "sleep", "600")
    standbys.write("db", "--link", "cache")
    standbys.current("db")
    for command in (["volume", "ls"], ["failover", "-y", "db"]):
        assert "db cannot start without the container cache" in standbys.dockherd(*command, check=False).err
    assert len(standbys.starts("db")) == 1


def test_a_fixed_address_fails_over_with_its_container(standbys: Standbys) -> None:  # noqa: F811
    standbys.docker("network", "create", "--subnet", "10.77.0.0/16", "fixed")
    standbys.write("db", "--network", "fixed", "--ip", "10.77.0.50", "--restart", "always")
    standbys.docker("run", "-d", "--init", "--name", "client", "--network", "fixed", "-e", "constraint:node==host3", "busybox", "sleep", "600")
    standbys.current("db")

    def is_reached() -> bool:
        return "1 packets received" in standbys.docker("exec", "client", "ping", "-c", "1", "-W", "1", "10.77.0.50", check=False).out
    standbys.off("host1")
    standbys.dockherd("failover", "-y", "db")
    until(is_reached, 30)
    standbys.repair()
    standbys.kept("db")
    until(is_reached, 30)
    assert standbys.docker("inspect", "-f", "{{.NetworkSettings.Networks.fixed.IPAddress}}", "db").text == "10.77.0.50"


def test_execs_do_not_meet_the_freeze(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    standbys.docker("exec", "db", "dd", "if=/dev/zero", "of=/a/large", "bs=1M", "count=200")
    standbys.docker("exec", "-d", "db", "sh", "-c", BUSY)
    standbys.current("db")
    last = standbys.volume("db")["standbys"][0]["rounds"] + 8
    for _ in range(2_000):
        standbys.docker("exec", "db", "true")
        if standbys.volume("db")["standbys"][0]["rounds"] > last:
            return
    pytest.fail("the execs have held up the rounds")


def test_a_container_that_asks_for_rescheduling_does_not_start_empty(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db", "-e", "reschedule:on-node-failure")
    rows = until(lambda: standbys.rows("db"))
    standbys.current("db")
    standbys.off("host1")
    throughout(lambda: not running(standbys.hosts["host2"]) + running(standbys.hosts["host3"]), 12)
    standbys.dockherd("failover", "-y", "db")
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows


def test_writes_of_a_container_that_is_started_during_a_handover_are_kept(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    # It ignores the signal, and so holds the handover up.
    standbys.docker("run", "-d", "--name", "slow", "--stop-timeout", "5", "-v", "db:/a", "busybox", "sleep", "600")
    old, new = standbys.hosts["host1"], standbys.hosts[standbys.current("db")[0]]
    standbys.herd.action("failover", "root", 0, name="db")
    until(lambda: running(old) == ["slow"], 30)
    assert "is being handed over to" in standbys.docker("start", "db", check=False).err
    assert "is being handed over to" in standbys.dockherd("restart", "db", check=False).err
    old.docker("start", "db")
    assert standbys.kept("db")["host"] == "host1"
    until(lambda: sorted(running(new)) == ["db", "slow"] and not running(old), 60)


def test_a_standby_gets_an_image_that_no_registry_has_and_its_loss_is_told(standbys: Standbys) -> None:  # noqa: F811
    first = standbys.hosts["host1"]
    first.docker("run", "--name", "mould", "busybox", "dd", "if=/dev/urandom", "of=/large", "bs=1M", "count=100")
    first.docker("commit", "mould", "own:1")
    standbys.docker("run", "-d", "--name", "db", "--init", "-e", "constraint:node==~host1", "-v", "db:/a", "own:1", "sleep", "600")
    standbys.dockherd("volume", "label", "db", "dockherd.standby=1", "dockherd.standby.interval=1s")
    standby = standbys.hosts[standbys.current("db")[0]]
    standbys.off("host1")
    assert "lacks the image" not in standbys.dockherd("failover", "db", "--dry-run").err
    standby.docker("rmi", "own:1")
    assert f"{standby.name} lacks the image own:1" in standbys.dockherd("failover", "db", "--dry-run").err


@pytest.mark.parametrize("wait", [0, 0.3, 1])
def test_a_handover_is_taken_back_when_the_new_host_is_lost(standbys: Standbys, wait: float) -> None:  # noqa: F811
    standbys.write("db")
    old, new = standbys.hosts["host1"], standbys.hosts[standbys.current("db")[0]]
    rows = standbys.rows("db")
    standbys.herd.action("failover", "root", 0, name="db")
    until(lambda: standbys.volume("db")["host"] == new.name, 30, interval=0.01, backoff=0)
    time.sleep(wait)
    standbys.off(new.name)
    until(lambda: standbys.dockherd("failover", "-y", "db", check=False).out == "db is on host1\n", 30, interval=1)
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows and running(old) == ["db"]


def test_a_container_whose_name_begins_another_s_id_is_started_all_the_same(standbys: Standbys) -> None:  # noqa: F811
    name = standbys.hosts["host2"].docker("create", "busybox")[:4]
    with standbys.cordoned("host3"):
        standbys.write(name)
        standbys.current(name)
    standbys.off("host1")
    standbys.dockherd("failover", "-y", name)
    assert running(standbys.hosts["host2"]) == [name]


def test_old_data_does_not_go_into_another_user_s_volume_of_that_name(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    standbys.current("db")
    old, names = standbys.hosts["host1"], []
    old.cut()
    standbys.until_lost("host1")
    began = int(time.time())
    standbys.herd.action("failover", "root", standbys.asked, name="db")
    for second in range(began, int(time.time()) + 1):
        names.append(time.strftime("db-from-host1-%Y%m%d-%H%M%S", time.gmtime(second)))
        old.docker("volume", "create", "--label", "dockherd.owner=bob", names[-1])
    standbys.repair()
    until(lambda: "another user's volume db-from-host1" in standbys.herd.agents[0].log_text(), 30)
    assert not any(old.directory.glob("data/volumes/db-from-*/_data/*"))
    old.docker("volume", "rm", *names)
    assert "row" in read_volume(old, standbys.kept("db")["name"], "rows")


def test_volumes_that_a_dying_daemon_has_left_without_labels_hold_no_failover_up(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    old, new = standbys.hosts["host1"], standbys.hosts[standbys.current("db")[0]]
    old.cut()
    standbys.until_lost("host1")
    new.docker("volume", "create", "db")
    began = int(time.time())
    standbys.herd.action("failover", "root", standbys.asked, name="db")
    for second in range(began, int(time.time()) + 1):
        old.docker("volume", "create", time.strftime("db-from-host1-%Y%m%d-%H%M%S", time.gmtime(second)))
    until(lambda: running(new) == ["db"], 30)
    standbys.repair()
    assert standbys.kept("db")["owner"] == "root"


def test_the_copies_of_a_lost_host_s_many_volumes_are_listed_without_a_helper_for_each(standbys: Standbys) -> None:  # noqa: F811
    names = [f"db{number}" for number in range(12)]
    for name in names:
        standbys.hosts["host1"].docker("run", "-d", "--init", "--mount", f"src={name},dst=/a,volume-label=dockherd.standby=1", "busybox", "sleep", "600")

    def states() -> list[str]:
        return [each["state"] for row in standbys.volumes().values() for each in row["standbys"]]
    until(lambda: states() == ["current"] * len(names), 120, interval=1)
    standbys.off("host1")

    def helpers() -> int:
        return sum(agent.log_text().count("name=dockherd-volumes-tool-") for agent in standbys.herd.agents[1:])
    before = helpers()
    until(lambda: states() == ["waiting"] * len(names), 30)
    assert 0 < helpers() - before < len(names) / 2


def test_in_a_herd_of_two_the_dead_host_is_forgotten_first(tmp_path: pathlib.Path) -> None:
    with working_herd(2) as herd:
        pair = Standbys(herd, tmp_path)
        pair.write("db")
        rows = until(lambda: pair.rows("db"))
        pair.current("db")
        pair.off("host1")
        assert "dockherd forget" in pair.dockherd("failover", "-y", "db", check=False).err
        pair.dockherd("forget", "host1")
        pair.dockherd("failover", "-y", "db")
        assert until(lambda: pair.starts("db")[1:])[0][0] >= rows
        pair.repair()
        assert pair.kept("db")["host"] == "host1" and running(pair.hosts["host1"]) == []


def test_an_operator_s_namesake_does_not_make_an_admin_s_volume_theirs(standbys: Standbys) -> None:  # noqa: F811
    standbys.docker("run", "-d", "--name", "db", "--init", "-e", "constraint:node==host1", "-v", "db:/a", "busybox", "sleep", "600")
    standbys.dockherd("volume", "label", "db", "dockherd.standby=1", "dockherd.standby.interval=1s")
    standbys.current("db")
    standbys.off("host1")
    standbys.hosts["host3"].docker("volume", "create", "--label", "dockherd.owner=bob", "db")
    assert "there is no volume" in standbys.dockherd("volume", "label", "db", "dockherd.standby=0", user="bob", check=False).err
    standbys.hosts["host3"].docker("volume", "rm", "db")


def test_of_two_standbys_the_newer_one_takes_over(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db", **{"dockherd.standby": "2"})
    standbys.current("db", 2)
    standbys.off("host2")
    standbys.docker("exec", "db", "touch", "/a/later")
    until(lambda: next(standbys.hosts["host3"].directory.glob("data/volumes/*/_data/volumes/db/later"), None), 30)
    standbys.hosts["host1"].off()
    standbys.hosts["host2"].on()
    standbys.herd.agents[1].start()
    standbys.until_lost("host1")
    until(lambda: standbys.dockherd("failover", "-y", "db", check=False).out == "db is on host3\n", 30, interval=1)
    standbys.docker("exec", "db", "ls", "/a/later")


def test_a_container_that_its_daemon_starts_again_gets_no_clients(standbys: Standbys) -> None:  # noqa: F811
    standbys.docker("network", "create", "back")
    standbys.write("db", "--restart", "always", "--network", "back")
    standbys.docker("exec", "db", "sh", "-c", "echo mine > /own-file")
    standbys.docker("run", "-d", "--name", "client", "--network", "back", "-e", "constraint:node==host3", "busybox", "sleep", "600")
    standbys.current("db")
    standbys.off("host1")
    standbys.dockherd("failover", "-y", "db")
    address = standbys.docker("inspect", "-f", "{{.NetworkSettings.Networks.back.IPAddress}}", "db").text
    standbys.docker("exec", "-d", "client", "sh", "-c", "while :; do nslookup -type=a db. | grep '^Address: ' >> /seen; done")
    standbys.repair()
    standbys.kept("db")
    assert set(standbys.docker("exec", "client", "cat", "/seen").lines) == {f"Address: {address}"}
    assert standbys.hosts["host1"].docker("ps", "-a", "--filter", "name=db-before-failover", "--format", "{{.State}}") == "exited"


def test_a_volume_that_its_daemon_removes_slowly_keeps_a_whole_copy(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    host = standbys.hosts["host1"]
    standbys.write("db")
    standbys.docker("exec", "db", "touch", "/a/one", "/a/two")
    standbys.current("db")
    standbys.docker("rm", "-f", "db")
    standbys.current("db")
    # Deleting a large file takes seconds, and nothing else changes in the volume meanwhile.
    log = tmp_path / "strace.log"
    host.spawn("timeout", "60", "strace", "-f", "-p", host.run("pidof", "-s", "dockerd").stdout.strip(), "-e", "trace=unlinkat",
               "-P", host.directory / "data/volumes/db/_data", "-e", "inject=unlinkat:delay_exit=3s", log=log)
    until(lambda: "attached" in log.read_text(), 30)
    host.docker("volume", "rm", "db")
    host.run("kill", host.run("pidof", "strace").stdout.strip())
    assert "DELAYED" in log.read_text()
    until(lambda: "is gone from host1" in str(standbys.volume("db")), 60, interval=0.5)
    standbys.dockherd("failover", "-y", "db")
    assert standbys.docker("run", "--rm", "-v", "db:/a", "busybox", "ls", "/a").lines == ["one", "rows", "starts", "two"]
