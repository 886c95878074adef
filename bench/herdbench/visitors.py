"""What a silent power cut costs visitors, and that a poor network costs no task, in a herd as `host add` sets it up."""

import concurrent.futures
import contextlib
import threading
import time

import psycopg2.pool

from herdlab import processes, until
from herdlab.databases import DATABASES, POSTGRES
from herdlab.host import Host
from herdlab.network import entered
from herdlab.package_image import package_image
from herdlab.poor_link import poor_link
from visited_herd import ROUTE, VisitedHerd, visit, visited_herd

from .bench import Bench
from .report import Row, medians
from .services import running, seconds_until, three_hosts
from .swarm import service

REPLICAS_PER_HOST = 2
SPARED_AFTER = 2  # Seconds after the cut from which no request may fail.
POOL_SIZE = 5
OPEN_POSTGRES = (DATABASES["postgresql"].server.replace("exec busybox", "echo 'host all all all trust' >$PGDATA/pg_hba.conf; exec busybox")
                 + " -c listen_addresses=0.0.0.0")


def cut_herd(site: VisitedHerd) -> dict[str, float]:
    *survivors, lost = site.hosts
    site.create("web", site.hosts * REPLICAS_PER_HOST, ROUTE)
    until(lambda: site.resolves_to(site.hosts) and visit(survivors[0])[1] == lost.name, 60, interval=0.2)
    time.sleep(3)

    def is_whole() -> bool:
        return len(running(survivors, "web")) == len(site.hosts) * REPLICAS_PER_HOST

    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        begin = time.monotonic()
        pool.submit(lost.off)
        whole = pool.submit(seconds_until, is_whole, begin, "the service is whole")
        withdrawn = pool.submit(seconds_until, lambda: site.resolves_to(survivors), begin, "the host is out of DNS")
        requests = []
        while (sent := time.monotonic() - begin) < 10:
            requests += [(sent, pool.submit(visit, host, "/", 0.9)) for host in survivors]
            time.sleep(0.05)
    failed = [sent for sent, request in requests if request.result()[0] != 200]
    site.clear()
    return {"whole": whole.result(), "dns": withdrawn.result(), "last": max(failed, default=0),
            "failed": sum(sent >= SPARED_AFTER for sent in failed), "sent": sum(sent >= SPARED_AFTER for sent, _ in requests)}


def cut_swarm(bench: Bench) -> float:
    with three_hosts(bench, False) as (ask, hosts, leader):
        count = len(hosts) * REPLICAS_PER_HOST
        lost = next(host for host in reversed(hosts) if host is not leader())
        survivors = [host for host in hosts if host is not lost]
        ask("POST", "/networks/create", {"Name": "shop", "Driver": "overlay"})
        ask("POST", "/services/create", service("web", count, "shop", "any") | {"EndpointSpec": {"Mode": "dnsrr"}})
        until(lambda: len(running(hosts, "web")) == count and running([lost], "web"), 60, interval=0.3)
        time.sleep(3)
        begin = time.monotonic()
        lost.off()
        return seconds_until(lambda: len(running(survivors, "web")) == count, begin, "the service is whole")


def run(bench: Bench) -> None:
    with visited_herd(3, bench.binaries) as site:
        processes.prefer(processes.marked_pids(site.herd.lab.directory), bench.nice)
        cuts = [cut_herd(site) for _ in range(bench.rounds)]
    rounds = {key: [cut[key] for cut in cuts] for key in cuts[0]} | {"swarm": [cut_swarm(bench) for _ in range(bench.rounds)]}
    middle = medians(rounds)
    bench.report.add(Row("a replicated service is whole again after a power cut", middle["whole"], middle["swarm"], "s", 0.4,
                         reference_name="Swarm mode", rounds=rounds))
    bench.report.add(Row(f"requests sent {SPARED_AFTER} s or more after the cut that fail or take 0.9 s", sum(rounds["failed"]), unit="", target=0,
                         note=f"of {sum(rounds['sent'])}; the last one to fail was sent after {max(rounds['last']):.1f} s"))
    bench.report.add(Row("the dead host's address is out of DNS, at worst", max(rounds["dns"]), unit="s", target=10))


