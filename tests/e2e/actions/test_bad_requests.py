"""A thousand bad requests, after which everything still answers and memory has not grown."""

import json
import random
import socket
import time

import pytest

from herdlab import until
from raw_http import RawClient

pytestmark = pytest.mark.sanitized

LIMIT = 4 << 20  # Bytes of one body (base/limits.hpp).


def ask_raw(agent, data, timeout=60, half_close=False):
    """Sends bytes as they are; returns what came back until the end or the time limit."""
    with agent.open_socket(timeout) as connection:
        answer = b""
        try:
            connection.sendall(data)
            if half_close:
                connection.shutdown(socket.SHUT_WR)
            while True:
                part = connection.recv(65536)
                if not part:
                    return answer
                answer += part
                if complete(answer):
                    return answer
        except (ConnectionError, TimeoutError):
            return answer


def complete(answer):
    head, found, body = answer.partition(b"\r\n\r\n")
    if not found:
        return False
    for line in head.split(b"\r\n"):
        if line.lower().startswith(b"content-length:"):
            return len(body) >= int(line.split(b":")[1])
    return False


def post(body, length=None):
    body = body if isinstance(body, bytes) else body.encode()
    length = len(body) if length is None else length
    return b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n" % length + body


def status(answer):
    return int(answer.split(b" ", 2)[1]) if answer.startswith(b"HTTP/1.1 ") else None


BROKEN_JSON = [
    "", "{", "}", "[", "nul", "{\"action\"", "{\"action\":}", "{'action':'list-nodes'}",
    "{\"action\":\"list-nodes\",}", "\x00", "\xff\xfe", "{\"action\":\"list\\u00", "[]", "7",
    "\"list-nodes\"", "null", "true", "{}", "{\"action\":null}", "{\"action\":7}",
    "{\"action\":[\"list-nodes\"]}", "{\"action\":{\"action\":\"list-nodes\"}}", "NaN",
    "{\"action\":\"list-nodes\"}{\"action\":\"list-nodes\"}",
    "// a comment\n{\"action\":\"list-nodes\"}",
]
WRONG = [
    {"action": "create-container", "template": ["test"]},
    {"action": "create-container", "template": "test", "instances": "3"},
    {"action": "create-container", "template": "test", "instances": 1e300},
    {"action": "create-container", "template": "test", "instances": 99999999},
    {"action": "create-container", "template": "test", "env": {"A": 1}},
    {"action": "create-container", "template": "test\x00", "instances": 1},
    {"action": "create-container", "template": "/etc/passwd"},
    {"action": "create-container", "template": "../test"},
    {"action": "create-container", "body": "x"},
    {"action": "create-raw-container"},
    {"action": "inspect-container", "id": ""},
    {"action": "inspect-container", "id": 12},
    {"action": "inspect-container", "ids": [1, 2]},
    {"action": "inspect-container", "ids": "a"},
    {"action": "kill-container", "id": "a", "signal": 9},
    {"action": "delete-container", "id": "a", "force": "yes"},
    {"action": "stop-container", "id": "a", "timeout": -1},
    {"action": "list-containers", "filters": 3},
    {"action": "list-containers", "shape": "round"},
    {"action": "register", "hostname": 1},
]


@pytest.mark.parametrize("body", BROKEN_JSON)
def test_broken_json_is_400_with_an_error(whole_herd, body):
    answer = ask_raw(whole_herd[0], post(body.encode("latin-1")))
    assert status(answer) == 400, answer
    assert json.loads(answer.partition(b"\r\n\r\n")[2])["error"]


@pytest.mark.parametrize("body", WRONG)
def test_wrong_values_are_400_with_an_error(whole_herd, body):
    reply = whole_herd[1].request("POST", "/", json.dumps(body))
    assert reply.status == 400 and reply.json["error"], reply


@pytest.mark.parametrize("text", ["[" * 100_000, "{\"a\":" * 100_000,
                                  "{\"action\":" + "[" * 65 + "]" * 65 + "}"])
def test_deep_nesting_is_400(whole_herd, text):
    assert status(ask_raw(whole_herd[0], post(text))) == 400


def test_a_huge_body_is_413_and_is_not_read(whole_herd):
    assert status(ask_raw(whole_herd[0], post("{}", length=LIMIT + 1))) == 413
    assert status(ask_raw(whole_herd[0], post(b" " * (LIMIT + 1)))) in (413, None)
    chunked = (b"POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
               + (b"100000\r\n" + b" " * 0x100000 + b"\r\n") * 6 + b"0\r\n\r\n")
    assert status(ask_raw(whole_herd[0], chunked)) in (413, None)


