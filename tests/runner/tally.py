"""The results of a run: one row for each step, and the summary at the end."""

import dataclasses
import json
import pathlib


@dataclasses.dataclass
class Row:
    name: str
    seconds: float = 0.0
    passed: int = 0
    failed: list[str] = dataclasses.field(default_factory=list)  # Names of tests, or what broke.
    skipped: list[str] = dataclasses.field(default_factory=list)
    flaky: list[str] = dataclasses.field(default_factory=list)  # Passed only at the second try; among `passed`.
    in_background: bool = False

    def counts(self) -> str:
        """Empty for a step without tests, such as a build."""
        if not self.passed and not self.failed:
            return ""
        more = [(len(self.skipped), "skipped"), (len(self.flaky), "flaky")]
        return (f"{self.passed} passed, {len(self.failed)} failed" +
                "".join(f", {count} {word}" for count, word in more if count))


class Tally:
    """With `file`, each row is a line of JSON there, too."""

    def __init__(self, file: pathlib.Path | None = None) -> None:
        self.rows: list[Row] = []
        self._file = file

    def add(self, row: Row) -> None:
        self.rows.append(row)
        if self._file:
            with open(self._file, "a", encoding="utf-8") as output:
                output.write(json.dumps(dataclasses.asdict(row)) + "\n")
        print(f"{'FAIL' if row.failed else 'ok  '} {row.name}: {row.counts() or 'done'} ({row.seconds:.1f} s)",
              flush=True)

    @property
    def passed(self) -> int:
        return sum(row.passed for row in self.rows)

    @property
    def failed(self) -> int:
        return sum(len(row.failed) for row in self.rows)

    def summary(self, seconds: float) -> str:
        """The seconds of each step, all tests that did not simply pass, and last the totals."""
        lines = ["seconds  step"]
        for row in self.rows:
            name = row.name + (" (in the background)" if row.in_background else "")
            lines.append(f"{row.seconds:7.0f}  {name:48}{row.counts()}".rstrip())
        lines.append(f"{seconds:7.0f}  the whole run")
        for kind, heading in (("skipped", "skipped"),
                              ("flaky", "flaky (failed, then passed at the second try; find the fault)"),
                              ("failed", "failed")):
            names = [f"  {row.name}: {name}" for row in self.rows for name in getattr(row, kind)]
            lines += ["", f"{len(names)} {heading}:", *names] if names else []
        return "\n".join([*lines, "", f"{self.passed} passed, {self.failed} failed"])
