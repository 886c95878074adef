"""docs/getting-started/install-by-hand.md from nothing to three hosts, word for word."""

import json

import pytest

from herdlab import until
from pages import script

HOSTS = ("host1", "host2", "host3")


@pytest.fixture(scope="module")
def machines(bare_machines, host):
    """Root of the first can go to the others by ssh, as the page expects."""
    host.docker("network", "create", "lan")
    found = [bare_machines(name, "lan") for name in HOSTS]
    key = found[0].run("mkdir -p .ssh && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && "
                       "echo 'StrictHostKeyChecking no' > .ssh/config && cat .ssh/id_ed25519.pub").stdout
    for machine in found:
        machine.run("mkdir -p .ssh && cat > .ssh/authorized_keys && chmod -R go= .ssh && systemctl start ssh", stdin=key)
        machine.run(script("install-by-hand.md", "The package"))
    return found


@pytest.fixture(scope="module")
def herd(machines):
    """The page's last commands are questions; they are asked again until all have found each other."""
    *commands, nodes, doctor = script("install-by-hand.md", "Three hosts, one herd").splitlines()
    assert (nodes, doctor) == ("dockherd nodes", "dockherd doctor")
    machines[0].run("\n".join(commands), timeout=120)
    until(lambda: len(machines[0].run("dockherd nodes -q", check=False).stdout.split()) == 3, 60,
          what="three hosts are one herd", interval=0.5)
    return machines


def findings(machine, command="dockherd doctor"):
    """What is not well, by its check."""
    told = machine.run(command + " --format json", check=False).stdout
    found = {}
    for each in map(json.loads, told.splitlines()):
        if each["Verdict"] != "ok":
            found.setdefault(each["Check"], []).append(each["Text"] + "; " + each["Advice"])
    return found


def test_the_page_leads_to_a_herd_that_is_well(herd):
    # The daemons are fakes of one kind, and have containers of the same names.
    assert set(findings(herd[0])) <= {"names"}, herd[0].run("dockherd doctor", check=False).stdout
    for machine in herd:
        answer = machine.run("curl -s --cacert /etc/dockherd/host.pem https://host3:8080/readyz")
        assert answer.returncode == 0


@pytest.fixture(scope="module")
def asked(herd):
    """The second host, where doctor may ask the others, too."""
    herd[0].run("scp -q ann.token host2: && ssh host2 " + repr(
        "dockherd context create herd --herd https://host1:8080,https://host2:8080 "
        "--tls-ca /etc/dockherd/host.pem --token-file ann.token"))
    return herd[1]


RESTART = "systemctl restart dockherd || true"
# What went wrong on the second host, what doctor says there, and what its advice has copied from the first.
MISTAKES = {
    "key of root": (f"chown root: herd.key; chmod 600 herd.key; {RESTART}", "files here", "cannot read the herd's key", ""),
    "certificate of root": (f"chown root: host.key; chmod 600 host.key; {RESTART}", "files here",
                            "cannot read the certificate's key", ""),
    "users of root": (f"chown root: users.json; chmod 600 users.json; {RESTART}", "files here",
                      "cannot read the users file", ""),
    "no socket": (f"gpasswd -d dockherd docker; {RESTART}", "Docker here", "has no permission to use the daemon at", ""),
    "not restarted": ("rm herd.key; dockherd keygen; chown dockherd herd.key", "files here",
                      "has not loaded the current key file", "/etc/dockherd/herd.key"),
    "another key": (f"rm herd.key; dockherd keygen; chown dockherd herd.key; {RESTART}", "key",
                    "not in the herd that answers", "herd.key"),
    "other users": ("rm users.json; dockherd token add bob --role admin; chown dockherd users.json; "
                    "systemctl reload dockherd", "users", "host2 refuses you", "/etc/dockherd/users.json"),
}


# The full run has one mistake of this host's own, and one between hosts.
@pytest.mark.parametrize("mistake", [each if each in ("key of root", "another key") else pytest.param(each, marks=pytest.mark.long) for each in MISTAKES])
def test_doctor_names_the_mistake_and_the_commands_that_mend_it(herd, asked, mistake):
    make, check, words, copied = MISTAKES[mistake]
    asked.run("cd /etc/dockherd; " + make)
    told = until(lambda: next((text for text in findings(asked).get(check, []) if words in text), None), 40,
                 what=f"doctor says {words!r}", interval=0.5)
    if copied:
        herd[0].run(f"scp -q /etc/dockherd/{copied.rpartition('/')[2]} host2:{copied}")
    asked.run(told.rpartition(": ")[2])


def test_with_all_its_advice_taken_the_herd_is_well_again(asked):
    until(lambda: set(findings(asked)) <= {"names"}, 60, what="the herd is well", interval=0.5)
