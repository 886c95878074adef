"""`ssh://` addresses with this machine's libcurl. A script stands for ssh; package/test_servers.py has the real one."""

import pathlib
import shlex
import subprocess
from collections.abc import Iterator

import pytest

from herdlab import Lab
from herdlab.host import Host
from herdlab.recent import RecentClient, entered

SSH = """#!/bin/bash
[ "${@: -2:1}" != slow ] || sleep 8
[[ "${@: -2:1}" =~ server|slow ]] || { echo "ssh: no route to ${@: -2:1}" >&2; exit 255; }
echo "Welcome to the server"
exec sh -c "${@: -1}"
"""


@pytest.fixture(scope="module")
def server() -> Iterator[Host]:
    with Lab() as lab:
        host = lab.up(1)[0]
        host.agent(conf={"socket": "herd.sock"}).start()
        (host.directory / "ssh").write_text(SSH)
        (host.directory / "ssh").chmod(0o755)
        yield host


def dockherd(server: Host, names: list[str], *arguments: str, typed: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    program = pathlib.Path(server.lab.program("dockherd"))
    herd = ",".join(f"ssh://ann@{name}{server.directory}/herd.sock" for name in names)
    return subprocess.run([program, "--herd", herd, *arguments], input=typed, capture_output=True, timeout=120, check=False,
                          env={"HOME": str(server.directory), "PATH": f"{server.directory}:{program.parent}:/usr/bin:/bin"})


def test_a_host_that_ssh_does_not_reach_is_passed_over(server: Host) -> None:
    first, second = (dockherd(server, ["away", "server"], "nodes", "-q") for _ in range(2))
    assert first.stdout == second.stdout == b"host1\n"
    assert b"no route to away" in first.stderr and second.stderr == b""
    failed = dockherd(server, ["away"], "nodes")
    assert failed.returncode != 0 and b"no route to away" in failed.stderr and b"ssh has not reached the agent" in failed.stderr


def test_a_slow_login_does_not_count_against_the_time_for_an_answer(server: Host) -> None:
    said = dockherd(server, ["slow"], "doctor").stdout.decode()
    assert "timed out" not in said and "1 host" in said, said


def test_a_long_stream_passes_both_ways(server: Host) -> None:
    server.docker("run", "-d", "--name", "box", "--network", "none", "busybox", "sleep", "600")
    assert dockherd(server, ["server"], "wait", "--timeout", "30", "box").returncode == 0
    typed = b"0123456789abcde\n" * 500_000
    assert dockherd(server, ["server"], "exec", "-i", "box", "cat", typed=typed).stdout == typed


@pytest.mark.parametrize(("before", "after"), [("away", "server"), ("stranger", "stranger")])
def test_the_docker_context_follows_if_it_points_to_the_herd(server: Host, tmp_path: pathlib.Path, before: str, after: str) -> None:
    def address(name: str) -> str:
        return f"ssh://ann@{name}{server.directory}/herd.sock"

    program, docker = pathlib.Path(server.lab.program("dockherd")), RecentClient(tmp_path, "")
    (tmp_path / "docker").write_text(f'#!/bin/sh\nPATH=/usr/sbin:/usr/bin\nexec {shlex.join(map(str, entered(tmp_path, tmp_path, "docker")))} "$@"\n')
    (tmp_path / "docker").chmod(0o755)
    docker("context", "create", "herd", "--docker", f"host={address(before)}")
    for arguments in (["context", "create", "herd", "--herd", f"{address('server')},{address('away')}"], ["nodes"]):
        subprocess.run([program, *arguments], check=True, timeout=120,
                       env={"HOME": str(tmp_path), "PATH": f"{tmp_path}:{server.directory}:{program.parent}:/usr/bin:/bin"})
    assert docker("context", "inspect", "-f", "{{.Endpoints.docker.Host}}", "herd").stdout.strip() == address(after)
