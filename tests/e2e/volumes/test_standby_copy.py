"""dockherd-carrier as the two ends of a standby: whenever either is killed, the copy is the volumes at one moment."""

import concurrent.futures
import contextlib
import os
import pathlib
import random
import select
import shutil
import signal
import subprocess
import uuid
from collections.abc import Iterator

import pytest

from herdlab import until
from herdlab.agent import find_binaries
from herdlab.keeper import thaw
from test_volume_sync import change, contents

pytestmark = pytest.mark.sanitized

# All calls by which the receiver changes its disk.
CHANGING_CALLS = ["write", "pwrite64", "ftruncate", "unlinkat", "renameat", "linkat", "mkdirat", "symlinkat", "fchownat", "utimensat", "fsync"]


class Tool:
    def __init__(self, *before: object, program: str = "dockherd-carrier-checked") -> None:
        pipe = subprocess.PIPE
        self.process = subprocess.Popen([*map(str, before), find_binaries() / program, "obey", "2"], stdin=pipe, stdout=pipe, stderr=pipe)
        self.output = bytearray()

    def ask(self, order: str, data: bytes | bytearray = b"") -> dict[str, str]:
        """Raises OSError when it has failed or ended."""
        assert self.process.stdin and self.process.stdout and self.process.stderr
        self.process.stdin.write(order.encode() + b"\n" + data)
        self.process.stdin.flush()
        self.output = bytearray()
        while self.process.stderr not in (ready := select.select([self.process.stdout, self.process.stderr], [], [], 60)[0]):
            assert ready, "it does not answer"
            self.output += os.read(self.process.stdout.fileno(), 1 << 20)
        words = self.process.stderr.readline().decode(errors="replace").split()
        if words[:1] != ["ok"]:
            raise OSError(" ".join(words))
        while len(self.output) < int(words[1]):
            self.output += os.read(self.process.stdout.fileno(), 1 << 20)
        return dict(word.split("=", 1) for word in words[2:])

    def end(self) -> None:
        with contextlib.suppress(BrokenPipeError):
            self.process.communicate(timeout=20)


class Pair:
    def __init__(self, folder: pathlib.Path) -> None:
        self.root, self.volume, self.copy = folder / "docker", folder / "docker" / "db" / "_data", folder / "copy"
        self.volume.mkdir(parents=True)
        self.copy.mkdir()
        self.tools: list[Tool] = []
        self.moment = 0

    def begin(self, receiver: Tool | None = None, sender: Tool | None = None) -> None:
        self.sender, self.receiver = sender or Tool(), receiver or Tool()
        self.tools += [self.sender, self.receiver]
        for order in (f"root {self.root}", "mark db ours", "send-volumes ours db"):
            self.sender.ask(order)
        self.receiver.ask(f"copy-open {self.copy}")
        self.receiver.ask("copy-inventory")
        self.sender.ask("send-inventory", self.receiver.output)

    def send(self, order: str = "send-pass") -> dict[str, str]:
        answer = self.sender.ask(order)
        self.receiver.ask("copy-pass", self.sender.output)
        return {**answer, "bytes": str(len(self.sender.output))}

    def commit(self) -> None:
        self.moment += 1
        self.receiver.ask(f"copy-commit 1 {self.moment} 0 0 db")

    def completed(self) -> tuple[int, dict[str, tuple]]:
        """The moment and the files that a failover would find."""
        tool = Tool()
        tool.ask(f"copy-open {self.copy}")
        moment = int(tool.ask("copy-hold")["moment"])
        tool.end()
        return moment, contents(self.copy / "volumes" / "db")


