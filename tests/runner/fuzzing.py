"""The fuzz targets, and their short run that has the same inputs each time."""

import subprocess
import tempfile

from . import steps
from .programs import LOGS, ROOT
from .tally import Row

PROGRAM = steps.built("fuzz") / "fuzz_targets"
# Inputs of each target: so many that it takes some two seconds of a processor.
RUNS = {"beacon_codec": 20_000, "gossip_codec": 20_000, "zre_codec": 20_000,
        "envelope": 15_000, "node_status": 12_000, "template_render": 12_000,
        "json_reader": 12_000, "users_file": 10_000, "actions": 3_000, "tls_channel": 3_000,
        "conf_file": 2_000, "create_body": 4_000, "http_request": 6_000,
        "agent_notices": 1_500, "compose_project": 1_500, "docker_codec": 2_500,
        "cluster_file": 3_000, "docker_answers": 600, "docker_streams": 500}
RUNS_OF_OTHERS = 5_000


def targets() -> list[str]:
    return sorted(path.stem.removesuffix("_fuzz") for path in ROOT.glob("tests/fuzz/*_fuzz.cpp"))


def environment_for(target: str) -> dict[str, str]:
    # What is freed is kept for a while, to see whether it is used; less of it is quicker.
    return {**steps.SANITIZER_OPTIONS, "DOCKHERD_FUZZ_TARGET": target,
            "ASAN_OPTIONS": steps.SANITIZER_OPTIONS["ASAN_OPTIONS"] + ":quarantine_size_mb=16"}


def command_for(target: str, found: object, *options: str) -> list[str]:
    """Runs the target over its corpus, then further. New inputs go into the folder `found`."""
    corpus = ROOT / "tests/fuzz/corpus" / target
    return [str(PROGRAM), *options, "-timeout=20", "-rss_limit_mb=2048", str(found),
            *([str(corpus)] if corpus.is_dir() else [])]


def fixed_run(target: str) -> Row:
    # What libFuzzer finds depends on addresses, and on when it looks at its own files again. Some
    # containers forbid fixed addresses.
    fixed = ["setarch", "-R"]
    if subprocess.run([*fixed, "true"], capture_output=True, check=False).returncode != 0:
        fixed = []
    with tempfile.TemporaryDirectory() as found:
        command = command_for(target, found, "-seed=1", f"-runs={RUNS.get(target, RUNS_OF_OTHERS)}", "-reload=0",
                              f"-artifact_prefix={LOGS}/fuzz_{target}-")
        return steps.command(f"fuzz_{target}", [*fixed, *command], 1800, environment_for(target))
