"""The herd's list of problems, and the notifications that it sends, on real daemons."""

import contextlib
import pathlib
import ssl
from collections.abc import Iterator
from typing import Any

import pytest

from accident_herd import Shop, shop_herd
from certificates import Authority
from herdlab import throughout, until
from receivers import Receivers

CHANNELS = ("slack", "discord", "ntfy", "mail", "webhook")
MARKUP = "<!channel> @everyone *é* [a](b) &amp;"


@contextlib.contextmanager
def notified_shop(hosts: int, home: pathlib.Path, *kinds: str, as_host_add: bool = False) -> Iterator[tuple[Shop, Receivers]]:
    with shop_herd(hosts, home, as_host_add) as shop, contextlib.closing(Receivers(str(shop.herd.listener.server_address[0]))) as receivers:
        for kind in kinds:
            options = ("--to", "ops@example.org") if kind == "mail" else ("--type", kind)
            shop.command("root")("notify", "add", kind, "-", *options, stdin=receivers.url(kind) + "\n")
            assert len(receivers.shown[kind]) >= 1
            receivers.shown[kind].clear()
        yield shop, receivers


def open_problems(shop: Shop, user: str = "root") -> dict[str, Any]:
    return {f"{each['kind']} {each['subject']}": each for each in shop.herd.action("list-problems", user)["problems"] if each["severity"] != "hint"}


def first_words(messages: list[str]) -> list[str]:
    return [message.split()[1].rstrip(":") for message in messages]


@pytest.mark.main
def test_each_channel_hears_once_that_a_problem_has_started_and_once_that_it_is_resolved(tmp_path: pathlib.Path) -> None:
    with notified_shop(1, tmp_path, *CHANNELS, "heartbeat") as (shop, receivers):
        refused = shop.dockherd("notify", "add", "typo", receivers.url("nowhere"), check=False)
        assert refused.code == 1 and "status 404. The channel was not added" in refused.err
        exposed = shop.dockherd("notify", "add", "plain", receivers.url("mail").replace("//", "//ann:SECRET@"), "--to", "ops@example.org", check=False)
        assert exposed.code == 1 and "STARTTLS" in exposed.err and not receivers.shown["mail"]
        shop.docker("service", "create", "-d", "--no-resolve-image", "--name", "worker", "--entrypoint", f"'{MARKUP}'", "busybox")
        for kind in CHANNELS:
            assert MARKUP in receivers.until_shown(kind, "worker runs 0 of 1 tasks")
        assert shop.herd.told("problem-started")["problem"]["kind"] == "service-down"
        assert list(open_problems(shop, "mona")) == ["service-down worker"] and not open_problems(shop, "bob")
        assert 'dockherd_problem{kind="service-down",subject="worker",severity="error"} 1' in shop.herd.ask("mona")("GET", "/metrics").text
        assert "problem: worker runs 0 of 1" in shop.doctor()
        shop.dockherd("backup", tmp_path / "backup")
        assert "SECRET" not in refused.err + shop.dockherd("notify", "ls").out + shop.agent("host1").log_text() + (tmp_path / "backup").read_text()
        shop.dockherd("notify", "rm", "slack")
        assert "channel/slack: restored" in shop.dockherd("restore", tmp_path / "backup").out
        shop.docker("service", "rm", "worker")
        for kind in CHANNELS:
            receivers.until_shown(kind, "Resolved after")
            assert len(receivers.shown[kind]) == 2
        assert receivers.shown["heartbeat"] and shop.dockherd("problems", "-aq").lines == ["worker"]


@pytest.mark.long  # Unit tests have these decisions.
def test_a_lost_leader_is_one_message_with_all_that_it_has_caused(tmp_path: pathlib.Path) -> None:
    with notified_shop(3, tmp_path, "slack", as_host_add=True) as (shop, receivers):
        shop.open_on("host1")
        shop.insert_and_copy()
        shop.off("host1")
        said = receivers.until_shown("slack", "host1: lost")
        assert "shop/db runs 0 of 1" in said and "dockherd failover shop_rows" in said, said
        shop.agent("host2").stop()
        shop.agent("host2").start()
        throughout(lambda: len(receivers.shown["slack"]) == 1, 30)
        shop.repair()
        shop.until_it_serves()
        until(lambda: not open_problems(shop), 90, interval=1)
        receivers.until_shown("slack", "Resolved after")
        assert first_words(receivers.shown["slack"]) == ["Problem", "Resolved"], receivers.shown["slack"]


