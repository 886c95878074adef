"""What the herd says is what clients send back: updaters recreate a container from its inspection, scripts
filter by the ids that lists gave, and an update is to find its data."""

import json

from docker_cli import on
from herd import lists_as_lost
from herdlab import until


def inspect(docker, name):
    return json.loads(docker("inspect", name).out)[0]


def post(agent, path, body):
    return agent.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})


def test_a_container_is_made_again_from_its_inspection(one_docker, herd):
    one_docker("network", "create", "shop")
    one_docker("run", "-d", "--name", "web", "--network", "shop", *on(herd.hosts[2]), "busybox", "sleep", "3600")
    found = inspect(one_docker, "web")
    one_docker("rm", "-f", "web")
    body = {**found["Config"], "HostConfig": found["HostConfig"],
            "NetworkingConfig": {"EndpointsConfig": found["NetworkSettings"]["Networks"]}}
    made = post(herd[0], "/containers/create?name=web", body)
    assert made.status == 201, made
    assert post(herd[1], f"/containers/{made.json['Id']}/start", {}).status == 204
    assert inspect(one_docker, "web")["Node"]["Name"] == herd.hosts[2].name


def test_ids_of_networks_lead_to_them_everywhere(one_docker, herd):
    network = one_docker("network", "create", "shop").text
    one_docker("run", "-d", "--name", "web", "--network", network, *on(herd.hosts[0]), "busybox", "sleep", "3600")
    one_docker("run", "-d", "--name", "other", *on(herd.hosts[2]), "busybox", "sleep", "3600")
    endpoint = inspect(one_docker, "web")["NetworkSettings"]["Networks"]["shop"]
    assert endpoint["NetworkID"] == network
    joined = post(herd[1], f"/networks/{network}/connect",
                  {"Container": "other", "EndpointConfig": {"NetworkID": network}})
    assert joined.status == 200, joined
    for reference in (network, network[:12], "shop"):
        said = one_docker("ps", "--filter", f"network={reference}", "--format", "{{.Names}}")
        assert sorted(said.lines) == ["other", "web"], reference
    one_docker("network", "disconnect", network, "other")
    one_docker("rm", "-f", "web")
    one_docker("network", "rm", network[:12])


def test_what_is_made_again_under_a_name_finds_its_directory(one_docker, herd, tmp_path):
    host = herd.hosts[2]
    one_docker("run", "-d", "--name", "db", "-v", "/tmp/db:/data", *on(host), "busybox", "sleep", "3600")
    for restarted in (False, True):
        one_docker("rm", "-f", "db")
        if restarted:
            for agent in herd.agents:
                agent.stop()
                agent.start()
            herd.wait_until_whole()
        one_docker("run", "-d", "--name", "db", "-v", "/tmp/db:/data", "busybox", "sleep", "3600")
        assert inspect(one_docker, "db")["Node"]["Name"] == host.name


def test_networks_and_volumes_of_one_host_have_its_name(one_docker, herd):
    host = herd.hosts[1]
    one_docker("network", "create", f"{host.name}/own")
    one_docker("volume", "create", f"{host.name}/data")
    assert ["own" in each.docker("network", "ls") for each in herd.hosts] == [False, True, False]
    assert ["data" in each.docker("volume", "ls") for each in herd.hosts] == [False, True, False]
    found = json.loads(one_docker("network", "inspect", f"{host.name}/bridge").out)[0]
    assert found["Id"] == host.docker("network", "inspect", "bridge", "--format", "{{.Id}}")
    one_docker("network", "rm", f"{host.name}/own")
    one_docker("volume", "rm", f"{host.name}/data")


def test_a_name_on_a_lost_host_is_taken_until_that_is_forgotten(one_docker, breakable_herd):
    herd = breakable_herd
    lost = herd.hosts[2]
    one_docker("run", "-d", "--name", "one", *on(lost), "busybox", "sleep", "3600")
    lost.off()
    for agent in herd.agents[:2]:
        until(lambda agent=agent: lists_as_lost(agent, lost.name), 30, "the host is lost")
    refused = one_docker("run", "--name", "one", "busybox", "true", check=False)
    assert refused.code == 125 and f"{lost.name}, which is lost" in refused.err
    assert f"dockherd forget {lost.name}" in refused.err
    listed = one_docker("ps", "-a", "--format", "{{.Names}} {{.Status}}").lines
    assert "one Host Down" in listed
    assert one_docker("ps", "-q").lines == []
    assert herd[0].action("forget", hostname=herd.hosts[1].name).status == 404
    assert herd[0].action("forget", hostname=lost.name).status == 200
    until(lambda: one_docker("run", "--rm", "--name", "one", "busybox", "true", check=False).code == 0, 10,
          "the name is free")


def test_a_project_keeps_its_database_beside_a_proxy_of_others(one_docker, herd):
    one_docker("network", "create", "--label", "dockherd.scope=host", "proxy")
    label = ("--label", "com.docker.compose.project=shop")
    one_docker("volume", "create", *label, "--label", f"dockherd.home={herd.hosts[0].name}", "shop_data")
    one_docker("run", "-d", "--name", "nginx", "--network", "proxy", *on(herd.hosts[2]), "busybox", "sleep", "3600")
    web = one_docker("run", "-d", "--name", "web", *label, "--network", "proxy", "busybox", "sleep", "3600")
    assert "nginx is on host3" in web.err
    one_docker("run", "-d", "--name", "db", *label, "-v", "shop_data:/data", "busybox", "sleep", "3600")
    assert {inspect(one_docker, name)["Node"]["Name"] for name in ("web", "db")} == {herd.hosts[0].name}
