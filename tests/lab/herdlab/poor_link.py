"""Delay, jitter and loss on a host's tunnel. Not every kernel has netem, so the packets wait in a netfilter queue."""

import contextlib
import heapq
import random
import select
import socket
import struct
import threading
import time
from collections.abc import Iterator

from .host import Host
from .network import entered

# From linux/netfilter/nfnetlink_queue.h.
NETLINK_NETFILTER, QUEUE_SUBSYSTEM = 12, 3 << 8
PACKET, VERDICT, CONFIGURE = range(3)
DROP, ACCEPT = range(2)
TUNNEL = ("-p", "udp", "--dport", "7401")


def _send(queue: socket.socket, kind: int, attribute: int, value: bytes) -> None:
    queue.send(struct.pack("=IHHII4xHH", 24 + len(value), QUEUE_SUBSYSTEM | kind, 1, 0, 0, 4 + len(value), attribute) + value)


def _pass_on(queue: socket.socket, ended: threading.Event, delay: float, jitter: float, loss: float) -> None:
    waiting: list[tuple[float, bytes]] = []
    while not ended.is_set():
        if select.select([queue], [], [], max(0, waiting[0][0] - time.monotonic()) if waiting else 0.1)[0]:
            with contextlib.suppress(OSError):  # The queue has overflowed, which loses packets too.
                message = queue.recv(4096)
                if struct.unpack_from("=H", message, 4)[0] == QUEUE_SUBSYSTEM | PACKET:
                    heapq.heappush(waiting, (time.monotonic() + delay + random.uniform(-jitter, jitter), message[24:28]))
        while waiting and waiting[0][0] <= time.monotonic():
            _send(queue, VERDICT, 2, struct.pack("!I", DROP if random.random() < loss else ACCEPT) + heapq.heappop(waiting)[1])


@contextlib.contextmanager
def poor_link(host: Host, delay: float, jitter: float, loss: float, packets: tuple[str, ...] = TUNNEL) -> Iterator[None]:
    """For the packets that the host receives, and that match these options of iptables. Times are in seconds."""
    rule = ("INPUT", "-i", "eth0", *packets, "-j", "NFQUEUE")
    with entered(host.net):
        queue = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
    _send(queue, CONFIGURE, 1, struct.pack("!BxH", 1, socket.AF_INET))  # Bind to queue 0.
    _send(queue, CONFIGURE, 2, struct.pack("!IB3x", 0, 1))  # Copy no payload.
    ended = threading.Event()
    thread = threading.Thread(target=_pass_on, args=(queue, ended, delay, jitter, loss), daemon=True)
    thread.start()
    host.run("iptables", "-I", *rule)
    try:
        yield
    finally:
        host.run("iptables", "-D", *rule)
        ended.set()
        thread.join()
        queue.close()