@pytest.mark.long  # Unit tests have these decisions.
def test_hosts_that_were_shut_down_are_reported_without_a_quorum_and_despite_a_rate_limit(tmp_path: pathlib.Path) -> None:
    with notified_shop(3, tmp_path, "discord") as (shop, receivers):
        shop.open_on("host1")
        receivers.is_rate_limited = True
        for name in ("host1", "host2"):
            shop.hosts[name].shut_down()
        until(lambda: {"host-missing host1", "host-missing host2", "no-quorum herd"} <= open_problems(shop).keys(), 60, interval=1)
        assert shop.dockherd("ls", "shop", "--format", "{{.Service}} {{.Running}}").lines == ["db 0/1", "web 0/1"]
        assert shop.docker("service", "ls", "--format", "{{.Replicas}}").lines == ["0/1", "0/1"]
        receivers.is_rate_limited = False
        receivers.until_shown("discord", "host1 was shut down")
        shop.repair()
        until(lambda: not open_problems(shop), 120, interval=1)


@pytest.mark.long  # Unit tests have these decisions.
def test_a_full_disk_a_dead_daemon_a_failed_release_and_a_lack_of_memory(tmp_path: pathlib.Path) -> None:
    with notified_shop(1, tmp_path, "slack") as (shop, receivers):
        host = shop.hosts["host1"]
        shop.deploy()
        with host.disk.filled():
            assert "host1 has only 0 B of" in receivers.until_shown("slack", "the disk of")
            assert shop.dockherd("nodes", "--format", "{{.DiskFree}}").text == "0 B"
        host.crash_dockerd()
        receivers.until_shown("slack", "host1: daemon down")
        shop.repair()
        shop.dockherd(*shop.up_command(2, is_broken=True), check=False)
        assert "non-zero exit (3)" in receivers.until_shown("slack", "release 2 of shop has failed and was rolled back")
        shop.deploy()
        until(lambda: not open_problems(shop), 90, interval=1)
        shop.docker("service", "create", "-d", "--no-resolve-image", "--name", "greedy", "--limit-memory", "16m", "busybox", "tail", "/dev/zero")
        receivers.until_shown("slack", "a process of greedy on host1 was killed for lack of memory")
        throughout(lambda: "\n".join(receivers.shown["slack"]).count("Problem: ") == 3, 25)


@pytest.mark.long  # Unit tests have these decisions.
def test_good_deploys_and_restarts_of_agents_raise_no_alarm(tmp_path: pathlib.Path) -> None:
    with notified_shop(3, tmp_path, "slack", as_host_add=True) as (shop, receivers):
        del shop.labels["dockherd.standby.interval"]  # At 1 s, a copy really is late if an agent restarts on a busy machine.
        for number in range(50):
            shop.deploy()
            if number % 10 == 9:
                shop.herd.agents[number % 3].stop()
                shop.repair()

        def is_quiet() -> bool:
            alarms = [*receivers.shown["slack"], *shop.herd.listener.heard]
            assert not alarms, alarms
            return True
        throughout(is_quiet, 30)
        shop.dockherd("notify", "test", "slack")
        assert len(receivers.shown["slack"]) == 1


@pytest.mark.long  # The first test has mail without a login.
def test_a_mail_password_goes_only_to_a_server_with_a_valid_certificate(tmp_path: pathlib.Path) -> None:
    with notified_shop(1, tmp_path) as (shop, receivers):
        authority = Authority(tmp_path / "ca")
        files = authority.issue(tmp_path / "mail", "mail", shop.herd.listener.server_address[0])
        receivers.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        receivers.tls.load_cert_chain(files / "cert.pem", files / "key.pem")

        def add(password: str) -> Any:
            url = receivers.url("mail").replace("//", f"//ann%40example.org:{password}@")
            return shop.dockherd("notify", "add", "ops", url, "--to", "ops@example.org", check=False)

        assert "certificate" in add("SECRET").err and not receivers.shown["mail"]
        shop.hosts["host1"].run("mount", "--bind", authority.file, "/etc/ssl/certs/ca-certificates.crt")
        assert "denied" in add("wrong").err and not receivers.shown["mail"]
        assert add("SECRET").code == 0 and len(receivers.shown["mail"]) == 1


