"""The commands of the documents that are run here: blocks whose info string is `sh package`."""

import re

import tour
from herdlab.agent import ROOT


def commands_of(page, heading):
    """The commands below a heading, up to the next one."""
    sections = re.split(r"^#+ (.+)\n", next((ROOT / "docs").glob(f"*/{page}")).read_text(encoding="utf-8"),
                        flags=re.MULTILINE)
    text = dict(zip(sections[1::2], sections[2::2]))[heading]
    commands = [step.command for step in tour.steps_of(text, "package")]
    assert commands, f"{page}: no commands to run below {heading!r}"
    return commands


def script(page, heading):
    """The same as one script that ends at the first failure."""
    return "\n".join(["set -e", *commands_of(page, heading)])
