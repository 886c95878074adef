"""What scripts/test starts: the parts of the tests, their steps, and the order of those."""

import contextlib
import dataclasses
import functools
import pathlib
import signal
import sys
import time
from collections.abc import Callable, Iterator, Sequence

from runner import fuzzing, released_tests, steps
from runner.background import Background
from runner.programs import ENDING, ROOT
from runner.steps import build, built, gtest, pytest, pytest_on_hosts
from runner.tally import Row, Tally

sys.path.insert(0, str(ROOT / "tests" / "lab"))
from herdlab import processes, releases  # noqa: E402

Rows = Iterator[Row]

OPTIMIZED, SANITIZED = built("bench"), built("sanitize")
UNIT_FOLDERS = sorted({path.relative_to(ROOT / "tests/unit").parts[0] for path in ROOT.glob("tests/unit/*/**/*.cpp")})
WIRE_PROGRAMS = ("wire_tests", "wire_namespace_tests", "wire_sample_tests")
AGENT_PROGRAMS = ("dockherd", "dockherd-client", "fake_dockerd", "dockherd-carrier-checked", "dockherd-files-checked")
BENCH_PROGRAMS = ("bench_micro", "http_load", "bus_ping", "sim_scale")
# Under sanitizers the simulation is more than ten times slower. So the full run has only the tests there that begin with
# random faults or with stored files; it has all of them optimized.
# Three slow ones are excluded; long/sim runs them under sanitizers.
SANITIZED_SIM_TESTS = ("*many_seeds*:*StoredByRelease*:*DamagedJob*:ThreeHostsOfARecord.*"
                       "-*.names_on_several_hosts_*:*.creates_that_are_repeated_*:Singleton.*")
LARGE_SIM_TESTS = "HerdWithNetworks.connects_a_hundred*:HerdWithNetworks.has_one_arbiter*"  # Too slow for the quick run.
# After each exception, AddressSanitizer searches the frames that it keeps to find uses after return. Each wait that is cancelled
# throws one, so tests with long virtual times take ten times as long, and slow down the tests after them.
WITHOUT_USE_AFTER_RETURN = {"ASAN_OPTIONS": steps.SANITIZER_OPTIONS["ASAN_OPTIONS"] + ":detect_stack_use_after_return=0"}
LONG_VIRTUAL_TIMES = "Rescheduler.*:SpecificationBackups.*:SupersededWatcher.*"  # In unit_agent.
BACKGROUND = "--background"  # Then a key of IN_BACKGROUND, the parts, and the file for the rows.


@dataclasses.dataclass(frozen=True)
class Step:
    part: str
    rows: Callable[[], Rows]


@functools.cache
def _build_once(preset: str, targets: tuple[str, ...], purpose: str) -> Iterator[Row]:
    """Gives its row to the first step that asks. A build that failed is tried, and fails, for each."""
    return iter([build(preset, *targets, purpose=purpose)])


def agent_in(preset: str) -> Rows:
    return _build_once(preset, AGENT_PROGRAMS, "the agent")


def style_of_text() -> Rows:
    yield pytest("style-text", "tests/style", "--ignore=tests/style/test_clang.py", limit=600)


def style_by_clang() -> Rows:
    yield pytest("style-clang", "tests/style/test_clang.py", limit=3600)


def build_unit(preset: str, folders: Sequence[str]) -> Rows:
    yield build(preset, *(f"unit_{folder}" for folder in folders), purpose="unit tests")


def unit(preset: str, folders: Sequence[str], shards: int = 1) -> Rows:
    yield from build_unit(preset, folders)
    for folder in folders:
        name = f"unit_{folder}"
        yield gtest(name, built(preset) / name, f"--gtest_filter=-{LONG_VIRTUAL_TIMES}", shards=shards)
        if folder == "agent":
            yield gtest(f"{name}-rescheduling", built(preset) / name, f"--gtest_filter={LONG_VIRTUAL_TIMES}",
                        environment=WITHOUT_USE_AFTER_RETURN, shards=shards)


def build_wire() -> Rows:
    yield build("sanitize", *WIRE_PROGRAMS, "write_wire_samples", purpose="wire tests")


def wire() -> Rows:
    yield from build_wire()
    for program in WIRE_PROGRAMS:
        yield gtest(program, SANITIZED / program)


def simulation(name: str, preset: str, seeds: range, tests: str = "*", shards: int = 1, **environment: str) -> Rows:
    yield build(preset, "sim_tests", purpose="the simulation")
    yield gtest(name, built(preset) / "sim_tests", f"--gtest_filter={tests}", limit=3600, shards=shards,
                environment={"DOCKHERD_SIM_FIRST": str(seeds.start), "DOCKHERD_SIM_COUNT": str(len(seeds)), **environment})


def build_fuzz() -> Rows:
    yield build("fuzz", fuzzing.PROGRAM.name, purpose="the fuzz targets")


