"""HTTP responses in any form that a proxy may give them. httptools (llhttp) does the parsing."""

import gzip
import json
import zlib
from calendar import timegm
from dataclasses import dataclass, field
from email.utils import parsedate
from time import monotonic, time

from httptools import HttpParserCallbackError, HttpResponseParser

from ._errors import is_interruption

# Load balancers and NAT gateways silently drop connections that are idle for longer.
_IDLE_SECONDS = 30


@dataclass(slots=True)
class Response:
    status: int = 0
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""

    @property
    def media_type(self) -> str:
        return self.headers.get("content-type", "").partition(";")[0].strip().lower()

    def retry_after(self) -> float:
        """Returns the seconds that `Retry-After` specifies as a number or a date, or else 0."""
        text = self.headers.get("retry-after", "")
        if text.isdecimal():
            return float(text)
        until, now = parsedate(text), parsedate(self.headers.get("date", ""))
        return max(0, timegm(until) - (timegm(now) if now else time())) if until else 0


class Reader:
    """Assembles the responses of one connection."""

    def __init__(self) -> None:
        self._parser = HttpResponseParser(self)
        self._response = Response()
        self._body: list[bytes] = []
        self._complete: Response | None = None
        self.is_reusable = True
        self._used_at = monotonic()

    def feed(self, data: bytes) -> Response | None:
        """Returns the final response once it is complete. Empty data is the end of the stream."""
        if not data:
            return self._end_of_stream()
        try:
            # llhttp misreads the fields that frame a body if a tab follows their value.
            while not self._response.status and b"\t" in data:
                line, newline, data = data.partition(b"\n")
                self._parser.feed_data(line.replace(b"\t", b" ") + newline)
            self._parser.feed_data(data)
        except HttpParserCallbackError as error:
            # A signal handler raised an exception during a callback.
            raise (error.__context__ or error) from None
        complete, self._complete = self._complete, None
        return complete and _decode(complete, is_delimited=True)

    def _end_of_stream(self) -> Response:
        """Completes a body that ends with the connection (RFC 9112, section 6.3)."""
        response, self.is_reusable = self._response, False
        is_chunked = response.headers.get("transfer-encoding", "").lower().endswith("chunked")
        if not response.status or is_chunked or "content-length" in response.headers:
            raise ConnectionError("the connection was closed before the response was complete")
        response.body = b"".join(self._body)
        return _decode(response, is_delimited=False)

    def on_message_begin(self) -> None:
        if self._complete:  # An unsolicited response follows, such as 408.
            self.is_reusable = False

    def on_header(self, name: bytes, value: bytes) -> None:
        if self._response.status:
            return  # Trailer fields must not be merged into the header.
        headers = self._response.headers
        key, text = name.decode("latin-1").lower(), value.decode("latin-1").strip(" \t")
        is_list = key in headers and key in ("content-encoding", "transfer-encoding")
        headers[key] = f"{headers[key]},{text}" if is_list else text

    def on_headers_complete(self) -> None:
        self._response.status = self._parser.get_status_code()

    def on_body(self, body: bytes) -> None:
        self._body.append(body)

    def on_message_complete(self) -> None:
        if self._response.status >= 200 and not self._complete:
            self._response.body = b"".join(self._body)
            self._complete = self._response
            self.is_reusable = self._parser.should_keep_alive()
            self._used_at = monotonic()
        self._response, self._body = Response(), []

    def is_fresh(self) -> bool:
        return self.is_reusable and monotonic() - self._used_at < _IDLE_SECONDS


def _decode(response: Response, is_delimited: bool) -> Response:
    """Reverses the transformations of proxies. Raises `ConnectionError` for a damaged body."""
    if response.status == 203:
        response.status = 200
    try:
        for name in ("transfer-encoding", "content-encoding"):
            if name in response.headers:
                for coding in reversed(response.headers[name].lower().split(",")):
                    response.body = _decompress(coding.strip(), response.body)
        if not is_delimited and response.media_type == "application/json":
            json.loads(response.body, parse_int=str)  # Only the syntax can reveal a truncation.
    except (ValueError, EOFError, gzip.BadGzipFile, zlib.error) as error:
        if is_interruption(error):
            raise
        raise ConnectionError(f"the response is incomplete or invalid: {error}") from None
    return response


def _decompress(coding: str, body: bytes) -> bytes:
    if coding in ("", "identity", "chunked"):
        return body
    if not body:
        raise EOFError("the compressed body is empty")
    if coding in ("gzip", "x-gzip"):
        return gzip.decompress(body)
    if coding == "deflate":
        return zlib.decompress(body)
    raise ValueError(f"unsupported coding {coding}; disable it in the proxy")
