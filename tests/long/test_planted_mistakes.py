"""The simulation of the register catches classic mistakes of Paxos, each planted in the product's source."""

import os
import pathlib

import pytest

from herdlab import processes
from planting import Mistake, program_with

SEEDS = "60"  # As in the full run.
# Each with what the simulation must complain of.
MISTAKES = {
    "a forgotten promise": (
        Mistake("agent/store/record.cpp", "  promised = term;\n", "  if (term.count > 0) promised = term;\n"),
        "was acknowledged and is lost"),
    "a reused stamp": (
        Mistake("agent/store/record_writer.cpp", "  written_.erase(key);\n", "  written_[key].is_spent = false;\n"),
        "two versions have one stamp"),
    "a change of hosts without the old majority": (
        Mistake("agent/store/record.cpp", "{&hosts, &former}", "{&hosts}"),
        "was acknowledged and is lost"),
}


@pytest.mark.parametrize("name", MISTAKES)
def test_the_register_simulation_catches(name: str, tmp_path: pathlib.Path) -> None:
    mistake, complaint = MISTAKES[name]
    program = program_with(mistake, "sim_tests", tmp_path)
    ended = processes.run([program, "--gtest_filter=Register.is_linearizable_*"], check=False, timeout=1800,
                          env={**os.environ, "DOCKHERD_SIM_COUNT": SEEDS})
    print(ended.stdout.count("\nseed "), "seeds have caught it")
    assert ended.returncode == 1 and complaint in ended.stdout, ended.stdout[-3000:]
