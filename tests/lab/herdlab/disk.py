"""A host's own file system, in an image file. Unlike a folder of this machine, it can lose unsynced writes and fill up."""

import contextlib
import fcntl
import os
import pathlib
import struct
from collections.abc import Iterator

from . import processes

SIZE = 8 << 30  # The image is sparse.
EXT4_IOC_SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2


class Disk:
    """Stays mounted while its host is off, so that tests can look at it. Only replace it then."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self._image = folder.with_suffix(".img")

    def format(self) -> None:
        """Replaces it with an empty one."""
        new = self._image.with_suffix(".new")
        with open(new, "wb") as image:
            image.truncate(SIZE)
        processes.run(["mkfs.ext4", "-q", "-J", "size=16", "-E", "lazy_itable_init,lazy_journal_init", new])
        self._mount(new)

    def sync(self) -> None:
        processes.run(["sync", "--file-system", self.folder])

    def lose_power(self) -> None:
        """Nothing more is written. Call recover() when the host's processes have ended."""
        self._check_is_mounted()
        descriptor = os.open(self.folder, os.O_DIRECTORY)
        try:
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
        finally:
            os.close(descriptor)

    def recover(self) -> None:
        """Mounts a copy, because the mount namespaces of other hosts still hold the dead file system."""
        self.restore(self._image)

    def snapshot(self) -> pathlib.Path:
        """Replaces the previous snapshot. The host may be running."""
        self._check_is_mounted()
        copy = self._image.with_suffix(".snapshot")
        # One shell in a session of its own, so that it thaws the disk even if this process is killed.
        processes.run(["sh", "-ec", 'fsfreeze -f "$0"; trap \'fsfreeze -u "$0"\' EXIT; cp --sparse=always "$1" "$2"',
                       self.folder, self._image, copy], start_new_session=True)
        return copy

    def restore(self, snapshot: pathlib.Path) -> None:
        new = self._image.with_suffix(".new")
        processes.run(["cp", "--sparse=always", snapshot, new], timeout=300)
        self._mount(new)

    @contextlib.contextmanager
    def filled(self) -> Iterator[None]:
        """Not even root can allocate a block."""
        self._check_is_mounted()
        filler = self.folder / "filler"
        try:
            with open(filler, "wb") as file:
                size, step = 0, SIZE
                while step >= 4096:
                    try:
                        os.posix_fallocate(file.fileno(), size, step)
                        size += step
                    except OSError:
                        step //= 2
            yield
        finally:
            filler.unlink(missing_ok=True)

    def _mount(self, image: pathlib.Path) -> None:
        if self.folder.is_mount():
            processes.run(["umount", "--lazy", self.folder])
        self.folder.mkdir(exist_ok=True)
        image.replace(self._image)
        processes.run(["mount", "-o", "loop,noinit_itable", self._image, self.folder])

    def _check_is_mounted(self) -> None:
        """Otherwise the fault would hit this machine's own disk."""
        device = self.folder.stat().st_dev
        backing = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
        if not backing.exists() or not self._image.samefile(backing.read_text().strip()):
            raise RuntimeError(f"{self.folder} is not a mount of {self._image}")
