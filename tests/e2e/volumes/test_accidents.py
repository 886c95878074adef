"""Ordinary accidents lose neither definitions nor data. long/test_accident_sequences has them in random order."""

import json
import pathlib
import re

import pytest

from accident_herd import shop_herd
from herdlab import processes, until
from herdlab.polling import throughout
from registries import Registry, pulled
from registry import Image, digest


def test_one_host_keeps_its_records_through_a_power_cut_a_prune_and_a_full_disk(tmp_path: pathlib.Path) -> None:
    with shop_herd(1, tmp_path) as shop:
        host, agent = shop.hosts["host1"], shop.agent("host1")
        shop.deploy()
        row = shop.insert()
        shop.docker("config", "create", "last", "-", stdin="acknowledged")
        host.off()
        host.on()
        host.docker("volume", "prune", "-f")
        host.docker("network", "prune", "-f")
        shop.repair()
        assert shop.dockherd("ls", "-q").lines == ["shop"]
        assert "last" in shop.docker("config", "ls").out
        shop.until_it_serves(row)

        shop.docker("stop", shop.databases()[0][1])  # It exits with 0, as PostgreSQL does.
        shop.until_it_serves(row)
        host.crash_dockerd()
        shop.repair()
        shop.until_it_serves(row)

        assert agent.stop() == 0
        with host.disk.filled():
            shop.repair()
            shop.dockherd("down", "shop")
            assert shop.databases() == [] and shop.dockherd("ls", "-q").lines == []


def test_the_first_of_two_hosts_returns_empty_and_the_standby_stays(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        row = shop.insert_and_copy()
        shop.hosts["host1"].reinstall()
        shop.repair()
        shop.until_doctor_says("dockherd failover shop_rows")
        assert shop.databases() == []
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)