def fuzz() -> Rows:
    yield from build_fuzz()
    yield from map(fuzzing.fixed_run, fuzzing.targets())


def e2e(name: str, preset: str, marked: str = "", limit: int = 2400, labs: int = 4, **environment: str) -> Rows:
    """`marked` chooses tests by their markers (pytest.ini)."""
    yield from agent_in(preset)
    yield pytest_on_hosts(name, "-n", str(labs), "--dist", "loadfile", "-m", marked, "tests/e2e", limit=limit,
                          environment={"DOCKHERD_BIN": str(built(preset)), **environment})


def on_hosts(name: str, *chosen: str, limit: int = 900, needs: str = "run", preset: str = "bench") -> Rows:
    """`needs`: a group of scripts/install-packages."""
    yield from agent_in(preset)
    steps.install(needs)
    yield pytest_on_hosts(name, *chosen, limit=limit, environment={"DOCKHERD_BIN": str(built(preset))})


def build_quick() -> Rows:
    yield build("demo", *AGENT_PROGRAMS, "sim_tests", *(f"unit_{folder}" for folder in UNIT_FOLDERS), purpose="the agent and its tests")


def web_unit() -> Rows:
    yield steps.command("web-unit", ["scripts/build-web", "--test"], limit=600)


def build_bench() -> Rows:
    yield build("bench", "dockherd", "fake_dockerd", *BENCH_PROGRAMS, purpose="the benchmarks")


def bench(name: str, marked: str) -> Rows:
    """The benchmarks run and print figures; that these are good is not asked here."""
    yield from build_bench()
    yield pytest(name, "tests/bench", "-m", marked, limit=900)


def planted_mistakes() -> Rows:
    yield build("bench", "sim_tests", purpose="the simulation")
    yield pytest("long-mistakes", "tests/long/test_planted_mistakes.py", limit=3600)


def tests_of_release(commit: str) -> Rows:
    yield from agent_in("bench")
    steps.install("released")
    yield from released_tests.run(commit, releases.sources(commit), OPTIMIZED)


def step(part: str, rows: Callable[..., Rows], *arguments: object, **keywords: object) -> Step:
    return Step(part, functools.partial(rows, *arguments, **keywords))


OLD_DOCKER = {"DOCKHERD_LAB_DAEMON": "installed", "DOCKHERD_TEST_CLIENTS": "installed"}
SLOW_WEB_TESTS = ("tests/web/test_standbys.py", "tests/web/test_stores.py", "tests/web/test_work.py")
# The steps of each list run in their order. Most tests on real daemons wait much, so three lists run at once:
# IDLE from the start, and MAIN and BESIDE after FIRST. The part "quick" is a selection of the others, on the demo's build.
FIRST = [
    step("quick", build_quick),
    *(step(part, agent_in, "bench") for part in ("e2e", "web", "package")),
]
MAIN = [
    step("quick", e2e, "quick-e2e", "demo", "main", labs=3, DOCKHERD_LAB_SECCOMP="off"),
    step("quick", on_hosts, "quick-web", "tests/web", "-m", "main", preset="demo"),
    step("e2e", e2e, "e2e", "bench", "not sanitized and not long", DOCKHERD_LAB_SECCOMP="off"),
    step("e2e", e2e, "e2e-sanitized", "sanitize", "sanitized and not long"),
    step("bench", bench, "bench", "not long"),
    step("fuzz", fuzz),
]
BESIDE = [
    step("quick", unit, "demo", UNIT_FOLDERS),
    step("quick", simulation, "quick-sim", "demo", range(7, 11), f"-{LARGE_SIM_TESTS}"),
    step("style", style_of_text),
    step("web", on_hosts, "web", "tests/web", "-m", "not long", *(f"--ignore={file}" for file in SLOW_WEB_TESTS)),
    step("web", on_hosts, "web-slow", "-m", "not long", *SLOW_WEB_TESTS),
    step("package", on_hosts, "package", "tests/package", "-m", "not long"),
    step("e2e", e2e, "e2e-old-docker", "bench", "old_docker", labs=2, **OLD_DOCKER),
    step("unit", unit, "sanitize", UNIT_FOLDERS),
    step("wire", wire),
]
# What does not depend on timing, and so may wait for the processor.
IDLE = [
    step("e2e", agent_in, "sanitize"),
    step("unit", build_unit, "sanitize", UNIT_FOLDERS),
    step("wire", build_wire),
    step("bench", build_bench),
    step("fuzz", build_fuzz),
    step("web", web_unit),
    step("sim", simulation, "sim-sanitized", "sanitize", range(7, 11), SANITIZED_SIM_TESTS,  # A seed of each kind.
         **WITHOUT_USE_AFTER_RETURN),
    step("style", style_by_clang),
    step("sim", simulation, "sim", "bench", range(1, 13)),
]
IN_BACKGROUND = {"beside": BESIDE, "idle": IDLE}
# Run only when they are named.
ON_REQUEST = [
    *(step(f"unit/{folder}", unit, "dev", [folder], processes.PROCESSORS) for folder in UNIT_FOLDERS),
    *(step("long/sim", simulation, f"long-sim-from-{first}", "bench", range(first, first + 250), shards=processes.PROCESSORS)
      for first in range(1, 1001, 250)),
    step("long/sim", simulation, "long-sim-sanitized", "sanitize", range(1, 11), shards=processes.PROCESSORS,
         **WITHOUT_USE_AFTER_RETURN),
    step("long/mistakes", planted_mistakes),
    step("long/upgrades", on_hosts, "long-upgrades", "tests/long/test_upgrades.py", limit=7200),
    step("long/accidents", on_hosts, "long-accidents", "-n", "3", "tests/long/test_accident_sequences.py",
         "tests/long/test_accident_problems.py", limit=7200),
    step("long/databases", on_hosts, "long-databases", "tests/long/test_databases.py", limit=3600),
    step("long/servers", on_hosts, "long-servers", "tests/package", "-m", "long", limit=3600),
    step("long/web", on_hosts, "long-web", "tests/web", "-m", "long"),
    step("long/bench", bench, "long-bench", "long"),
    step("long/virtual-machines", on_hosts, "long-virtual-machines", "tests/long/test_virtual_machines.py", limit=7200, needs="qemu"),
    step("long/arm64", on_hosts, "long-arm64", "tests/long/test_arm64.py", limit=7200, needs="qemu"),
    *(step("long/released-tests", tests_of_release, commit) for commit in releases.RELEASES.values()),
    step("long/new-docker", e2e, "long-new-docker", "bench", "long", limit=7200, DOCKHERD_TEST_CLIENTS="all"),
    step("long/new-docker", e2e, "long-clients", "bench", "client and not long", DOCKHERD_TEST_CLIENTS="all"),
    step("long/new-docker", e2e, "long-new-docker-sanitized", "sanitize", "long and sanitized", limit=3600),
    step("long/classic-store", e2e, "long-classic-store", "bench", limit=7200, DOCKHERD_LAB_DAEMON="recent",
         DOCKHERD_TEST_CLIENTS="all"),
    step("long/old-docker", e2e, "long-old-docker", "bench", limit=7200, DOCKHERD_LAB_DAEMON="installed",
         DOCKHERD_TEST_CLIENTS="all"),
]


