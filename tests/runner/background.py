"""Steps that run beside the others, in a process of their own."""

import contextlib
import dataclasses
import json
import pathlib
import tempfile

from .programs import Command, exit_code, log_of, show_failure, started
from .tally import Row


class Background:
    """A context manager. The command gets one more argument: the file for its rows (see Tally).
    An `idle` one gets only what the others leave of the processors."""

    def __init__(self, name: str, command: Command, limit: float, idle: bool) -> None:
        self._name, self._command, self._limit, self._idle = name, command, limit, idle
        self._held = contextlib.ExitStack()

    def __enter__(self) -> "Background":
        priority = ["chrt", "--idle", "0"] if self._idle else []
        with contextlib.ExitStack() as held:
            self._file = pathlib.Path(held.enter_context(tempfile.TemporaryDirectory()), "rows")
            output = held.enter_context(open(log_of(self._name), "wb"))
            self._process = held.enter_context(
                started([*priority, *self._command, self._file], output, own_session=self._idle))
            self._held = held.pop_all()
        if self._idle:  # Where the kernel shares the processor out by session, all of it steps back only so.
            with contextlib.suppress(OSError):
                pathlib.Path(f"/proc/{self._process.pid}/autogroup").write_text("19", encoding="ascii")
        return self

    def __exit__(self, *_: object) -> None:
        self._held.close()

    def rows(self) -> list[Row]:
        """Waits for its end. It must have written rows, and exit with 1 if any has failed, else with 0."""
        code = exit_code(self._process, self._limit)
        show_failure(self._name, code)
        lines = self._file.read_text().splitlines() if self._file.exists() else []
        rows = [dataclasses.replace(Row(**json.loads(line)), in_background=True) for line in lines]
        if not rows or code != any(row.failed for row in rows):
            rows.append(Row(self._name, failed=["did not end in time" if code is None else f"exit {code}"]))
        return rows
