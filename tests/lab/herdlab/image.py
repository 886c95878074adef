"""Images as archives: Debian's busybox-static for `docker import`, and any layers for `docker load`."""

import functools
import hashlib
import io
import json
import os
import subprocess
import tarfile

BUSYBOX = "/bin/busybox"


def _add(archive, name, content=b"", **fields):
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    for field, value in fields.items():
        setattr(entry, field, value)
    archive.addfile(entry, io.BytesIO(content))


@functools.lru_cache(maxsize=1)
def busybox_tar():
    """The archive as bytes: /bin/busybox, a link for each applet, /etc/passwd, /tmp."""
    applets = subprocess.run([BUSYBOX, "--list"], capture_output=True, text=True,
                             check=True).stdout.split()
    with open(BUSYBOX, "rb") as file:
        program = file.read()
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for directory in ("bin", "etc", "root", "proc", "sys", "dev", "var"):
            _add(archive, directory, type=tarfile.DIRTYPE, mode=0o755)
        _add(archive, "tmp", type=tarfile.DIRTYPE, mode=0o1777)
        _add(archive, "bin/busybox", program, mode=0o755)
        for applet in applets:
            if applet != "busybox":
                _add(archive, f"bin/{applet}", type=tarfile.SYMTYPE, linkname="busybox")
        _add(archive, "etc/passwd", b"root:x:0:0:root:/root:/bin/sh\n")
        _add(archive, "etc/group", b"root:x:0:\n")
    return buffer.getvalue()


def _tar_of(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            _add(archive, name, content)
    return buffer.getvalue()


def random_layer(size: int, name: str = "data") -> bytes:
    """A layer with one file that cannot be compressed."""
    return _tar_of({name: os.urandom(size)})


def image_archive(name: str, *layers: bytes, day: int = 1, **settings: object) -> bytes:
    digests = [hashlib.sha256(layer).hexdigest() for layer in layers]
    architecture = settings.pop("architecture", "amd64")
    settings.setdefault("Cmd", ["sleep", "3600"])
    config = {"architecture": architecture, "os": "linux", "created": f"2026-01-{day:02}T00:00:00Z", "config": settings,
              "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}" for digest in digests]}}
    manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": digests}]
    return _tar_of({**dict(zip(digests, layers)), "config.json": json.dumps(config).encode(),
                    "manifest.json": json.dumps(manifest).encode()})
