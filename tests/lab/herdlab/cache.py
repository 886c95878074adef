"""Files that take long to make and do not depend on the checkout. They are kept beside the compiler's
cache, so that a fresh clone finds them."""

import fcntl
import os
import pathlib
import shutil
from collections.abc import Callable

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "dockherd")


def cached(name: str, make: Callable[[pathlib.Path], object]) -> pathlib.Path:
    """The file or folder of this name in the cache. If there is none, `make` is called to create it at the
    path that it is given. Several processes may ask at once, and an interrupted `make` leaves no entry."""
    entry = CACHE / name
    if entry.exists():
        return entry
    entry.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{entry}.lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not entry.exists():
            scratch = pathlib.Path(f"{entry}.unfinished")
            shutil.rmtree(scratch, ignore_errors=True)
            scratch.mkdir()
            make(scratch / entry.name)
            (scratch / entry.name).rename(entry)
            shutil.rmtree(scratch)
    return entry
