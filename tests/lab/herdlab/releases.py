"""The released versions, built from this repository's history."""

import functools
import pathlib
import shutil

from . import processes
from .agent import ROOT
from .cache import cached

# By the number of the format in which each stores what users keep.
RELEASES = {1: "3a5604a", 2: "4737167", 3: "902a8ba"}
PROGRAMS = ("dockherd", "dockherd-net", "dockherd-carrier", "dockherd-files")


def _check_out(commit: str, folder: pathlib.Path) -> None:
    processes.run(["git", "-c", "safe.directory=*", "clone", "--quiet", "--no-checkout", str(ROOT), str(folder)], timeout=600)
    processes.run(["git", "checkout", "--quiet", commit], cwd=folder, timeout=600)


def sources(commit: str) -> pathlib.Path:
    """A checkout of the commit."""
    return cached(f"releases/{commit}-sources", functools.partial(_check_out, commit))


def built(commit: str) -> pathlib.Path:
    """A checkout of the commit, with its programs in the folder `bin`. The first call takes some minutes."""
    def make(folder: pathlib.Path) -> None:
        def run(*command: object) -> None:
            processes.run([str(part) for part in command], cwd=folder, timeout=3600)

        _check_out(commit, folder)
        # With Debian's compiler, as it was released, but less optimized and so built sooner.
        run("cmake", "--preset", "release", "-DCMAKE_CXX_FLAGS_RELWITHDEBINFO=-Og -DNDEBUG",
            "-DCMAKE_C_COMPILER=/usr/bin/gcc", "-DCMAKE_CXX_COMPILER=/usr/bin/g++")
        run("cmake", "--build", "build/release", "--target", "dockherd", "--parallel", processes.PROCESSORS)
        (folder / "bin").mkdir()
        for program in (folder / "build" / "release" / name for name in PROGRAMS):
            if program.exists():
                shutil.copy2(program, folder / "bin")
        shutil.rmtree(folder / "build")

    return cached(f"releases/{commit}", make)
