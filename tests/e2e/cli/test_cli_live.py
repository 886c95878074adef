"""What of the program's commands goes on for a while: logs, exec, events, top, doctor."""

import json
import pathlib
import re
import signal

import pytest

from docker_cli import Cli, asking
from herd import SLEEP, Herd
from herdlab import until

COUNT = "n=0; while :; do n=$((n+1)); echo $n; sleep 0.05; done"


def run_on_each(herd, script, name="web"):
    """One container on each host: NAME-1, NAME-2, NAME-3, with the label app=NAME."""
    made = herd[0].action("create-container", instances=3, name=name + "-{n}", start=True,
                        labels={"app": name}, body={**SLEEP, "Cmd": ["sh", "-c", script]})
    assert made.status == 200, made
    assert herd.counts() == [1, 1, 1]


def placed(dockherd):
    """Names of containers by their hosts."""
    return dict(line.split() for line in dockherd("ps", "--format", "{{.Host}} {{.Name}}").lines)


@pytest.fixture
def dockherd(herd, tmp_path):
    return asking(herd[1], tmp_path)


def test_logs_of_all_hosts_are_named_and_in_order(dockherd, herd):
    run_on_each(herd, "for i in 1 2 3; do echo line $i; sleep 0.2; done; echo bad >&2; sleep 3600")
    until(lambda: dockherd("logs", "-l", "app=web").err.count("bad") == 3, 30)
    lines = dockherd("logs", "-t", "-l", "app=web").lines
    assert len(lines) == 9 and all(re.fullmatch(r"web-\d \| \S+Z line \d", line) for line in lines)
    stamps = [line.split()[2] for line in lines]
    assert stamps == sorted(stamps)
    one = dockherd("logs", "--tail", 2, "web-2")
    assert (one.out, one.err) == ("line 3\n", "bad\n")
    assert dockherd("logs", "--since", "0m", "web-1").out == ""
    some = dockherd("logs", "web-1", "web-9", check=False)
    assert some.code == 1 and len(some.lines) == 3 and "web-9" in some.err
    with dockherd.begin("logs", "-f", "-l", "app=web") as follower:
        follower.expect_lines(9)
        dockherd("kill", "-l", "app=web")
        assert follower.outcome().code == 0


def test_exec_is_as_if_it_were_here(dockherd, herd):
    run_on_each(herd, "sleep 3600")
    plain = dockherd("exec", "-e", "A=b", "-w", "/tmp", "web-1", "sh", "-c",
                     "echo $A; pwd >&2; exit 7", check=False)
    assert (plain.code, plain.out, plain.err) == (7, "b\n", "/tmp\n")
    text = "".join(f"{number}\n" for number in range(200_000))
    assert dockherd("exec", "-i", "web-3", "cat", stdin=text).out == text
    late = dockherd("exec", "-i", "web-2", "sh", "-c", "wc -l; sleep 0.3; echo end", stdin="a\nb\n")
    assert late.out.split() == ["2", "end"]
    endless = dockherd.raw("-c", "dockherd exec web-1 yes | head -1; exit ${PIPESTATUS[0]}", program="bash")
    assert (endless.returncode, endless.stdout) == (128 + signal.SIGPIPE, b"y\n"), endless
    refused = dockherd("exec", "web-9", "ls", check=False)
    assert refused.code == 1 and "web-9" in refused.err
    assert "in a pipe use -i alone" in dockherd("exec", "-it", "web-1", "sh", check=False).err

    everywhere = dockherd("exec", "-l", "app=web", "--", "sh", "-c", "echo a; hostname")
    assert sorted(everywhere.lines[::2]) == ["web-1 | a", "web-2 | a", "web-3 | a"]
    host_one = placed(dockherd)["host1"]
    dockherd("exec", host_one, "touch", "/here")
    some = dockherd("exec", "-l", "app=web", "--", "ls", "/here", check=False)
    assert some.code == 1 and some.out == f"{host_one} | /here\n"
    assert some.err.count("exit code 1") == 2


def test_a_terminal_is_followed_and_given_back(dockherd, herd):
    run_on_each(herd, "sleep 3600")
    with dockherd.terminal("exec", "-it", "web-1", "sh", rows=30, columns=100) as screen:
        screen.expect(r"# ")
        assert not screen.echoes
        until(lambda: screen.ask("stty size") == "30 100", 30, what="the size of the beginning")
        screen.resize(50, 120, tell=False)
        until(lambda: screen.ask("stty size") == "50 120", 30, what="the new size")
        screen.type("exit 11\n")
        assert screen.wait() == 11 and screen.echoes
    with dockherd.terminal("exec", "-it", "web-1", "sh") as screen:
        screen.expect(r"# ")
        screen.signal(signal.SIGTERM)
        assert screen.wait() == -signal.SIGTERM and screen.echoes