class Snapshot:
    """Of a folder's files. Folders that a program has open stay the same ones, as they do in `zfs rollback`."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.saved = folder, folder.with_name(folder.name + "-snapshot")
        shutil.copytree(folder, self.saved)

    def roll_back(self) -> None:
        for file in filter(pathlib.Path.is_file, list(self.folder.rglob("*"))):
            file.unlink()
        shutil.copytree(self.saved, self.folder, dirs_exist_ok=True)


@pytest.fixture
def pair(tmp_path: pathlib.Path) -> Iterator[Pair]:
    made = Pair(tmp_path)
    yield made
    for tool in made.tools:
        tool.end()


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 12))])
def test_a_receiver_that_is_killed_at_any_call_leaves_the_old_moment_or_the_new(pair: Pair, seed: int) -> None:
    chance, found = random.Random(seed), set()
    pair.begin()
    for _ in range(150):
        change(pair.volume, chance)
    pair.send()
    pair.commit()
    for number in range(45):
        for tool in pair.tools[-2:]:
            tool.end()
        before, call = pair.completed(), CHANGING_CALLS[number % len(CHANGING_CALLS)]
        killing = ["strace", "-o", "/dev/null", "-e", f"trace={call}", "-e", f"inject={call}:signal=KILL:when={chance.randint(1, 9)}"]
        with contextlib.suppress(OSError):
            pair.begin(Tool(*killing, program="dockherd-carrier"))  # Sanitizers do not run under strace.
            for _ in range(2):
                for _ in range(25):
                    change(pair.volume, chance)
                pair.send()
            pair.commit()
        pair.receiver.end()
        after = pair.completed()
        assert after in (before, (pair.moment, contents(pair.volume))), call
        found.add((after == before, pair.receiver.process.returncode != 0))
    assert found >= {(True, True), (False, True)}, "it was killed both before and after a commit"


def test_a_new_sender_sends_only_what_differs_and_nothing_at_rest(pair: Pair) -> None:
    (pair.volume / "log-1").write_bytes(os.urandom(4 << 20))
    (pair.volume / "second").hardlink_to(pair.volume / "log-1")
    (pair.volume / "link").symlink_to("second")
    pair.begin()
    assert int(pair.send()["bytes"]) < 1.01 * (4 << 20)
    pair.commit()
    pair.begin()
    assert (pair.send()["has_changes"], pair.sender.output) == ("0", b"\7")
    (pair.volume / "second").unlink()
    (pair.volume / "log-1").rename(pair.volume / "log-2")
    with open(pair.volume / "log-2", "r+b") as file:
        for page in range(0, 500, 5):
            os.pwrite(file.fileno(), os.urandom(8192), page * 8192)
    assert int(pair.send()["bytes"]) < 1.01 * 100 * 8192
    pair.commit()
    assert pair.completed()[1] == contents(pair.volume)
    (pair.root / "db" / "dockherd-mark").unlink()
    with pytest.raises(OSError, match="db has been removed or replaced"):
        pair.send()


def test_both_ends_write_in_pieces_so_that_a_database_s_commits_do_not_wait(pair: Pair, tmp_path: pathlib.Path) -> None:
    def traced(name: str) -> Tool:
        return Tool("strace", "-o", tmp_path / name, "-e", "trace=sync_file_range", program="dockherd-carrier")

    def pieces(name: str) -> int:
        return (tmp_path / name).read_text().count("SYNC_FILE_RANGE_WRITE")
    pair.begin(traced("receiver"), traced("sender"))
    (pair.volume / "large").write_bytes(os.urandom(16 << 20))
    pair.send()
    pair.commit()
    for tool in pair.tools:
        tool.end()
    assert pieces("sender") >= 16 and pieces("receiver") >= 16


def test_rounds_count_while_a_backup_holds_the_copy_still(pair: Pair) -> None:
    pair.begin()
    backup = Tool()
    for text in ("first", "second", "third"):
        (pair.volume / "rows").write_text(text)
        pair.send()
        pair.commit()
        if text == "first":
            backup.ask(f"copy-open {pair.copy}")
            backup.ask("copy-hold")
    assert (pair.copy / "volumes/db/rows").read_text() == "first"
    backup.end()
    assert pair.completed() == (3, contents(pair.volume))


def test_a_full_disk_leaves_the_round_before(pair: Pair) -> None:
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=60m", "small", pair.copy], check=True)
    try:
        (pair.volume / "rows").write_bytes(os.urandom(1 << 20))
        pair.begin()
        pair.send()
        pair.commit()
        before = pair.completed()
        for megabytes in (70, 30):  # The second fits into the journal, and not into the copy beside that.
            (pair.volume / "rows").write_bytes(os.urandom(megabytes << 20))
            pair.begin()
            with pytest.raises(OSError, match="No space left"):
                pair.send()
            assert pair.completed() == before and shutil.disk_usage(pair.copy).used < 2 << 20
    finally:
        subprocess.run(["umount", "--lazy", pair.copy], check=True)


@pytest.fixture(params=["freezer", "unified"])
def cgroup(request: pytest.FixtureRequest) -> Iterator[tuple[str, pathlib.Path]]:
    """The folder that the program is given, and a cgroup below it as systemd names a container's."""
    top = pathlib.Path("/sys/fs/cgroup")
    own = top if (top / "cgroup.controllers").exists() else top / request.param
    if not own.exists():
        pytest.skip(f"this machine has no cgroups in {own}")
    made = own / f"docker-{uuid.uuid4().hex * 2}.scope"
    made.mkdir()
    yield str(top if request.param == "freezer" else own), made
    until(lambda: made.rmdir() or True)


