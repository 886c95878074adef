"""Certificates by ACME, from Debian's Pebble."""

import json
import os
import pathlib
import queue
import signal
import subprocess
from collections.abc import Iterator

import grpc
import pytest

from herdlab import until
from prometheus import Metrics
from routed_herd import RoutedHerd, routed_herd
from working import command_of
from working_herd import TOKENS, working_herd


@pytest.fixture(scope="module")
def whole(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RoutedHerd]:
    directory = tmp_path_factory.mktemp("https")
    (directory / "files").mkdir()
    with routed_herd(directory, httpCertificates=str(directory / "files")) as herd:
        yield herd


@pytest.fixture
def routed(whole: RoutedHerd) -> RoutedHerd:
    whole.strip()
    return whole


@pytest.mark.main
def test_a_label_gives_https_on_every_host_by_one_order(routed: RoutedHerd) -> None:
    first, second, third = routed.hosts
    orders = routed.pebble.orders()
    routed.pebble.point("shop.example.org", second.address)  # Neither the leader, nor the container's host.
    routed.serve(third, "shop", "shop.example.org")
    routed.everywhere("https://shop.example.org/")
    assert len({routed.serial_at(host, "shop.example.org") for host in routed.hosts}) == 1 and routed.pebble.orders() == orders + 1
    assert routed.fetch(first, "https://shop.example.org/").echo["headers"]["x-forwarded-proto"] == "https"
    routed.everywhere("http://shop.example.org/", 308)
    for scheme in ("http", "https"):
        health = routed.fetch(first, f"{scheme}://shop.example.org/.well-known/dockherd/health", {"Host": first.address})
        assert health.status == 200

    dockherd = routed.dockherd()
    (row,) = map(json.loads, dockherd("ports", "--format", "json").lines)
    assert (row["Port"], row["Name"], row["Health"]) == ("https://shop.example.org", "shop", "ready") and row["Certificate"].startswith("until 20")
    assert "1 is valid" in dockherd("doctor", check=False).out
    assert Metrics(routed.herd.ask("mona")("GET", "/metrics").text).one(
        "dockherd_certificate_expiry_seconds", name="shop.example.org") == routed.certificate("shop.example.org")["expires"]
    for host in routed.hosts:
        stored = host.agents[0].stored_text()
        assert "shop.example.org" in stored and "PRIVATE KEY" not in stored

    serial, processes = routed.serial_at(first, "shop.example.org"), routed.web_processes(first)
    assert "for admins" in routed.dockherd("bob")("certificate", "renew", "shop.example.org", check=False).err
    routed.dockherd()("certificate", "renew", "shop.example.org")
    until(lambda: serial not in {routed.serial_at(host, "shop.example.org") for host in routed.hosts}, 60)
    assert routed.web_processes(first) <= processes, "it is replaced while HAProxy runs"

    for agent in routed.herd.agents:
        agent.kill()
    routed.everywhere("https://shop.example.org/", seconds=1)
    os.kill(second.proxy, signal.SIGTERM)
    until(lambda: second.proxy is None)
    second.start_proxy()
    routed.everywhere("https://shop.example.org/")
    first.off()
    routed.herd.repair()
    routed.everywhere("https://shop.example.org/")
    assert routed.pebble.orders() == orders + 2


def shouts_back(shout: grpc.StreamStreamMultiCallable) -> bool:
    try:
        return list(shout(iter([b"a"]), timeout=5)) == [b"A"]
    except grpc.RpcError as error:
        raise AssertionError(error) from error


@pytest.mark.parametrize("network", ["shop", "bridge"])
def test_grpc_streams_both_ways_with_and_without_tls(routed: RoutedHerd, network: str) -> None:
    first, second, _ = routed.hosts
    name = f"grpc-{network}.example.org"
    routed.pebble.point(name, first.address)
    routed.serve(first, "grpc", name, "grpc", network=network, protocol="grpc", redirect="false")
    routed.certificate(name, state="valid")
    credentials = grpc.ssl_channel_credentials(routed.pebble.root.read_bytes())
    options = [("grpc.default_authority", name), ("grpc.ssl_target_name_override", name), ("grpc.enable_http_proxy", 0)]
    for channel in (grpc.secure_channel(f"{second.address}:443", credentials, options), grpc.insecure_channel(f"{second.address}:80", options)):
        with channel:
            shout = channel.stream_stream("/Echo/Shout")
            until(lambda shout=shout: shouts_back(shout), 60, interval=0.2)
            requests: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
            answers = shout(iter(requests.get, None), timeout=60)
            for word in (b"one", b"two" * 100_000, b"bad"):
                requests.put(word)
                assert next(answers) == word.upper()
            requests.put(None)
            with pytest.raises(grpc.RpcError, match="the last word is bad"):
                next(answers)


