"""Images with Debian's programs: packages and all that they need, unpacked over busybox. Kept in the cache."""

import pathlib
import tempfile

from . import processes
from .cache import cached
from .image import busybox_tar, image_archive

# $1: the layer to be written; the others are packages. apt is told that nothing is installed.
UNPACK = """
layer=$1; shift
mkdir -p archives/partial tree/etc
apt-get install -qy --download-only --no-install-recommends -o Debug::NoLocking=1 -o Dir::Cache::pkgcache= \
  -o Dir::State::status=/dev/null -o Dir::State::extended_states="$PWD/states" -o Dir::Cache::archives="$PWD/archives" "$@"
for package in archives/*.deb; do dpkg -x "$package" tree; done
rm -rf tree/usr/share/doc tree/usr/share/man tree/usr/share/locale tree/usr/share/perl
printf 'root:*:0:0::/root:/bin/sh\nsshd:*:100:100::/run/sshd:/bin/false\n' > tree/etc/passwd
tar -cf "$layer" -C tree .
"""


def package_image(name: str, *packages: str) -> bytes:
    """For `docker load`."""
    def unpack(layer: pathlib.Path) -> None:
        with tempfile.TemporaryDirectory() as folder:
            processes.run(["sh", "-euc", UNPACK, "unpack", str(layer), *packages], cwd=folder, timeout=600)

    layer = cached(f"lab/{'+'.join(packages)}.tar", unpack)
    return image_archive(name, busybox_tar(), layer.read_bytes(), Cmd=["sh"])
