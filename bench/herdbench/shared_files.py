"""A cluster's shared files from another host, beside TCP and sshfs between the same two containers."""

import statistics
import time

from herdlab.package_image import package_image
from working_herd import working_herd

from .bench import Bench
from .report import Row

MEGABYTES = 100
SERVE = """mkdir -p /run/sshd ~/.ssh; ssh-keygen -qN '' -t ed25519 -f /files/key; cp /files/key.pub ~/.ssh/authorized_keys
    /usr/sbin/sshd -f /dev/null -h /files/key -o 'Subsystem sftp internal-sftp' -o StrictModes=no
    cp -r /usr/lib/python3.* /files/library; python3.* -m compileall -q /files/library || true
    cd /files/library; git init -q; git add .; git -c user.name=bench -c user.email=bench@example.org commit -qm all"""
WORK = {
    "git status": "GIT_OPTIONAL_LOCKS=0 git -c core.checkStat=minimal -c core.trustctime=false -C {}/library status",
    "Python's imports": "PYTHONPATH={}/library python3.* -B -c 'import asyncio, email.message, http.server, json, logging, unittest, xml.dom.minidom'",
}


def run(bench: Bench) -> None:
    with working_herd(2, bench.binaries) as herd:
        near, far = herd.hosts
        near.daemon.load(package_image("files:latest", "openssh-server", "sshfs", "git", "python3"))
        herd.action("create-cluster", "root", 0, name="lab", image="files", host="host2", share="/files")
        cluster = herd.cluster("lab", "ready", "root")
        server = f"dockherd-home-{cluster['id']}"
        # The two ends of TCP and sshfs have the networks of the files' server and of the member.
        for host, volume, beside in ((near, "home", server), (far, "shared", "node-1.lab.root")):
            host.docker("run", "-d", "--name", volume, "--network", f"container:{beside}",
                        "--cap-add", "SYS_ADMIN", "--device", "/dev/fuse", "--security-opt", "apparmor=unconfined",
                        "-v", f"dockherd-{volume}-{cluster['id']}:/files", "files", "sleep", "3600")

        def timed(script: str) -> float:
            """Without the time of `docker exec`."""
            times = far.docker("exec", "shared", "sh", "-ec", f"cd /usr/bin; adjtimex; ({script}) > /dev/null; adjtimex", timeout=600)
            numbers = [int(line.split()[-1]) for line in times.splitlines() if "time.tv_" in line]
            return numbers[2] - numbers[0] + (numbers[3] - numbers[1]) / 1e6

        near.docker("exec", "home", "sh", "-ec", "cd /usr/bin; " + SERVE)
        near.docker("exec", "-d", "home", "nc", "-ll", "-p", "9", "-e", "sh", "-c", f"dd if=/dev/zero bs=1M count={MEGABYTES} 2> /dev/null")
        timed(f"mkdir /sshfs; sshfs -o IdentityFile=/files/key,StrictHostKeyChecking=no {server}:/files /sshfs")

        def compare(ours: str, other: str, pause: float = 0) -> tuple[float, float]:
            """The medians of both, in turn."""
            pairs = []
            for number in range(bench.rounds):
                time.sleep(pause)
                pairs.append((timed(ours.replace("$N", str(number))), timed(other.replace("$N", str(number)))))
            return statistics.median(each[0] for each in pairs), statistics.median(each[1] for each in pairs)

        tcp = f"nc {server} 9 -e dd of=/dev/null bs=1M 2> /dev/null"
        for what, target, script in (
                (f"writing {MEGABYTES} MB", 0.7, f"dd if=/dev/zero of=/files/large-$N bs=1M count={MEGABYTES}"),
                ("reading them", 0.7, "dd if=/files/large-$N bs=128k"),
                # Each write waits for its round trip, so that other hosts see it at once.
                ("writing them in blocks of 64 KB", None, f"dd if=/dev/zero of=/files/small-$N bs=64k count={MEGABYTES * 16}")):
            ours, other = compare(script, tcp)
            bench.report.add(Row(f"shared files, {what}", MEGABYTES / ours, MEGABYTES / other, "MB/s", target, True, "TCP"))
        for what, script in WORK.items():
            bench.report.add(Row(f"{what}, the first time", timed(script.format("/files")), timed(script.format("/sshfs")), "s", 1, False, "sshfs"))
            ours, other = compare(script.format("/files"), script.format("/sshfs"), pause=0 if bench.quick else 2.5)
            bench.report.add(Row(f"{what}, again after a pause", ours, other, "s", 1, False, "sshfs"))
        new = "mkdir {0}/new-{1}; for n in $(seq 1000); do echo x > {0}/new-{1}/$n; done"
        bench.report.add(Row("one of 1,000 new files", timed(new.format("/files", 1)), timed(new.format("/sshfs", 2)), "ms", reference_name="sshfs"))
