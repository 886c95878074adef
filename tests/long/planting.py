"""Builds a test program with a mistake planted in one source. The sources and the build stay as they are."""

import dataclasses
import pathlib
import shlex

from herdlab import processes
from herdlab.agent import ROOT

BUILD = ROOT / "build" / "bench"


@dataclasses.dataclass(frozen=True)
class Mistake:
    source: str
    right: str
    wrong: str

    def planted(self) -> str:
        text = (ROOT / self.source).read_text()
        assert text.count(self.right) == 1, f"{self.source} has changed: say anew where the mistake goes"
        return text.replace(self.right, self.wrong)


def program_with(mistake: Mistake, program: str, folder: pathlib.Path) -> pathlib.Path:
    """The source's unit is compiled with `folder` first among the includes, and linked before its library."""
    (folder / mistake.source).parent.mkdir(parents=True)
    (folder / mistake.source).write_text(mistake.planted())
    commands = processes.run(["ninja", "-C", BUILD, "-t", "commands", program]).stdout.splitlines()
    units = [unit for unit in (BUILD / "units").iterdir() if f'"{mistake.source}"' in unit.read_text()]
    [compiling] = [command for command in commands if command.endswith(tuple(map(str, units)))]
    flags = [word for word in shlex.split(compiling) if word.startswith(("-D", "-I", "-std="))]
    # Less optimized, for it is compiled once and runs briefly.
    processes.run(["c++", f"-I{folder}", *flags, "-Og", "-c", compiling.split()[-1], "-o", folder / "unit.o"], timeout=900)
    linking = shlex.split(commands[-1].removeprefix(": && ").removesuffix(" && :"))
    place = linking.index("-o")
    linking[place:place + 2] = [str(folder / "unit.o"), "-o", str(folder / program)]
    processes.run(linking, cwd=BUILD, timeout=900)
    return folder / program