@pytest.mark.long  # The simulation has the same.
def test_a_broken_link_to_the_leader_is_one_message(tmp_path: pathlib.Path) -> None:
    with notified_shop(3, tmp_path, "slack") as (shop, receivers):
        def change_rules(option: str) -> None:
            for one, other in (("host1", "host2"), ("host2", "host1")):
                shop.hosts[one].run("iptables", "-t", "raw", option, "PREROUTING", "-s", shop.hosts[other].address, "-j", "DROP")

        messages = receivers.shown["slack"]
        shop.open_on("host1")
        change_rules("-I")
        receivers.until_shown("slack", "host1 and host2 are both up, but do not reach each other")
        for name in ("host2", "host1"):
            shop.agent(name).stop()
            shop.agent(name).start()
            throughout(lambda: len(messages) == 1 or pytest.fail(str(messages)), 40)
        with shop.hosts["host2"].disk.filled():
            receivers.until_shown("slack", "host2 has only")
        shop.hosts["host2"].crash_dockerd()
        receivers.until_shown("slack", "host2: daemon down")
        shop.hosts["host2"].restart_dockerd()
        assert "link-broken" in [each["kind"] for each in shop.herd.action("list-problems", "root", at=1)["problems"]]
        change_rules("-D")
        until(lambda: not open_problems(shop), 120, interval=1)
        until(lambda: "\n".join(messages).count("Resolved after") == 3, 30)


@pytest.mark.long  # Unit tests have the rules for crash loops and jobs.
def test_what_warnings_and_the_webhook_report_is_in_the_list(tmp_path: pathlib.Path) -> None:
    with notified_shop(1, tmp_path, "slack") as (shop, receivers):
        shop.docker("run", "-d", "--name", "flaky", "--restart", "always", "busybox", "sh", "-c", "exit 3")
        shop.herd.run("report", "exit 4", schedule="* * * * *")
        shop.docker("service", "create", "-d", "--no-resolve-image", "--name", "deaf", "--replicas", 2, "--stop-signal", "SIGKILL",
                    "--container-label", "dockherd.http=/deaf", "--container-label", "dockherd.http.port=81", "--health-cmd", "true",
                    "--health-interval", "2s", "busybox", "sleep", 600)
        expected = {"container-crashing host1/flaky", "job-failed report.bob", "route-warning deaf (closed port)"}
        until(lambda: open_problems(shop).keys() == expected, 150, interval=1)
        assert all(problem["remedy"] for problem in open_problems(shop).values())
        assert len(shop.dockherd("warnings", "-q").lines) == 2 and list(open_problems(shop, "bob")) == ["job-failed report.bob"]
        for problem in open_problems(shop).values():
            receivers.until_shown("slack", problem["cause"])
            for command in problem["commands"]:
                shop.dockherd(*command.split()[1:])
        shop.docker("stop", "flaky")
        shop.docker("service", "rm", "deaf")
        shop.herd.action("delete-job", name="report")
        until(lambda: not open_problems(shop), 60, interval=1)


