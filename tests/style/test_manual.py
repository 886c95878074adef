"""dockherd.conf(5), as the package has it."""

import re
import subprocess

import config_keys
from tree import ROOT


def test_the_manual_explains_every_setting():
    made = subprocess.run([ROOT / "packaging/make-manual"], capture_output=True, text=True, check=True)
    named = set()
    for tag in re.findall(r"^\.TP\n(.*)$", made.stdout.replace(r"\-", "-"), re.MULTILINE):
        named.update(re.findall(r"\\fB([\w.]+)\\fR", tag.split(" (")[0]))
    known = config_keys.of_conf_file() | config_keys.of_cluster_file()
    settings = {key for key in known if not key.startswith(("tls.", "dockerTls.", "log.", "offer.", "rebalance.", "limits."))}
    assert settings <= named, settings - named
    assert {key.removeprefix("limits.") for key in known if key.startswith("limits.")} <= named
