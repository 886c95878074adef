"""Debian's BIND with the zone example.org, which takes signed updates."""

import base64
import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from herdlab import processes, until

ZONE = """$TTL 30
@ SOA ns hostmaster 1 3600 600 86400 30
@ NS ns
ns A {address}
alias CNAME ns
"""
CONFIGURATION = """
options {{ directory "{folder}"; pid-file none; session-keyfile none; listen-on port {port} {{ {address}; }}; listen-on-v6 {{ none; }};
          recursion no; dnssec-validation no; notify no; }};
controls {{ }};
key herd {{ algorithm hmac-sha256; secret "{secret}"; }};
zone "example.org" {{ type primary; file "zone"; update-policy {{ grant herd zonesub A AAAA; }}; }};
"""


@dataclasses.dataclass
class NameServer:
    address: str
    port: int
    key: str
    enter: list[str]

    def resolve(self, name: str, kind: str = "A") -> list[str]:
        asked = processes.run([*self.enter, "dig", "+short", "+time=1", "-p", str(self.port), f"@{self.address}", name, kind], check=False)
        return sorted(asked.stdout.split())

    def variables(self, names: str) -> dict[str, str]:
        """For packaging/nsupdate-hook."""
        return {"DNS_SERVER": self.address, "DNS_PORT": str(self.port), "DNS_NAMES": names, "DNS_KEY": self.key}


@contextlib.contextmanager
def name_server(address: str, folder: pathlib.Path, port: int = 5354, network: str | None = None) -> Iterator[NameServer]:
    """`network` is the path of a network namespace."""
    folder.mkdir()
    secret = base64.b64encode(os.urandom(32)).decode()
    (folder / "zone").write_text(ZONE.format(address=address))
    (folder / "named.conf").write_text(CONFIGURATION.format(folder=folder, address=address, port=port, secret=secret))
    program = shutil.copy("/usr/sbin/named", folder)  # Its AppArmor profile allows only the system's folders.
    server = NameServer(address, port, f"hmac-sha256:herd:{secret}", ["nsenter", f"--net={network}"] if network else [])
    command = [*server.enter, "setpriv", "--pdeathsig", "KILL", program, "-g", "-n", "1", "-c", str(folder / "named.conf")]
    with open(folder / "log", "wb") as log, subprocess.Popen(command, stderr=log) as process:
        try:
            until(lambda: server.resolve("ns.example.org") == [address], 30, what="BIND answers", interval=0.1)
            yield server
        finally:
            process.kill()
