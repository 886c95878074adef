"""A package to upgrade to."""

import pathlib
import re

from herdlab import processes


def newer(package: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    """The same package as a later version, whose settings are others, too."""
    processes.run(["dpkg-deb", "-R", package, folder / "root"])
    for file, pattern, replacement in (("DEBIAN/control", r"^(Version: .*)$", r"\1+later"),
                                       ("etc/dockherd/conf.json", r"\A", "// Later.\n"),
                                       ("etc/dockherd/cluster.yaml", r"\A", "# Later.\n")):
        path = folder / "root" / file
        path.write_text(re.sub(pattern, replacement, path.read_text(), flags=re.MULTILINE))
    later = folder / "+later_".join(package.name.rsplit("_", 1))
    processes.run(["dpkg-deb", "-z0", "--root-owner-group", "-b", folder / "root", later])
    return later
