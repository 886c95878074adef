"""The demo behind scripts/demo: a herd that stays until Ctrl-C, or a tour of the README."""

import argparse
import os
import pathlib
import signal
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

import tour  # noqa: E402
from herdlab import Lab, processes  # noqa: E402
from herdlab.agent import ROOT  # noqa: E402
from herdlab.daemon import kind_of  # noqa: E402
from herdlab.lab import herd_is_whole  # noqa: E402

BINARIES = pathlib.Path(os.environ.get("DOCKHERD_BIN", ROOT / "build" / "demo"))


class Ended(Exception):
    """A signal asks for the end."""


def say(text):
    print(f"\033[1m==> {text}\033[0m" if sys.stdout.isatty() else f"==> {text}", flush=True)


def start(count):
    lab = Lab(binaries=BINARIES, linked=True)
    try:
        for number in range(1, count + 1):
            lab.up(1, daemon=kind_of(None, default="installed"))  # The others take a minute to set up.
            say(f"host {number} of {count}: Docker runs, busybox is imported")
        key = lab.directory / "herd.key"  # Secrets and notification channels need one.
        processes.run([lab.program("dockherd"), "keygen", key])
        agents = lab.start_agents(conf={"key": str(key)})
        say("waiting until the herd is whole")
        herd_is_whole(agents)
        return lab
    except BaseException:
        lab.close()
        raise


def welcome(lab):
    say(f"the herd of {len(lab.hosts)} is whole; every node answers for all of it")
    print("\nPaste this into another terminal; then each command works as it stands:\n")
    for name, value in tour.variables(lab.hosts).items():
        print(f"  export {name}={value}")
    print(f"  export PATH={lab.binaries}:$PATH")
    if (ROOT / "build" / "web" / "index.html").exists():
        print(f"\nIn a browser: {lab.hosts[0].agents[0].url}/ui/")
    print("\nCommands to try (send them to any node: $NODE1, $NODE2, …):\n")
    for step in tour.steps_of((ROOT / "README.md").read_text()):
        print("  " + step.command.replace("\n", "\n  "))
    print(f"\nLogs: {lab.directory}/h*/host*.log")
    print("Ctrl-C ends the herd and removes everything.", flush=True)


def readme_tour(lab):
    """Runs the README's commands; the number of those that failed."""
    steps = tour.steps_of((ROOT / "README.md").read_text())
    if not steps:
        say('README.md has no block marked "sh tour"')
        return 1
    with tour.Terminal(lab) as terminal:
        failed = len(tour.run_steps(steps, terminal))
    say(f"{len(steps)} commands, {failed} failed")
    return failed


def end(*_):
    raise Ended()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hosts", type=int, default=3)
    parser.add_argument("--tour", action="store_true")
    options = parser.parse_args()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, end)
    lab = None
    code = 0
    try:
        lab = start(options.hosts)
        if options.tour:
            code = 1 if readme_tour(lab) else 0
        else:
            welcome(lab)
            while True:
                signal.pause()
    except Ended:
        pass
    finally:
        # A closed terminal must not keep the clean-up from its end; a second Ctrl-C neither.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        if lab:
            lab.close()
    return code


if __name__ == "__main__":
    sys.exit(main())
