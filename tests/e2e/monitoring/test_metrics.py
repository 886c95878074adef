"""GET /metrics of real agents beside real daemons, and what the documents make of it."""

import json
import re
import subprocess

import pytest

from herdlab import until
from herdlab.agent import ROOT
from prometheus import Metrics, Server, metrics_in

PAGE = (ROOT / "docs" / "guides" / "observability.md").read_text()
RULES = ROOT / "docs" / "examples" / "dockherd-alerts.yml"
DASHBOARD = json.loads((ROOT / "docs" / "examples" / "dockherd-dashboard.json").read_text())


def scrape(agent):
    reply = agent.get("/metrics")
    assert reply.status == 200, reply
    return Metrics(reply.text)


def scrape_whole(agent):
    """One in which no container is missing."""
    metrics = scrape(agent)
    took = metrics.one("dockherd_container_statistics_duration_seconds")
    assert metrics.one("dockherd_container_statistics_missing") == 0, f"Docker took {took} s"
    return metrics


def dashboard_queries():
    for panel in DASHBOARD["panels"]:
        for target in panel["targets"]:
            yield target["expr"].replace("$instance", ".*").replace("$__rate_interval", "20s")


def test_documents_and_agent_have_the_same_metrics(whole_herd):
    reply = whole_herd[0].get("/metrics")
    exposed = Metrics(reply.text)
    rows = re.findall(r"^\| (`[a-z_`, ]+) \|", PAGE, re.MULTILINE)
    documented = {name for row in rows for name in re.findall(r"`([a-z_]+)`", row)}
    assert documented == set(exposed.types)
    used = set().union(*map(metrics_in, [RULES.read_text(), *dashboard_queries()]))
    assert len(used) > 20 and used <= documented, used - documented
    # Prometheus' own judgement of the text, of its names and units, and of the rules.
    for command, text in ((["metrics"], reply.text), (["rules", RULES], "")):
        judged = subprocess.run(["promtool", "check", *command], input=text, capture_output=True,
                                text=True, check=False)
        assert judged.returncode == 0, judged


def shows(metrics, container):
    return metrics if metrics.all("container_last_seen", name=container) else None


@pytest.mark.old_docker
def test_figures_move_when_a_container_works(herd):
    host, agent = herd.hosts[1], herd[1]
    host.docker("run", "-d", "--name", "busy", "-m", "64m", "--stop-signal", "KILL", "busybox",
                "sh", "-c", "while :; do :; done")
    host.docker("create", "--name", "idle", "busybox")
    before = until(lambda: shows(scrape_whole(agent), "busy"), 60, what="the container is shown")
    assert before.one("container_spec_memory_limit_bytes", name="busy") == 64 << 20
    assert 0 < before.one("container_memory_working_set_bytes", name="busy") < 64 << 20
    assert before.one("container_network_receive_bytes_total", name="busy", interface="eth0") >= 0
    assert before.all("container_last_seen", name="idle") == []
    assert before.one("dockherd_containers") == 2

    def has_worked():
        now = scrape_whole(agent)
        used = [each.one("container_cpu_usage_seconds_total", name="busy") for each in (before, now)]
        assert now.one("container_start_time_seconds", name="busy") == before.one(
            "container_start_time_seconds", name="busy")
        return used[1] > used[0] + 0.05

    until(has_worked, 30)
    # Other agents know how many there are, and what they do is told by their own.
    elsewhere = scrape(herd[0])
    assert elsewhere.one("dockherd_herd_containers", node="host2") == 2
    assert elsewhere.all("container_last_seen") == []
    requests = scrape(agent).one("dockherd_http_requests_total", kind="own", status="2xx")
    assert scrape(agent).one("dockherd_http_requests_total", kind="own", status="2xx") > requests


def test_a_container_that_fails_again_and_again_is_seen_to_start(herd):
    herd.hosts[1].docker("run", "-d", "--restart", "always", "--name", "loops", "busybox", "false")
    starts = set()

    def was_started_often():
        starts.update(scrape(herd[1]).all("container_start_time_seconds", name="loops"))
        return len(starts) > 3

    until(was_started_often, 60)


def test_a_daemon_that_is_down_shows(breakable_herd):
    herd = breakable_herd
    herd.hosts[2].crash_dockerd()
    until(lambda: scrape(herd[2]).one("dockherd_docker_up") == 0, 30)
    assert scrape(herd[2]).all("container_last_seen") == []
    until(lambda: scrape(herd[0]).one("dockherd_nodes", state="daemon_down") == 1, 30)
    assert scrape(herd[0]).one("dockherd_docker_up") == 1


@pytest.fixture
def prometheus(herd, tmp_path):
    """Scrapes each agent every two seconds, by the page's configuration. It waits no longer than that
    for an answer, and Docker 20.10 needs up to one."""
    config = re.search(r"```yaml\n(scrape_configs:.*?)```", PAGE, re.DOTALL).group(1)
    (tmp_path / "token").write_text("none is asked for")
    targets = json.dumps([f"{agent.address}:{agent.port}" for agent in herd.agents])
    config = re.sub(r"targets: .*", lambda _: f"targets: {targets}", config)
    config = config.replace("/etc/prometheus/dockherd.token", str(tmp_path / "token"))
    every = "global: {scrape_interval: 2s, evaluation_interval: 1s}\n"
    with Server(tmp_path, f"{every}rule_files: [{RULES}]\n{config}") as server:
        yield server


def test_prometheus_takes_configuration_rules_and_dashboard(prometheus, herd):
    herd.hosts[0].docker("run", "-d", "--stop-signal", "KILL", "busybox", "sleep", "600")
    herd[0].action("list-nodes")
    prometheus.wait_for(f'sum(up{{job="dockherd"}}) == {len(herd.agents)}')
    prometheus.wait_for("rate(container_cpu_usage_seconds_total[20s])")
    for query in dashboard_queries():
        prometheus.wait_for(query)
    rules = prometheus.get("rules")["groups"][0]["rules"]
    until(lambda: all(rule["health"] == "ok" for rule in
                      prometheus.get("rules")["groups"][0]["rules"]), 30)
    assert len(rules) == RULES.read_text().count("- alert:")
