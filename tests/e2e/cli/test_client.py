"""The command line without the agent."""

import pathlib

import pytest

from docker_cli import Cli
from herd import Herd


@pytest.fixture
def client(herd: Herd, tmp_path: pathlib.Path) -> Cli:
    cli = Cli(herd[1], tmp_path, herd[1].program.with_name("dockherd-client"))
    cli.environment["DOCKHERD_HOST"] = herd[1].url
    return cli


def test_it_drives_and_checks_a_herd(client: Cli) -> None:
    assert client("nodes", "-q").lines == ["host1", "host2", "host3"]
    assert "3 hosts" in client("doctor", check=False).out


@pytest.mark.parametrize("command", ["agent --conf conf.json", "proxy", "keygen", "dial-stdio"])
def test_a_command_for_hosts_says_where_it_runs(client: Cli, command: str) -> None:
    refused = client(*command.split(), check=False)
    assert refused.code == 2 and "only the client" in refused.err
