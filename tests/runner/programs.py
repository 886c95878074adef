"""Starting programs with a time limit and a log, so that nothing of them outlives the run."""

import contextlib
import math
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import types
from collections.abc import Iterator, Mapping, Sequence
from typing import IO

Command = Sequence[object]
Environment = Mapping[str, str]

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOGS = ROOT / "build" / "test-logs"
GRACE = 15  # Seconds for a program to end that was told to.
ENDING = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
NONE: Environment = types.MappingProxyType({})


def clean_environment() -> dict[str, str]:
    """Ours without what would choose tests behind our back, or make each pytest compile all tests again."""
    return {name: value for name, value in os.environ.items()
            if not name.startswith(("GTEST_", "PYTEST_", "DOCKHERD_SIM_", "PYTHONDONTWRITEBYTECODE"))}


def end(process: subprocess.Popen[bytes], own_group: bool) -> None:
    """Ends a program and whatever it has started that is still in its process group."""
    def send(number: int) -> None:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            if own_group:
                os.killpg(process.pid, number)
            else:
                process.send_signal(number)

    def wait() -> None:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(GRACE)

    if process.poll() is None:
        send(signal.SIGTERM)
        wait()
    send(signal.SIGKILL)
    wait()


@contextlib.contextmanager
def started(command: Command, output: IO[bytes] | None = None,
            environment: Environment = NONE, own_session: bool = False) -> Iterator[subprocess.Popen[bytes]]:
    """A program, as its Popen. Nothing of its process group outlives the block, however that ends:
    a signal to us is an exception in it. It stays in our session, and so has our share of the processor."""
    words = [str(part) for part in command]
    # sudo stays in ours: it needs the terminal for its prompt, and passes signals on.
    own_group = words[0] != "sudo"
    process = None
    # Held back until we know of the program: one that is not known yet would not be ended.
    held = signal.pthread_sigmask(signal.SIG_BLOCK, ENDING)

    def let_through() -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, held)

    try:
        process = subprocess.Popen(words, cwd=ROOT, stdout=output, stdin=subprocess.DEVNULL,
                                   stderr=subprocess.STDOUT if output else None,
                                   start_new_session=own_session, preexec_fn=let_through,
                                   process_group=0 if own_group and not own_session else None,
                                   env={**clean_environment(), **environment})
        let_through()
        yield process
    finally:
        if process:
            end(process, own_group)
        let_through()


def exit_code(process: subprocess.Popen[bytes], limit: float | None) -> int | None:
    """None when it did not end within `limit` seconds."""
    try:
        # With a limit Python polls. Without one, a signal just before the wait is handled only after it.
        return process.wait(limit or math.inf)
    except subprocess.TimeoutExpired:
        return None


def call(command: Command, limit: float | None = None, output: IO[bytes] | None = None,
         environment: Environment = NONE) -> int | None:
    with started(command, output, environment) as process:
        return exit_code(process, limit)


def log_of(name: str) -> pathlib.Path:
    LOGS.mkdir(parents=True, exist_ok=True)
    return LOGS / f"{name.replace('/', '-')}.log"


def show_failure(name: str, code: int | None) -> None:
    """What a program said that failed, and that it did."""
    if code == 0:
        return
    log = log_of(name)
    print(f"---- {name}: the end of {log.relative_to(ROOT)}")
    print("\n".join(log.read_text(errors="replace").splitlines()[-60:]))
    print("----", flush=True)


def run_together(name: str, commands: Sequence[Command], limit: float,
                 environment: Environment = NONE) -> tuple[int | None, float]:
    """(the first exit code that is not 0, or None after `limit` seconds; seconds taken). The output goes to one log, in the
    order of the commands; it is shown when something failed."""
    begin = time.monotonic()
    with open(log_of(name), "wb") as log, contextlib.ExitStack() as held:
        outputs: list[IO[bytes]] = [log, *(held.enter_context(tempfile.TemporaryFile()) for _ in commands[1:])]
        with contextlib.ExitStack() as running:
            processes = [running.enter_context(started(command, output, environment))
                         for command, output in zip(commands, outputs)]
            codes = [exit_code(process, max(begin + limit - time.monotonic(), 0.001)) for process in processes]
        for output in outputs[1:]:
            output.seek(0)
            shutil.copyfileobj(output, log)
    code = next((each for each in codes if each != 0), 0)
    show_failure(name, code)
    return code, time.monotonic() - begin


def run(name: str, command: Command, limit: float, environment: Environment = NONE) -> tuple[int | None, float]:
    return run_together(name, [command], limit, environment)
