"""The program's own commands, on a real herd."""

import json
import re
import signal
import subprocess

import pytest

from docker_cli import Terminal, asking
from herdlab import LoopbackHerd, until
from herdlab.agent import ROOT, find_binaries

SLEEP = ["--image", "busybox", "-l", "app=x", "--start", "sleep", "3600"]


@pytest.fixture
def dockherd(herd, tmp_path):
    return asking(herd[1], tmp_path)


def test_create_takes_the_options_of_docker_run(dockherd, herd):
    dockherd("create", "--name", "site", "--host", "host2", "-p", "8098:80", "-v", "/scratch",
             "-m", "64m", "--cpus", "0.5", "--restart", "unless-stopped", "--network", "bridge",
             *SLEEP)
    assert f"{herd.hosts[1].address}:8098->80/tcp" in dockherd("ps", "--no-trunc").out
    made = json.loads(herd.hosts[1].docker("inspect", "site"))[0]["HostConfig"]
    assert made["Memory"] == 64 << 20 and made["RestartPolicy"]["Name"] == "unless-stopped"
    refused = dockherd("create", "-p", "web", *SLEEP, check=False)
    assert refused.code != 0 and "--publish" in refused.err and "8080:80" in refused.err


@pytest.mark.main
def test_a_bulk_is_created_seen_stopped_and_removed(dockherd, herd):
    plan = dockherd("create", "-n", 4, "--dry-run", *SLEEP)
    assert sum(int(line.split()[1]) for line in plan.lines[1:]) == 4 and herd.counts() == [0, 0, 0]
    made = dockherd("create", "-n", 4, "--name", "web-{n}", "-e", "STAGE=test", *SLEEP)
    assert sorted(herd.counts()) == [1, 1, 2]
    assert "4 of 4 created: host1 " in made.err and "1 of 1 started" in made.err
    assert set(made.lines) == set(herd.list(herd[0]))

    names = dockherd("ps", "--filter", "label=app=x", "--format", "{{.Name}}").lines
    assert sorted(names) == ["web-1", "web-2", "web-3", "web-4"]
    one = json.loads(dockherd("ps", "--host", "host1", "--format", "json", "--no-trunc").lines[0])
    assert one["Host"] == "host1" and one["ID"] in made.lines and one["State"] == "running"
    assert one["Command"] == '"sleep 3600"' and one["Labels"]["app"] == "x"

    assert dockherd("wait", "--timeout", 60, "-l", "app=x").code == 0
    stopped = dockherd("stop", "--time", 0, "-l", "app=x", "--name", "web-*").lines
    assert sorted(stopped) == sorted(names)
    assert dockherd("ps", "-q").out == "" and len(dockherd("ps", "-aq").lines) == 4
    assert dockherd("wait", "--for", "exited", "web-1").text == "137"
    assert dockherd("start", "web-1").text == "web-1"

    refused = dockherd("rm", "web-1", "web-2", "web-9", check=False)
    assert refused.code == 1 and refused.lines == ["web-2"]
    assert "web-1: " in refused.err and 'web-9: no container "web-9"' in refused.err
    dockherd("rm", "-f", "-l", "app=x")
    assert herd.counts() == [0, 0, 0]
    gone = dockherd("rm", "-f", "web-1")
    assert "web-1" in gone.err
    none = dockherd("rm", "-f", "-l", "app=x", check=False)
    assert none.code == 1 and "no container is selected by label app=x" in none.err


def test_on_a_terminal_it_asks_first_and_shows_bars(dockherd, herd):
    with dockherd.terminal("create", "-n", 6, *SLEEP) as screen:
        screen.expect(r"host3 +[█░]+ +\d of 2 started")
        screen.expect("6 of 6 created")
        assert screen.wait() == 0
    with dockherd.terminal("rm", "-f", "-l", "app=x") as screen:
        screen.expect(r"Remove 6 containers on 3 hosts \((\S+, ){5}…\)\? \[y/N\]")
        screen.type("n\n")
        assert screen.wait() == 1 and sum(herd.counts()) == 6
    with dockherd.terminal("rm", "-f", "-l", "app=x") as screen:
        screen.expect("Remove 6")
        screen.type("y\n")
        assert screen.wait() == 0 and sum(herd.counts()) == 0


