"""The package asks for nothing that Ubuntu 22.04, the oldest of its systems, lacks; and the tarball works without dpkg's help."""

import pathlib
import re
from collections.abc import Callable

import pytest

from herdlab import until
from herdlab.debian import mirror, output_of
from machine import Machine
from pages import script

# All four systems have these names. The numbers are those of Ubuntu 22.04's glibc 2.35, GCC 12, OpenSSL 3.0 and libmnl 1.0.4.
LIBRARIES = {"libc.so.6", "libm.so.6", "libstdc++.so.6", "libgcc_s.so.1", "libssl.so.3", "libcrypto.so.3", "libcurl.so.4", "libzmq.so.5",
             "libczmq.so.4", "libmnl.so.0", "libsqlite3.so.0", "libz.so.1"}
NEWEST_SYMBOLS = {"GLIBC": "2.35", "GLIBCXX": "3.4.30", "CXXABI": "1.3.13", "GCC": "12.0.0", "OPENSSL": "3.0.0", "CURL_OPENSSL": "4", "LIBMNL": "1.2",
                  "ZLIB": "1.2.9"}
# What HAProxy's changelog has as new since 2.4, of what has ever been written for it here.
AFTER_HAPROXY_2_4 = (b"fd-hard-limit", b"host_only", b"tcp-request connection set-var")


def numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


@pytest.mark.skipif(mirror()[1] != "bookworm", reason="only a package that is built on Debian 12 is for all systems")
@pytest.mark.parametrize("program", ["usr/bin/dockherd", "usr/libexec/dockherd/dockherd-net"])
def test_the_programs_need_only_what_ubuntu_has(made: dict[str, pathlib.Path], tmp_path: pathlib.Path, program: str) -> None:
    output_of("dpkg-deb", "-x", made[".deb"], tmp_path)
    headers = output_of("objdump", "-p", tmp_path / program)
    needed = {name for name in re.findall(r"NEEDED\s+(\S+)", headers) if not name.startswith("ld-linux")}
    symbols = re.findall(r" ([A-Z_]+)_([\d.]+)$", headers, re.MULTILINE)
    assert "libc.so.6" in needed and needed <= LIBRARIES
    assert symbols and not [(name, version) for name, version in symbols if numbers(version) > numbers(NEWEST_SYMBOLS[name])]
    assert not [word for word in AFTER_HAPROXY_2_4 if word in (tmp_path / program).read_bytes()]


def test_the_tarball_gives_an_agent_that_runs(made: dict[str, pathlib.Path], bare_machines: Callable[[str], Machine]) -> None:
    machine = bare_machines("other-system")
    machine.put(made[".gz"], "/root")
    machine.run(script("install-by-hand.md", "Without dpkg"))
    until(lambda: machine.run("dockherd nodes -q", check=False).stdout == "other-system\n", 30)
    assert machine.run("readlink /lib").stdout == "usr/lib\n"