class PoolClient:
    """Writes through every connection of a pool, without timeouts. After an error it takes another connection."""

    def __init__(self, network: str, address: str, port: int) -> None:
        self._pool = psycopg2.pool.ThreadedConnectionPool(0, POOL_SIZE, host=address, port=port, user="postgres")
        self._pool.minconn = POOL_SIZE
        self.ended = threading.Event()
        self.first_writes: list[dict[object, float]] = [{} for _ in range(POOL_SIZE)]  # By the start time of the server.
        for writes in self.first_writes:
            threading.Thread(target=self._write, args=(network, writes), daemon=True).start()

    def _write(self, network: str, writes: dict[object, float]) -> None:
        with entered(network):
            while not self.ended.wait(0.1):
                with contextlib.suppress(psycopg2.Error), contextlib.ExitStack() as held:
                    connection = self._pool.getconn()
                    held.callback(self._pool.putconn, connection)
                    with connection, connection.cursor() as cursor:
                        cursor.execute("insert into visits default values returning pg_postmaster_start_time()")
                        server = cursor.fetchone()
                    writes.setdefault(server, time.monotonic())

    def has_written_to(self, servers: int) -> float:
        """Waits until every thread has, and returns when the last one first did."""
        until(lambda: all(len(writes) == servers for writes in self.first_writes), 120, what="the pool writes", interval=0.2)
        return max(max(writes.values()) for writes in self.first_writes)


def time_of_readiness(site: VisitedHerd, host: Host) -> float:
    network = until(lambda: site.network_of("db", host), 120, what="the database is started", interval=0.1, backoff=0)

    def accepts_clients() -> bool:
        with entered(network), contextlib.suppress(psycopg2.Error):
            psycopg2.connect(host="127.0.0.1", user="postgres").close()
            return True
        return False

    until(accepts_clients, 120, interval=0.05, backoff=0)
    return time.monotonic()


def has_fresh_standby(site: VisitedHerd) -> bool:
    volume = site.herd.action("list-volumes", "root", 0, name="rows", sizes=False)["volumes"][0]
    return any(each["state"] == "current" and each["age"] < 3 for each in volume["standbys"])


def pools(bench: Bench) -> None:
    rounds: dict[str, list[float]] = {"virtual IP": [], "published port": []}
    with visited_herd(3, bench.binaries) as site:
        front, primary, standby = site.hosts
        for host in (primary, standby):
            host.daemon.load(package_image("postgresql:latest", *DATABASES["postgresql"].packages))
        site.create("client", [front])
        site.herd.action("cordon", "root", hostname=front.name)
        labels = {"dockherd.standby": "1", "dockherd.standby.interval": "1s", "dockherd.failover": "auto", "dockherd.failover.after": "20s"}
        site.create("db", [primary], ports={5432: 5432}, Image="postgresql", Command=["sh", "-c", OPEN_POSTGRES],
                    Mounts=[{"Type": "volume", "Source": "rows", "Target": "/data", "VolumeOptions": {"Labels": labels}}])
        time_of_readiness(site, primary)
        primary.docker("exec", site.containers("db")[0][1], "sh", "-c", POSTGRES + "psql -c 'create table visits (n serial)'")
        clients = {"virtual IP": PoolClient(site.network_of("client", front), site.virtual_ip("db"), 5432),
                   "published port": PoolClient("/proc/self/ns/net", front.address, 5432)}
        for number in range(bench.rounds):
            time.sleep(5)
            until(lambda: has_fresh_standby(site), 180, interval=0.5)
            primary.off()
            ready = time_of_readiness(site, standby)
            for way, client in clients.items():
                rounds[way].append(max(0, client.has_written_to(number + 2) - ready))
            primary.on()
            primary.agents[0].start()
            primary, standby = standby, primary
        for client in clients.values():
            client.ended.set()
    for way, seconds in rounds.items():
        bench.report.add(Row(f"a pool writes again by {way} after PostgreSQL runs elsewhere, at worst", max(seconds), unit="s", target=3, rounds={way: seconds}))


def poor_network(bench: Bench, busy_processes: int = processes.PROCESSORS) -> None:
    minutes = 1 if bench.quick else 30
    with visited_herd(3, bench.binaries) as site, contextlib.ExitStack() as stack:
        site.create("web", site.hosts, ROUTE)
        before = set(site.containers("web"))
        seen, request_times = set(before), []
        for host in site.hosts:
            stack.enter_context(poor_link(host, delay=0.15, jitter=0.05, loss=0.02))
        for _ in range(busy_processes):
            site.hosts[0].spawn("timeout", minutes * 60, "sh", "-c", "while :; do :; done", log="/dev/null")
        end = time.monotonic() + minutes * 60
        while (begin := time.monotonic()) < end:
            if visit(site.hosts[0])[1] != site.hosts[0].name:
                request_times.append(time.monotonic() - begin)
            seen |= set(site.containers("web"))
            time.sleep(2)
        losses = sum(agent.log_text().count("peer lost") for agent in site.herd.agents)
    bench.report.add(Row(f"tasks replaced in {minutes} minutes on a poor network", len(seen - before), unit="", target=0,
                         note=f"peers lost: {losses}; a request to another host took {medians({'': request_times})['']:.2f} s"))