def test_ctrl_c_ends_the_waiting_and_not_the_work(dockherd, herd):
    # Each takes its 4 seconds: a container's first process gets no signal that it has not asked for.
    dockherd("create", "-n", 3, *SLEEP)
    with dockherd.terminal("stop", "-y", "-l", "app=x", "--time", 4) as screen:
        screen.expect("host3 .* 0 of 1 stopped")
        screen.type("\x03")
        screen.expect(re.escape("the herd continues (0 of 3 stopped so far)"))
        assert screen.wait() == 130
    until(lambda: dockherd("ps", "-q").lines == [], 60)


def test_hosts_images_and_templates(dockherd, herd):
    assert dockherd("nodes", "-q").lines == ["host1", "host2", "host3"]
    assert "host2: out of the pool" in dockherd("unregister", "host2").out
    assert dockherd("nodes", "--format", "{{.State}}").lines[1] == "out of the pool"
    assert "host2: in the pool" in dockherd("register", "host2").out
    assert "host2: out of the pool" in dockherd("cordon", "host2").out
    assert "host2: in the pool" in dockherd("uncordon", "host2").out
    herd.hosts[0].docker("tag", "busybox", "only:here")
    try:
        row = re.search(r"only:here .*", dockherd("images", "--missing").out).group()
        assert row.endswith("host1   host2, host3")
    finally:
        herd.hosts[0].docker("rmi", "only:here")
    assert "busybox" not in dockherd("images", "--missing").out
    assert "web" in dockherd("templates", "-q").lines
    assert re.search(r"agent +\S+ +host1, host2, host3", dockherd("version").out)


@pytest.fixture(scope="module")
def two_nodes(tmp_path_factory):
    """A herd with users: cheap, on loopback."""
    program = find_binaries() / "dockherd"
    users, key = (tmp_path_factory.mktemp("users") / name for name in ("users.json", "herd.key"))
    subprocess.run([program, "keygen", key], capture_output=True, check=True)
    token = subprocess.run([program, "token", "add", "ann", "--role", "admin", "--users", users],
                           capture_output=True, text=True, check=True).stdout
    with LoopbackHerd(2, conf={"users": str(users), "key": str(key)}) as herd:
        yield herd, token.strip()


def test_a_token_is_needed_and_comes_with_the_context(two_nodes, tmp_path):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    dead = "127.0.0.1:1"
    address = dockherd.environment.pop("DOCKHERD_HOST")
    refused = dockherd("-H", address, "nodes", check=False)
    assert refused.code == 125 and "$DOCKHERD_TOKEN" in refused.err
    (tmp_path / "token").write_text(token + "\n")
    dockherd("context", "create", "lab", "--herd", f"{dead},{address}", "--token-file",
             tmp_path / "token")
    # The first host is down, and the next is asked.
    assert dockherd("nodes", "-q").lines == ["node1", "node2"]
    file = tmp_path / ".config" / "dockherd" / "contexts.json"
    assert file.stat().st_mode & 0o777 == 0o600 and token in file.read_text()
    assert token not in dockherd("context", "show").out
    assert dockherd("-H", address, "nodes", check=False).code == 125
    dockherd("context", "rm", "lab")
    lost = dockherd("-H", dead, "nodes", check=False)
    assert lost.code == 125 and f"http://{dead}: Connection refused" in lost.err


def test_mistakes_are_named_by_the_flag(two_nodes, tmp_path):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    dockherd.environment["DOCKHERD_TOKEN"] = token
    for arguments, code, said in (
            (["create", "--template", "nope"], 1, "--template: no template \"nope\""),
            (["create", "--image", "x", "-n", "0"], 2, "--instances must be a whole number"),
            (["wait", "--timeout", "-1", "x"], 2, "--timeout must not be negative"),
            (["create", "busybox"], 2, "or --image busybox"),
            (["ps", "--format", "{{.Nmae}}"], 2, "did you mean \"Name\""),
            (["stop"], 2, "which containers?"),
            (["unregister", "node9"], 1, "no host \"node9\""),
            (["wait", "--timeout", "0.1", "--for", "healthy", "x"], 1, "x: no container")):
        outcome = dockherd(*arguments, check=False)
        assert outcome.code == code and said in outcome.err, outcome
        assert outcome.err.startswith("dockherd: ") and outcome.err.count("\n") == 1, outcome


