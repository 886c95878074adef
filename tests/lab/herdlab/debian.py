"""The mirror of Debian that this machine uses, and systems made from it."""

import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterable

# Mounts and processes end with the namespaces that this runs in, and no disk has to keep up with dpkg.
# $1: an empty folder, $2: packages, $3: suite, $4: mirror, $5: where the system is to be.
BOOTSTRAP = """
mount -t tmpfs -o mode=755 tmpfs "$1"
debootstrap --variant=minbase --include="$2" "$3" "$1" "$4"
(cd "$1" && rm -rf var/cache/apt/* var/lib/apt/lists/* var/log/* usr/share/man/* usr/share/info/* usr/share/locale/*)
find "$1/usr/share/doc" -type f ! -name copyright -delete
case $5 in *.tar) tar -cf "$5" -C "$1" . ;; *) cp -a "$1" "$5" ;; esac
"""


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def mirror():
    """(URL, suite) of the Debian release that this machine is of."""
    release = re.search(r"^VERSION_CODENAME=(\w+)",
                        pathlib.Path("/etc/os-release").read_text(encoding="utf-8"), re.M)[1]
    targets = output_of("apt-get", "indextargets", "--format", "$(REPO_URI) $(RELEASE) $(COMPONENT)",
                        "Identifier: Packages")
    for line in targets.splitlines():
        url, suite, component = line.split()
        if (suite, component) == (release, "main"):
            return url, suite
    raise RuntimeError(f"apt knows no mirror of {release}:\n{targets}")


def bootstrap(suite: str, packages: Iterable[str], target: pathlib.Path) -> None:
    """Creates a Debian system with these packages: as an archive if `target` ends in .tar, else as a folder."""
    with tempfile.TemporaryDirectory() as empty:
        result = subprocess.run(
            ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
             "sh", "-euc", BOOTSTRAP, "bootstrap", empty, ",".join(packages), suite, mirror()[0], str(target)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, cwd="/",
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"})
    if result.returncode != 0:
        raise RuntimeError("debootstrap:\n" + result.stdout[-3000:])
