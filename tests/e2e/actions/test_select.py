"""Containers acted on by what they are, and creates that are tried only, on real daemons."""

from herd import lists_as_lost, missing
from herdlab import until


def run(herd, index, name, *labels):
    """A running container with these labels, by the docker command on a host."""
    arguments = [f"--label={label}" for label in labels]
    return herd.hosts[index].docker("run", "-d", "--network=none", "--stop-signal=KILL",
                                    f"--name={name}", *arguments, "busybox", "sleep", "3600")


def names(reply):
    """Of what was selected or acted on."""
    assert reply.status < 300, reply
    return sorted(each["name"] for each in reply.json.get("selected") or reply.json["containers"])


def test_a_selection_is_tried_confirmed_and_carried_out(herd):
    for index in range(3):
        run(herd, index, f"web.{index + 1}", "app=web", f"rack={index % 2}")
    run(herd, 1, "webster", "app=webster")
    made = herd[0].action("create-container", template="test", name="sleeper")
    assert made.status == 200, made

    def tried(agent=herd[2], **select):
        return agent.action("stop-container", select=select, dry_run=True)

    # Docker's events may still be on their way, but the daemons are asked.
    assert names(tried(label="app=web")) == ["web.1", "web.2", "web.3"]
    assert names(tried(label=["app", "rack=0"])) == ["web.1", "web.3"]
    assert names(tried(name="web*", hostname="host2")) == ["web.2", "webster"]
    assert names(tried(name="web.?")) == ["web.1", "web.2", "web.3"]
    assert names(tried(template="test")) == names(tried(state="created")) == ["sleeper"]
    assert tried(label="app=db").status == 404

    def stop(**fields):
        return herd[1].action("stop-container", select={"label": "app=web"}, timeout=1, **fields)

    assert stop(expect=4).status == 409
    assert tried(state="running").json["summary"] == {"asked": 4}
    stopped = stop(expect=3)
    assert stopped.status == 200 and names(stopped) == ["web.1", "web.2", "web.3"], stopped
    # Docker 26 answers a stop before it has updated its own list of containers.
    until(lambda: names(tried(state="running")) == ["webster"], 30)
    assert names(herd[0].action("delete-container", select={"state": "exited"})) == names(stopped)
    assert sum(herd.counts()) == 2


def test_a_selection_without_a_host_names_it(breakable_herd):
    herd = breakable_herd
    run(herd, 0, "here", "app=web")
    run(herd, 2, "away", "app=web")
    herd[2].kill()
    until(lambda: lists_as_lost(herd[0], "host3"), 30)
    reply = herd[0].action("kill-container", select={"label": "app=web"})
    assert reply.status == 207 and names(reply) == ["here"], reply
    assert set(missing(reply)) == {"host3"}, reply


def test_a_create_that_is_tried_goes_where_it_is_then_made(herd):
    herd.create_on(0)
    herd.create_on(0)
    until(lambda: len(herd.list(herd[1])) == 2, 30)
    fields = {"template": "test", "instances": 4}
    plan = herd[1].action("create-container", **fields, dry_run=True)
    assert plan.status == 200 and plan.json["refused"] == [], plan
    assert herd.counts() == [2, 0, 0]
    assert sum(each["count"] for each in plan.json["plan"]) == plan.json["summary"]["placed"] == 4
    assert plan.json["plan"][0] == {"dockerInstance": "host1", "count": 1, "containers_now": 2}
    assert herd[1].action("create-container", **fields).status == 200
    assert herd.counts()[0] == 3

    node = herd[1].nodes()["host1"]
    assert node["running"] == 2 and node["cpus"] >= 1 and node["kernel"], node
    too_much = {"Image": "busybox", "HostConfig": {"Memory": 2 * node["memory_bytes"]}}
    plan = herd[2].action("create-raw-container", body=too_much, dry_run=True)
    assert plan.json["summary"] == {"asked": 1, "placed": 0}, plan
    assert all("memory" in each["reason"] for each in plan.json["refused"]), plan