def test_what_cannot_be_written_is_a_failure(two_nodes, tmp_path):
    program = two_nodes[0].agents[0].program
    users = tmp_path / "users.json"
    with open("/dev/full", "w", encoding="ascii") as full:
        for arguments, said in ((["--help"], ""), (["token", "add", "ann", "--role", "admin", "--users", users],
                                                   "token remove ann t1")):
            ended = subprocess.run([program, *arguments], stdout=full, stderr=subprocess.PIPE, text=True, check=False)
            assert ended.returncode == 1 and "cannot be written" in ended.stderr and said in ended.stderr, ended
    refused = subprocess.run([program, "keygen", "-"], capture_output=True, text=True, check=False)
    assert refused.returncode == 2 and not refused.stdout


@pytest.mark.long  # test_docker_faults.py has a host that does not answer.
def test_a_node_that_hangs_holds_nobody_up(two_nodes, tmp_path):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    dockherd.environment["DOCKHERD_TOKEN"] = token
    second = f"{herd.agents[1].address}:{herd.agents[1].port}"
    herd.agents[0].pause()
    try:
        assert dockherd("wait", "--timeout", 0.1, "x", check=False, timeout=30).code == 124
        with dockherd.terminal("top") as screen:
            until(lambda: not screen.echoes, 30)
            screen.type("q")
            assert screen.wait(30) == 0
        both = f"{dockherd.environment['DOCKHERD_HOST']},{second}"
        dockherd("-H", both, "nodes", timeout=30)
        dockherd("-H", both, "create", "--image", "busybox", "--name", "held-up", timeout=90)
        alone = dockherd("create", "--image", "busybox", check=False, timeout=90)
        assert alone.code == 125 and "does not answer" in alone.err and "with --key" in alone.err, alone
    finally:
        herd.agents[0].resume()


def test_a_docker_daemon_is_no_herd_and_contexts_are_read_where_they_count(two_nodes, tmp_path):
    agent = two_nodes[0].agents[0]
    dockherd = asking(agent, tmp_path)
    (tmp_path / ".config" / "dockherd").mkdir(parents=True)
    (tmp_path / ".config" / "dockherd" / "contexts.json").write_text("{")
    refused = dockherd("-H", agent.conf["docker"], "ps", check=False)
    assert refused.code == 125 and "a Docker daemon" in refused.err
    assert "contexts.json" in dockherd("--context", "x", "ps", check=False).err


def test_what_is_removed_is_what_was_shown(two_nodes, tmp_path):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    dockherd.environment["DOCKHERD_TOKEN"] = token
    dockherd("create", "-n", 2, "--image", "busybox", "--name", "shown-{n}", "-l", "pp=1")
    with dockherd.terminal("rm", "-f", "-l", "pp=1") as screen:
        screen.expect("Remove 2 containers")
        dockherd("rm", "shown-1")
        dockherd("create", "--image", "busybox", "--name", "late", "-l", "pp=1")
        screen.type("y\n")
        screen.expect("no container")
        assert screen.wait() == 1
    assert dockherd("ps", "-a", "--filter", "label=pp=1", "--format", "{{.Name}}").text == "late"


@pytest.fixture
def slow_nodes():
    """A herd in which a create takes its time."""
    with LoopbackHerd(2, daemons=[["--create-ms", "600"]] * 2) as herd:
        yield herd


def many(dockherd, *arguments):
    return dockherd.begin("create", "-n", 60, "--image", "busybox", *arguments)


def key_in(outcome):
    return re.search(r"--key (\w+) ", outcome.err).group(1)


