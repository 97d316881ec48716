"""HTTP/1.1 connection pools. They never repeat a request, and report whether it was sent."""

import asyncio
import os
import select
import socket
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, field
from time import monotonic
from typing import cast

from httptools import HttpParserError, HttpParserUpgrade, HttpResponseParser

from ._config import Address, Config

# Load balancers and NAT gateways silently drop connections that are idle for longer.
_IDLE_SECONDS = 30
# Each call in progress occupies a connection. Further calls of the asyncio client wait.
_CALLS_MAX = 128
_FAILURES = (OSError, HttpParserError, HttpParserUpgrade)
# After this status, the pools read the credentials again, and close the idle connections because
# each of them is bound to a client certificate.
UNAUTHENTICATED = 401


@dataclass(slots=True)
class Attempt:
    address: Address
    data: bytes
    timeout: float


@dataclass(slots=True)
class Response:
    status: int = 0
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""


@dataclass(slots=True)
class NoResponse:
    cause: Exception
    was_sent: bool


class _Reader:
    """Parses the responses of one connection."""

    def __init__(self) -> None:
        self._parser = HttpResponseParser(self)
        self._response = Response()
        self._body: list[bytes] = []
        self._complete: Response | None = None
        self.is_reusable = True
        self.used_at = monotonic()

    def feed(self, data: bytes) -> Response | None:
        if not data:
            raise ConnectionError("the connection was closed before the response was complete")
        self._parser.feed_data(data)
        complete, self._complete = self._complete, None
        return complete

    def on_header(self, name: bytes, value: bytes) -> None:
        self._response.headers[name.decode("latin-1").lower()] = value.decode("latin-1")

    def on_body(self, body: bytes) -> None:
        self._body.append(body)

    def on_message_complete(self) -> None:
        self._response.status = self._parser.get_status_code()
        self._response.body = b"".join(self._body)
        self._complete, self._response, self._body = self._response, Response(), []
        self.is_reusable = self._parser.should_keep_alive()
        self.used_at = monotonic()

    def is_fresh(self) -> bool:
        return self.is_reusable and monotonic() - self.used_at < _IDLE_SECONDS


def _is_readable(connection: socket.socket) -> bool:
    if not hasattr(select, "poll"):
        return bool(select.select([connection], [], [], 0)[0])
    poll = select.poll()
    poll.register(connection, select.POLLIN)
    return bool(poll.poll(0))


class Pool:
    """Blocking connections. Thread-safe, and safe to use after a fork."""

    def __init__(self, config: Config):
        self._config = config
        self._idle: defaultdict[Address, list[tuple[socket.socket, _Reader]]] = defaultdict(list)
        self._pid = os.getpid()
        self.is_closed = False

    def send(self, attempt: Attempt) -> Response | NoResponse:
        deadline = monotonic() + attempt.timeout
        try:
            connection, reader = self._reuse(attempt.address) or self._open(attempt)
        except OSError as error:
            return NoResponse(error, was_sent=False)
        response = None
        try:
            connection.settimeout(attempt.timeout)
            connection.sendall(attempt.data)
            while (response := reader.feed(connection.recv(65536))) is None:
                connection.settimeout(max(0.001, deadline - monotonic()))
            return response
        except _FAILURES as error:
            return NoResponse(error, was_sent=True)
        finally:
            if response is not None and reader.is_reusable and not self.is_closed:
                self._idle[attempt.address].append((connection, reader))
            else:
                connection.close()
            if response is not None and response.status == UNAUTHENTICATED:
                self._close_idle()

    def _reuse(self, address: Address) -> tuple[socket.socket, _Reader] | None:
        if self._pid != os.getpid():
            self._close_idle()
            self._pid = os.getpid()
        while True:
            try:
                connection, reader = self._idle[address].pop()
            except IndexError:
                return None
            if reader.is_fresh() and not _is_readable(connection):
                return connection, reader
            connection.close()

    def _open(self, attempt: Attempt) -> tuple[socket.socket, _Reader]:
        host = attempt.address.host
        connection = socket.create_connection((host, attempt.address.port), attempt.timeout)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._config.reload()
        if self._config.tls:
            connection = self._config.tls.wrap_socket(connection, server_hostname=host)
        return connection, _Reader()

    def _close_idle(self) -> None:
        for connections in list(self._idle.values()):
            with suppress(IndexError):  # Other threads also take connections.
                while True:
                    connections.pop()[0].close()

    def close(self) -> None:
        self.is_closed = True
        self._close_idle()


