"""Checks by clang's tools. Each is shown to fail on a planted fault."""

import pathlib
import re

import checks
import clang
from tree import LIBRARIES, read, sources

MOVED = "inline std::string NAME(std::string a) { std::string b = std::move(a); return b + a; }\n"
STANDARD_HEADERS = "#include <string>\n#include <utility>\n"


def planted(root: pathlib.Path, files: dict[str, str]) -> clang.Unit:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return clang.Unit(tuple(name for name in files if name.endswith(".cpp")), ("-std=c++23",), root)


def places(findings: str, check: str) -> set[str]:
    """FILE:LINE of each finding of that check."""
    return set(re.findall(rf"^(\S+:\d+):\d+: error: .*\[{check}", findings, re.MULTILINE))


def test_sources_are_formatted() -> None:
    findings = clang.format_differences(sources())
    assert not findings, "run scripts/lint --fix\n" + findings


def test_an_unformatted_file_is_found(tmp_path: pathlib.Path) -> None:
    file = tmp_path / "planted.cpp"
    file.write_text("int  f( ){return 1 ;}\n")
    (tmp_path / ".clang-format").write_text(read(".clang-format"))
    assert "planted.cpp" in clang.format_differences([file])


def test_clang_tidy_reads_every_source_and_header() -> None:
    seen = {name for unit in clang.units() for name in unit.texts()}
    assert not {str(path) for path in sources()} - seen


def test_no_private_name_hides_one_that_the_product_uses_in_the_same_unit() -> None:
    assert clang.units()  # Writes the files of the units.
    headers = [read(path) for path in sources(*LIBRARIES, suffixes=(".hpp",))]
    # Each top folder has a namespace of its own.
    units = [{name: read(name) for name in clang.INCLUDE.findall(file.read_text()) if name.startswith(f"{top}/")}
             for file in (clang.BUILD / "units").iterdir() for top in LIBRARIES]
    assert [finding for unit in units if unit for finding in checks.hidden_names(unit, headers)] == []


def test_clang_tidy_has_no_findings() -> None:
    findings = clang.tidy_all(clang.units())
    assert not findings, "\n" + findings


def test_a_fault_is_found_in_a_source_and_a_header_of_every_folder(tmp_path: pathlib.Path) -> None:
    files = {}
    for number, folder in enumerate(sorted({path.parent for path in sources()})):
        files[f"{folder}/planted.hpp"] = STANDARD_HEADERS + MOVED.replace("NAME", f"in_header_{number}")
        files[f"{folder}/planted.cpp"] = (f'#include "{folder}/planted.hpp"\n\n' +
                                          MOVED.replace("NAME", f"in_source_{number}"))
    assert {"agent/controllers/jobs/planted.cpp", "tests/unit/agent/state/planted.hpp"} <= set(files)
    findings = clang.tidy_all([planted(tmp_path, files)])
    assert places(findings, "bugprone-use-after-move") == {f"{name}:3" for name in files}


def test_a_check_that_reads_only_the_main_file_sees_every_source(tmp_path: pathlib.Path) -> None:
    unit = planted(tmp_path, {"a.cpp": "int a();\n", "b.cpp": "#include <utility>\nusing std::pair;\n"})
    assert places(clang.tidy_all([unit]), "misc-unused-using-decls") == {"b.cpp:2"}


def test_a_clean_result_is_forgotten_when_a_header_changes(tmp_path: pathlib.Path) -> None:
    unit = planted(tmp_path, {"a.cpp": '#include "b.hpp"\n', "b.hpp": '#include "c.hpp"\n', "c.hpp": ""})
    assert clang.tidy_all([unit]) == ""
    (tmp_path / "c.hpp").write_text(STANDARD_HEADERS + MOVED)
    assert places(clang.tidy_all([unit]), "bugprone-use-after-move") == {"c.hpp:3"}


def test_what_does_not_compile_is_a_finding(tmp_path: pathlib.Path) -> None:
    assert "a.cpp:1" in clang.tidy_all([planted(tmp_path, {"a.cpp": "int a = b;\n"})])