@pytest.mark.long  # test_once has a create that is repeated at another node.
def test_a_create_whose_node_dies_goes_on_at_another(slow_nodes, tmp_path):
    first, second = slow_nodes.agents
    dockherd = asking(first, tmp_path)
    with many(dockherd) as creating:
        until(lambda: len(dockherd("ps", "-aq").lines) > 4, 30)
        first.kill()
        cut = creating.outcome()
    assert cut.code == 125
    first.start()
    dockherd.environment["DOCKHERD_HOST"] = f"{second.address}:{second.port}"

    def complete():
        with many(dockherd, "--key", key_in(cut)) as creating:
            done = creating.outcome()
        return done.code == 0 and done.lines

    ids = until(complete, 60, what="the rest is made")
    assert len(ids) == 60 and set(ids) == set(dockherd("ps", "-aq", "--no-trunc").lines)


def test_a_create_is_waited_for_again_after_ctrl_c(slow_nodes, tmp_path):
    dockherd = asking(slow_nodes.agents[0], tmp_path)
    with many(dockherd) as creating:
        until(lambda: len(dockherd("ps", "-aq").lines) > 4, 30)
        creating.signal(signal.SIGINT)
        left = creating.outcome()
    assert left.code == 130 and "the herd continues" in left.err
    with many(dockherd, "--key", key_in(left)) as creating:
        again = creating.outcome()
    assert again.code == 0 and len(again.lines) == len(dockherd("ps", "-aq").lines) == 60


def in_bash(environment, line):
    script = ("source <(dockherd completion bash); COMP_LINE=$1; COMP_POINT=${#1}; _dockherd;"
              "printf '%s\\n' \"${COMPREPLY[@]}\"")
    return subprocess.run(["bash", "-c", script, "bash", line], env=environment, capture_output=True, text=True,
                          check=True)


def in_fish(environment, line):
    script = "dockherd completion fish | source; complete -C $argv[1]"
    return subprocess.run(["fish", "-N", "-c", script, line], env=environment, capture_output=True, text=True,
                          check=True)


@pytest.mark.parametrize("complete", (in_bash, in_fish))
def test_shells_complete_what_the_herd_has(two_nodes, tmp_path, complete):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    dockherd.environment["DOCKHERD_TOKEN"] = token
    name = f"{complete.__name__}-1"
    dockherd("create", "--image", "busybox", "--name", name)

    def completed(line):
        found = complete(dockherd.environment, line)
        assert not found.stderr
        return sorted(word.partition("\t")[0] for word in found.stdout.split("\n") if word)

    assert completed("dockherd st") == ["start", "stop"]
    assert completed("dockherd stop --ti") == ["--time", "--timeout"]
    assert completed(f"dockherd stop {name[:-1]}") == [name]
    assert completed("dockherd -H nowhere unregister ") == []
    assert completed("dockherd unregister node1 ") == ["node1", "node2"]
    assert [word.removeprefix("--host=") for word in completed("dockherd ps --host=")] == ["node1", "node2"]
    assert completed("dockherd context ") == ["create", "ls", "rm", "show", "use"]
    if complete is in_fish:  # Bash looks for files by itself, and only when it is typed at.
        assert completed(f"dockherd --token-file {ROOT}/READ") == [f"{ROOT}/README.md"]


def test_zsh_completes_what_the_herd_has(two_nodes, tmp_path):
    herd, token = two_nodes
    dockherd = asking(herd.agents[0], tmp_path)
    environment = {**dockherd.environment, "DOCKHERD_TOKEN": token, "TERM": "dumb", "PS1": "> "}
    with Terminal(["zsh", "-f"], environment, 40, 120) as shell:
        shell.ask("unset zle_bracketed_paste; autoload -Uz compinit; compinit -u -D; source <(dockherd completion zsh)")
        shell.type("dockherd unreg\t")
        shell.expect("dockherd unregister ")
        shell.type("\t\t")
        shell.expect(r"node1\s+node2")
        shell.type("node2 --tok\t")
        shell.expect("node2 --token-file")
        shell.type(f"{ROOT}/READ\t")
        shell.expect("README.md")


def test_the_documents_have_every_option(two_nodes):
    program = two_nodes[0].agents[0].program
    result = subprocess.run([ROOT / "scripts" / "reference", "--check", program],
                            capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