def test_a_freeze_that_does_not_complete_is_thawed_and_tried_again(pair: Pair, tmp_path: pathlib.Path) -> None:
    """The test stands in for the kernel: this cgroup freezes only after it has been thawed once."""
    container, root = "c" * 64, tmp_path / "cgroups"
    scope = root / container
    scope.mkdir(parents=True)
    (root / "cgroup.controllers").touch()
    (scope / "cgroup.freeze").touch()
    (scope / "cgroup.events").write_text("frozen 0")
    pair.begin()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        sending = pool.submit(pair.send, f"send-frozen {root} 20000 {container}")
        until(lambda: (scope / "cgroup.freeze").read_text() == "0", 30, what="it is thawed", interval=0.001, backoff=0)  # A thaw lasts 10 ms.
        (scope / "cgroup.events").write_text("frozen 1")
        assert sending.result()["flaw"] == ""


def test_writers_are_frozen_for_the_last_pass_and_never_stay_so(pair: Pair, cgroup: tuple[str, pathlib.Path]) -> None:
    root, scope = cgroup
    container, copy = scope.name[7:-6], pair.copy / "volumes" / "db"
    (pair.volume / "b-large").write_bytes(os.urandom(64 << 20))
    writer = subprocess.Popen(["sh", "-c", f"echo $$ > {scope}/cgroup.procs; while :; do for f in a b-large c; do echo >> $f; done; done"], cwd=pair.volume)

    def goes_on() -> None:
        size = (pair.volume / "a").stat().st_size
        until(lambda: (pair.volume / "a").stat().st_size > size, what="the writer goes on")

    try:
        until((pair.volume / "c").exists)
        pair.begin()
        pair.send()
        for _ in range(3):
            assert pair.send(f"send-frozen {root} 60000 {container}")["flaw"] == ""
            pair.commit()
            assert (copy / "a").stat().st_size - (copy / "c").stat().st_size in (0, 1)
            goes_on()
        assert pair.send(f"send-frozen {root} 1 {container}")["flaw"] == "too-long"
        assert pair.send(f"send-frozen {root} 60000 {'0' * 64}")["flaw"] == "no-cgroup"
        assert any(pair.send(f"send-frozen {root} 60000")["flaw"] == "written" for _ in range(20))
        assert pair.sender.process.stdin
        os.truncate(pair.volume / "b-large", 0)
        (pair.volume / "b-large").write_bytes(os.urandom(1 << 20) * 200)  # More than it holds back, and nobody reads it.
        pair.sender.process.stdin.write(f"send-frozen {root} 60000 {container}\n".encode())
        pair.sender.process.stdin.flush()
        until(lambda: any("FROZEN" in each.read_text() or "frozen 1" in each.read_text() for each in (*scope.glob("*.state"), *scope.glob("cgroup.events"))))
        pair.sender.process.send_signal(signal.SIGTERM)
        goes_on()
    finally:
        thaw(scope, os.listdir(scope))
        writer.kill()
        writer.wait()