@pytest.mark.long  # The web UI's test has a failed order that is tried again.
def test_a_failure_is_shown_everywhere_and_tried_again(routed: RoutedHerd) -> None:
    orders = routed.pebble.orders()
    routed.name("typo", "typo.example.org")
    routed.certificate("typo.example.org", state="failed", error="typo.example.org")
    assert routed.herd.told("certificate-failed")["name"] == "typo.example.org"
    doctor = routed.dockherd()("doctor", check=False)
    assert doctor.code == 1 and "dockherd certificate renew 'typo.example.org'" in doctor.out and "Usually the name" in doctor.out
    assert Metrics(routed.herd.ask("vera")("GET", "/metrics").text).one("dockherd_certificate_failing", name="typo.example.org") == 1
    assert routed.fetch(routed.hosts[0], "http://typo.example.org/passwd").status == 200, "not redirected without a certificate"
    assert routed.pebble.orders() <= orders + 2, "the third attempt is minutes away"

    routed.pebble.gate.is_away = True
    routed.pebble.point("typo.example.org", routed.hosts[0].address)
    routed.dockherd()("certificate", "renew", "typo.example.org")
    routed.certificate("typo.example.org", error="get directory")
    routed.pebble.gate.is_away = False
    routed.dockherd()("certificate", "renew", "typo.example.org")
    routed.everywhere("https://typo.example.org/passwd")
    assert routed.certificate("typo.example.org", state="valid")["error"] == ""


@pytest.mark.long  # The first test has an order, and test_ingress certificates from files.
def test_wildcards_and_private_names_are_proven_by_dns(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    def store(**changed: str) -> None:
        file = tmp_path / "dns.env"
        file.write_text("".join(f'{key}="{value}"\r\n' for key, value in {**routed.pebble.dns_credentials, **changed}.items()), "utf-16")
        assert "DNS_PASSWORD: stored" in routed.dockherd()("certificate", "credentials", file).out

    store(DNS_PASSWORD="not the right one")
    routed.name("any", "*.apps.example.org,one.apps.example.org")
    assert "not the right one" not in routed.certificate("*.apps.example.org", state="failed")["error"]
    store()
    routed.name("inside", "inside.example.org", "certificate=dns")
    for name in ("one.apps", "other.apps", "inside"):
        routed.everywhere(f"https://{name}.example.org/passwd")
    assert routed.dockherd()("certificate", "ls", "-q").lines == ["*.apps.example.org", "inside.example.org"]


def test_files_come_first_and_operators_get_what_an_admin_allows(routed: RoutedHerd) -> None:
    herd, front = routed.herd, routed.hosts[1]
    files = pathlib.Path(herd.agents[0].conf["httpCertificates"])
    for name in ("own", "dora.users", "bob"):
        routed.pebble.point(f"{name}.example.org", front.address)
    routed.name("own", "own.example.org")
    routed.everywhere("https://own.example.org/passwd")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=own.example.org",
                    "-set_serial", "0x77", "-keyout", files / "own.key", "-out", files / "own.crt"], check=True, capture_output=True)
    routed.trusting.load_verify_locations(files / "own.crt")
    until(lambda: routed.serial_at(front, "own.example.org") == "77", 30)
    routed.certificate("own.example.org", source="file")
    (files / "own.crt").unlink()

    assert "is not among the domains that bob is allowed" in routed.name("all", "*.example.org", user="bob", check=False).err
    assert "that dora is allowed (*.users.example.org)" in routed.name("other", "bob.example.org", user="dora", check=False).err
    routed.name("doras", "dora.users.example.org", user="dora")
    routed.docker("rm", "-f", "own")
    routed.name("bobs", "bob.example.org,own.example.org", user="bob")
    routed.everywhere("https://dora.users.example.org/passwd")
    routed.certificate("bob.example.org", state="none", reason="no admin has allowed")
    routed.everywhere("https://own.example.org/passwd", 404)  # The certificate is still there, but not for him.
    routed.everywhere("http://own.example.org/passwd")
    assert [each["route"] for each in herd.action("list-routes", "dora")["routes"]] == ["dora.users.example.org"]
    routed.name("late", "dora.users.example.org", user="bob")
    until(lambda: "its route dora.users.example.org is not served: another user" in routed.dockherd("bob")("warnings", check=False).out, 30)
    assert "up to 10000 routes" in routed.name("many", ",".join(f"n{number}.org" for number in range(10_001)), check=False).err


