"""`dockherd up` warns when clients would reach something other than what the file says."""

import json
import pathlib

from swarming import Swarm
from working_herd import working_herd


def test_ports_that_hide_routes_or_belong_to_the_agent_get_a_warning(tmp_path: pathlib.Path) -> None:
    with working_herd(1) as herd:
        dockherd = Swarm(herd, tmp_path).dockherd()

        def warnings_of(project: str, **service: object) -> str:
            file = tmp_path / f"{project}.yaml"
            file.write_text(json.dumps({"name": project, "services": {"web": {"image": "busybox", "scale": 0, **service}}}))
            return str(dockherd("up", "-f", file).err)

        assert "port" not in warnings_of("shop", labels={"dockherd.http": "shop.example.org"}, ports=["8000:80"])
        assert "dockherd itself listens on port 8080" in warnings_of("tool", ports=["8080:80"])
        assert "takes the requests of all HTTP routes, such as those of shop_web" in warnings_of("tool", ports=["80:80"])
        assert "tool_web publishes port 80" in warnings_of("blog", labels={"dockherd.http": "blog.example.org"})

        (file := tmp_path / "both.yaml").write_text(json.dumps({"name": "both", "services": {
            "web": {"image": "busybox", "labels": {"dockherd.http": "both.example.org"}}, "proxy": {"image": "busybox", "ports": ["443:443"]}}}))
        assert "proxy publishes port 80 or 443, so it takes the requests for the HTTP routes of web" in dockherd("up", "--dry-run", "-f", file).err