UNTIL_TOLD = "trap 'exit {}' TERM; while :; do sleep 0.1; done"


def begin_job(agent, name, script, **host_config):
    """One container on that agent's host."""
    body = {**SLEEP, "Cmd": ["sh", "-c", script], "HostConfig": host_config}
    made = agent.action("create-container", name=name, start=True, body=body, labels={"job": name})
    assert made.status == 200, made


def test_wait_says_how_each_has_ended(dockherd, herd):
    for number in (5, 6):
        begin_job(herd[0], f"job-{number}", UNTIL_TOLD.format(number), AutoRemove=True)
    begin_job(herd[0], "again", UNTIL_TOLD.format(4), RestartPolicy={"Name": "always"})
    earlier = herd[1].log_text().count('/wait"')
    with dockherd.begin("wait", "--for", "exited", "job-5", "job-6", "again") as waiting:
        until(lambda: herd[1].log_text().count('/wait"') == earlier + 3, 30, what="Docker's waits have begun")
        dockherd("kill", "-s", "TERM", "job-5", "job-6", "again")
        assert sorted(waiting.outcome().lines) == ["again 4", "job-5 5", "job-6 6"]
    begin_job(herd[0], "done", "exit 3")
    assert dockherd("wait", "--for", "exited", "done").text == "3"
    late = dockherd("wait", "done", check=False)
    assert late.code == 1 and "done has exited (3)" in late.err


def test_wait_and_exec_when_the_container_s_agent_dies(breakable_herd, tmp_path):
    herd = breakable_herd
    herd.create_on(2, "job", start=True)
    dockherd = asking(herd[1], tmp_path)
    with dockherd.begin("wait", "--for", "exited", "job") as waiting, dockherd.begin(
            "exec", "job", "sh", "-c", "echo begun; sleep 3; echo on") as running:
        running.expect("begun")
        herd[2].kill()
        herd[2].start()
        cut = running.outcome()
        assert cut.code == 125 and cut.err, cut
        herd.wait_until_whole()
        dockherd("kill", "job")
        assert waiting.outcome().text == "137"


@pytest.mark.parametrize("options", [(), ("-i",), ("-t",)])
def test_an_exec_fails_when_its_output_was_cut_although_the_program_has_succeeded(breakable_herd: Herd, tmp_path: pathlib.Path,
                                                                                  options: tuple[str, ...]) -> None:
    herd = breakable_herd
    herd.create_on(2, "db", start=True)
    with asking(herd[1], tmp_path).begin("exec", *options, "db", "sh", "-c", "echo begun; until [ -e /tmp/go ]; do sleep 0.1; done") as dump:
        dump.expect("begun")
        dump.signal(signal.SIGSTOP)  # So it sees nothing of the agent's absence but the end of the output.
        herd[2].kill()
        herd.hosts[2].docker("exec", "db", "touch", "/tmp/go")
        herd.repair()
        dump.signal(signal.SIGCONT)
        cut = dump.outcome()
    assert cut.code == 125 and cut.text == "begun" and cut.err, cut


@pytest.mark.long  # The test above has output that is cut.
def test_a_docker_exec_through_another_node_fails_when_its_output_was_cut(breakable_herd: Herd, tmp_path: pathlib.Path) -> None:
    herd = breakable_herd
    herd.create_on(2, "db", start=True)
    with Cli(herd[1], tmp_path).begin("exec", "db", "sh", "-c", "echo begun; until [ -e /tmp/go ]; do sleep 0.1; done") as dump:
        dump.expect("begun")
        dump.signal(signal.SIGSTOP)
        herd[2].kill()
        herd.hosts[2].docker("exec", "db", "touch", "/tmp/go")
        herd.repair()
        dump.signal(signal.SIGCONT)
        cut = dump.outcome()
    assert cut.code != 0 and "reset" in cut.err, cut