@pytest.mark.long  # The simulation has it: TwoHostsOfARecord.
def test_a_forgotten_host_that_boots_with_a_late_network_does_not_win(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        shop.insert_and_copy()
        shop.off("host1")
        shop.dockherd("forget", "host1")
        shop.dockherd("failover", "-y", "shop_rows")
        shop.deploy()
        row = shop.insert()
        shop.boot_unplugged("host1")
        throughout(lambda: [host.name for host, _ in shop.databases()] == ["host2"], 8)
        shop.repair()
        assert shop.kept("shop_rows")["host"] == "host1"
        shop.until_it_serves(row)


@pytest.mark.long  # The simulation has it: TwoHostsOfARecord.
def test_a_host_of_two_that_boots_alone_runs_only_stateless_tasks_until_it_is_told(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        row = shop.insert_and_copy()
        shop.off("host2")
        shop.hosts["host1"].off()
        shop.hosts["host1"].on()
        shop.agent("host1").start()
        until(lambda: "shop_web" in shop.hosts["host1"].docker("ps"), 30)
        shop.until_doctor_says("gone for good, run: dockherd forget host2")
        assert "dockherd forget" in shop.docker("service", "scale", "-d", "shop_web=2", check=False).err
        assert "dockherd forget" in shop.docker("config", "create", "new", "-", stdin="x", check=False).err
        assert shop.databases() == []
        shop.dockherd("forget", "host2")
        shop.until_it_serves(row)


@pytest.mark.long  # The simulation has it: a_primary_that_is_restored_from_a_snapshot_spares_its_standby.
@pytest.mark.parametrize("hosts", [2, 3])
def test_a_primary_that_is_restored_from_a_snapshot_spares_its_standby(tmp_path: pathlib.Path, hosts: int) -> None:
    with shop_herd(hosts, tmp_path) as shop:
        shop.open_on("host1")
        shop.docker("config", "create", "removed", "-", stdin="x")
        shop.insert_and_copy()
        snapshot = shop.hosts["host1"].disk.snapshot()
        shop.docker("config", "rm", "removed")
        shop.deploy()
        row = shop.insert_and_copy()
        shop.hosts["host1"].restore(snapshot)
        shop.boot_with_late_network("host1")
        shop.until_doctor_says("is older than its standby")
        assert shop.databases() == []
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)
        assert shop.kept("shop_rows")["host"] == "host1" and "removed" not in shop.docker("config", "ls").out


@pytest.mark.long  # The simulation has each of the two accidents: VolumeAccidents.
@pytest.mark.parametrize("remedy", ["failover", "current disk"])
def test_an_old_volume_is_noticed_by_an_agent_that_has_lost_its_state(tmp_path: pathlib.Path, remedy: str) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        host = shop.hosts["host1"]
        shop.insert_and_copy()
        snapshot = host.disk.snapshot()
        row = shop.insert_and_copy()
        agent, volume = shop.agent("host1"), host.directory / "data" / "volumes" / "shop_rows"
        agent.stop()
        processes.run(["cp", "-a", volume, tmp_path / "current"])
        host.restore(snapshot)
        processes.run(["rm", "-r", agent.state_directory])
        shop.repair()
        shop.until_doctor_says("is older than its standby")
        if remedy == "failover":
            shop.dockherd("failover", "-y", "shop_rows")
        else:
            agent.stop()
            host.daemon.stop()
            processes.run(["rm", "-r", volume])
            processes.run(["mv", tmp_path / "current", volume])
            shop.repair()
        shop.until_it_serves(row)


@pytest.mark.long  # The simulation has it: VolumeAccidents.
def test_a_snapshot_from_before_the_first_round_is_noticed_by_an_agent_that_has_lost_its_state(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        host = shop.hosts["host1"]
        shop.dockherd("cordon", "host2")
        shop.deploy()
        until(lambda: "lacks 1 of its 1 standbys" in json.dumps(shop.volume("shop_rows")), 30)
        snapshot = host.disk.snapshot()
        shop.dockherd("uncordon", "host2")
        row = shop.insert_and_copy()
        host.restore(snapshot)
        processes.run(["rm", "-r", shop.agent("host1").state_directory])
        shop.repair()
        shop.until_doctor_says("is older than its standby")
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)


@pytest.mark.long  # The simulation has it: VolumeAccidents.
def test_volumes_and_records_on_separate_disks_are_restored_separately(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        host, agent = shop.hosts["host1"], shop.agent("host1")

        def restore_after_a_new_row(folder: pathlib.Path) -> int:
            shop.insert_and_copy()
            agent.stop()
            processes.run(["cp", "-a", folder, tmp_path / "snapshot"])
            shop.repair()
            row = shop.insert_and_copy()
            agent.stop()
            host.daemon.stop()
            processes.run(["rm", "-r", folder])
            processes.run(["mv", tmp_path / "snapshot", folder])
            shop.repair()
            return row

        shop.until_it_serves(restore_after_a_new_row(agent.state_directory))
        row = restore_after_a_new_row(host.directory / "data" / "volumes" / "shop_rows")
        shop.until_doctor_says("is older than its standby")
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)


@pytest.mark.long  # Unit tests have VolumeRemovals.
def test_a_prune_at_the_primary_spares_the_standby_and_an_order_removes_it(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        row = shop.insert_and_copy()
        shop.dockherd("down", "shop")
        shop.docker("volume", "prune", "-f", "--filter", "label=other")
        assert "shop_rows" in shop.hosts["host1"].docker("volume", "prune", "-f")
        shop.until_doctor_says("dockherd failover shop_rows")
        shop.hosts["host1"].docker("volume", "create", "shop_rows")
        shop.agent("host1").stop()
        shop.repair()
        shop.docker("volume", "rm", "shop_rows")  # An empty one, so this says nothing about the last copy.
        shop.until_doctor_says("dockherd failover shop_rows")
        throughout(lambda: row in shop.rows_on_disks(), 4)
        shop.dockherd("failover", "-y", "shop_rows")
        shop.deploy()
        shop.until_it_serves(row)
        shop.current("shop_rows")
        shop.dockherd("down", "shop")
        shop.agent("host2").stop()
        shop.repair()
        shop.docker("volume", "rm", "shop_rows")  # Before the new agent has checked it.
        until(lambda: not shop.rows_on_disks(), 30, what="the standby is removed")


@pytest.mark.long  # The second test has a reinstalled host.
def test_a_database_without_a_standby_does_not_start_on_an_empty_volume(tmp_path: pathlib.Path) -> None:
    with shop_herd(3, tmp_path) as shop:
        shop.labels = {}
        shop.open_on("host2")
        shop.insert()
        shop.hosts["host2"].reinstall()
        shop.repair()
        shop.until_doctor_says("docker volume create shop_rows")
        shop.docker("service", "update", "-d", "--force", "shop_db")
        throughout(lambda: shop.databases() == [], 5)
        shop.docker("volume", "create", "shop_rows")
        shop.until_it_serves()


@pytest.mark.long  # Unit tests have VolumeRemovals.
@pytest.mark.parametrize("hosts", [2, 3])
def test_a_prune_right_after_a_snapshot_is_restored_spares_the_newer_standby(tmp_path: pathlib.Path, hosts: int) -> None:
    with shop_herd(hosts, tmp_path) as shop:
        host = shop.hosts["host1"]
        shop.open_on("host1")
        shop.insert_and_copy()
        shop.dockherd("down", "shop")
        snapshot = host.disk.snapshot()
        shop.deploy()
        row = shop.insert_and_copy()
        shop.dockherd("down", "shop")
        (standby,) = shop.current("shop_rows")
        host.restore(snapshot)
        shop.agent(standby).stop()  # So host1 cannot find out that its volume is outdated.
        host.on()
        shop.agent("host1").start()
        throughout(lambda: "shop_rows" in host.docker("volume", "ls", "-q").split(), 5)  # Meanwhile the agent loads its records.
        shop.herd.ask("root", 0)("POST", "/v1.41/volumes/prune")
        assert "shop_rows" not in host.docker("volume", "ls", "-q").split()
        shop.repair()
        throughout(lambda: row in shop.rows_on_disks(), 15)
        shop.until_doctor_says("dockherd failover shop_rows")


@pytest.mark.long  # Unit tests have the rows of volumes.
def test_a_copy_outlives_all_records_and_doctor_s_command_removes_it(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        row = shop.insert_and_copy()
        shop.agent("host2").stop()
        shop.damage_database("host2")
        shop.hosts["host1"].reinstall()
        shop.repair()
        shop.until_doctor_says("run on host2: ")
        assert row in shop.rows_on_disks()
        (command,) = re.findall(r"run on host2: (.* docker volume rm [\w-]+)", shop.doctor())
        processes.run(["env", f"DOCKER_HOST=unix://{shop.hosts['host2'].docker_socket}", "sh", "-ec", command])
        assert not shop.rows_on_disks()
        until(lambda: "run on host2" not in shop.doctor(), 60, what="doctor no longer names the copy", interval=0.5)


@pytest.mark.long  # The simulation has it: what_an_empty_host_creates_alone_does_not_replace_the_record_of_the_herd.
def test_a_host_that_boots_alone_with_a_damaged_database_replaces_no_record(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        wanted = shop.docker("config", "create", "settings", "-", stdin="the herd's").text
        shop.agent("host1").stop()
        shop.agent("host2").stop()
        shop.damage_database("host2")
        shop.agent("host2").start()
        shop.docker("swarm", "init")
        shop.docker("config", "create", "settings", "-", stdin="created alone")
        shop.repair()
        until(lambda: shop.docker("config", "ls", "-q").lines == [wanted], 20, what="the herd's config is back")
        throughout(lambda: shop.docker("config", "ls", "-q").lines == [wanted], 5)
        saved, = shop.agent("host2").state_directory.glob("conflict-config-settings-*.json")
        assert '"name": "settings"' in saved.read_text() and saved.stat().st_mode & 0o077 == 0
        shop.until_doctor_says(saved.name)
        saved.unlink()
        assert saved.name not in shop.doctor()


@pytest.mark.long  # Unit tests have the state directory.
def test_a_damaged_database_is_refilled_and_needs_no_daemon(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.deploy()
        shop.agent("host1").stop()
        shop.damage_database("host1")
        shop.repair()
        shop.until_doctor_says("host1 has set a damaged database aside")
        shop.agent("host1").stop()
        shop.hosts["host1"].daemon.stop()
        shop.agent("host1").start()
        until(lambda: shop.docker("config", "create", "later", "-", stdin="x"), 30)
        shop.hosts["host2"].reinstall()
        shop.repair()
        until(lambda: shop.dockherd("ls", "-q").lines == ["shop"] and "later" in shop.docker("config", "ls").out, 30)


@pytest.mark.long  # Unit tests have the state directory.
def test_a_host_does_not_take_its_records_to_another_herd(tmp_path: pathlib.Path) -> None:
    with shop_herd(1, tmp_path) as shop:
        shop.deploy()
        agent = shop.agent("host1")
        agent.stop()
        processes.run([agent.program, "keygen", tmp_path / "other.key"])
        agent.conf["key"] = str(tmp_path / "other.key")
        with pytest.raises(RuntimeError, match="a herd with another key"):
            agent.start()
        (agent.state_directory / "state.db").unlink()
        agent.start()
        assert shop.dockherd("ls", "-q").lines == []


@pytest.mark.long  # The first test has a network that is pruned.
def test_a_service_outlives_its_host_after_the_others_have_pruned_its_network_and_image(tmp_path: pathlib.Path) -> None:
    with shop_herd(3, tmp_path) as shop:
        shop.labels = {}
        shop.open_on("host1")
        others = [shop.hosts["host2"], shop.hosts["host3"]]
        for host in others:
            until(lambda: "shop_default" in host.docker("network", "ls"), 30)
            assert "shop_default" in host.docker("system", "prune", "-af")
        until(lambda: any("busybox" in host.docker("images") for host in others), 120, interval=1)
        for host in others:
            host.docker("system", "prune", "-f")
        shop.off("host1")
        until(lambda: any("shop_web" in host.docker("ps") for host in others), 60)


@pytest.mark.long  # test_standby has an automatic failover.
def test_a_clean_shutdown_sends_a_last_round_and_a_dead_daemon_fails_over(tmp_path: pathlib.Path) -> None:
    with shop_herd(3, tmp_path) as shop:
        shop.labels |= {"dockherd.standby.interval": "1h", "dockherd.failover": "auto", "dockherd.failover.after": "20s"}
        shop.open_on("host1")

        def has_standby() -> bool:
            return [each["state"] for each in shop.volume("shop_rows")["standbys"] if each["host"] not in shop.away] == ["current"]
        until(has_standby, 60)
        row = shop.insert()
        shop.hosts["host1"].shut_down()
        shop.until_lost("host1")
        until(lambda: str(row) in shop.query("cat /db/rows"), 90)

        until(has_standby, 60)
        shop.repair()
        ((primary, _),) = shop.databases()
        primary.daemon.stop()
        until(lambda: str(row) in shop.query("cat /db/rows"), 90)


@pytest.mark.long  # test_standby has an automatic failover.
@pytest.mark.parametrize("fault", ["crash", "pause"])
def test_a_database_that_outlives_its_daemon_is_killed_before_the_failover(tmp_path: pathlib.Path, fault: str) -> None:
    with shop_herd(3, tmp_path) as shop:
        shop.labels |= {"dockherd.failover": "auto", "dockherd.failover.after": "20s"}
        shop.open_on("host3")
        *others, primary = shop.herd.hosts
        process = primary.docker("inspect", "-f", "{{.State.Pid}}", shop.databases()[0][1])

        def is_alive() -> bool:
            return bool(primary.run("test", "-e", f"/proc/{process}/cwd", check=False).returncode == 0)
        shop.insert_and_copy()
        shop.agent("host3").kill()
        shop.repair()
        throughout(is_alive, 20)  # The first agent's deadline passes.
        row = shop.insert_and_copy()

        getattr(primary.daemon, fault)()
        assert is_alive()
        until(lambda: any("shop_db" in host.docker("ps") for host in others), 120)
        assert not is_alive()
        if fault == "pause":
            primary.daemon.resume()
        shop.repair()
        shop.until_it_serves(row)


@pytest.mark.long  # test_standby has a failover.
def test_a_task_that_is_pinned_by_digest_fails_over_without_its_registry(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        registry = Registry(tmp_path)
        registry.start(shop.hosts["host1"], "shell:1")
        shop.image = f"{pulled('shell:1')}@{digest(Image('shell:1').manifest)}"
        shop.open_on("host1")
        registry.stop()
        row = shop.insert_and_copy()
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)
        assert shop.databases()[0][0].name == "host2"


@pytest.mark.long  # The first test has a power cut, and a database that is stopped.
def test_a_copied_image_survives_a_power_cut_and_doctor_names_a_server_that_has_exited(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        primary, standby = shop.herd.hosts
        primary.docker("run", "--name", "build", "busybox", "sh", "-c", "echo whole > /file")
        primary.docker("commit", "build", "app")
        shop.image = "app"
        shop.open_on(primary.name)
        for _ in range(3):  # Time for the flush, but far less than the kernel would take by itself.
            row = shop.insert_and_copy()
        standby.off()
        shop.repair()
        assert standby.docker("run", "--rm", "app", "cat", "/file") == "whole"

        primary.run("kill", primary.docker("inspect", "-f", "{{.State.Pid}}", shop.databases()[0][1]))
        shop.until_doctor_says("docker service update --force shop_db")
        shop.docker("service", "update", "-d", "--force", "shop_db")
        shop.until_it_serves(row)


@pytest.mark.long  # The first test has a database that is stopped.
def test_a_server_that_shuts_itself_down_is_restarted_and_a_script_of_its_image_is_not(tmp_path: pathlib.Path) -> None:
    server = "httpd -p 5432; sleep 3"
    services = {name: {"image": "base", "command": ["sh", "-c", f"echo run; {script}"], "volumes": ["/data"]}
                for name, script in (("db", server), ("seed", "sleep 3"), ("once", server))}
    services["once"]["restart"] = "on-failure"
    (tmp_path / "compose.yaml").write_text(json.dumps({"services": services}))
    with shop_herd(1, tmp_path) as shop:
        host = shop.hosts["host1"]
        host.docker("commit", "--change", "EXPOSE 5432", host.docker("create", "busybox"), "base")
        shop.dockherd("up", "-f", tmp_path / "compose.yaml", "-p", "app", "--detach")

        def runs_of(name: str) -> int:
            return int(shop.docker("service", "logs", "--raw", f"app_{name}").out.count("run"))
        until(lambda: runs_of("db") >= 3, 60, interval=0.5)
        throughout(lambda: (runs_of("db"), runs_of("seed"), runs_of("once")) == (3, 1, 1), 8)


@pytest.mark.long  # The first test has a power cut with a database.
def test_an_agent_without_a_state_directory_keeps_a_version_of_each_record_in_a_power_cut(tmp_path: pathlib.Path) -> None:
    with shop_herd(1, tmp_path) as shop:
        host, agent = shop.hosts["host1"], shop.agent("host1")
        agent.stop()
        agent.state_directory = None
        agent.start()
        shop.docker("swarm", "init")
        shop.deploy()
        host.shut_down()
        shop.repair()
        for number in range(3):
            until(lambda: shop.docker("service", "update", "-d", "--label-add", f"change={number}", "shop_web"), 30)
        host.off()
        shop.repair()
        until(lambda: len(shop.docker("service", "ls", "-q").lines) == 2, 30)
        shop.until_it_serves()


@pytest.mark.long  # The first test has a network that is pruned.
def test_a_host_that_has_missed_a_down_and_an_up_replaces_its_network(tmp_path: pathlib.Path) -> None:
    with shop_herd(3, tmp_path) as shop:
        shop.labels = {}
        shop.open_on("host2")
        until(lambda: "shop_default" in shop.hosts["host1"].docker("network", "ls"), 30)
        shop.docker("network", "create", "plain")
        shop.hosts["host1"].shut_down()
        shop.until_lost("host1")
        shop.dockherd("down", "shop")
        shop.deploy()
        shop.docker("network", "rm", "plain")
        shop.docker("network", "create", "plain")
        shop.repair()
        span = '{{index .Labels "dockherd.span"}}'
        until(lambda: len({json.loads(host.docker("network", "inspect", "-f", span, "shop_default", check=False) or "{}").get("vni")
                           for host in shop.herd.hosts}) == 1, 60, what="all hosts have the same network", interval=0.5)
        shop.until_it_serves()
        shop.until_doctor_says("the network plain on host1 is not connected")
        shop.docker("network", "rm", "host1/plain")
        until(lambda: "is not connected" not in shop.doctor(), 30)