@pytest.mark.long  # Unit tests have the rule for unhealthy tasks.
def test_an_application_that_stops_serving_is_a_problem_through_an_agent_restart(tmp_path: pathlib.Path) -> None:
    (tmp_path / "app.yaml").write_text("""
services:
  sick: {image: busybox, init: true, command: sleep 900, healthcheck: {test: "test ! -e /sick", interval: 3s, retries: 2}}
  frozen: {image: busybox, init: true, command: sleep 900}
  idle: {image: busybox, init: true, restart: always, command: sh -c 'until test -e /done; do sleep 1; done'}
  batches: {image: busybox, init: true, restart: always, command: sleep 40}
  deaf: {image: busybox, init: true, command: sh -c 'httpd; sleep 900', labels: {dockherd.http: /deaf, dockherd.http.port: "80"}}""")
    with notified_shop(1, tmp_path, "slack") as (shop, receivers):
        shop.dockherd("up", "-p", "app", "-f", tmp_path / "app.yaml")
        shop.docker("run", "-d", "--name", "flaky", "--restart", "always", "busybox", "sh", "-c", "sleep 15; exit 3")
        shop.dockherd("exec", "app/sick", "touch", "/sick")
        receivers.until_shown("slack", "app/sick runs 0 of 1")
        shop.dockherd("exec", "app/deaf", "killall", "httpd")
        shop.dockherd("exec", "app/idle", "touch", "/done", check=False)  # The container may exit first.
        shop.docker("pause", shop.docker("ps", "-qf", "name=app_frozen").text)
        shop.docker("run", "-d", "--name", "abandoned", "--restart", "on-failure:3", "busybox", "false")
        expected = {"service-down app/sick", "service-down app/frozen", "service-down app/idle", "route-warning app/deaf (closed port)",
                    "container-crashing host1/flaky", "container-crashing host1/abandoned"}
        until(lambda: open_problems(shop).keys() == expected, 200, interval=1)
        shop.agent("host1").stop()
        shop.repair()
        throughout(lambda: "Resolved" not in str(receivers.shown["slack"]) or pytest.fail(str(receivers.shown["slack"])), 60)
        shop.docker("rm", "-f", "flaky")
        shop.dockherd(*open_problems(shop)["service-down app/frozen"]["commands"][0].split()[1:])

        def only_those_are_resolved() -> bool:
            assert open_problems(shop).keys() == expected - {"container-crashing host1/flaky", "service-down app/frozen"}
            return True
        until(only_those_are_resolved, 200, interval=1)  # The new agent needs as long to find the others as the first one did.
        assert "batches" not in str(receivers.shown["slack"])


@pytest.mark.long  # Unit tests have what a host that was cut off keeps in its list.
def test_a_host_whose_network_returns_does_not_report_its_peer_as_lost(tmp_path: pathlib.Path) -> None:
    with notified_shop(2, tmp_path, "slack", "mail", as_host_add=True) as (shop, receivers):
        def change_rule(option: str) -> None:
            shop.hosts["host2"].run("iptables", "-t", "raw", option, "PREROUTING", "-s", shop.hosts["host1"].address, "-j", "DROP")

        change_rule("-I")
        shop.hosts["host1"].cut()
        until(lambda: 'id="channel-failing mail"' in shop.agent("host1").log_text(), 150, interval=1)
        for kind in ("slack", "mail"):
            receivers.until_shown(kind, "host1: lost")
        connections = receivers.connections
        shop.hosts["host1"].heal()
        until(lambda: receivers.connections > connections, 150, what="host1 reaches a channel before its peer")
        change_rule("-D")
        for kind in ("slack", "mail"):
            receivers.until_shown(kind, "Resolved after")
        throughout(lambda: "host2: lost" not in str(receivers.shown) or pytest.fail(str(receivers.shown)), 20)
        assert len(receivers.shown["slack"]) == len(receivers.shown["mail"]) == 2, receivers.shown


@pytest.mark.long  # A unit test has the rule.
def test_a_server_that_is_disconnected_by_hand_is_a_problem_whose_remedy_works(tmp_path: pathlib.Path) -> None:
    with notified_shop(1, tmp_path, "slack") as (shop, receivers):
        host = shop.hosts["host1"]
        shop.deploy()
        (web,) = [each for each in host.containers() if "shop_web" in each["Names"][0]]
        for network in web["NetworkSettings"]["Networks"]:
            host.docker("network", "disconnect", network, web["Id"])
        receivers.until_shown("slack", "shop/web: its task on host1 was disconnected")
        shop.dockherd(*open_problems(shop)["service-down shop/web"]["commands"][0].split()[1:])
        shop.until_it_serves()
        receivers.until_shown("slack", "Resolved after")
