"""The checks of form, as plain functions: text in, findings out. Each finding says what to do."""

import re

from tree import LIBRARIES, code_only, folders_below

FILE_LINES = 500
FUNCTION_LINES = 70
TEST_FUNCTION_LINES = 100

PRODUCT = LIBRARIES
EVERYWHERE = (*LIBRARIES, "tests", "bench")

# What meets real sockets may ask the real clock: it is not part of a simulation.
SHELLS = ("bus/zmq_transport.cpp", "bus/peer_link.hpp", "bus/peer_link.cpp",
          "bus/client_handshake.hpp", "bus/client_handshake.cpp", "bus/beacon_discovery.cpp",
          "bus/gossip_discovery.cpp", "agent/agent.cpp", "programs/net/net_server.cpp")
# Programs of their own that block in calls of the file system. They have no event loop, and no simulation runs them.
FILE_PROGRAMS = ("programs/shared_fs/", "programs/volume_sync/")
# The command line has no event loop either. It waits for a program while ssh may ask for a password.
LOCAL_RELAY = ("cli/herd/local_relay.cpp", "cli/herd/local_relay.hpp")

# (pattern in code without comments, folders where it is banned, what to use, files and folders exempt)
BANNED = (
    (r"\bdetached\b", EVERYWHERE, "a TaskGroup: an exception in a detached coroutine vanishes", ()),
    (r"\bstd::(cout|cerr|clog)\b|(?<![:\w])f?printf\s*\(|\bstd::f?printf\b",
     ("base", "trust", "bus", "docker_client", "placement", "model", "http", "http_api", "engine_api", "herd_api",
      "config", "compose"),
     "the folder's logger (base/log.hpp)", ()),
    (r"\busing\s+namespace\s+std\s*;", EVERYWHERE, "the names you need, one by one", ()),
    (r"\bjson::(parse|accept)\s*\(", PRODUCT, "parse_json() of base/json_reader.hpp",
     ("base/json_reader.cpp",)),
    (r'\.value\("', PRODUCT, "JsonReader: value() throws on a wrong type", ()),
    (r"\.dump\((?=\)|-?\d)(?![^;\n]*::replace\))", PRODUCT, "dump_json(): dump() throws on bad UTF-8",
     ("base/json_reader.cpp",)),
    (r"\bstd::(thread|jthread|async|mutex|recursive_mutex|shared_mutex|condition_variable)\b",
     PRODUCT, "the one io_context; a thread pool for long computations", ("base/spdlog_library.cpp", *FILE_PROGRAMS, *LOCAL_RELAY)),
    (r"(?<!clock\.)(?<!clock_\.)(?<!clock->)\bsleep_(for|until)\b(?=\s*\()|\bstd::this_thread\b|(?<![\w:.>])u?sleep\s*\(",
     ("bus", "docker_client", "placement", "model", "http", "http_api", "engine_api", "herd_api", "programs", "agent"),
     "Clock::sleep_for (base/clock.hpp)", FILE_PROGRAMS),
    (r"(?<![\w.>])(::|std::)?(system|popen|vfork)\s*\(", PRODUCT,
     "a library call: a shell is never needed", ()),
    (r"(?<![\w.>])(::|std::)?s?rand\s*\(", EVERYWHERE,
     "the node's seeded generator, so that a run can be repeated", ()),
    (r"\b(io|ioc|io_|io_context|io_context_|context|context_)\.stop\s*\(\s*\)", PRODUCT,
     "closing the task groups: stop() abandons what is under way", ()),
    (r"\b(steady|system|high_resolution)_clock::now\s*\(", ("trust", "bus", "placement", "model", "engine_api", "herd_api", "programs", "agent"),
     "the Clock port (base/clock.hpp), so that time can be virtual", SHELLS + FILE_PROGRAMS),
)

WEAK_NAME = re.compile(r"\b(?:class|struct)\s+\w*(?:Manager|Helper|Util|Utils|Impl)\b")


def line_of(text, position):
    return text.count("\n", 0, position) + 1


