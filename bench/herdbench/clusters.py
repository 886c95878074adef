"""A cluster with Debian's sshd and Jupyter, used through another host."""

import contextlib
import json
import uuid

import websocket

from herdlab import processes
from herdlab.package_image import package_image
from working_herd import TOKENS, working_herd

from .bench import Bench
from .jobs import report_medians, timed


def run_cell(kernel: websocket.WebSocket) -> None:
    header = {"msg_id": uuid.uuid4().hex, "msg_type": "execute_request", "session": "bench", "version": "5.3"}
    kernel.send(json.dumps({"header": header, "parent_header": {}, "metadata": {}, "channel": "shell",
                            "content": {"code": "6 * 7", "silent": False}}))
    if not any(json.loads(kernel.recv())["content"].get("data") == {"text/plain": "42"} for _ in range(50)):
        raise RuntimeError("the cell has no result")


def run(bench: Bench) -> None:
    with working_herd(2, bench.binaries) as herd:
        for name, package in (("sshd:latest", "openssh-server"), ("jupyter:latest", "jupyter-notebook")):
            herd.hosts[0].daemon.load(package_image(name, package))
        herd.action("create-cluster", name="lab", image="sshd", workspace_image="jupyter", host="host1", share="/files")
        herd.cluster("lab", "ready")
        agent, door = herd.agents[1], herd.action("open-cluster", name="lab")
        environment = {"DOCKHERD_HOST": agent.url, "DOCKHERD_TOKEN": TOKENS["bob"], "HOME": str(herd.lab.directory), "PATH": "/usr/bin:/bin"}

        def ssh(script: str) -> float:
            return timed(lambda: processes.run([agent.program, "ssh", "lab", script], env=environment))

        kernels, token = f"{agent.address}/api/kernels", door["path"][1:]
        made = json.loads(processes.run(["curl", "-sfX", "POST", "-H", f"Host: {door['host']}", kernels + token], env=environment).stdout)
        with contextlib.closing(websocket.create_connection(f"ws://{kernels}/{made['id']}/channels{token}", 60, host=door["host"],
                                                            suppress_origin=True, http_no_proxy=["*"])) as kernel:
            run_cell(kernel)
            report_medians(bench, lambda: {("ssh into a node, and out", 1): ssh("true"),
                                           ("a cell in the workspace", 1): timed(lambda: run_cell(kernel))})
