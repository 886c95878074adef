"""Fills a herd of a release, and writes what its agents have stored on each daemon into a folder.

Usage, as root: python3 tests/long/write_stored_samples.py FORMAT FOLDER
FORMAT is a key of RELEASES in tests/lab/herdlab/releases.py. tests/sim/stored_samples_test.cpp reads the files.
"""

import json
import pathlib
import sys
import time
from typing import Any

import conftest  # noqa: F401
from herdlab import Lab
from herdlab.daemon import ask
from herdlab.host import Host
from released_herd import ReleasedHerd

MEMBERS = ("Name", "Id", "Driver", "Internal", "IPAM", "Labels", "Options")


def stored_on(host: Host) -> dict[str, Any]:
    def ours(things: list[dict[str, Any]]) -> list[dict[str, Any]]:
        return [{member: thing[member] for member in MEMBERS if member in thing}
                for thing in sorted(things, key=lambda thing: thing["Name"])
                if any(label.startswith("dockherd.") for label in thing["Labels"] or {})]

    return {"time": int(time.time()),
            "networks": ours(json.loads(ask(host.docker_socket, "GET", "/networks")[1])),
            "volumes": ours(json.loads(ask(host.docker_socket, "GET", "/volumes")[1])["Volumes"])}


def main(stored_format: int, folder: pathlib.Path) -> None:
    folder.mkdir(exist_ok=True)
    with Lab() as lab:
        herd = ReleasedHerd(lab, stored_format)
        herd.fill()
        herd.interrupt_a_move()
        for host in herd.hosts:
            (folder / f"{host.name}.json").write_text(json.dumps(stored_on(host), indent=1) + "\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(int(sys.argv[1]), pathlib.Path(sys.argv[2]))