def chosen_parts(words: list[str]) -> set[str]:
    usual = {each.part for each in FIRST + MAIN + BESIDE + IDLE}
    on_request = {each.part for each in ON_REQUEST}
    groups = {"all": usual - {"quick"}, "long": {part for part in on_request if part.startswith("long/")},
              **{part: {part} for part in usual | on_request}}
    unknown = [word for word in words if word not in groups]
    if unknown:
        sys.exit(f"no such part: {', '.join(unknown)} (parts: {' '.join(sorted(groups))})")
    return set().union(*(groups[word] for word in words or ["quick"]))


def take(all_steps: list[Step], parts: set[str], tally: Tally) -> None:
    for each in all_steps:
        if each.part not in parts:
            continue
        print(f"==> {each.part}", flush=True)
        try:
            for row in each.rows():
                tally.add(row)
        except Exception as error:  # One step's breakdown must not hide the others' results.
            tally.add(Row(each.part, failed=[repr(error)]))


def end_in_order(number: int, _: object) -> None:
    for each in ENDING:
        signal.signal(each, signal.SIG_IGN)
    sys.exit(128 + number)  # What runs is ended on the way out: see programs.started().


def main(arguments: list[str]) -> int:
    for number in ENDING:
        signal.signal(number, end_in_order)
    if arguments[:1] == [BACKGROUND]:
        tally = Tally(pathlib.Path(arguments[-1]))
        take(IN_BACKGROUND[arguments[1]], set(arguments[2:-1]), tally)
        return int(tally.failed > 0)
    parts, tally, begin = chosen_parts(arguments), Tally(), time.monotonic()
    with contextlib.ExitStack() as held:
        def begin_beside(name: str) -> list[Background]:
            if not any(each.part in parts for each in IN_BACKGROUND[name]):
                return []
            command = [sys.executable, __file__, BACKGROUND, name, *parts]
            print(f"==> more steps run in the background; see build/test-logs/{name}.log", flush=True)
            return [held.enter_context(Background(name, command, 3600, idle=name == "idle"))]

        idle = begin_beside("idle")
        take(FIRST, parts, tally)
        beside = begin_beside("beside")
        take(MAIN, parts, tally)
        for background in beside + idle:
            for row in background.rows():
                tally.add(row)
    take(ON_REQUEST, parts, tally)
    print("\nLogs are in build/test-logs.\n" + tally.summary(time.monotonic() - begin), flush=True)
    return int(tally.failed > 0 or tally.passed == 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
