"""What tools and browsers listen to and type into: /herd/events, /herd/exec and the page."""

import json
import socket
import threading
import time

import pytest
from herd import SLEEP
from raw_http import RawClient
from web_socket import Console

from herdlab import until

pytestmark = pytest.mark.sanitized


class Reader:
    """Somebody who reads /herd/events of one agent, in a thread."""

    def __init__(self, agent, query=""):
        self.client = RawClient(agent)
        self.client.head("GET", f"/herd/events{query}")
        status, _ = self.client.read_head()
        assert status == 200
        self.events = []
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()

    def _read(self):
        while (size := self.client.read_until(b"\r\n")) not in (b"", b"0\r\n"):
            left = int(size, 16) + 2
            data = b""
            while len(data) < left:
                piece = self.client.read()
                if not piece:
                    return  # Half a line is none.
                data += piece
            data, self.client.rest = data[:left], data[left:] + self.client.rest
            self.events += [json.loads(line) for line in data.splitlines() if line]

    def started(self):
        """The names of containers, once for each time that their start was told."""
        return [event["Actor"]["Attributes"]["name"] for event in self.events
                if (event["Type"], event["Action"]) == ("container", "start")]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.client.socket.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.client.socket.close()


def run(host, name):
    host.docker("run", "-d", "--network", "none", "--stop-signal", "KILL", "--name", name, "busybox",
                "sleep", "3600")


def test_a_reader_goes_on_at_another_node_when_his_own_dies(breakable_herd):
    herd = breakable_herd
    with Reader(herd[0], "?types=container") as first:
        for i, host in enumerate(herd.hosts):
            run(host, f"before-{i}")
        # What earlier tests have started comes, too; of a busy host even after these.
        before = {"before-0", "before-1", "before-2"}
        until(lambda: before <= set(first.started()), 30, what="the first events")
        last = first.events[-1]["id"]
        told = first.started()
        herd[0].kill()
        for i, host in enumerate(herd.hosts):
            run(host, f"between-{i}")  # Also on the host whose agent is dead.
        with Reader(herd[1], f"?types=container&since={last}") as second:
            until(lambda: len(second.started()) >= 2, 30, what="what happened meanwhile")
            herd[0].start()
            run(herd.hosts[0], "after")
            until(lambda: len(second.started()) >= 4, 30, what="what happened on the dead host")
            assert first.started() == told
            assert sorted(second.started()) == ["after", "between-0", "between-1", "between-2"]
            # The ids are the same everywhere.
            with Reader(herd[2], f"?types=container&since={last}") as third:
                until(lambda: len(third.started()) >= 4, 30)
                assert {event["id"].partition("~")[0] for event in second.events} == {
                    event["id"].partition("~")[0] for event in third.events}


def test_the_recent_past_comes_first(herd):
    run(herd.hosts[2], "lately")
    began = time.time_ns()
    with Reader(herd[0]) as reader:
        until(lambda: "lately" in reader.started(), 30)
        assert sum(event["timeNano"] < began for event in reader.events) <= 200
        run(herd.hosts[1], "now")
        until(lambda: "now" in reader.started(), 30)


def test_a_console_in_a_container_of_another_host(herd):
    container, owner = herd.create(body=SLEEP, start=True)
    stranger = herd[(owner + 1) % len(herd.hosts)]
    with Console(stranger, container, "sh", tty=1, rows=33, columns=99) as console:
        console.type("stty size; echo\n")
        console.wait_for("33 99")
        console.say(resize={"rows": 44, "columns": 111})
        console.type("stty size\n")
        console.wait_for("44 111")
        console.type("exit 7\n")
        assert console.end() == {"exitCode": 7}


def test_a_program_without_a_terminal_reads_to_the_end_of_its_input(herd):
    container, owner = herd.create(body=SLEEP, start=True)
    for agent in herd.agents:
        with Console(agent, container, "sh", "-c", "sort; echo done >&2") as console:
            console.type("b\na\n" + "c" * 70_000 + "\n")
            console.say(end=True)
            assert console.end() == {"exitCode": 0}
            # Docker copies the two outputs each by itself, so that one may come in the middle of the other.
            assert console.output.count(b"done\n") == 1
            assert console.output.replace(b"done\n", b"") == b"a\nb\n" + b"c" * 70_000 + b"\n"


def test_a_shell_ends_when_its_browser_is_closed(herd):
    container, owner = herd.create(body=SLEEP, start=True)

    def processes():
        return herd.hosts[owner].docker("top", container).splitlines()[1:]

    for agent in herd.agents:
        with Console(agent, container, "sh", tty=1) as console:
            console.type("sleep 1234\n")
            until(lambda: len(processes()) == 3, 30, what="the shell's program")
        until(lambda: len(processes()) == 1, 30, what="the end of the shell")


@pytest.mark.parametrize("container, error", [("nobody", "No such container: nobody"),
                                              ("stopped", "is not running")])
def test_why_there_is_no_console(herd, container, error):
    herd.create_on(0, "stopped", start=False)
    until(lambda: herd[1].get("/containers/stopped/json").status == 200, 30)
    with Console(herd[1], container, "sh") as console:
        assert console.status == 101
        assert error in console.end()["error"]


def test_every_node_has_the_page(whole_herd):
    for agent in whole_herd.agents:
        reply = agent.get("/ui/")
        assert reply.status == 200 and "text/html" in reply.headers["Content-Type"]
