"""An application over two hosts that is in use all the time, and counts what fails."""

import socket
import threading
from collections.abc import Callable
from typing import Self

from herdlab import client, until
from herdlab.host import Host
from linked_herd import LinkedHerd

# Each line is "ok" or "failed". It is a new connection each time, and so a new look-up.
CALLER = "while true; do timeout 3 wget -qO- http://$0/ >/dev/null && echo ok || echo failed; sleep 0.05; done"


class Application:
    """`near` and `far` each have a web server with their name, and a container that calls the other's. `far` has a service that
    sends back what it gets. Clients come by `near`."""

    def __init__(self, herd: LinkedHerd, near: Host, far: Host) -> None:
        self._near, self._far = near, far
        self._stop = threading.Event()
        self._threads: list[threading.Thread] = []
        self.failures: list[str] = []
        self.done = {"request": 0, "port": 0, "stream": 0}
        herd.docker("network", "create", "shop")
        for host, name in ((near, "near"), (far, "far")):
            herd.serve(host, name, "-l", f"dockherd.http={name}.example.org", *(["-p", "9090:80"] if host is far else []))
        herd.run(far, "echo", "-p", "9007:7", command=("nc", "-ll", "-p", "7", "-e", "cat"))
        herd.finds("near", "http://far/", "far")
        herd.finds("far", "http://near/", "near")
        for host, other in ((near, "far"), (far, "near")):
            herd.run(host, "caller-of-" + other, command=("sh", "-c", CALLER, other))
        until(lambda: self._request() is None and self._port() is None, 20)

    def _page(self, port: int, name: str, host: Host) -> str | None:
        reply = client.request(host.address, port, headers={"Host": f"{name}.example.org"}, timeout=5)
        return None if reply.status == 200 and reply.text == name + "\n" else repr(reply)

    def _request(self) -> str | None:
        return self._page(80, "far", self._near) or self._page(80, "near", self._near) or self._page(80, "near", self._far)

    def _port(self) -> str | None:
        return self._page(9090, "far", self._near)

    def _keep_trying(self, kind: str, once: Callable[[], str | None]) -> None:
        while not self._stop.wait(0.05):
            try:
                failure = once()
            except OSError as error:
                failure = repr(error)
            self.done[kind] += 1
            if failure:
                self.failures.append(f"{kind}: {failure}")

    def __enter__(self) -> Self:
        self._stream = socket.create_connection((self._near.address, 9007), 5)

        def stream() -> str | None:
            self._stream.sendall(b"x")
            return None if self._stream.recv(1) == b"x" else "it has ended"

        for work in (("request", self._request), ("port", self._port), ("stream", stream)):
            self._threads.append(threading.Thread(target=self._keep_trying, args=work))
            self._threads[-1].start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()
        self._stream.close()

    def calls(self) -> list[str]:
        return [line for host, other in ((self._near, "far"), (self._far, "near"))
                for line in host.docker("logs", "caller-of-" + other).splitlines()]

    def goes_on(self, rounds: int = 10) -> None:
        """Waits until all of its clients have had more turns. None may have failed so far."""
        done, calls = dict(self.done), len(self.calls())
        until(lambda: self.failures or (all(self.done[kind] >= done[kind] + rounds for kind in done)
                                        and len(self.calls()) >= calls + rounds), 60, interval=0.3)
        assert not self.failures, self.failures[:5]
        assert "failed" not in self.calls()
