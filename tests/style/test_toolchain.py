"""scripts/toolchain, with a fake micromamba and tools that are too old."""

import os
import pathlib
import subprocess

import pytest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts/toolchain"
PACKAGE_TIME = 1_700_000_000

MICROMAMBA = f"""
echo "$*" >>"$DOCKHERD_TOOLS/calls"
while [ "$1" != --prefix ]; do shift; done
libraries=$2/lib/gcc/target/16
mkdir -p "$2/bin" "$libraries"
[ -z "$INTERRUPT" ] || exit 1
touch --date=@{PACKAGE_TIME} "$libraries/libgcc.a" "$libraries/specs"
printf '#!/bin/sh\\necho "$NODE_EXTRA_CA_CERTS" "$@"\\n' >"$2/bin/npm"
chmod 755 "$2/bin/npm"
"""


class Machine:
    def __init__(self, folder: pathlib.Path) -> None:
        self.tools, self.bin = folder / "build tools", folder / "bin"
        self.bin.mkdir()
        self.path = f"{self.bin}:/usr/bin:/bin"
        self.add("micromamba", MICROMAMBA)
        self.add("node", "echo v18.19.0")
        self.add("c++", "echo 16.1.0")

    def add(self, name: str, script: str) -> None:
        (self.bin / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.bin / name).chmod(0o755)

    def toolchain(self, tool: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([SCRIPT, tool], env={"PATH": self.path, "DOCKHERD_TOOLS": str(self.tools), **variables},
                              capture_output=True, text=True, timeout=60)

    def install(self, tool: str) -> pathlib.Path:
        """Returns the folder that comes first in the printed PATH."""
        result = self.toolchain(tool)
        assert result.returncode == 0, result.stderr
        return pathlib.Path(result.stdout.split(os.pathsep)[0])

    def installations(self) -> int:
        return len((self.tools / "calls").read_text().splitlines())


@pytest.fixture
def machine(tmp_path: pathlib.Path) -> Machine:
    return Machine(tmp_path)


def test_a_tool_that_is_new_enough_is_used(machine: Machine) -> None:
    machine.add("c++", "echo 16.10.0")
    assert machine.toolchain("gcc").stdout == f"{machine.path}\n"
    assert not machine.tools.exists()


def test_an_old_tool_is_replaced_once(machine: Machine) -> None:
    first = machine.install("gcc")
    assert first.is_relative_to(machine.tools) and (first / "c++").exists()
    assert machine.install("gcc") == first
    assert machine.installations() == 1


def test_an_interrupted_installation_starts_over(machine: Machine) -> None:
    assert machine.toolchain("gcc", INTERRUPT="yes").returncode != 0
    assert (machine.install("gcc") / "c++").exists()
    assert machine.installations() == 2


def test_the_compiler_has_the_time_of_its_package_so_that_ccache_recognizes_it(machine: Machine) -> None:
    assert (machine.install("gcc") / "c++").stat().st_mtime == PACKAGE_TIME


@pytest.mark.parametrize("variables, trusted", [
    ({}, "/etc/ssl/certs/ca-certificates.crt"),
    ({"NODE_EXTRA_CA_CERTS": "/etc/company.pem"}, "/etc/company.pem"),
])
def test_npm_trusts_the_certificate_authorities_of_the_machine(machine: Machine, variables: dict[str, str], trusted: str) -> None:
    npm = machine.install("node") / "npm"
    assert subprocess.check_output([npm, "ci"], env={"PATH": machine.path, **variables}, text=True) == f"{trusted} ci\n"
