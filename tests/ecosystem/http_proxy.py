"""A reverse proxy that uses the freedoms of RFC 9110, 9111 and 9112.

Each request gets a random subset of the proxy's features, which depends only on the seed and the
number of the request. `TRANSFORMATIONS` preserve every result. `FAULTS` make a client retry, so a
write that would be rejected can have an unknown outcome instead.
"""

import gzip
import http.client
import itertools
import random
import re
import socket
import threading
import time
import zlib
from collections import Counter
from contextlib import suppress
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urljoin

TRANSFORMATIONS = (
    # Requests
    "normalized-uri",
    "chunked-request",
    "expect-continue",
    "forwarding-fields",
    "request-field-case",
    "cache",
    # Response header
    "interim",
    "status-203",
    "reason-phrase",
    "field-case",
    "field-order",
    "field-whitespace",
    "repeated-fields",
    "large-header",
    "media-type",
    "weak-etag",
    # Response body
    "negotiated-coding",
    "imposed-coding",
    "chunked",
    "chunk-extensions",
    "trailers",
    "close-delimited",
    "http-1.0",
    "connection-close",
    "fragments",
)
FAULTS = (
    "error-page",
    "error-page-after-forwarding",
    "web-page",
    "retry-after",
    "repeated-request",
    "truncated",
    "idle-close",
    "idle-408",
)
_HOP_BY_HOP = {"connection", "keep-alive", "transfer-encoding", "content-length", "expect", "te"}


class HttpProxy:
    """Listens on `address`, and forwards to the HOST:PORT of a node without TLS.

    `features` and `rate`, the probability of each, can be changed between requests. `used` counts
    their uses. With `tls`, a server context, the proxy terminates TLS.
    """

    def __init__(self, target_address, seed, *, features=TRANSFORMATIONS, rate=0.2, tls=None):
        self.target_address, self.seed = target_address, seed
        self.features, self.rate = features, rate
        self.used = Counter()
        self.retries = 0
        """The number of writes that a client has sent again despite a prompt response."""
        self._answered = set()
        self._tls = tls
        self._numbers = itertools.count()
        self._cache = {}
        self._connections = set()

    def __enter__(self):
        self._server = server = _Server(("127.0.0.1", 0), _Handler)
        if self._tls:
            server.socket = self._tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
        server.proxy = self
        self.address = f"127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()
        for connection in self._connections.copy():
            with suppress(OSError):
                socket.socket.shutdown(connection, socket.SHUT_RDWR)


