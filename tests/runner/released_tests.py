"""What a release offers still works: its own end-to-end tests, in its own lab, pass with today's programs."""

import pathlib
from collections.abc import Iterator

from . import steps
from .tally import Row

DOCUMENTS = "It compares today's programs with the documents of its release."
NAMES_IN_LISTS = "Since 4737167 `docker ps` shows NAME, and HOST/NAME with --no-trunc; the status tells the host."
AS_OUTSIDE_OF_A_SWARM = "Since 4737167 these calls are answered as a daemon outside of a swarm answers them."
SWARM_INIT = "`docker swarm init` was refused, and now turns Swarm mode's API on."
# Tests of a release that today's programs are meant to fail, each with the reason. A name stands for all its parameters.
SINCE_4737167 = {
    "test_docker_build_spread.py::test_a_build_from_the_api_passes_its_own_lines_first": "A build now ends with Docker's own last line.",
    "test_docker_networks.py::test_a_volume_in_use_on_one_host_is_pruned_on_none": "The daemons now also have a record of the volume's home.",
    "test_docker_sdk.py::test_swarm_mode_is_refused_in_docker_s_form": SWARM_INIT,
}
OUTDATED: dict[str, dict[str, str]] = {
    "3a5604a": {
        **SINCE_4737167,
        "test_cli.py::test_on_a_terminal_it_asks_first_and_shows_bars": "Since 4737167 the question names the containers.",
        "test_cli.py::test_the_documents_have_every_option": DOCUMENTS,
        "test_metrics.py::test_documents_and_agent_have_the_same_metrics": DOCUMENTS,
        "test_docker_lists.py::test_names_and_labels_tell_the_node": NAMES_IN_LISTS,
        "test_tls.py::test_the_flags_of_the_docker_command_work": NAMES_IN_LISTS,
        "test_docker_differential.py": "Its table of differences is outdated. 4737167 has the same calls with a newer table.",
        "test_docker_refusals.py::test_swarm_mode_and_plugins_are_refused_in_docker_s_form": AS_OUTSIDE_OF_A_SWARM,
        "test_docker_refusals.py::test_the_docker_command_shows_the_refusal": AS_OUTSIDE_OF_A_SWARM,
        "test_foreign_peers.py::test_peers_that_come_and_go_and_send_garbage_harm_nobody":
            "It does not wait until its Zyre peer has missed a killed agent. 4737167's does.",
        "test_slow_daemons.py::test_a_daemon_that_takes_half_a_minute_is_waited_for_in_bounds_and_is_not_dead":
            "Since 4737167 a start waits for a slow daemon, where it was reported as failed and then took place.",
    },
    "4737167": {
        **SINCE_4737167,
        "test_docker_refusals.py::test_swarm_mode_and_plugins_are_refused_in_docker_s_form": SWARM_INIT,
        "test_docker_refusals.py::test_the_docker_command_shows_the_refusal": SWARM_INIT,
        "test_cli.py::test_the_documents_have_every_option": DOCUMENTS,
        "test_metrics.py::test_documents_and_agent_have_the_same_metrics": DOCUMENTS,
        "test_carrier.py::test_only_changed_blocks_are_sent_and_holes_stay":
            "Since 902a8ba a small change costs 4 KiB, where it expects at least 64. That release has the same test with the new size.",
        "test_moving.py::test_what_cannot_move_is_named_and_stays": "A drain now moves containers that share a volume.",
        "test_moving.py::test_a_stopped_container_stays_stopped_and_keeps_its_image":
            "It moves an outdated image under its tag, which would now make it the herd's.",
    },
    "902a8ba": {
        "test_cli.py::test_the_documents_have_every_option": DOCUMENTS,
        "test_metrics.py::test_documents_and_agent_have_the_same_metrics": DOCUMENTS,
    },
}


