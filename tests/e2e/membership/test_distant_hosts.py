"""With a key, a connection takes more than four round trips to set up. Hosts on different continents must still form a herd."""

import contextlib

import pytest

from herdlab import Lab, processes
from herdlab.lab import herd_is_whole
from herdlab.polling import throughout
from herdlab.poor_link import poor_link
from working_herd import settings_of_host_add

ROUND_TRIP_SECONDS = 0.3


@pytest.mark.parametrize("discovery, has_key", [
    ("host add", True),
    *(pytest.param("gossip", has_key, marks=pytest.mark.long) for has_key in (True, False))])  # The first case stays.
def test_distant_hosts_form_a_herd_and_rejoin_it(discovery: str, has_key: bool) -> None:
    with Lab(linked=True) as lab, contextlib.ExitStack() as links:
        hosts, key = lab.up(2), lab.directory / "herd.key"
        processes.run([lab.program("dockherd"), "keygen", key])
        for host, other in zip(hosts, reversed(hosts)):
            links.enter_context(poor_link(host, ROUND_TRIP_SECONDS / 2, jitter=0.02, loss=0, packets=("-s", other.address)))
        gossip = f'discovery: {{gossip: {{enabled: true, bind: "tcp://*:5671", seeds: [{hosts[0].address}]}}}}\n'
        cluster = gossip if discovery == "gossip" else settings_of_host_add(hosts)
        agents = [host.agent(conf={"key": str(key)} if has_key else {}, cluster=cluster).start() for host in hosts]

        def losses() -> int:
            return sum(agent.log_text().count("peer lost") for agent in agents)

        try:
            herd_is_whole(agents, 45)
            agents[1].kill()
            agents[1].start()
            herd_is_whole(agents, 45)
            before = losses()
            throughout(lambda: losses() == before, 10, what="the herd stays whole")
        finally:
            print(*(agent.log_text() for agent in agents), sep="\n")
