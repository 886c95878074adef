"""The files that scripts/package and scripts/release make."""

import os
import pathlib
import subprocess
import tempfile

from herdlab import processes
from herdlab.agent import ROOT


def packaged(binaries: pathlib.Path | None, *arguments: str) -> dict[str, pathlib.Path]:
    """By how their names end. Without `binaries` the script builds the programs."""
    # Packed hardly at all: what is under test is thrown away.
    environment = {**os.environ, "DOCKHERD_BIN": str(binaries or ""), "DPKG_DEB_COMPRESSOR_LEVEL": "0"}
    result = subprocess.run(["scripts/package", *arguments], cwd=ROOT, env=environment, text=True, capture_output=True, check=False)
    assert result.returncode == 0, result.stdout[-8000:] + result.stderr[-8000:]
    paths = [pathlib.Path(line.removeprefix("made: ")) for line in result.stdout.splitlines() if line.startswith("made: ")]
    return {path.suffix: ROOT / path for path in paths}


def released(checkout: pathlib.Path, url: str, architectures: str) -> pathlib.Path:
    """Builds a release with a new key, verifies its signature and checksums, and returns its folder."""
    site = checkout / "build/site"
    with tempfile.TemporaryDirectory() as keys:
        environment = {**os.environ, "GNUPGHOME": keys}
        try:
            processes.run(["gpg", "--batch", "--passphrase=", "--quick-generate-key", "test-key", "ed25519"], env=environment)
            processes.run([checkout / "scripts/release", "--url", url, "--key", "test-key", "--architectures", architectures],
                          env=environment, timeout=6000)
            processes.run(["sh", "-ec", "gpg --verify SHA256SUMS.asc && sha256sum -c SHA256SUMS"], env=environment, cwd=site)
        finally:
            processes.run(["gpgconf", "--kill", "gpg-agent"], env=environment)
    return site
