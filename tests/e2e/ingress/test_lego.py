"""The setting legoImage, and the versions of the programs that the agent runs.

The image gets this machine's lego. Set DOCKHERD_TEST_LEGO to the path of another version to try that one."""

import os
import pathlib
import tarfile
from collections.abc import Iterator

import pytest

from herdlab import until
from routed_herd import RoutedHerd, routed_herd

pytestmark = pytest.mark.long  # test_https.py has orders by the host's lego, and unit tests have the differences between versions.

LEGO = os.environ.get("DOCKHERD_TEST_LEGO", "/usr/bin/lego")
# Debian has no lego 5. This script has the two habits of it that need more than other flags, and leaves the order to Debian's lego 4.
LIKE_LEGO_5 = """#!/bin/bash
PATH=/usr/bin:/bin
case "$*" in
  --help) echo 'COMMANDS: run, accounts' ;;
  'accounts register '*) echo register >> {steps} ;;
  'accounts keyrollover '*) echo keyrollover >> {steps} ;;
  *--domains=waiting.*)
    echo '{{"level":"WARN","error":"429 :: urn:ietf:params:acme:error:rateLimited :: too many certificates"}}'
    exec sleep 3600 ;;
  'run '*)
    if ! grep -qs keyrollover {steps}; then
      echo '{{"level":"ERROR","error":"acme: error: 400 :: urn:ietf:params:acme:error:accountDoesNotExist"}}'
      exit 1
    fi
    for word; do [[ $word != --path=* ]] || cd "${{word#*=}}"/accounts/*/*/; done
    rm account.json && mkdir keys && mv ./*.key keys
    exec lego "${{@:2}}" run ;;
  *) exit 2 ;;
esac
"""


def image_of(program: pathlib.Path | str, directory: pathlib.Path) -> pathlib.Path:
    with tarfile.open(directory / "lego.tar", "w", dereference=True) as archive:
        archive.add(program, "lego")
    return directory / "lego.tar"


@pytest.fixture(scope="module")
def routed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RoutedHerd]:
    directory = tmp_path_factory.mktemp("lego")
    with routed_herd(directory, legoImage="lego:test") as herd:
        herd.hosts[2].docker("import", image_of(LEGO, directory), "lego:test", timeout=120)  # The leader has to fetch it.
        yield herd


def test_the_first_orders_share_one_account(routed: RoutedHerd) -> None:
    names = ["a.example.org", "b.example.org", "c.example.org"]
    for name in names:
        routed.pebble.point(name, routed.hosts[1].address)
    routed.name("first", ",".join(names))
    for name in names:
        routed.certificate(name, state="valid")
        routed.everywhere(f"https://{name}/passwd")
    assert routed.pebble.orders() == len(names) and routed.pebble.gate.paths.count("/rollover-account-key") <= 1
    assert routed.hosts[0].docker("images", "-q", "lego:test") and not routed.hosts[0].docker("ps", "-aq")


def test_a_wildcard_is_proven_by_dns(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    (tmp_path / "dns.env").write_text("".join(f'{key}="{value}"\n' for key, value in routed.pebble.dns_credentials.items()))
    routed.dockherd()("certificate", "credentials", tmp_path / "dns.env")
    routed.name("any", "*.apps.example.org")
    routed.certificate("*.apps.example.org", state="valid")
    routed.everywhere("https://one.apps.example.org/passwd")


def test_a_rate_limit_is_reported_without_waiting_for_it(routed: RoutedHerd, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(routed.pebble.gate, "limits_orders", True)
    routed.name("limited", "limited.example.org")
    routed.certificate("limited.example.org", state="failed", error="too many certificates")


def test_lego_5_is_told_to_register_once_and_is_stopped_at_a_rate_limit(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    script, steps = tmp_path / "lego", tmp_path / "steps"
    script.write_text(LIKE_LEGO_5.format(steps=steps))
    script.chmod(0o755)
    for host in routed.hosts:
        host.docker("import", image_of(script, tmp_path), "lego:test")
    names = ["d.example.org", "e.example.org"]
    for name in names:
        routed.pebble.point(name, routed.hosts[1].address)
    routed.name("fifth", ",".join(names))
    for name in names:
        routed.certificate(name, state="valid")
    assert steps.read_text().split() == ["register", "keyrollover"]
    routed.name("waiting", "waiting.example.org")
    routed.certificate("waiting.example.org", state="failed", error="too many certificates")


def test_an_image_without_lego_is_named_as_the_cause(routed: RoutedHerd) -> None:
    routed.docker("tag", "busybox", "lego:test")
    routed.name("wrong", "wrong.example.org")
    assert "/lego" in routed.certificate("wrong.example.org", error="legoImage lego:test")["error"]
    until(lambda: not routed.hosts[0].docker("ps", "-aq"), 30, what="no helper container is left")


def test_an_old_restic_is_a_problem_until_it_is_replaced(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    def is_listed() -> bool:
        return "host2 has restic 0.9, but backups need" in str(routed.herd.action("list-problems", "root")["problems"])

    old = tmp_path / "restic"
    old.write_text("#!/bin/sh\necho restic 0.9.6 compiled with go1.12.12 on linux/amd64\n")
    old.chmod(0o755)
    routed.hosts[1].run("mount", "--bind", old, "/usr/bin/restic")  # Each host has its own mount namespace.
    until(is_listed, 90, interval=1)
    routed.hosts[1].run("umount", "/usr/bin/restic")
    until(lambda: not is_listed(), 180, interval=1)
