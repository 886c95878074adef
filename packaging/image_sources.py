"""Where an image gets Debian's programs and libraries from: this machine, or the packages of another architecture."""

import os
import pathlib
import re
import subprocess
from collections.abc import Iterable


def output_of(*command: object) -> str:
    return subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, text=True, check=True).stdout


class ThisMachine:
    def file(self, name: str) -> pathlib.Path:
        return pathlib.Path(name)

    def libraries(self, programs: Iterable[pathlib.Path]) -> list[str]:
        """The absolute paths of the shared libraries that these need, and of the dynamic loader."""
        # Debian's libraries first: this machine may prefer those of a newer GCC, in a folder that the image does not search.
        triplet = output_of("dpkg-architecture", "-q", "DEB_BUILD_MULTIARCH").strip()
        return sorted(set(re.findall(r"(/\S+) \(0x", output_of("env", f"LD_LIBRARY_PATH=/lib/{triplet}", "ldd", *programs))))

    def licences(self, files: Iterable[str]) -> list[str]:
        """The copyright files of the packages that these come from."""
        # dpkg knows a file under /lib or under /usr/lib, depending on its package.
        names = {name for file in files for name in (file, os.path.realpath(file), os.path.realpath(file).removeprefix("/usr"))}
        found = subprocess.run(["dpkg-query", "-S", *names], capture_output=True, text=True, check=False)
        packages = {line.split(":")[0] for line in found.stdout.splitlines() if not line.startswith("diversion by ")}
        return [f"/usr/share/doc/{package}/copyright" for package in sorted(packages)]


class ForeignPackages:
    """Downloads packages and their dependencies from this machine's apt sources, and unpacks them. It runs none of their programs."""

    def __init__(self, architecture: str, packages: Iterable[str], folder: pathlib.Path) -> None:
        self._root = folder / "root"
        self._triplet = output_of("dpkg-architecture", "-A", architecture, "-q", "DEB_TARGET_MULTIARCH").strip()
        self._owners: dict[pathlib.Path, str] = {}
        for part in ("lists/partial", "archives/partial", "root"):
            (folder / part).mkdir(parents=True)
        (folder / "status").touch()
        options = {"APT::Architecture": architecture, "APT::Architectures": architecture, "APT::Install-Recommends": "false",
                   "APT::Sandbox::User": "root", "Debug::NoLocking": "true", "Dir::Cache": folder, "Dir::State": folder,
                   "Dir::State::status": folder / "status"}
        apt_get = ["apt-get", "-qq", *(f"-o{name}={value}" for name, value in options.items())]
        output_of(*apt_get, "update", "--error-on=any")
        output_of(*apt_get, "install", "--download-only", "--yes", *packages)
        for archive in (folder / "archives").glob("*.deb"):
            for name in output_of("dpkg-deb", "--vextract", archive, self._root).splitlines():
                self._owners[self._root / name] = archive.name.split("_")[0]

    def file(self, name: str) -> pathlib.Path:
        """Follows links, but never out of the unpacked packages."""
        for path in (name, name.removeprefix("/usr"), f"/usr{name}"):
            found = self._root / path.lstrip("/")
            if found.is_symlink():
                return self.file(os.path.normpath(os.path.join(os.path.dirname(path), os.readlink(found))))
            if found.exists():
                return found
        raise FileNotFoundError(f"none of the image's packages has {name}")

    def libraries(self, programs: Iterable[pathlib.Path]) -> list[str]:
        found: set[str] = set()
        unread = list(programs)
        while unread:
            headers = output_of("env", "LC_ALL=C", "readelf", "--dynamic", "--program-headers", unread.pop())
            names = {f"/lib/{self._triplet}/{name}" for name in re.findall(r"Shared library: \[(\S+)\]", headers)}
            names.update(re.findall(r"program interpreter: (\S+)\]", headers))
            unread += map(self.file, names - found)
            found |= names
        return sorted(found)

    def licences(self, files: Iterable[str]) -> list[str]:
        return sorted({f"/usr/share/doc/{self._owners[self.file(name)]}/copyright" for name in files})


ImageSource = ThisMachine | ForeignPackages
