"""dockherd-carrier by itself: after its last round two folders are alike, whatever happened before."""

import contextlib
import hashlib
import mmap
import os
import pathlib
import random
import shutil
import stat
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

import pytest

from herdlab.agent import find_binaries

pytestmark = pytest.mark.sanitized

BLOCK = 64 << 10


class Copy:
    def __init__(self, folder: pathlib.Path) -> None:
        self.old, self.new = folder / "old" / "data", folder / "new" / "data"
        self.old.mkdir(parents=True)
        self.new.mkdir(parents=True)
        program, pipe = find_binaries() / "dockherd-carrier-checked", subprocess.PIPE
        self.sender = subprocess.Popen([program, "send", self.old.parent, "2"], stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0)
        self.receiver = subprocess.Popen([program, "receive", self.new.parent], stdin=self.sender.stdout, stderr=pipe)

    def round(self, order: bytes = b"r") -> int:
        assert self.sender.stdin and self.sender.stderr and self.receiver.stderr
        self.sender.stdin.write(order)
        said = self.sender.stderr.readline()
        assert said.startswith(b"ok "), said
        assert self.receiver.stderr.readline() == b"ok 0\n"
        return int(said[3:])

    def finish(self) -> int:
        sent = self.round(b"l")
        assert contents(self.new) == contents(self.old)
        return sent

    def bytes_read(self) -> int:
        return int(pathlib.Path(f"/proc/{self.sender.pid}/io").read_text().split()[1])


@pytest.fixture
def copy(tmp_path: pathlib.Path) -> Iterator[Copy]:
    made = Copy(tmp_path)
    yield made
    assert made.sender.stdin
    made.sender.stdin.close()
    assert (made.sender.wait(20), made.receiver.wait(20)) == (0, 0)


def contents(root: pathlib.Path) -> dict[str, tuple]:
    found: dict[str, tuple] = {}
    first_names: dict[int, str] = {}
    for path in [root, *sorted(root.rglob("*"))]:
        status, name = path.lstat(), str(path.relative_to(root))
        content = hashlib.md5(path.read_bytes()).digest() if stat.S_ISREG(status.st_mode) else None
        attributes = {key: os.getxattr(path, key) for key in os.listxattr(path, follow_symlinks=False)}
        found[name] = (status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns, content, attributes,
                       path.is_symlink() and os.readlink(path), first_names.setdefault(status.st_ino, name))
    return found


def change(root: pathlib.Path, chance: random.Random) -> None:
    """Few names, so that each becomes a file, a folder and a link in turn."""
    path, other = (root.joinpath(*chance.choices(["a", "b\n", "c\udce9"], k=chance.randint(1, 3))) for _ in range(2))
    place = chance.choice([0, 1, BLOCK, 3 * BLOCK - 1, chance.randrange(9 * BLOCK)])

    def write() -> None:
        with open(os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW), "rb") as file:
            os.pwrite(file.fileno(), chance.randbytes(chance.randrange(2 * BLOCK)), place)

    changes: list[Callable[..., object]] = [
        write, write, write, path.mkdir, path.mkdir, path.unlink, lambda: shutil.rmtree(path) if path.is_dir() else None,
        lambda: path.rename(other), lambda: os.link(path, other, follow_symlinks=False),
        lambda: path.symlink_to("nowhere"), lambda: os.mkfifo(path), lambda: os.truncate(path, place),
        lambda: path.chmod(chance.randrange(0o10000)), lambda: os.lchown(path, place % 99, 7),
        lambda: os.setxattr(path, "user.note", b"%d" % place), lambda: os.removexattr(path, "user.note")]
    with contextlib.suppress(OSError):
        chance.choice(changes)()


@pytest.mark.parametrize("seed", range(3))
def test_any_changes_between_rounds_arrive(copy: Copy, seed: int) -> None:
    chance = random.Random(seed)
    for number in range(40):
        for _ in range(30):
            change(copy.old, chance)
        if number == 20:
            time.sleep(2.1)  # From now on some entries are skipped.
        copy.finish()


def test_changes_during_rounds_arrive(copy: Copy) -> None:
    chance = random.Random(1)

    def change_a_lot() -> None:
        for _ in range(40_000):
            change(copy.old, chance)

    changing = threading.Thread(target=change_a_lot)
    changing.start()
    while changing.is_alive():
        copy.round()
    copy.finish()


def test_only_changed_blocks_are_sent_and_holes_stay(copy: Copy) -> None:
    with open(copy.old / "rows", "wb", buffering=0) as file:
        file.write(os.urandom(100 * BLOCK))
        file.truncate(1000 * BLOCK)
        assert 100 * BLOCK < copy.round() < 101 * BLOCK
        os.pwrite(file.fileno(), b"changed", 50 * BLOCK)
    assert 4096 < copy.finish() < 2 * 4096
    assert (copy.new / "rows").stat().st_blocks * 512 < 110 * BLOCK


def test_files_at_rest_are_not_read_again_but_hidden_writes_are_found(copy: Copy) -> None:
    for name, blocks in (("rests", 100), ("mapped", 1), ("backdated", 1)):
        (copy.old / name).write_bytes(os.urandom(blocks * BLOCK))
        os.utime(copy.old / name, (1, 1))
    with open(copy.old / "mapped", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
        mapped[:5] = b"first"
        time.sleep(2.1)
        copy.round()
        mapped[:5] = b"again"
    (copy.old / "backdated").write_bytes(os.urandom(BLOCK))
    os.utime(copy.old / "backdated", (1, 1))
    before = copy.bytes_read()
    copy.finish()
    if subprocess.check_output(["stat", "-fc", "%T", copy.old], text=True).strip() in ("ext2/ext3", "xfs", "btrfs"):
        assert copy.bytes_read() - before < 10 * BLOCK