def test_the_api_has_a_certificate_of_the_herd(routed: RoutedHerd) -> None:
    first = routed.hosts[0]
    routed.pebble.point("herd.example.org", first.address)
    with routed.herd.settings(0, apiName="herd.example.org"):
        until(lambda: routed.fetch(first, "https://herd.example.org/containers/json", port=8443).status == 401, 60)
        token = {"Authorization": f"Bearer {TOKENS['vera']}"}
        assert routed.fetch(first, "https://herd.example.org/containers/json", token, port=8443).status == 200
        assert "<html" in routed.fetch(first, "https://herd.example.org/ui/", port=8443).text


@pytest.mark.long  # test_up has a backup and its restore.
def test_a_backup_brings_certificates_to_a_herd_with_another_key(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    routed.pebble.point("kept.example.org", routed.hosts[0].address)
    routed.name("kept", "kept.example.org")
    routed.everywhere("https://kept.example.org/passwd")
    assert "1 ACME account" in routed.dockherd()("backup", tmp_path / "herd.backup").err
    assert "PRIVATE KEY" not in (tmp_path / "herd.backup").read_text()
    with working_herd(1) as other:
        dockherd, (host,) = command_of("root", other, tmp_path), other.hosts
        assert "certificate/account: restored" in dockherd("restore", tmp_path / "herd.backup", "--key", routed.herd.agents[0].conf["key"]).out
        host.docker("run", "-d", "-l=dockherd.http=kept.example.org", "busybox", "httpd", "-f")
        until(lambda: routed.serial_at(host, "kept.example.org") == routed.serial_at(routed.hosts[0], "kept.example.org"), 60)


STEPS = ("/dir", "/sign-me-up", "/order-plz", "/authZ", "/chalZ", "/finalize-order", "/certZ")


# The full run has the step at which the most is lost.
@pytest.mark.parametrize("step", [step if step == "/certZ" else pytest.param(step, marks=pytest.mark.long) for step in STEPS])
def test_another_host_goes_on_when_the_ordering_one_loses_power(routed: RoutedHerd, step: str) -> None:
    first, second, third = routed.hosts
    name, gate, orders = f"{step[1:].lower()}.example.org", routed.pebble.gate, routed.pebble.orders()
    routed.pebble.point(name, third.address)
    gate.has_held.clear()
    gate.holds = step
    routed.name("web", name)
    assert gate.has_held.wait(60)
    assert first.run("pgrep", "-x", "lego").stdout
    first.off()
    serial = until(lambda: routed.serial_at(second, name), 60)
    routed.herd.repair()
    routed.everywhere(f"https://{name}/passwd")
    assert routed.serial_at(first, name) == serial and routed.pebble.orders() <= orders + 2


@pytest.mark.long  # Unit tests have when a certificate is due, and the simulation records in a split.
@pytest.mark.sanitized
def test_the_larger_side_of_a_split_renews_in_time(tmp_path: pathlib.Path) -> None:
    with routed_herd(tmp_path, valid_seconds=45) as routed:
        first, second, third = routed.hosts
        routed.pebble.point("shop.example.org", second.address)
        routed.name("shop", "shop.example.org")
        routed.everywhere("https://shop.example.org/passwd")
        old = routed.serial_at(first, "shop.example.org")
        ends = routed.certificate("shop.example.org")["expires"]
        routed.herd.lab.split([second, third], [first])
        until(lambda: routed.serial_at(third, "shop.example.org") != old, 60, interval=0.2)
        assert routed.certificate("shop.example.org")["issued"] < ends and routed.pebble.orders() == 2
        assert "a certificate is ordered" not in routed.herd.agents[0].log_text().partition("a certificate is issued")[2]
        first.docker("run", "-d", "-l=dockherd.http=new.example.org", "busybox", "httpd", "-f")
        until(lambda: "too many hosts are lost" in json.dumps(routed.herd.action("list-routes", "root", at=0)), 60, interval=0.2)
        routed.herd.repair()
        until(lambda: routed.serial_at(first, "shop.example.org") != old, 60)