class _AsyncConnection(asyncio.Protocol):
    transport: asyncio.Transport

    def __init__(self) -> None:
        self.reader = _Reader()
        self.waiter: asyncio.Future[Response | NoResponse] | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes) -> None:
        if self.waiter is None or self.waiter.done():
            self.fail(ConnectionError("unexpected data"))
            return
        try:
            if (response := self.reader.feed(data)) is not None:
                self.waiter.set_result(response)
        except _FAILURES as error:
            self.fail(error)

    def connection_lost(self, exc: Exception | None) -> None:
        self.fail(exc or ConnectionError("the connection was closed"))

    def fail(self, cause: Exception) -> None:
        self.reader.is_reusable = False
        self.transport.abort()
        if self.waiter is not None and not self.waiter.done():
            self.waiter.set_result(NoResponse(cause, was_sent=True))


class AsyncPool:
    """Connections of one event loop."""

    def __init__(self, config: Config):
        self._config = config
        self._idle: defaultdict[Address, list[_AsyncConnection]] = defaultdict(list)
        self._loop: asyncio.AbstractEventLoop | None = None
        self._calls = asyncio.Semaphore(_CALLS_MAX)
        self.is_closed = False

    def calls(self) -> asyncio.Semaphore:
        """Returns the limit on the calls in progress."""
        self._enter_loop()
        return self._calls

    def _enter_loop(self) -> asyncio.AbstractEventLoop:
        loop = asyncio.get_running_loop()
        if loop is not self._loop:
            # Connections do not outlive their loop, as after a second asyncio.run.
            self._loop, self._idle = loop, defaultdict(list)
            self._calls = asyncio.Semaphore(_CALLS_MAX)
        return loop

    async def send(self, attempt: Attempt) -> Response | NoResponse:
        loop = self._enter_loop()
        deadline = loop.time() + attempt.timeout
        address = attempt.address
        connection = self._reuse(address)
        if connection is None:
            self._config.reload()
            try:
                async with asyncio.timeout_at(deadline):
                    _, connection = await loop.create_connection(
                        _AsyncConnection, address.host, address.port, ssl=self._config.tls
                    )
            except OSError as error:
                return NoResponse(error, was_sent=False)
        waiter: asyncio.Future[Response | NoResponse] = loop.create_future()
        connection.waiter = waiter
        timer = loop.call_at(deadline, connection.fail, TimeoutError("timed out"))
        try:
            connection.transport.write(attempt.data)
            result = await waiter
        finally:
            timer.cancel()
            is_complete = waiter.done() and not waiter.cancelled()
            if is_complete and connection.reader.is_reusable and not self.is_closed:
                self._idle[address].append(connection)
            else:
                connection.transport.abort()
        if isinstance(result, Response) and result.status == UNAUTHENTICATED:
            self._close_idle()
        return result

    def _reuse(self, address: Address) -> _AsyncConnection | None:
        idle = self._idle[address]
        while idle:
            connection = idle.pop()
            if connection.reader.is_fresh():
                return connection
            connection.transport.abort()
        return None

    def close(self) -> None:
        self.is_closed = True
        self._close_idle()

    def _close_idle(self) -> None:
        if self._loop is not None and not self._loop.is_closed():
            for connections in self._idle.values():
                for connection in connections:
                    connection.transport.abort()
        self._idle.clear()
