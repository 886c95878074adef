"""Every role against every route and action. They are read from the agent's routing tables, so a new one fails until it has a rule here."""

import base64
import dataclasses
import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any

from access import Asked
from herdlab import until
from swarming import Swarm
from working_herd import working_herd

ROOT = pathlib.Path(__file__).resolve().parents[3]
# From the fewest rights to the most. The objects named "target" belong to another operator.
CALLERS = {"nobody": "", "monitor": "mona", "viewer": "vera", "operator": "bob", "admin": "root"}
VARIABLE, DATA = "private-variable", "private-data"

# The lowest role that may make each call. "*" stands for a name.
LOWEST_ROLES = {
    "nobody": "GET:/_ping HEAD:/_ping GET:/livez GET:/readyz GET:/ui GET:/ui/",
    "monitor": """
        GET:/version GET:/info GET:/system/df GET:/events GET:/metrics GET:/openapi.json GET:/herd/events
        GET:/containers/json GET:/containers/ps GET:/containers/*/stats GET:/images/json GET:/networks GET:/networks/ GET:/networks/*
        GET:/volumes GET:/system/volume-conflicts GET:/plugins/*/json POST:/plugins/*/enable
        GET:/swarm GET:/nodes GET:/nodes/* GET:/services GET:/services/* GET:/tasks GET:/tasks/* GET:/secrets GET:/secrets/* GET:/configs GET:/configs/* GET:/projects/*
        whoami list-containers list-images list-nodes list-moves list-updates list-warnings list-jobs list-clusters list-routes list-volumes list-releases list-problems
        list-usage""",
    "viewer": """
        GET:/containers/*/json GET:/containers/*/top GET:/containers/*/logs GET:/containers/*/changes GET:/volumes/*
        GET:/images/*/json GET:/images/*/history GET:/images/*/attestations GET:/services/*/logs GET:/tasks/*/logs
        inspect-container list-templates inspect-job job-logs list-snapshots wait-volume list-logs list-timeline""",
    "operator": """
        POST:/auth GET:/images/search GET:/distribution/*/json POST:/images/create GET:/herd/exec GET:/herd/port
        POST:/containers/create DELETE:/containers/* GET:/containers/*/export GET:/containers/*/attach/ws
        GET:/containers/*/archive HEAD:/containers/*/archive PUT:/containers/*/archive POST:/containers/*/copy
        POST:/containers/*/start POST:/containers/*/stop POST:/containers/*/restart POST:/containers/*/kill POST:/containers/*/pause
        POST:/containers/*/unpause POST:/containers/*/update POST:/containers/*/wait POST:/containers/*/resize POST:/containers/*/rename
        POST:/containers/*/attach POST:/containers/*/exec POST:/exec/*/start POST:/exec/*/resize GET:/exec/*/json
        POST:/networks/create POST:/networks/*/connect POST:/networks/*/disconnect DELETE:/networks/* POST:/volumes/create DELETE:/volumes/*
        POST:/services/create POST:/services/*/update DELETE:/services/* POST:/swarm/plan
        POST:/projects/*/releases DELETE:/projects/*/releases POST:/projects/*/rollback POST:/projects/*/run POST:/swarm/deploy POST:/swarm/lookup deploy rollback
        POST:/secrets/create POST:/secrets/*/update DELETE:/secrets/* POST:/configs/create POST:/configs/*/update DELETE:/configs/*
        create-container create-raw-container start-container stop-container restart-container kill-container pause-container unpause-container
        delete-container shutdown-container move-container update-container update-containers cancel-updates switch-off switch-on
        run-job job-files cancel-job retry-job delete-job create-cluster up cluster-files scale-cluster start-cluster stop-cluster
        extend-cluster open-cluster save-node delete-cluster label-volume failover backup-volume restore-volume""",
    # An operator with an image quota may make the first four, for their own images.
    "admin": """
        POST:/build POST:/commit POST:/images/*/tag DELETE:/images/*
        POST:/grpc POST:/session POST:/build/cancel GET:/images/get GET:/images/*/get POST:/images/*/push POST:/images/load
        POST:/images/copy POST:/images/send POST:/images/chain POST:/images/layers POST:/volumes/*/keep GET:/plugins
        POST:/containers/prune POST:/images/prune POST:/build/prune POST:/networks/prune POST:/volumes/prune
        POST:/swarm/init POST:/swarm/leave POST:/swarm/update GET:/swarm/backup POST:/swarm/backup POST:/nodes/*/update DELETE:/nodes/*
        cordon uncordon register unregister forget drain rebalance list-settings change-settings renew-certificate set-acme-credentials
        list-channels add-channel test-channel remove-channel""",
}
RULES = {call: role for role, calls in LOWEST_ROLES.items() for call in calls.split()}
NOT_FOR_OPERATORS = {"GET:/system/volume-conflicts"}  # It names other users' volumes.
WEBSOCKET = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "A" * 22 + "=="}
HEADERS = {"GET:/herd/exec": WEBSOCKET, "GET:/herd/port": {"Connection": "Upgrade", "Upgrade": "tcp"}}
PLUGIN_CALLS = ["GET:/plugins/*/json", "POST:/plugins/*/enable"]  # One handler answers all of their kind.
SHARED_KINDS = {"images", "distribution", "plugins", "nodes"}
CREATING_ACTIONS = {"create-container", "create-raw-container", "run-job", "create-cluster", "up", "deploy"}
ACTIONS = json.loads((ROOT / "herd_api/openapi_actions.json").read_text())["actions"]


