"""HTTPS servers on loopback whose responses a test controls, in place of a cluster."""

import itertools
import json
import socket
import ssl
import subprocess
import threading
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory


@dataclass
class Call:
    connection: socket.socket
    port: int
    method: str
    path: str
    headers: Message
    body: bytes

    @property
    def operation(self):
        """The client ID and the number of a write."""
        client, number = self.headers["Gamut-Operation-Id"].split(".")
        return client, int(number)


def error(status, code, reason):
    outcome = "unknown" if code == "unknown_outcome" else "refused"
    return status, {"outcome": outcome, "code": code, "reason": reason}


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with suppress(OSError):  # The client has rejected the certificate or given up.
            super().handle()

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        port = self.server.server_port
        call = Call(self.connection, port, self.command, self.path, self.headers, body)
        status, result, *fields = self.server.cluster.respond(call)
        data = result if isinstance(result, bytes) else json.dumps(result).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(data))
        for field in fields:
            self.send_header(*field)
        self.end_headers()
        self.wfile.write(data)

    do_PUT = do_POST = do_PATCH = do_DELETE = do_GET

    def log_message(self, *_):
        pass


class _Server(ThreadingHTTPServer):
    request_queue_size = 256


class ScriptedCluster(ExitStack):
    """Has the members of `Testbed` that a `Driver` needs. Every call succeeds by default."""

    native = []

    def __enter__(self):
        super().__enter__()
        self.calls = []
        self.script = lambda call: None
        """Returns a status, a body and any header fields, or None for the default. It may block."""
        self._client_ids = itertools.count(1)
        self.credentials = Path(self.enter_context(TemporaryDirectory("-gamut")))
        (self.credentials / "token").write_text("first")
        return self

    def gate(self):
        """Returns an event for a script to wait on, which is set at the latest on exit."""
        event = threading.Event()
        self.callback(event.set)
        return event

    def tls(self, certificate="ca"):
        """Returns a server context. Clients trust only the default certificate."""
        files = [self.credentials / f"{certificate}.{kind}" for kind in ("crt", "pem")]
        if not files[0].exists():
            request = (
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                f" -subj /CN={certificate} -addext subjectAltName=IP:127.0.0.1"
                " -addext keyUsage=digitalSignature,keyCertSign"
            )
            command = [*request.split(), "-out", files[0], "-keyout", files[1]]
            subprocess.run(command, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*files)
        return tls

    def node(self, certificate="ca"):
        """Starts a node and returns its address."""
        tls = self.tls(certificate)
        server = self.enter_context(_Server(("127.0.0.1", 0), _Handler))
        server.socket = tls.wrap_socket(server.socket, True, do_handshake_on_connect=False)
        server.cluster = self
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        self.callback(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def stopped_node(self):
        """Returns an address that refuses connections."""
        reserved = self.enter_context(socket.socket())
        reserved.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{reserved.getsockname()[1]}"

    def start(self, _, command, **streams):
        process = subprocess.Popen(list(map(str, command)), start_new_session=True, **streams)
        return self.enter_context(process)

    def respond(self, call):
        self.calls.append(call)
        return self.script(call) or (200, self._success(call))

    def _success(self, call):
        if call.path.startswith("/v1/clients"):
            return {"client": f"{next(self._client_ids)}-1"}
        if call.path.startswith("/v1/locks"):
            return {"fencingToken": len(self.calls), "validMillis": 600_000}
        if call.path.endswith("/batch/put"):
            count = len(json.loads(call.body)["items"])
            return {"results": [{"outcome": "done", "version": "v"}] * count}
        return {"version": "v", "changes": [], "position": "p"}
