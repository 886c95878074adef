"""Every command of the pages under docs/ runs as it stands, on a herd of three hosts."""

import pytest

import tour
from herdlab import Lab, processes, until
from herdlab.agent import ROOT
from herdlab.host import Host

PAGES = [path for path in sorted((ROOT / "docs").rglob("*.md")) if tour.steps_of(path.read_text())]
# They wait for deploys or copies. The README's tour and each feature's own tests have the same commands.
SLOW_PAGES = ("deploy", "troubleshooting-apps", "services", "standby", "moving", "update-containers", "clusters")


def assert_no_containers(hosts: list[Host]) -> bool:
    left = {host.name: host.docker("ps", "-a", "--format", "{{.Names}}") for host in hosts}
    assert not any(left.values()), f"the page's last commands leave containers: {left}"
    return True


@pytest.mark.parametrize("page", [pytest.param(page, id=page.stem, marks=[pytest.mark.long] if page.stem in SLOW_PAGES else []) for page in PAGES])
def test_the_commands_of_a_page_do_what_it_says(page, breakable_herd):
    breakable_herd.strip()
    hosts = breakable_herd.hosts
    try:
        with tour.Terminal(breakable_herd.lab, hosts[0].net) as terminal:
            faults = tour.run_steps(tour.steps_of(page.read_text()), terminal)
        assert not faults, "\n\n".join(["", *faults])
        # Whoever follows one page after the other finds the names free again.
        until(lambda: assert_no_containers(hosts), 20, interval=0.3)  # The agents' own helpers may still be tidying up.
    finally:
        breakable_herd.strip()


@pytest.fixture(scope="module")
def small_lab():
    with Lab() as lab:
        lab.up(1, daemon="none")
        yield lab


@pytest.fixture(scope="module")
def terminal(small_lab):
    with tour.Terminal(small_lab, small_lab.hosts[0].net) as terminal:
        yield terminal


def test_what_a_command_sets_holds_for_the_next(terminal):
    assert terminal.run("export COLOUR=red && cd docs") == ("", 0)
    assert terminal.run("echo $COLOUR; basename $PWD") == ("red\ndocs\n", 0)
    assert terminal.run("cd .. # and back") == ("", 0)


def test_a_page_is_taken_at_its_word(terminal):
    def wrong(block, shown=""):
        steps = tour.steps_of(f"```sh tour{block}```\n\n{shown}")
        return [tour.what_is_wrong(step, *terminal.run(step.command)) for step in steps]

    assert wrong("\ntrue\nfalse | cat\n") == [None, "exit 1"]
    assert wrong(" fails\ntrue\nfalse\n") == ["it was to fail", None]
    answer = """\necho '{"name": "web", "id": 1}'\n"""
    assert wrong(answer, '```json\n{"id":7,"name":…}\n```\n') == [None]
    assert "colour" in wrong(answer, '```json\n{"id":7,"colour":…}\n```\n')[0]


def test_a_terminal_ends_what_was_started_in_it(small_lab):
    with tour.Terminal(small_lab) as other:
        output, code = other.run("sleep 600 & echo $!")
        assert code == 0 and processes.is_running(int(output))
    until(lambda: not processes.is_running(int(output)), 30)
