"""Debian's Pebble as the ACME authority of a lab, with a name server, behind a gate that can hold requests or refuse them."""

import http.client
import http.server
import json
import os
import pathlib
import socket
import ssl
import subprocess
import threading
import urllib.request
from typing import Any

from herdlab import until

# What lego's provider "exec" runs, with: present|cleanup NAME VALUE.
DNS_HOOK = """#!/bin/sh
[ "$DNS_PASSWORD" = "a secret of the provider" ] || { echo "wrong password: $DNS_PASSWORD" >&2; exit 1; }
[ "$1" = present ] && call=set-txt || call=clear-txt
exec curl -sf -d "{\\"host\\": \\"$2\\", \\"value\\": \\"$3\\"}" "$DNS_API/$call"
"""


def free_port(address: str) -> int:
    with socket.create_server((address, 0)) as listener:
        return int(listener.getsockname()[1])


class Gate(http.server.ThreadingHTTPServer):
    """Pebble writes the host that was asked into its URLs, so all of a client's requests pass here."""

    def __init__(self, address: str, directory: pathlib.Path, pebble_port: int) -> None:
        self.paths: list[str] = []
        self.is_away = False
        self.limits_orders = False
        self.holds = ""  # The beginning of a path. Its next request reaches Pebble, and gets no answer.
        self.has_held = threading.Event()
        trusting = ssl.create_default_context(cafile=directory / "server.pem")
        gate = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def pass_on(self) -> None:
                if gate.is_away:
                    return
                gate.paths.append(self.path)
                if gate.limits_orders and self.path == "/order-plz":
                    self.refuse_order()
                    return
                pebble = http.client.HTTPSConnection(address, pebble_port, context=trusting, timeout=30)
                pebble.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))), dict(self.headers))
                answer = pebble.getresponse()
                if gate.holds and self.path.startswith(gate.holds):
                    gate.holds = ""
                    gate.has_held.set()
                    self.rfile.read()
                    return
                self.send_response_only(answer.status)
                for name, value in answer.getheaders():
                    if name != "Transfer-Encoding":
                        self.send_header(name, value)
                self.end_headers()
                self.wfile.write(answer.read())

            def refuse_order(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response_only(429)
                self.send_header("Retry-After", "86400")
                self.send_header("Content-Type", "application/problem+json")
                self.end_headers()
                self.wfile.write(json.dumps({"type": "urn:ietf:params:acme:error:rateLimited", "status": 429, "detail": "too many certificates"}).encode())

            do_GET = do_HEAD = do_POST = pass_on

        super().__init__((address, 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(directory / "server.pem", directory / "server.key")
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_: Any) -> None:
        """Clients are killed in the middle of their requests."""


class Pebble:
    """It listens on `address` of this machine. No name has an address before point() gives it one."""

    def __init__(self, address: str, directory: pathlib.Path, valid_seconds: int = 90 * 86400) -> None:
        directory.mkdir(exist_ok=True)
        certificate, key = directory / "server.pem", directory / "server.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=pebble",
                        "-addext", f"subjectAltName=IP:{address}", "-keyout", key, "-out", certificate], check=True, capture_output=True)
        port, management, self.resolver, dns_api = (f"{address}:{free_port(address)}" for _ in range(4))
        self._dns_api = f"http://{dns_api}"
        (directory / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": port, "managementListenAddress": management, "certificate": str(certificate), "privateKey": str(key),
            "httpPort": 80, "tlsPort": 443, "certificateValidityPeriod": valid_seconds}}))
        environment = {**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_AUTHZREUSE": "0", "PEBBLE_WFE_NONCEREJECT": "0"}
        commands = (["pebble-challtestsrv", "-dns01", self.resolver, "-management", dns_api, "-http01", "", "-https01", "", "-tlsalpn01", "",
                     "-defaultIPv4", "", "-defaultIPv6", ""],
                    ["pebble", "-config", str(directory / "pebble.json"), "-dnsserver", self.resolver])
        with open(directory / "log", "wb") as log:
            self._processes = [subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], env=environment, stdout=log, stderr=log)
                               for command in commands]
        trusting = ssl.create_default_context(cafile=certificate)
        self.root = directory / "root.pem"  # What has signed the certificates that it issues.
        self.root.write_bytes(until(lambda: urllib.request.urlopen(f"https://{management}/roots/0", context=trusting, timeout=10).read(), 30))
        self.intermediate = urllib.request.urlopen(f"https://{management}/intermediates/0", context=trusting, timeout=10).read()
        self.gate = Gate(address, directory, int(port.rpartition(":")[2]))
        self.settings: dict[str, Any] = {"acmeEmail": "admin@example.org", "acmeDirectory": f"https://{address}:{self.gate.server_port}/dir", "acmeCa": str(certificate)}
        hook = directory / "dns-hook"
        hook.write_text(DNS_HOOK)
        hook.chmod(0o755)
        self.dns_settings = {"acmeDns": "exec", "acmeDnsResolver": self.resolver, "acmeDnsCheck": False}
        self.dns_credentials = {"EXEC_PATH": str(hook), "DNS_API": self._dns_api, "DNS_PASSWORD": "a secret of the provider"}

    def __enter__(self) -> "Pebble":
        return self

    def __exit__(self, *_: object) -> None:
        self.gate.shutdown()
        for process in self._processes:
            process.kill()
            process.wait()

    def point(self, name: str, address: str) -> None:
        for call, body in (("clear-a", {"host": name}), ("add-a", {"host": name, "addresses": [address]})):
            urllib.request.urlopen(f"{self._dns_api}/{call}", json.dumps(body).encode(), timeout=10).close()

    def orders(self) -> int:
        return self.gate.paths.count("/order-plz")
