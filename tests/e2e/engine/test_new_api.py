"""What is different at Docker 29: it takes no old API versions, and its answers change from 1.52 on."""

import json
import pathlib
import time
from collections.abc import Iterator

import pytest

from docker_cli import Cli, on
from herd import Herd
from herdlab import Lab, until


@pytest.fixture(scope="module")
def strict() -> Iterator[Herd]:
    with Lab() as lab:
        herd = Herd(lab, lab.up(2, daemon="strict"))
        herd.repair()
        yield herd
        herd.stop()


def test_a_network_in_use_is_pruned_nowhere_by_daemons_that_refuse_old_versions(strict: Herd, tmp_path: pathlib.Path) -> None:
    docker = Cli(strict[1], tmp_path)
    for name in ("used", "unused"):
        docker("network", "create", name)
    docker("run", "-d", *on(strict.hosts[0]), "--network", "used", "busybox")
    assert docker("network", "prune", "-f").out.split() == ["Deleted", "Networks:", "unused"]
    assert all("used" in host.docker("network", "ls").split() for host in strict.hosts)


def test_the_herd_answers_in_the_newest_version_of_its_daemons(herd: Herd, one_docker: Cli) -> None:
    """The members that come and go with 1.52 are checked where the lab has such a daemon: see DOCKHERD_LAB_DAEMON."""
    newest = min(json.loads(herd.hosts[0].docker("version", "--format", "{{json .Server.APIVersion}}")), "1.55")
    assert herd[1].get("/version").json["ApiVersion"] == newest
    is_new = newest >= "1.52"
    one_docker("network", "create", "shop")
    one_docker("run", "-d", *on(herd.hosts[0]), "--network", "shop", "-v", "rows:/d", "--health-cmd", "true", "--health-interval", "1s", "busybox")
    usage = herd[1].get(f"/v{newest}/system/df?verbose=1").json
    assert [each["Name"] for each in (usage["VolumeUsage"]["Items"] if is_new else usage["Volumes"])] == ["rows"]
    assert ("Status" in herd[1].get(f"/v{newest}/networks/shop").json) == is_new
    listed = until(lambda: [each for each in herd[1].get(f"/v{newest}/containers/json").json if "(healthy)" in each["Status"]], 30)
    assert listed[0].get("Health", {}).get("Status") == ("healthy" if is_new else None)
    events = herd[1].get(f"/v{newest}/events?since={listed[0]['Created']}&until={time.time():.3f}").text.splitlines()
    assert {"status" in event for event in map(json.loads, events) if event["Type"] == "container"} == {not is_new}
