"""The commands that stand in a document, run as by a reader: in one terminal, from top to bottom.

A fenced block of shell says in its info string who runs it: "sh tour" this module, and
"sh tour fails" too, where each command is to fail. tests/README.md has the rules for pages.
"""

import os
import pathlib
import re
import secrets
import signal
import subprocess
import tempfile
import threading
from typing import NamedTuple

from herdlab import processes
from herdlab.agent import ROOT

SECONDS = 120  # For one command.
SHOWN = 2000  # Characters of an answer, in the account of what failed.
FENCED = re.compile(r"^```([^\n`]*)\n(.*?)^```[ \t]*$", re.MULTILINE | re.DOTALL)
# An answer of 400 and above is a failure here, and nothing may hang.
CURLRC = "silent\nshow-error\nfail-with-body\nmax-time = 60\n"


class Block(NamedTuple):
    """One fenced block of a page."""

    line: int  # Where it begins, from 1.
    info: str  # What stands behind the opening fence.
    text: str
    follows: bool  # Nothing but white space is between the block before and this one.


class Step(NamedTuple):
    """One command, and what the page says of it."""

    command: str
    fails: bool
    members: frozenset  # Names in the JSON that is shown as its answer.


def blocks_of(text):
    found = []
    end = 0
    for match in FENCED.finditer(text):
        line = text.count("\n", 0, match.start()) + 1
        found.append(Block(line, match.group(1).strip(), match.group(2),
                           bool(found) and not text[end:match.start()].strip()))
        end = match.end()
    return found


def _is_whole(command):
    """Whether bash waits for no more lines: of a quote, a here-document, a loop."""
    if command.endswith("\\\n"):
        return False
    seen = subprocess.run(["bash", "-n"], input=command, env={"LC_ALL": "C"}, capture_output=True,
                          text=True, check=False)
    return seen.returncode == 0 and not seen.stderr


def commands_in(block):
    """The commands of a block as somebody would enter them, without lines that are comments."""
    found = []
    pending = ""
    for line in block.text.splitlines(keepends=True):
        if not pending and (not line.strip() or line.lstrip().startswith("#")):
            continue
        pending += line
        if _is_whole(pending):
            found.append(pending.rstrip("\n"))
            pending = ""
    if pending:
        raise ValueError(f"line {block.line}: bash finds no end to {pending!r}")
    return found


def steps_of(text, who="tour"):
    """What `who` runs of a page, in order."""
    steps = []
    blocks = blocks_of(text)
    for block, after in zip(blocks, [*blocks[1:], None]):
        if block.info.split()[:2] != ["sh", who]:
            continue
        shown = after.text if after and after.follows and after.info == "json" else ""
        members = frozenset(re.findall(r'"(\w[\w.-]*)"\s*:', shown))
        commands = commands_in(block)
        for command in commands:
            last = command is commands[-1]
            steps.append(Step(command, block.info.split()[2:] == ["fails"],
                              members if last else frozenset()))
    return steps


def variables(hosts):
    """What commands may use: $NODE, $NODE1 …, the agents' URLs, and $DOCKER1 …, the daemons. The
    dockherd command is led to the first node."""
    first = f"http://{hosts[0].address}:8080"
    found = {"NODE": first, "DOCKHERD_HOST": first}
    for host in hosts:
        found[f"NODE{host.number}"] = f"http://{host.address}:8080"
    for host in hosts:
        found[f"DOCKER{host.number}"] = f"unix://{host.docker_socket}"
    return found


class Terminal:
    """A shell that keeps what one command sets for the next. Its directory looks like the project's,
    but what is created there is gone with it, as is everything that commands have left running.

    With `network` (a namespace's path) it is on that host, so that no port of this machine is taken.
    """

    def __init__(self, lab, network=None):
        # In the lab's own directory, which is removed even when we are killed.
        self._home = tempfile.TemporaryDirectory(prefix="tour-", dir=lab.directory)
        home = pathlib.Path(self._home.name)
        (home / ".curlrc").write_text(CURLRC)
        desk = home / "dockherd"
        desk.mkdir()
        for entry in ROOT.iterdir():
            if entry.name != ".git":
                (desk / entry.name).symlink_to(entry)
        environment = processes.clean_environment(lab.directory, HOME=str(home),
                                                  **variables(lab.hosts))
        environment["PATH"] = f"{lab.binaries}:{environment['PATH']}"
        enter = ["nsenter", f"--net={network}"] if network else []
        self._shell = subprocess.Popen(
            [*enter, "bash", "--noprofile", "--norc"], env=environment, cwd=desk,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            errors="replace", start_new_session=True)
        self.run("set -o pipefail")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._end()
        self._shell.stdin.close()
        self._shell.wait()
        self._shell.stdout.close()
        self._home.cleanup()

    def _end(self):
        """The shell and whatever it has started."""
        try:
            os.killpg(self._shell.pid, 9)
        except ProcessLookupError:
            pass

    def run(self, command):
        """What the command printed, and its exit code; None when it has ended the shell, or did not
        end itself."""
        mark = secrets.token_hex(16)
        late = threading.Timer(SECONDS, self._end)
        late.start()
        output = ""
        try:
            self._shell.stdin.write(f"{{ {command}\n}} </dev/null\nprintf '{mark} %s\\n' $?\n")
            self._shell.stdin.flush()
            for line in self._shell.stdout:
                before, found, code = line.partition(mark)
                output += before
                if found:
                    return output, int(code)
        except BrokenPipeError:
            pass
        finally:
            late.cancel()
        return output, None


# What a program ends with whose reader has had enough, as `head` has.
UNREAD = 128 + signal.SIGPIPE


def what_is_wrong(step, output, code):
    """One sentence, or nothing."""
    if code is None:
        return "the shell has ended, or the command did not end in time"
    if step.fails:
        return None if code else "it was to fail"
    if code and code != UNREAD:
        return f"exit {code}"
    missing = sorted(name for name in step.members if f'"{name}"' not in output)
    return f"the answer lacks what the page shows: {', '.join(missing)}" if missing else None


def run_steps(steps, terminal):
    """Shows each command with its answer. Returns what was not as the page says, in words."""
    faults = []
    for step in steps:
        print(f"\n$ {step.command}", flush=True)
        output, code = terminal.run(step.command)
        if output.strip():
            print(output.rstrip(), flush=True)
        wrong = what_is_wrong(step, output, code)
        if wrong:
            print(f"(failed: {wrong})", flush=True)
            faults.append(f"$ {step.command}\n{output[:SHOWN]}\n(failed: {wrong})")
        if code is None:
            break
    return faults
