"""A Debian system that boots: by debootstrap, from the mirror that this machine uses, and kept in the
cache for the next run."""

import hashlib
import re

from herdlab.cache import cached
from herdlab.debian import bootstrap, mirror, output_of

# Besides what the package needs. This kernel may have no WireGuard.
PROGRAMS = ("systemd-sysv", "curl", "iproute2", "openssl", "openssh-server", "openssh-client", "wireguard-go",
            "haproxy")


def packages_for(package):
    """What a package depends on, of alternatives the first. Names that are no package's own are those
    of libraries, which are here, too: the agent was built with them."""
    provider = {}
    for line in output_of("dpkg-query", "-W", "-f", "${Package}:${Provides}\n").splitlines():
        name, provided = line.split(":", 1)
        provider |= {each.split()[0]: name for each in provided.split(",") if each.strip()}
    wanted = {re.match(r"[\w.+-]+", entry.strip())[0]
              for entry in output_of("dpkg-deb", "-f", package, "Depends").split(",")}
    return sorted({provider.get(name, name) for name in wanted} | set(PROGRAMS))


def archive_for(package):
    """The path of a tar archive of a system in which the package can be installed without a mirror."""
    url, suite = mirror()
    packages = packages_for(package)
    name = hashlib.sha256(f"{url} {packages}".encode()).hexdigest()[:12]
    return cached(f"lab/{suite}-{name}.tar", lambda archive: bootstrap(suite, packages, archive))
