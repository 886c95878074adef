"""A release for arm64 is cross-built. Its programs run under qemu-user, in a herd with an agent of this machine's architecture."""

import json
import os
import pathlib
import subprocess
import tarfile

import pytest

from docker_cli import Cli, on
from herdlab import Lab, processes
from herdlab.agent import ROOT, find_binaries
from herdlab.cache import CACHE
from herdlab.debian import output_of
from herdlab.lab import herd_is_whole
from packages import released

LIBRARIES = CACHE / "systems" / "bookworm-arm64"


@pytest.fixture(scope="module")
def site() -> pathlib.Path:
    return released(ROOT, "http://127.0.0.1:8000", "arm64")


@pytest.fixture(scope="module")
def installed(site: pathlib.Path, tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    (package,), root = site.glob("*.deb"), tmp_path_factory.mktemp("arm64")
    assert output_of("dpkg-deb", "-f", package, "Architecture") == "arm64\n"
    output_of("dpkg-deb", "-x", package, root)
    return root


@pytest.fixture(scope="module")
def client(site: pathlib.Path, tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    (archive,), folder = site.glob("dockherd-client_*_linux-arm64.tar.gz"), tmp_path_factory.mktemp("client")
    output_of("tar", "-xf", archive, "-C", folder)
    return folder / "bin/dockherd"


def under_qemu(program: pathlib.Path, wrapper: pathlib.Path) -> pathlib.Path:
    wrapper.write_text(f'#!/bin/sh\nexec qemu-aarch64 -E LD_LIBRARY_PATH={LIBRARIES}/usr/lib/aarch64-linux-gnu '
                       f'{LIBRARIES}/usr/lib/aarch64-linux-gnu/ld-linux-aarch64.so.1 {program} "$@"\n')
    wrapper.chmod(0o755)
    return wrapper


def test_the_programs_are_for_arm64(installed: pathlib.Path) -> None:
    for program in ("usr/bin/dockherd", "usr/libexec/dockherd/dockherd-net"):
        assert "AArch64" in output_of("readelf", "-h", installed / program)


@pytest.fixture(scope="module")
def carrier(installed: pathlib.Path) -> pathlib.Path:
    """The static program that the agent contains, and runs in containers."""
    program = ROOT / "build/arm64/dockherd-carrier"
    assert program.read_bytes() in (installed / "usr/bin/dockherd").read_bytes()
    return program


def test_the_carrier_starts_and_ends_threads(carrier: pathlib.Path, tmp_path: pathlib.Path) -> None:
    (tmp_path / "cgroup.controllers").touch()
    orders = f"fence {tmp_path} no-such-container 60000\n" * 2  # Each starts a thread, and ends the previous one.
    assert processes.run(["qemu-aarch64", carrier, "obey", "0"], stdin=orders).stderr.split() == ["ok", "0"] * 2


@pytest.mark.parametrize("arm64_sends", [True, False])
def test_a_volume_is_copied_between_architectures(carrier: pathlib.Path, tmp_path: pathlib.Path, arm64_sends: bool) -> None:
    source, target = tmp_path / "source/data", tmp_path / "target/data"
    source.mkdir(parents=True)
    target.mkdir(parents=True)
    (source / "rows").write_bytes(os.urandom(5 << 20))
    emulated, native = ["qemu-aarch64", carrier], [find_binaries() / "dockherd-carrier"]
    sender, receiver = (emulated, native) if arm64_sends else (native, emulated)
    sent = subprocess.run([*sender, "send", source.parent, "0"], input=b"rl", stdout=subprocess.PIPE, check=True, timeout=60)
    subprocess.run([*receiver, "receive", target.parent], input=sent.stdout, check=True, timeout=60)
    assert (target / "rows").read_bytes() == (source / "rows").read_bytes()


@pytest.mark.parametrize("name, commands", [
    ("dockherd", ["usr/bin/dockherd --version", "usr/sbin/haproxy -v", "usr/bin/lego --version", "usr/bin/wg --version",
                  "usr/bin/wireguard-go --version",
                  "lib/ld-linux-aarch64.so.1 --list /usr/sbin/nft"]),  # qemu-user lacks the socket that nft opens at its start.
    ("dockherd-client", ["usr/bin/dockherd --version", "usr/bin/docker --version", "usr/bin/ssh -V", "usr/bin/tar --version",
                         "bin/sh -c true", "usr/bin/bash -c true"]),
])
def test_the_programs_of_an_image_run_with_its_own_libraries(site: pathlib.Path, tmp_path: pathlib.Path, name: str, commands: list[str]) -> None:
    (image,) = site.glob(f"{name}_*_arm64.tar")
    with Lab() as lab:
        (host,) = lab.up(1)
        processes.run(["docker", "-H", f"unix://{host.docker_socket}", "load", "--input", image], timeout=300)
        assert f"{name}:latest" in host.docker("images", "--format", "{{.Repository}}:{{.Tag}}").split()
    with tarfile.open(image) as archive:
        archive.extractall(tmp_path / "image")
    (manifest,) = json.loads((tmp_path / "image/manifest.json").read_text())
    assert json.loads((tmp_path / "image" / manifest["Config"]).read_text())["architecture"] == "arm64"
    root = tmp_path / "root"
    with tarfile.open(tmp_path / "image" / manifest["Layers"][0]) as layer:
        layer.extractall(root)
    for command in commands:
        program, *arguments = command.split()
        processes.run(["qemu-aarch64", "-L", root, root / program, *arguments])


def test_agents_of_two_architectures_are_one_herd(installed: pathlib.Path, client: pathlib.Path, tmp_path: pathlib.Path) -> None:
    emulated, key = under_qemu(installed / "usr/bin/dockherd", tmp_path / "dockherd"), tmp_path / "herd.key"
    processes.run([emulated, "keygen", key])
    patient = "liveness: {probe_period_ms: 5000, probe_timeout_ms: 4000, suspicion_ms: 20000}\n"
    with Lab() as lab:
        hosts = lab.up(2)
        agents = [host.agent(conf={"key": str(key)}, cluster=patient, program=program).start()
                  for host, program in zip(hosts, (emulated, None))]
        herd_is_whole(agents)
        for agent, other in zip(agents, reversed(hosts)):
            docker = Cli(agent, tmp_path)
            docker("run", "-d", *on(other), "--name", f"on-{other.name}", "-e", "WORD=gr\u00fc\u00df", "busybox", "sleep", "3600")
            assert docker("exec", f"on-{other.name}", "sh", "-c", "echo $WORD").text == "gr\u00fc\u00df"
        for program in (emulated, under_qemu(client, tmp_path / "client")):
            listed = hosts[0].run(program, "ps", "--format", "{{.Names}}").stdout.split()
            assert sorted(listed) == ["on-host1", "on-host2"]
        assert [agent.stop() for agent in agents] == [0, 0]