def routed_calls() -> Iterator[str]:
    """Docker's table has one entry for all calls of a kind of Swarm mode's objects. Those have a table of their own."""
    swarm_calls = [":".join(each) for each in re.findall(r'\{"([A-Z]+)",\s+"(.*?)",', (ROOT / "agent/swarm/swarm_roles.cpp").read_text())]
    table = (ROOT / "engine_api/herd/docker_routes.cpp").read_text()
    for method, prefix, suffix, is_named in re.findall(r'\{"([A-Z*]+)",\s+"(.*?)",\s+"(.*?)",\s+(true|false),', table):
        call = f"{method}:{prefix}{'*' if is_named == 'true' else ''}{suffix}"
        yield from [each for each in swarm_calls + PLUGIN_CALLS if method == "*" and f":{prefix}" in each] or [call]
    yield from map(":".join, re.findall(r'\{"([A-Z]+)",\s+"(.*?)",\s+HerdCall', (ROOT / "herd_api/herd_routes.cpp").read_text()))
    yield from re.findall(r'ActionEntry\{"(.*?)"', (ROOT / "agent/actions/actions.cpp").read_text())


@dataclasses.dataclass
class Request:
    method: str
    target: str
    body: Any
    names_an_object: bool


def request_for(call: str, names: dict[str, str]) -> Request:
    """`names` has the object of each kind. Apart from that, the request names only things that do not exist."""
    if call in ACTIONS:
        fields = dict(ACTIONS[call]["examples"][0])
        name = names.get("jobs" if re.search("job|cluster|node", call) else "containers", "missing")
        values = {"id": name, "ids": [name], "name": "not a name" if call in CREATING_ACTIONS else name, "hostname": "missing", "changes": {}}
        fields.update({key: value for key, value in values.items() if key in fields})
        for key in ("to", "from", "secret"):
            fields.pop(key, None)
        return Request("POST", "/", {"action": call, **fields}, name in json.dumps(fields) and call not in CREATING_ACTIONS)
    method, path = call.split(":")
    kind = path.split("/")[1]
    name = names.get(kind, "MISSING")  # No image can have that name, so no registry is asked.
    query = {"/events": "until=1", "/herd/events": "filters=wrong", "/images/create": "fromImage=MISSING", "/images/search": "limit=wrong",
             "/herd/exec": "container=missing&cmd=true", "/herd/port": f"container={names.get('containers', 'missing')}&port=80",
             }.get(path, "stream=0&stdout=1&path=/&name=other&version=1")
    body = {"/auth": [], "/networks/*/connect": {"Container": name}, "/networks/*/disconnect": {"Container": name}}.get(path, {})
    names_an_object = path == "/herd/port" or ("*" in path and kind not in SHARED_KINDS)
    return Request(method, f"{path.replace('*', name)}?{query}", body if method == "POST" else None, names_an_object)


