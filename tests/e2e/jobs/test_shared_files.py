"""dockherd-files by itself, under sanitizers: one server and two mounts in one host."""

import errno
import fcntl
import os
import pathlib
import socket
import struct
from collections.abc import Iterator
from typing import NamedTuple

import pytest

from herdlab import Lab, until
from herdlab.host import Host

pytestmark = pytest.mark.sanitized


class Share(NamedTuple):
    one: pathlib.Path
    other: pathlib.Path
    host: Host


@pytest.fixture(scope="module")
def share() -> Iterator[Share]:
    with Lab() as lab:
        (host,) = lab.up(1, daemon="none")
        host.run("dnsmasq", "--no-resolv", "--address=/home/127.0.0.1")
        for name, job in (("home", "serve"), ("one", "mount"), ("other", "mount")):
            log = host.directory / f"{name}.log"
            host.run("mkdir", f"/run/{name}")
            host.spawn(lab.program("dockherd-files-checked"), job, f"/run/{name}", "home", log=log, more_environment={"SECRET": "sesame"})
            until(lambda: log.read_text() == "ready\n", 30, what=f"{name} is ready")
        inside = pathlib.Path(f"/proc/{host.init}", "root", "run")
        yield Share(inside / "one/mount/files", inside / "other/mount/files", host)
        assert [(host.directory / f"{name}.log").read_text() for name in ("home", "one", "other")] == ["ready\n"] * 3


def test_what_one_writes_the_other_sees_at_once(share: Share) -> None:
    here, there, data = share.one / "tree", share.other / "tree", os.urandom(5_000_001)
    here.mkdir()
    assert not (there / "ä\n").exists()
    (here / "new").write_bytes(data)
    (here / "new").rename(here / "ä\n")
    (here / "soft").symlink_to("ä\n")
    (here / "hard").hardlink_to(here / "ä\n")
    assert (there / "soft").read_bytes() == data
    os.truncate(here / "hard", 3)
    os.chown(here / "hard", 7, 8)
    os.chmod(here / "hard", 0o640)
    os.utime(here / "hard", ns=(1, 1_234_567_891))
    seen = (there / "soft").stat()
    assert (seen.st_size, seen.st_uid, seen.st_gid, seen.st_mode, seen.st_nlink, seen.st_mtime_ns) == (3, 7, 8, 0o100640, 2, 1_234_567_891)
    assert sorted(os.listdir(there)) == ["hard", "soft", "ä\n"] and os.statvfs(there).f_blocks > 0
    with pytest.raises(OSError, match="not empty"):
        there.rmdir()


def test_appends_of_two_hosts_lose_nothing_and_locks_are_refused(share: Share) -> None:
    with open(share.one / "log", "ab", 0) as one, open(share.other / "log", "ab", 0) as other:
        for _ in range(50):
            one.write(b"one\n")
            other.write(b"other\n")
        with pytest.raises(OSError, match=os.strerror(errno.ENOLCK)):
            fcntl.flock(one, fcntl.LOCK_EX)
        with pytest.raises(OSError, match=os.strerror(errno.ENOLCK)):
            fcntl.lockf(one, fcntl.LOCK_EX)
    assert (share.one / "log").read_text() == "one\nother\n" * 50


def test_a_reader_never_goes_on_in_a_file_that_has_replaced_its_own(share: Share) -> None:
    for name in ("old", "new"):
        (share.one / name).write_text(name)
    with open(share.other / "old", "rb") as reader, pytest.raises(OSError):
        (share.one / "new").rename(share.one / "old")
        reader.read()


def test_a_file_that_is_replaced_by_a_shorter_one_does_not_just_end(share: Share) -> None:
    (share.one / "long").write_bytes(bytes(1 << 20))
    with open(share.other / "long", "rb", 0) as reader:
        assert len(reader.read(100)) == 100
        (share.one / "long").unlink()
        (share.one / "long").write_text("short")  # Most file systems give it the same inode.
        with pytest.raises(OSError, match=os.strerror(errno.ESTALE)):
            reader.read(100)


def test_a_file_that_is_removed_while_it_is_open_goes_when_it_is_closed(share: Share) -> None:
    folder = share.one / "temporary"
    folder.mkdir()
    with open(folder / "file", "w+b", buffering=0) as file:
        file.write(b"before ")
        (folder / "file").unlink()
        file.write(b"after")
        assert os.pread(file.fileno(), 20, 0) == b"before after" and not (share.other / "temporary/file").exists()
    until(lambda: not os.listdir(share.other / "temporary"))


def test_a_mount_that_hangs_holds_no_change_up_for_ever_and_does_not_use_its_old_cache(share: Share) -> None:
    (share.one / "leased").write_text("old")
    assert (share.other / "leased").read_text() == "old"
    share.host.run("pkill", "-STOP", "-f", "mount /run/other")
    try:
        (share.one / "leased").write_text("newer")
    finally:
        share.host.run("pkill", "-CONT", "-f", "mount /run/other")
    assert (share.other / "leased").read_text() == "newer"


@pytest.mark.parametrize("mode", ["ab", "wb"])
def test_a_writer_goes_on_in_its_file_when_another_host_renames_it(share: Share, mode: str) -> None:
    log, archive = share.one / f"{mode}.log", share.one / f"{mode}.archive"
    archive.mkdir()
    with open(share.other / log.name, mode, 0) as writer:
        writer.write(b"1")
        log.rename(share.one / f"{mode}.old")
        writer.write(b"2")
        log.write_text("the next")
        (share.one / f"{mode}.old").rename(archive / "old")
        writer.write(b"3")
        os.fsync(writer)
        assert (log.read_text(), (archive / "old").read_text()) == ("the next", "123")
        (archive / "old").unlink()
        with pytest.raises(OSError, match=os.strerror(errno.ESTALE)):
            writer.write(b"4")


@pytest.mark.parametrize("secret, path, result", [(b"sesame", b"/", 0), (b"sesame", b"/../../etc", -errno.ENOENT), (b"other", b"/", None)])
def test_the_server_wants_its_secret_and_stays_in_its_folder(share: Share, secret: bytes, path: bytes, result: int | None) -> None:
    with socket.create_connection((share.host.address, 7490), 30) as connection:
        connection.sendall(struct.pack("<q40xqq", 1, len(path), len(secret)) + path + secret)
        assert connection.recv(8) == (b"" if result is None else struct.pack("<q", result))