def include_direction(path, text):
    """A folder includes only what its library links (dockherd_folder in CMakeLists.txt): arrows point down.
    `path` is relative to the top, with the folder first."""
    folder = str(path).rsplit("/", 1)[0]
    below = folders_below().get(folder)
    found = []
    for match in re.finditer(r'^[ \t]*#[ \t]*include\s+"([^"]+)"', text, re.MULTILINE):
        target = match.group(1)
        where = f"{path}:{line_of(text, match.start())}"
        if "/" not in target or ".." in target:
            found.append(f'{where}: include "{target}" by its path from the top')
            continue
        other = target.rsplit("/", 1)[0]
        if below is not None and other != folder and other not in below:
            found.append(f"{where}: {folder} must not include {other}")
    return found


def banned_calls(path, text):
    folder = str(path).split("/", 1)[0]
    code = code_only(text)
    found = []
    for pattern, folders, instead, exempt in BANNED:
        if folder not in folders or str(path).startswith(exempt):
            continue
        for match in re.finditer(pattern, code):
            found.append(f"{path}:{line_of(code, match.start())}: {match.group().strip()!r} is "
                         f"banned; use {instead}")
    for match in WEAK_NAME.finditer(code):
        found.append(f"{path}:{line_of(code, match.start())}: {match.group()!r}: name the role")
    return found


def file_length(path, text, limit=FILE_LINES):
    lines = text.count("\n")
    return [f"{path}: {lines} lines; at most {limit}: split it by role"] if lines > limit else []


_NOT_A_FUNCTION = re.compile(
    r"^\s*(namespace|class|struct|enum|union|extern|if|else|for|while|switch|do|try|return|\}|//)\b")


def function_length(path, text):
    """Reads clang-format's layout: a function's closing brace stands below its first column."""
    limit = TEST_FUNCTION_LINES if str(path).startswith("tests/") else FUNCTION_LINES
    lines = code_only(text).split("\n")
    found = []
    for number, line in enumerate(lines):
        if not line.endswith("{") or _NOT_A_FUNCTION.match(line):
            continue
        start = number
        while start > 0 and re.match(r"^ {4,}\S", lines[start]):
            start -= 1  # A declaration broken over several lines.
        if "(" not in "".join(lines[start:number + 1]) or _NOT_A_FUNCTION.match(lines[start]):
            continue
        indent = len(lines[start]) - len(lines[start].lstrip())
        if indent > 2:
            continue
        closing = re.compile(rf"^ {{{indent}}}\}}")
        end = next((at for at in range(number + 1, len(lines)) if closing.match(lines[at])), number)
        if end - start + 1 > limit:
            found.append(f"{path}:{start + 1}: a function of {end - start + 1} lines; at most "
                         f"{limit}: name its steps")
    return found


_ANONYMOUS = re.compile(r"^namespace \{\n(.*?)^\}  // namespace\n", re.DOTALL | re.MULTILINE)
_DECLARED = re.compile(r"^(?:(?:struct|class|enum class) (\w+)|(?!using|template|namespace)\w[^(={\n]*[ *&](\w+)(?:\(|\{| =))",
                       re.MULTILINE)


def hidden_names(unit: dict[str, str], headers: list[str]) -> list[str]:
    """`unit` has the texts of sources that are compiled as one (cmake/units.cmake), in their order. A name in one's
    anonymous namespace overloads or hides that name in those that follow, whose calls could silently go astray."""
    public = {name for text in headers for _, name in _DECLARED.findall(text)}
    owners: dict[str, str] = {}
    found = []
    for path, text in unit.items():
        private = {kind or other for block in _ANONYMOUS.findall(text) for kind, other in _DECLARED.findall(block)}
        called = public.intersection(re.findall(r"(?<![\w.>:])(\w+)\(", code_only(text)))
        found += [f"{path}: {name!r} is also a private name of {owners[name]}; rename that one"
                  for name in sorted((private | called) & set(owners))]
        owners |= dict.fromkeys(private, path)
    return found


# Written in pieces, so that this file does not match itself.
MACHINE_PATHS = re.compile(r"(?<![\w.])/(?:wo" r"rk|ho" r"me/\w+|ro" r"ot)/")
TICKET = re.compile(r"\bissue" r" #?\d", re.IGNORECASE)


def foreign_words(path, text):
    """What says something of the machine or the moment of writing, not of the project."""
    found = []
    for pattern, why in ((MACHINE_PATHS, "a path of one machine"),
                         (TICKET, "say what it is about, not its number")):
        for match in pattern.finditer(text):
            found.append(f"{path}:{line_of(text, match.start())}: {match.group()!r}: {why}")
    return found