class _Server(ThreadingHTTPServer):
    request_queue_size = 256


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        self.proxy = self.server.proxy
        self.proxy._connections.add(self.connection)
        with suppress(OSError, http.client.HTTPException):  # The client or the node has left.
            super().handle()
        self.proxy._connections.discard(self.connection)

    def uses(self, feature):
        if feature in self.chosen:
            self.proxy.used[feature] += 1
        return feature in self.chosen

    def do_GET(self):
        number = next(self.proxy._numbers)
        self.random = random.Random(f"{self.proxy.seed}/{number}")
        self.chosen = {f for f in self.proxy.features if self.random.random() < self.proxy.rate}
        start, operation = time.monotonic(), self.headers["Gamut-Operation-Id"]
        self.proxy.retries += operation in self.proxy._answered
        if number % 2:  # Retries must be able to succeed.
            self.chosen -= set(FAULTS)
        status, fields, body = self.obtain(self.read_body())
        body = self.encode(fields, body)
        is_json = fields.get("content-type", "").startswith("application/json")
        data = self.frame(fields, body)
        # No recipient can detect every truncation of a body that ends with the connection.
        is_detectable = "connection" not in fields or (is_json and body.startswith(b"{"))
        if data and is_detectable and self.uses("truncated"):
            data, self.close_connection = data[: self.random.randrange(len(data) // 2 + 1)], True
        if operation and status == 200 and time.monotonic() - start < 0.5:
            self.proxy._answered.add(operation)
        self.write(self.interim() + self.header(status, fields) + data)
        if not self.close_connection and self.uses("idle-408"):
            self.write(b"HTTP/1.1 408 Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
            self.close_connection = True
        self.close_connection |= self.uses("idle-close")

    do_PUT = do_POST = do_PATCH = do_DELETE = do_GET

    def read_body(self):
        if "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while size := int(self.rfile.readline().split(b";")[0], 16):
            body += self.rfile.read(size + 2)[:-2]
        http.client.parse_headers(self.rfile)
        return body

    def obtain(self, body):
        """Returns the status, fields and body from the node, the cache or the proxy itself."""
        if self.uses("error-page"):
            return _page(self.random.choice([408, 421, 500, 502, 503, 599]))
        if self.uses("web-page"):
            return _page(200)
        if self.uses("retry-after"):
            when = self.random.choice(["0", formatdate(usegmt=True), time.asctime(time.gmtime())])
            return _page(self.random.choice([429, 503]), **{"retry-after": when})
        if self.command == "GET" and self.uses("cache") and self.path in self.proxy._cache:
            status, fields, content = self.proxy._cache[self.path]
            return status, {**fields, "age": "1"}, content
        if self.command in ("GET", "PUT", "DELETE") and self.uses("repeated-request"):
            self.forward(body)
        status, fields, content = self.forward(body)
        # Without a directive, a cache may choose a lifetime (RFC 9111, section 4.2.2).
        is_storable = not re.search("no-store|no-cache|private", fields.get("cache-control", ""))
        if self.command == "GET" and status in (200, 300, 404, 410) and is_storable:
            self.proxy._cache[self.path] = status, dict(fields), content
        if self.uses("error-page-after-forwarding"):
            return _page(self.random.choice([502, 504]))
        return status, fields, content

    def forward(self, body):
        target = _normalize(self.path) if self.uses("normalized-uri") else self.path
        fields = [each for each in self.headers.items() if each[0].lower() not in _HOP_BY_HOP]
        if self.uses("forwarding-fields"):
            fields += [("Via", "1.1 a"), ("Via", "1.0 b (proxy)"), ("Forwarded", "for=_hidden")]
        if body and self.uses("expect-continue"):
            fields.append(("Expect", "100-continue"))
        if body and self.uses("chunked-request"):
            fields.append(("Transfer-Encoding", "chunked"))
            body = self.chunks(body) + b"\r\n"
        elif self.command != "GET":
            fields.append(("Content-Length", len(body)))
        if self.uses("request-field-case"):
            fields = [(self.mixed_case(name), value) for name, value in fields]
        lines = [f"{self.command} {target} HTTP/1.1", *(f"{n}: {v}" for n, v in fields), "", ""]
        host, port = self.proxy.target_address.rsplit(":", 1)
        with socket.create_connection((host, int(port)), 400) as node:
            with suppress(ConnectionError):  # The node can respond before it has read the body.
                node.sendall("\r\n".join(lines).encode("latin-1") + body)
            with http.client.HTTPResponse(node) as response:
                response.begin()
                names = [name.lower() for name in response.headers]
                fields = {n: response.getheader(n) for n in names if n not in _HOP_BY_HOP}
                return response.status, fields, response.read()

    def encode(self, fields, body):
        """Applies content codings. A request without Accept-Encoding accepts all of them."""
        if "content-encoding" in fields:
            return body
        accepted = self.headers.get("Accept-Encoding", "*")
        if self.uses("negotiated-coding") and accepted == "*":
            fields["content-encoding"] = "zstd"
            return _zstd(body)
        # A gateway acts as an origin server, which may disregard preferences (RFC 9110, 12.4.1).
        if self.uses("imposed-coding"):
            codings = self.random.choices(["gzip", "GZip", "x-gzip", "deflate"], k=2)
            del codings[self.random.randint(1, 2) :]
            fields["content-encoding"] = ", ".join(codings)
            for coding in codings:
                body = zlib.compress(body) if coding == "deflate" else gzip.compress(body, mtime=0)
        return body

    def frame(self, fields, body):
        is_old = self.uses("http-1.0")
        if self.uses("close-delimited"):
            fields["connection"], self.close_connection = "close", True
            return body
        if self.uses("connection-close"):
            fields["connection"], self.close_connection = "x-hop, Close", True
        self.close_connection |= is_old
        if is_old or not (self.uses("chunked") or self.chosen & {"chunk-extensions", "trailers"}):
            fields["content-length"] = str(len(body))
            return body
        fields["transfer-encoding"] = self.random.choice(["chunked", "Chunked"])
        trailers = b""
        if self.uses("trailers"):
            fields["trailer"] = "Server-Timing, ETag"
            trailers = b'Server-Timing: total;dur=1\r\nETag: "of-the-proxy"\r\n'
        return self.chunks(body) + trailers + b"\r\n"

    def chunks(self, body):
        extensions = (
            [b";a", b";a=b;c=d", b';a="x;\\"y"'] if self.uses("chunk-extensions") else [b""]
        )

        def size(part):
            digits = self.random.choice([b"%x", b"%X", b"%08x"]) % len(part)
            return digits + self.random.choice(extensions) + b"\r\n"

        return b"".join(size(part) + part + b"\r\n" for part in self.split(body)) + size(b"")

    def interim(self):
        responses = [
            b"HTTP/1.1 100 Continue\r\n\r\n",
            b"HTTP/1.1 102 Processing\r\n\r\n",
            b"HTTP/1.1 103 Early Hints\r\nLink: </a>; rel=preload\r\n\r\n",
            b"HTTP/1.1 199 \r\nGamut-Expires: 2000-01-01T00:00:00Z\r\n\r\n",
        ]
        count = self.random.randint(1, 3) if self.uses("interim") else 0
        for each in self.random.choices(responses, k=count):
            self.write(each)
        return responses[0] if count == 3 else b""  # It arrives with the final response.

    def header(self, status, fields):
        if status == 200 and self.uses("status-203"):
            status = 203
        if "etag" in fields and self.uses("weak-etag"):
            fields["etag"] = "W/" + fields["etag"].removeprefix("W/")
        if "content-type" in fields and self.uses("media-type"):
            media_type = self.mixed_case(fields["content-type"].split(";")[0])
            fields["content-type"] = media_type + ' ; Charset="UTF-8"'
        pairs = list(fields.items())
        if self.uses("field-order"):
            self.random.shuffle(pairs)
        if self.uses("repeated-fields"):
            lists = ("content-encoding", "connection", "trailer")
            pairs = [(n, e) for n, v in pairs for e in (v.split(", ") if n in lists else [v])]
            pairs += [("via", "1.1 a"), ("via", "1.1 b (caf\xe9)"), ("x-empty", "")]
        if self.uses("large-header"):
            pairs += [("set-cookie", f"c{i}={'x' * 3000}") for i in range(8)]
        if self.uses("field-case"):
            pairs = [(self.mixed_case(name), value) for name, value in pairs]
        spaces = ["", "  ", "\t", " \t "] if self.uses("field-whitespace") else None
        reason = self.random.choice(["", "Tr\xe8s\tbien"]) if self.uses("reason-phrase") else "Done"
        lines = [f"HTTP/1.{0 if 'http-1.0' in self.chosen else 1} {status} {reason}"]
        for name, value in pairs:
            before, after = self.random.choices(spaces, k=2) if spaces else (" ", "")
            lines.append(f"{name}:{before}{value}{after}")
        return "\r\n".join([*lines, "", ""]).encode("latin-1")

    def write(self, data):
        *parts, last = self.split(data) if self.uses("fragments") else [data]
        for part in parts:
            self.wfile.write(part)
            time.sleep(0.0005)
        self.wfile.write(last)

    def split(self, data):
        cuts = sorted({0, len(data), *(self.random.randint(0, len(data)) for _ in range(6))})
        return [data[start:end] for start, end in itertools.pairwise(cuts)]

    def mixed_case(self, text):
        return "".join(self.random.choice([c.lower(), c.upper()]) for c in text)

    def log_message(self, *_):
        pass


def _page(status, **fields):
    return status, {"content-type": "text/html", **fields}, b"<h1>D\xe9sol\xe9</h1>"


def _normalize(target):
    """Decodes unreserved characters and removes dot segments (RFC 9110, section 4.2.3)."""

    def decode(escape):
        character = unquote(escape[0])
        return character if re.fullmatch("[A-Za-z0-9._~-]", character) else escape[0].upper()

    return urljoin("/", re.sub("%[0-9A-Fa-f]{2}", decode, target))


def _zstd(body):
    """Returns a Zstandard frame of uncompressed blocks (RFC 8878)."""
    blocks = [body[i : i + 65536] for i in range(0, len(body), 65536)]
    content = b"".join((len(each) << 3).to_bytes(3, "little") + each for each in blocks)
    return b"\x28\xb5\x2f\xfd\x00\x38" + content + b"\x01\x00\x00"