# Sentences that those tests quote, and what they are now. Fields and their values have not changed.
REWORDED = {
    "host1: out of the pool": "host1: cordoned",
    '"out of the pool" in moving': '"cordoned" in moving',
    "stands still for about": "is stopped for about",
    "it would stand still": "it would have downtime",
    "it stood still for": "it was down for",
    "takes the move back": "rolls the move back",
    "no node of the herd answers": "no host of the herd answers",
    "no node of a herd": "no agent of a herd",
    "dockherd drives plain containers.*": "dockherd needs only.*",
    "stopped at the next look": "stopped at the next check",
    "over its time of": "exceeded its time limit of",
    "a restore has broken off": "a restore was interrupted",
    "runs on the volume: stop it first": "is using the volume: stop it first",
    "the restore broke off at": "the restore was interrupted at",
    "finds no names of other hosts": "cannot resolve containers on other hosts",
    '"cut off" in dockherd("restore"': '"truncated" in dockherd("restore"',
    "Mostly the name": "Usually the name",
    "shop_app: is there": "shop_app: already exists",
    '"did not end in time" in reply': '"the pull timed out" in reply',
    "will have it on returning": "get the change when they return",
    '"answers nothing" in': '"does not answer" in',
    "the herd goes on": "the herd continues",
    "all that was written since is lost": "everything written since then is lost",
    "none has dockherd-net": "no host has dockherd-net",
    "must know who calls": "authentication required",
    "a path stands for all below it": "a path includes everything below it",
    '"the herd\'s own")': '"reserved for the herd")',
    "kept for the clusters of": "reserved for the clusters of",
    '"docs/rest.md"': '"docs/reference/rest.md"',
}
# These files of 4737167's fail as projects, too, and with the same exit code, but in other words than a cluster's.
FAILING_UP = '"-p", name, "--wait", check=False)\n        assert failed.code == 1 and '
REWORDED[FAILING_UP + "missing in failed.out"] = (
    FAILING_UP + '{"ill": "non-zero exit (3)", "typo": "bysubox", "loop": "ehco"}[name] in failed.out + failed.err')
# Debian 12's docker command replaces the daemon's message with its own.
REWORDED['("service", "rm", "mine"), "not found"'] = '("service", "rm", "mine"), "No such service"'
REWORDED['"bobs", "busybox"), "not found"'] = '"bobs", "busybox"), "No such network"'
# Agents without a state directory keep a record's earlier versions for a while, in case of a power cut.
REWORDED['and len(work.everywhere("volume", "ls", "-q")) == 3'] = (
    'and until(lambda: len(work.everywhere("volume", "ls", "-q")) == 3, 90, interval=1)')
# Two races in those tests, which today's have corrected in the same way. The docker command rounds --until down to a second,
# and a daemon words this refusal differently while containerd deletes the ended process.
REWORDED['"--until", "0s", "--filter", "event=start"'] = '"--until=-1s", "--filter", "event=start"'
REWORDED['"/exec/{e1}/resize?h=3&w=4")'] = '"/exec/{e1}/resize?h=3&w=4", patient=True)'

# A single lab would still be busy with this file long after the others have finished, so all labs share its tests.
SLOW_FILE = "tests/e2e/test_standby_faults.py"


def reword(checkout: pathlib.Path) -> None:
    for file in (checkout / "tests" / "e2e").glob("*.py"):
        text = file.read_text()
        for old, new in REWORDED.items():
            text = text.replace(old, new)
        file.write_text(text)


def pass_go_options(checkout: pathlib.Path) -> None:
    """Makes the release's lab hand them to its daemons, as today's does."""
    file = checkout / "tests" / "lab" / "herdlab" / "processes.py"
    file.write_text(file.read_text().replace('for name in ("ASAN_OPTIONS"', f'for name in (*{list(steps.GO_OPTIONS)}, "ASAN_OPTIONS"'))


def run(commit: str, checkout: pathlib.Path, programs: pathlib.Path) -> Iterator[Row]:
    reword(checkout)
    pass_go_options(checkout)
    left_out = [f"--deselect=tests/e2e/{test}" for test in OUTDATED[commit]]
    # With -vv the log names each failure at once, also in a run that reaches its limit.
    # With this PATH they find one docker command, and run once.
    environment = {"DOCKHERD_BIN": str(programs), "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
    parts = {f"long-tests-of-{commit}": ["--dist", "loadfile", f"--ignore={SLOW_FILE}", "tests/e2e"]}
    if (checkout / SLOW_FILE).exists():
        parts[f"long-standby-faults-of-{commit}"] = [SLOW_FILE]
    for name, chosen in parts.items():
        yield steps.pytest_on_hosts(name, "-vv", "-n", "4", *left_out, *chosen, limit=3600, environment=environment, checkout=checkout)
