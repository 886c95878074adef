"""flake8 and mypy over all Python files. Each is shown to fail on a planted fault."""

import pathlib
import subprocess

import pytest

from herdlab.cache import CACHE
from tree import ROOT, project_files, read

FILES = [path for path in project_files()
         if path.suffix == ".py" or read(path).startswith(("#!/usr/bin/python3", "#!/usr/bin/env python3"))]


def import_root(path: pathlib.Path) -> pathlib.Path:
    """The folder from which the file's module is imported. Several have a conftest.py, so mypy takes one at a time."""
    if path.suffix != ".py":
        return path.parent / "programs"  # Programs apart, as bench/herd is not the module herd.
    if path.is_relative_to("tests/e2e"):
        return pathlib.Path("tests/e2e")  # Its folders share one conftest.py.
    return next(folder for folder in path.parents if not (ROOT / folder / "__init__.py").exists())


def check(*arguments: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["/usr/bin/python3", "-m", *map(str, arguments)], cwd=ROOT, capture_output=True, text=True,
                          check=False)


def flake8(*paths: pathlib.Path) -> subprocess.CompletedProcess[str]:
    """Faults, not layout. F811 is left out: it takes the use of an imported fixture for a mistake."""
    return check("flake8", "--select=E9,F", "--ignore=F811", *paths)


def mypy(*paths: pathlib.Path) -> subprocess.CompletedProcess[str]:
    """Its cache knows modules by name, and names repeat, so each folder has its own."""
    folder = pathlib.Path("planted") if paths[0].is_absolute() else import_root(paths[0])
    return check("mypy", f"--cache-dir={CACHE / 'mypy' / folder}", *paths)


def test_python_files_pass_flake8() -> None:
    result = flake8(*FILES)
    assert result.returncode == 0, result.stdout + result.stderr


def test_flake8_finds_a_planted_fault(tmp_path: pathlib.Path) -> None:
    (tmp_path / "planted.py").write_text("print(unknown)\n")
    assert "F821" in flake8(tmp_path / "planted.py").stdout


@pytest.mark.parametrize("folder", sorted({import_root(path) for path in FILES}), ids=str)
def test_python_files_pass_mypy(folder: pathlib.Path) -> None:
    result = mypy(*(path for path in FILES if import_root(path) == folder))
    assert result.returncode == 0, result.stdout + result.stderr


def test_mypy_finds_a_wrong_use_of_our_own_code(tmp_path: pathlib.Path) -> None:
    (tmp_path / "planted.py").write_text("from herdlab.cache import cached\n\ncached(1, print)\n")
    assert "planted.py:3: error" in mypy(tmp_path / "planted.py").stdout