def create_targets(swarm: Swarm) -> dict[str, str]:
    docker, herd = swarm.docker_of("dora"), swarm.herd
    docker("network", "create", "target")
    docker("run", "-d", "--name=target", f"-eKEY={VARIABLE}", "-v=target:/data", "--network=target", "busybox", "sleep", "3600")
    for kind in ("secret", "config"):
        docker(kind, "create", "target", "-", stdin=DATA)
    docker("service", "create", "-d", "--no-resolve-image", "--name=target", "-l=com.docker.stack.namespace=target", f"-eKEY={VARIABLE}", "busybox", "sleep", "3600")
    herd.run("target", "true", "dora", env=[f"KEY={VARIABLE}"])
    herd.action("up", "dora", name="target", body={"services": {"app": {"image": "busybox", "environment": [f"KEY={VARIABLE}"]}}}, start=False)
    (task,) = until(lambda: swarm.tasks("target"), 30)
    return {**dict.fromkeys(("containers", "networks", "volumes", "secrets", "configs", "services", "projects"), "target"), "jobs": "target.dora",
            "tasks": task["ID"], "exec": herd.ask("dora")("POST", "/containers/target/exec", {"Cmd": ["true"]}).json["Id"]}


def violation_of(role: str, call: str, request: Request, reply: Any) -> str:
    ranks = list(CALLERS)
    if ranks.index(role) < ranks.index(RULES[call]) or (role == "operator" and call in NOT_FOR_OPERATORS):
        return "" if reply.status in ((401, 429) if role == "nobody" else (403,)) else "is not refused"
    if role == "operator" and call == "update-containers":
        return "" if reply.status == 200 else "is refused"  # It only queues the names, so the test checks their outcome.
    if role == "operator" and call == "list-timeline":  # It repeats the names that the operator has typed.
        return "" if {each["owner"] for each in reply.json["events"] if not each["is_for_all"]} <= {CALLERS[role]} else "reveals another user's data"
    if role == "operator" and request.names_an_object:
        return "" if reply.status == 404 or (call.startswith("list-") and "target" not in reply.text) else "does not hide another user's object"
    hidden = [DATA, base64.b64encode(DATA.encode()).decode(), *{"monitor": [VARIABLE], "operator": [VARIABLE, "target"]}.get(role, [])]
    if role != "admin" and call != "GET:/openapi.json" and any(text in reply.text for text in hidden):
        return "reveals another user's data"
    return "is refused" if reply.status in (401, 403) else ""


def violations_of_project_token(ask: Asked, names: dict[str, str]) -> Iterator[str]:
    """The token is for another project than "target", so it has little more than a monitor's rights."""
    extras = {"GET:/images/*/json", "POST:/images/create", "POST:/swarm/lookup", "POST:/build"}
    for call in RULES.keys() - extras:
        request = request_for(call, names)
        reply = ask(request.method, request.target, request.body, **HEADERS.get(call, {}))
        if violation := violation_of("monitor", call, request, reply):
            yield f"a project's token: {call} {violation}: {reply.status} {reply.text[:150]}"


def test_every_route_and_action_has_a_rule() -> None:
    assert set(routed_calls()) == set(RULES)


def test_every_role_gets_what_its_rules_allow_and_nothing_else(tmp_path: pathlib.Path) -> None:
    with working_herd(2) as herd:
        swarm = Swarm(herd, tmp_path)
        swarm.docker("swarm", "init")
        (tmp_path / "backups").mkdir()
        swarm.docker("secret", "create", "dockherd-backup", "-", stdin=f"RESTIC_REPOSITORY={tmp_path}/backups\nRESTIC_PASSWORD=hush\n")
        names, violations = create_targets(swarm), []
        before = swarm.docker("container", "inspect", "-f", "{{.Id}}", "target").text
        for role, user in CALLERS.items():
            # One of the two agents has to pass each call on.
            for at in [0] if role in ("nobody", "admin") else [0, 1]:
                ask = herd.ask(user, at) if user else Asked(herd.agents[at], "")
                for call in RULES:
                    request = request_for(call, {} if role == "admin" else names)
                    reply = ask(request.method, request.target, request.body, **HEADERS.get(call, {}))
                    if violation := violation_of(role, call, request, reply):
                        violations.append(f"{role}: {call} {violation}: {reply.status} {reply.text[:150]}")
        token = swarm.dockherd()("user", "token", "root", "--project", "shop").text
        violations += violations_of_project_token(Asked(herd.agents[0], token), names)
        assert not violations, "\n".join(dict.fromkeys(violations))
        assert swarm.docker("container", "inspect", "-f", "{{.State.Status}}", "target").text == "running"
        until(lambda: {row["state"] for row in herd.action("list-updates", "bob")["moves"]} == {"failed"}, 30)
        assert swarm.docker("container", "inspect", "-f", "{{.Id}}", "target").text == before
