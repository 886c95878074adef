"""Local stand-ins for Slack, Discord, ntfy and a mail server. Each refuses what its service's documentation rules out."""

import base64
import email
import email.policy
import html
import http.server
import json
import re
import socketserver
import ssl
import threading
from collections.abc import Callable
from email.message import Message

from herdlab import until

Reader = Callable[[Message, bytes], str]


def read_slack(headers: Message, body: bytes) -> str:
    message = json.loads(body)
    assert headers.get_content_type() == "application/json" and 0 < len(message["text"]) <= 4000
    assert message["mrkdwn"] is False and not re.search("[<>]|&(?!amp;|lt;|gt;)", message["text"])
    return html.unescape(str(message["text"]))


def read_discord(headers: Message, body: bytes) -> str:
    message = json.loads(body)
    assert headers.get_content_type() == "application/json" and headers["User-Agent"] and 0 < len(message["content"]) <= 2000
    assert message["allowed_mentions"] == {"parse": []} and not re.search(r"[*_~`|<>\[\]\\]", re.sub(r"\\\W|\\_", "", message["content"]))
    return re.sub(r"\\(.)", r"\1", message["content"])


def read_ntfy(headers: Message, body: bytes) -> str:
    assert 0 < len(body) <= 4096 and headers["X-Title"].isascii() and headers["X-Priority"] in ("min", "low", "default", "high", "max")
    return body.decode()


def read_webhook(_: Message, body: bytes) -> str:
    message = json.loads(body)
    assert {"event", "herd", "time"} < message.keys()
    return str(message["text"])


READERS: dict[str, Reader] = {"slack": read_slack, "discord": read_discord, "ntfy": read_ntfy, "webhook": read_webhook, "heartbeat": lambda *_: "alive"}


class Receivers:
    """`shown` has, for each type of channel, the messages as a person would read them."""

    def __init__(self, address: str) -> None:
        self.shown: dict[str, list[str]] = {kind: [] for kind in (*READERS, "mail")}
        self.refused: list[str] = []
        self.is_rate_limited = False
        self.connections = 0
        self.tls: ssl.SSLContext | None = None  # With it, the mail server offers STARTTLS and a login.
        receivers = self

        class Web(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                self.send_response_only(receivers.take(self.path, self.headers, self.rfile.read(int(self.headers["Content-Length"] or 0))))
                self.send_header("Retry-After", "1")
                self.end_headers()
            do_GET = do_POST

        class Mail(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                self.wfile.write(b"220 ready\r\n")
                while line := self.rfile.readline():
                    if receivers.tls and self.take_login(receivers.tls, line):
                        continue
                    if line == b"DATA\r\n":
                        self.wfile.write(b"354 go on\r\n")
                        receivers.take_mail(list(iter(lambda: self.rfile.readline() or b".\r\n", b".\r\n")))
                    self.wfile.write(b"221 bye\r\n" if line == b"QUIT\r\n" else b"250 ok\r\n")

            def take_login(self, tls: ssl.SSLContext, line: bytes) -> bool:
                """RFC 3207 and RFC 4954: AUTH is offered only after STARTTLS."""
                if line.startswith(b"EHLO"):
                    self.wfile.write(b"250-mail\r\n250 " + (b"AUTH PLAIN\r\n" if isinstance(self.connection, ssl.SSLSocket) else b"STARTTLS\r\n"))
                elif line == b"STARTTLS\r\n":
                    self.wfile.write(b"220 go on\r\n")
                    self.request = tls.wrap_socket(self.request, server_side=True)
                    self.setup()
                elif line == b"AUTH PLAIN\r\n":
                    self.wfile.write(b"334 \r\n")
                    is_known = base64.b64decode(self.rfile.readline()).endswith(b"\0ann@example.org\0SECRET")
                    self.wfile.write(b"235 ok\r\n" if is_known else b"535 wrong password\r\n")
                else:
                    return False
                return True

        class Server(socketserver.ThreadingTCPServer):
            def verify_request(self, request: object, client_address: object) -> bool:
                receivers.connections += 1
                return True

        self._servers = [Server((address, 0), handler) for handler in (Web, Mail)]
        self._address = address
        for server in self._servers:
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def url(self, kind: str) -> str:
        web, mail = (f"{self._address}:{server.server_address[1]}" for server in self._servers)
        return f"smtp://{mail}" if kind == "mail" else f"http://{web}/{kind}/SECRET"

    def take(self, path: str, headers: Message, body: bytes) -> int:
        kind = path.split("/")[1]
        if kind not in READERS or self.is_rate_limited:
            return 429 if self.is_rate_limited else 404
        try:
            self.shown[kind].append(READERS[kind](headers, body))
        except (AssertionError, KeyError, ValueError):
            self.refused.append(f"{kind}: {body!r}")
            return 400
        return 204 if kind == "discord" else 200

    def take_mail(self, lines: list[bytes]) -> None:
        mail = email.message_from_bytes(b"".join(lines), policy=email.policy.strict)
        if all(line.isascii() and line.endswith(b"\r\n") and len(line) <= 1000 for line in lines) and all(
                mail[name] and not mail[name].defects for name in ("Date", "From", "To", "Subject", "Message-ID")):
            self.shown["mail"].append(mail.get_payload(decode=True).decode())
        else:
            self.refused.append(f"mail: {lines}")

    def until_shown(self, kind: str, text: str) -> str:
        def shown() -> str:
            found = [message for message in self.shown[kind] if text in message]
            assert found and not self.refused, (self.shown[kind], self.refused)
            return found[-1]
        return str(until(shown, 90, what=f"{kind} shows {text!r}", interval=0.2))

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()
