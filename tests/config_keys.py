"""What can be configured, read from the code: whatever describes it is compared to this.

Names of settings inside of others are dotted: "log.level".
"""

import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parent.parent

# Accepted for files of DockerMod, without effect.
WITHOUT_EFFECT = {"main", "services"}


def _words(text):
    return re.findall(r'"([\w-]+)"', text)


def _known_by_json_reader(path):
    """An inner object has a JsonReader of its own, whose only() has all its keys."""
    found = set()
    place = ""
    for match in re.finditer(r'\.object\("(\w+)"\);|\bonly\(\s*\{([^}]*)\}', path.read_text()):
        name, keys = match.groups()
        if keys is None:
            place = name + "."
        else:
            found.update(place + key for key in _words(keys))
    return found


def of_conf_file():
    """Keys of conf.json, those of DockerMod without effect too."""
    found = set(re.findall(r'\{"(\w+)", (?=read_|\d)', (ROOT / "config" / "conf_options.cpp").read_text()))
    others = re.search(r'other_keys\[\] = \{([^}]*)\}',
                       (ROOT / "config" / "conf_file.cpp").read_text())
    found.update(_words(others.group(1)))
    for path in (ROOT / "config").glob("conf_*.cpp"):
        found |= _known_by_json_reader(path)
        for key, authority in re.findall(r'read_certificate_files\(reader, "(\w+)", "(\w+)"\)',
                                         path.read_text()):
            found |= {f"{key}.{name}" for name in ("cert", "key", authority)}
    return found


def of_cluster_file():
    """Keys of the cluster file that have a value of their own."""
    text = (ROOT / "config" / "cluster_file.cpp").read_text()
    inside = {name: _words(keys)
              for name, keys in re.findall(r'mapping\("(\w+)",\s*\{([^}]*)\}', text)}

    def leaves(keys, place):
        for key in keys:
            if key in inside:
                yield from leaves(inside[key], f"{place}{key}.")
            else:
                yield place + key

    top = re.search(r'YamlReader top\([^{;]*\{([^}]*)\}', text)
    return set(leaves(_words(top.group(1)), ""))


def of_users_file():
    """Names of the users file, at whatever depth."""
    return {name.rpartition(".")[2]
            for name in _known_by_json_reader(ROOT / "trust" / "users_file.cpp")}


def of_agent_command():
    """Options of "dockherd agent", with their dashes."""
    for path in sorted((ROOT / "cli").rglob("*.cpp")) + sorted((ROOT / "config").glob("*.cpp")):
        text = path.read_text()
        if 'add_flag("--insecure"' in text:
            return set(re.findall(r'add_(?:option|flag)\(\s*"(--[a-z-]+)"', text)) | {
                "--version", "--help"}
    raise LookupError("no source has the options of the agent")