def test_no_stamp_is_created_in_a_volume_that_docker_is_removing(pair: Pair) -> None:
    pair.begin()
    pair.send()
    pair.volume.rmdir()
    with pytest.raises(OSError, match="_data"):
        pair.sender.ask("send-stamp host2 1")
    assert not pair.volume.with_name("dockherd-stamp-host2").exists()


@pytest.mark.parametrize("had_a_stamp", [True, False])
def test_a_volume_that_is_rolled_back_during_a_round_keeps_its_old_stamp(pair: Pair, had_a_stamp: bool) -> None:
    pair.begin()
    if had_a_stamp:
        pair.sender.ask("send-stamp host2 100")
    snapshot, old_stamps = Snapshot(pair.volume.parent), pair.sender.ask("mark-of db")
    pair.sender.ask("send-stamp host2 200")
    pair.sender.ask("send-volumes ours db")
    pair.send()
    snapshot.roll_back()
    with pytest.raises(OSError, match="the volume db was rolled back"):
        pair.sender.ask("send-stamp host2 300")
    pair.begin()
    assert pair.sender.ask("mark-of db") == old_stamps


@pytest.mark.parametrize("loses", ["a committed round", "a pass of this round"])
def test_a_copy_that_is_rolled_back_takes_no_changes_until_it_is_compared_again(pair: Pair, loses: str) -> None:
    pair.begin()
    (pair.volume / "first").write_text("1")
    pair.send()
    pair.commit()
    snapshot, old_copy = Snapshot(pair.copy), pair.completed()
    (pair.volume / "second").write_text("2")
    pair.send()
    if loses == "a committed round":
        pair.commit()
    snapshot.roll_back()
    (pair.volume / "third").write_text("3")
    pair.send()
    with pytest.raises(OSError, match="the copy was rolled back"):
        pair.commit()
    assert pair.completed() == old_copy

    pair.begin()
    pair.send()
    pair.commit()
    assert pair.completed() == (pair.moment, contents(pair.volume))


@pytest.mark.parametrize("is_resumed", [False, True])
def test_a_first_copy_that_is_rolled_back_does_not_count_as_complete(pair: Pair, is_resumed: bool) -> None:
    pair.begin()
    (pair.volume / "first").write_text("1")
    pair.send()
    snapshot = Snapshot(pair.copy)
    (pair.volume / "second").write_text("2")
    pair.send()
    if is_resumed:
        pair.begin()
    snapshot.roll_back()
    pair.send()
    with pytest.raises(OSError, match="the copy was rolled back"):
        pair.commit()
    assert pair.completed()[0] == 0

    pair.begin()
    pair.send()
    pair.commit()
    assert pair.completed() == (pair.moment, contents(pair.volume))
    assert not (pair.copy / "progress").exists()


def test_each_standby_has_its_own_stamp_and_a_new_mark_voids_them(pair: Pair) -> None:
    pair.begin()
    for order in ("stamp db 5", "send-stamp db-1.example 1000", "send-stamp host2 700", "send-stamp db-1.example 900"):
        pair.sender.ask(order)
    assert pair.sender.ask("mark-of db") == {"mark": "ours", "stamp": "5", "stamp-db-1.example": "900", "stamp-host2": "700"}
    pair.sender.ask("mark db next")
    assert pair.sender.ask("mark-of db") == {"mark": "next"}
    assert pair.sender.ask("mark-of missing") == {"mark": ""}
