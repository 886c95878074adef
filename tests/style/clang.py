"""Running Debian's clang tools over the sources, with clean results remembered by content."""

import bisect
import concurrent.futures
import dataclasses
import functools
import hashlib
import itertools
import json
import pathlib
import re
import shlex
import subprocess
import tempfile
from collections.abc import Iterable

from herdlab.cache import CACHE
from herdlab.processes import PROCESSORS
from tree import ROOT, read

BUILD = ROOT / "build" / "lint"
# One empty file for each clean result, named by a hash of all that was looked at.
REMEMBERED = CACHE / "lint"
INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Unit:
    """Sources that clang-tidy reads as one file. Their paths are relative to `root`."""
    sources: tuple[str, ...]
    flags: tuple[str, ...]
    root: pathlib.Path = ROOT

    def texts(self) -> dict[str, str]:
        """The sources and every header of ours that they include, directly or not."""
        texts: dict[str, str] = {}
        todo = list(self.sources)
        while todo:
            name = todo.pop()
            if name not in texts and (self.root / name).is_file():
                texts[name] = read(self.root / name)
                todo += INCLUDE.findall(texts[name])
        return texts


def _run(*command: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(part) for part in command], cwd=ROOT, capture_output=True, text=True, check=False)


def _succeed(*command: object) -> str:
    result = _run(*command)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@functools.cache
def units() -> list[Unit]:
    """The units of the build (cmake/units.cmake), with each source in the first one that has it."""
    _succeed("cmake", "--fresh", "--preset", "dev", "-B", BUILD, "-DDOCKHERD_FUZZ=ON", "-DDOCKHERD_BENCH=ON")
    found: list[Unit] = []
    known: set[str] = set()
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        file = pathlib.Path(entry["file"])
        if file.parent == BUILD / "units":
            names = INCLUDE.findall(file.read_text())
        else:  # What else the build writes is data in the form of source text.
            names = [] if file.is_relative_to(BUILD) else [str(file.relative_to(ROOT))]
        new = tuple(name for name in names if name not in known)
        known.update(new)
        flags = (word for word in shlex.split(entry["command"]) if word.startswith(("-D", "-std=")))
        if new:
            found.append(Unit(new, tuple(flags)))
    return found


@functools.cache
def _tool_versions() -> str:
    return _succeed("dpkg-query", "-W", "clang-tidy-22") + _succeed("c++", "-dumpfullversion")


@functools.cache
def _standard_library() -> tuple[str, ...]:
    """Flags that make clang read the headers of the GCC that builds, and not those of Debian's older one."""
    return (f"--gcc-install-dir={pathlib.Path(_succeed('c++', '-print-libgcc-file-name').strip()).parent}",)


def tidy(unit: Unit) -> str:
    """clang-tidy's findings as text, "" when there are none. The sources are joined and not included,
    because some checks look at the main file only."""
    texts = [read(unit.root / name).removesuffix("\n") + "\n" for name in unit.sources]
    first_lines = list(itertools.accumulate((text.count("\n") for text in texts), initial=1))

    def place_in_source(match: re.Match[str]) -> str:
        index = bisect.bisect(first_lines, int(match[1]), hi=len(texts)) - 1
        return f"{unit.sources[index]}:{int(match[1]) - first_lines[index] + 1}"

    with tempfile.TemporaryDirectory() as folder:
        joined = pathlib.Path(folder, "joined.cpp")
        joined.write_text("".join(texts), encoding="utf-8")
        result = _run("clang-tidy-22", f"--config-file={ROOT / '.clang-tidy'}", "--quiet",
                      joined, "--", f"-I{unit.root}", *_standard_library(), *unit.flags)
    if result.returncode == 0 and "error:" not in result.stdout:
        return ""
    said = (result.stdout + result.stderr).replace(f"{unit.root}/", "")
    return re.sub(re.escape(str(joined)) + r":(\d+)", place_in_source, said) or f"exit {result.returncode}"


def _tidy_unless_remembered(unit: Unit) -> str:
    looked_at = [_tool_versions(), read(__file__), read(".clang-tidy"), unit.sources, sorted(unit.texts().items()),
                 [flag.replace(str(unit.root), "") for flag in unit.flags]]
    mark = REMEMBERED / hashlib.sha256(json.dumps(looked_at).encode()).hexdigest()
    if mark.exists():
        return ""
    findings = tidy(unit)
    if not findings:
        mark.touch()
    return findings


def tidy_all(all_units: Iterable[Unit]) -> str:
    """The findings in all of them. A unit that was clean is read again only when it has changed."""
    REMEMBERED.mkdir(parents=True, exist_ok=True)
    with concurrent.futures.ThreadPoolExecutor(PROCESSORS) as pool:
        return "\n".join(filter(None, pool.map(_tidy_unless_remembered, all_units)))


def format_differences(paths: Iterable[pathlib.Path]) -> str:
    result = _run("clang-format-22", "--dry-run", "-Werror", *paths)
    return result.stderr if result.returncode != 0 else ""