def test_followers_go_on_when_their_node_dies(breakable_herd, tmp_path):
    herd = breakable_herd
    run_on_each(herd, COUNT)
    dockherd = asking(herd[1], tmp_path)
    dockherd.environment["DOCKHERD_HOST"] = ",".join(
        f"{agent.address}:{agent.port}" for agent in (herd[1], herd[0]))
    with dockherd.begin("logs", "-f", "--host", "host3") as logs, dockherd.begin(
            "events", "--since", "0m", "--filter", "event=create", "--format",
            "{{.Host}} {{.Name}}") as events:
        seen = len(logs.expect_lines(20))
        herd.create_on(0, "before", start=False)
        events.expect_lines(1)
        herd[1].kill()
        herd.create_on(2, "after", start=False)
        assert events.expect_lines(2) == ["host1 before", "host3 after"]
        lines = logs.expect_lines(seen + 60)
        assert lines == [str(number + 1) for number in range(len(lines))]
    sick = until(lambda: (found := dockherd("doctor", check=False)).code == 1 and found, 30)
    assert re.search(r"problem +hosts +host2: lost", sick.out)
    assert re.search(r"problem +agent .*Connection refused", sick.out)
    down = [line for line in dockherd("ps", "-a").lines if "Host Down" in line]
    assert len(down) == 1 and "host2" in down[0], down
    assert not re.search("Host Down", dockherd("ps").out)


def test_events_of_a_time_end_and_are_filtered(dockherd, herd):
    herd.create_on(0, "early")
    herd.create_on(2, "late")
    told = dockherd("events", "--since", "1m", "--until", "0m", "--filter", "type=container",
                    "--filter", "event=start", "--filter", "container=late", "--format", "json")
    event = json.loads(told.lines[-1])
    assert len(told.lines) == 1 and event["Host"] == "host3" and event["Name"] == "late"
    assert re.search(r" host1 container start early \(image=busybox\)",
                     dockherd("events", "--since", "1m", "--until", "0m").out)
    wrong = dockherd("events", "--filter", "type=contaner", check=False)
    assert wrong.code == 2 and 'did you mean "container"' in wrong.err


def test_top_shows_who_is_busy(dockherd, herd):
    run_on_each(herd, "sleep 3600")
    busy = placed(dockherd)["host2"]
    with dockherd.begin("exec", busy, "sh", "-c", "while :; do :; done"):
        rows = [json.loads(line) for line in dockherd("top", "--format", "json").lines]
        assert len(rows) == 3 and rows[0]["Name"] == busy and float(rows[0]["Cpu"]) > 5
        with dockherd.terminal("top", rows=20, columns=100) as screen:
            screen.expect(r"host1 +1 running +CPU")
            screen.expect(rf"CPU %\*(?s:.*?){busy} +host2")
            screen.type("\x1b[D")
            screen.expect(r"HOST\*")
            screen.type("q")
            assert screen.wait() == 0 and screen.echoes


def test_a_doctor_finds_nothing_wrong_with_a_herd_that_is_well(dockherd):
    well = dockherd("doctor")
    for line in (r"ok +hosts +3 hosts", r"ok +one herd", r"ok +clocks", r"ok +names"):
        assert re.search(line, well.out), well
    assert "problem" not in well.out
    findings = [json.loads(line) for line in dockherd("doctor", "--format", "json").lines]
    assert {"Verdict", "Check", "Text", "Advice"} == set(findings[0])


def test_a_doctor_on_a_host_finds_what_its_network_does_not_let_through(breakable_herd, tmp_path):
    first, second, third = breakable_herd.hosts
    conf = tmp_path / "conf.json"
    conf.write_text('{"cluster": "cluster.yaml"}')
    (tmp_path / "cluster.yaml").write_text(
        f'discovery:\n  beacon:\n    enabled: true\n  gossip:\n    enabled: true\n    seeds: ["{second.address}:5671"]\n')

    def findings():
        told = first.run("env", f"DOCKHERD_HOST={breakable_herd[0].address}:8080", breakable_herd[0].program,
                         "doctor", "--conf", conf, "--format", "json", check=False)
        assert told.returncode in (0, 1), told
        return {each["Check"]: (each["Verdict"], each["Text"]) for each in map(json.loads, told.stdout.splitlines())}

    well = findings()
    assert {well[check][0] for check in ("ports", "MTU", "broadcast")} == {"ok"}, well
    assert well["gossip"][0] == "warning" and f"{second.address}:5671" in well["gossip"][1]

    second.run("iptables", "-I", "INPUT", "-s", first.address, "-p", "tcp", "-m", "length", "--length", "1400:65535",
               "-j", "DROP")
    third.run("iptables", "-I", "INPUT", "-s", first.address, "-p", "tcp", "--syn", "-j", "DROP")
    first.run("iptables", "-I", "INPUT", "-s", third.address, "-p", "udp", "--dport", 5670, "-j", "DROP")
    try:
        sick = findings()
    finally:
        for host in (first, second, third):
            host.run("iptables", "-D", "INPUT", 1)
    assert sick["MTU"] == ("problem", "large packets from here do not reach host2; small ones do"), sick
    assert sick["ports"][0] == "problem" and "the bus of host3 " in sick["ports"][1], sick
    assert sick["broadcast"] == ("warning", "no beacon comes from host3"), sick
