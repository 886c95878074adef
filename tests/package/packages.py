"""The files that scripts/package makes."""

import os
import pathlib
import subprocess

from herdlab.agent import ROOT


def packaged(binaries: pathlib.Path | None, *arguments: str) -> dict[str, pathlib.Path]:
    """By how their names end. Without `binaries` the script builds the programs."""
    # Packed hardly at all: what is under test is thrown away.
    environment = {**os.environ, "DOCKHERD_BIN": str(binaries or ""), "DPKG_DEB_COMPRESSOR_LEVEL": "0"}
    result = subprocess.run(["scripts/package", *arguments], cwd=ROOT, env=environment, text=True, capture_output=True, check=False)
    assert result.returncode == 0, result.stdout[-8000:] + result.stderr[-8000:]
    paths = [pathlib.Path(line.removeprefix("made: ")) for line in result.stdout.splitlines() if line.startswith("made: ")]
    return {path.suffix: ROOT / path for path in paths}