@pytest.mark.parametrize("data", [
    b"\r\n\r\n", b"GET\r\n\r\n", b"GET / HTTP/9.9\r\n\r\n", b"\x16\x03\x01\x02\x00\x01\x00",
    b"POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
    b"POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n",
    b"POST / HTTP/1.1\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
    b"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
    b"GET / HTTP/1.1\r\n" + b"X: " + b"y" * 100_000 + b"\r\n\r\n",
    b"GET /" + b"a" * 100_000 + b" HTTP/1.1\r\n\r\n",
    b"GET / HTTP/1.1\r\n" + b"A: b\r\n" * 20_000 + b"\r\n",
], ids=range(11))
def test_broken_http_is_refused(whole_herd, data):
    answer = ask_raw(whole_herd[0], data, timeout=3, half_close=True)
    assert status(answer) in (400, 413, 414, 431, 505, None), answer[:200]


def smuggling_upload(name):
    """The body of an upload in which a server that ends the line of a chunk at LF finds the end of
    the body, and then a request that creates a container."""
    body = json.dumps({"Image": "busybox", "Cmd": ["sleep", "1"]}).encode()
    smuggled = (b"POST /containers/create?name=%s HTTP/1.1\r\nHost: x\r\n"
                b"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n"
                % (name.encode(), len(body)) + body)
    size = 0x400
    line = b"A" * (size // 2) + b"\"\r\n"  # As long as what follows the other's chunk, at least.
    data = b"B" * (size - len(line)) + b"\r\n0\r\n\r\n" + smuggled
    assert len(data) <= size
    return b"%x;x=\"\n" % size + line + data.ljust(size) + b"\r\n0\r\n\r\n"


@pytest.mark.parametrize("good", [b"", b"4\r\nabcd\r\n"], ids=["first", "later"])
@pytest.mark.parametrize("owner", [0, 1], ids=["here", "elsewhere"])
def test_an_upload_whose_chunk_lines_hide_a_request_is_400(herd, owner, good):
    box = herd.create_on(owner)
    until(lambda: box in herd.list(herd[0]), 30, what="the container is known")
    before = herd.counts()
    with RawClient(herd[0]) as client:
        client.head("PUT", f"/containers/{box}/archive?path=/tmp", {"Transfer-Encoding": "chunked"})
        if good:  # The upload is under way when the attack comes.
            client.send(good)
            time.sleep(0.5)
        client.send(smuggling_upload("smuggled"))
        client.half_close()
        assert client.read_head()[0] == 400
    time.sleep(1)  # A daemon that had been given the request would have carried it out by then.
    assert herd.counts() == before
    assert herd[0].get("/containers/smuggled/json").status == 404
    assert herd[0].get("/_ping").status == 200


def bad_request(random_, agent):
    """One of many kinds; returns nothing."""
    kind = random_.randrange(7)
    if kind == 0:
        ask_raw(agent, post(random_.choice(BROKEN_JSON).encode("latin-1")))
    elif kind == 1:
        ask_raw(agent, post(json.dumps(random_.choice(WRONG))))
    elif kind == 2:
        ask_raw(agent, post("[" * random_.choice((65, 1000, 200_000))))
    elif kind == 3:  # The peer goes away in the middle of the body.
        with agent.open_socket(5) as connection:
            connection.sendall(post("{\"action\":", length=5000))
    elif kind == 4:  # Half-closed before the body is complete.
        ask_raw(agent, post("{\"action\":", length=5000), timeout=1, half_close=True)
    elif kind == 5:
        ask_raw(agent, post(b"x", length=LIMIT + random_.randrange(1, 1000)))
    else:
        ask_raw(agent, random_.randbytes(random_.randrange(1, 2000)), timeout=1, half_close=True)


def test_after_a_thousand_of_them_everything_still_answers(herd):
    random_ = random.Random(20261121)
    container = herd.create_on(1)
    slow = []  # Senders that stop in the middle stay connected all the while.
    for agent in herd.agents:
        for part in (b"", b"P", b"POST / HTTP/1.1\r\n", post("{", length=100)):
            for _ in range(10):
                connection = agent.open_socket(5)
                connection.sendall(part)
                slow.append(connection)
    for agent in herd.agents:  # A warm-up, so that caches and pools have their size.
        for _ in range(20):
            bad_request(random_, agent)
    before = [agent.resident_bytes() for agent in herd.agents]
    for index in range(1000):
        bad_request(random_, herd[index % 3])
    for agent, resident in zip(herd.agents, before):
        assert agent.alive
        assert agent.get("/").status == 200
        assert agent.action("inspect-container", id=container).status == 200
        assert len(agent.action("list-nodes").json["nodes"]) == 3
        # A sanitizer keeps freed memory back (256 MB by default); without one it is far less.
        allowed = 320 << 20 if "sanitize" in str(agent.program) else 32 << 20
        assert agent.resident_bytes() - resident < allowed
    reply = herd[0].action("create-container", template="test", instances=6)
    assert reply.status == 200, reply
    for connection in slow:
        connection.close()
