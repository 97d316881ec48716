"""HTTP/1.1 connection pools. They never repeat a request, and report whether it was sent."""

import asyncio
import os
import select
import socket
import threading
from collections import defaultdict
from contextlib import suppress
from queue import SimpleQueue
from time import monotonic
from typing import cast

from httptools import HttpParserError, HttpParserUpgrade

from ._config import Address, Config
from ._errors import is_interruption
from ._responses import Reader, Response
from ._steps import Attempt, NoResponse, Race

# Each call in progress occupies a connection. Further calls of the asyncio client wait.
_CALLS_MAX = 128
_FAILURES = (OSError, HttpParserError, HttpParserUpgrade)
# After this status, the pools read the credentials again, and close the idle connections because
# each of them is bound to a client certificate.
UNAUTHENTICATED = 401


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
        self._idle: defaultdict[Address, list[tuple[socket.socket, Reader]]] = defaultdict(list)
        self._pid = os.getpid()
        self._abortable: set[socket.socket] = set()
        self._is_aborted = False
        self.is_closed = False

    def send(self, attempt: Attempt) -> Response | NoResponse:
        deadline = monotonic() + attempt.timeout
        try:
            connection, reader = self._reuse(attempt.address) or self._open(attempt)
        except OSError as error:
            if is_interruption(error):
                raise
            return NoResponse(error, was_sent=False)
        response = None
        try:
            if not attempt.outlasts_close:
                self._abortable.add(connection)
                if self._is_aborted:
                    return NoResponse(ConnectionAbortedError(), was_sent=False)
            connection.settimeout(attempt.timeout)
            connection.sendall(attempt.data)
            while (response := reader.feed(connection.recv(65536))) is None:
                connection.settimeout(max(0.001, deadline - monotonic()))
            return response
        except _FAILURES as error:
            if is_interruption(error):
                raise
            if isinstance(error, TimeoutError) and not attempt.expects_timeout:
                self._close_idle(attempt.address)
            return NoResponse(error, was_sent=True)
        finally:
            self._abortable.discard(connection)
            if response is not None and reader.is_reusable and not self.is_closed:
                self._idle[attempt.address].append((connection, reader))
            else:
                connection.close()
            if response is not None and response.status == UNAUTHENTICATED:
                self._close_idle()

    def race(self, race: Race) -> Response | NoResponse:
        results: SimpleQueue[tuple[int, Response | NoResponse]] = SimpleQueue()

        def send(index: int) -> None:
            try:
                results.put((index, self.send(race.attempts[index])))
            except Exception as error:
                results.put((index, NoResponse(error, was_sent=False)))

        for index in range(len(race.attempts)):
            threading.Thread(target=send, args=(index,), daemon=True).start()
        failures = {}
        for _ in race.attempts:
            index, result = results.get()
            if isinstance(result, Response):
                race.winner = index
                return result
            failures[index] = result
        return failures[0]

    def _reuse(self, address: Address) -> tuple[socket.socket, Reader] | None:
        if self._pid != os.getpid():
            self._close_idle()
            self._abortable.clear()
            self._pid = os.getpid()
        while True:
            try:
                connection, reader = self._idle[address].pop()
            except IndexError:
                return None
            if reader.is_fresh() and not _is_readable(connection):
                return connection, reader
            connection.close()

    def _open(self, attempt: Attempt) -> tuple[socket.socket, Reader]:
        host = attempt.address.host
        connection = socket.create_connection((host, attempt.address.port), attempt.timeout)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._config.reload()
        if self._config.tls:
            connection = self._config.tls.wrap_socket(connection, server_hostname=host)
        return connection, Reader()

    def _close_idle(self, address: Address | None = None) -> None:
        for connections in [self._idle[address]] if address else list(self._idle.values()):
            with suppress(IndexError):  # Other threads also take connections.
                while True:
                    connections.pop()[0].close()

    def abort(self) -> None:
        """Ends the current and future attempts that do not outlast the client."""
        self._is_aborted = True
        if self._pid == os.getpid():
            for connection in self._abortable.copy():
                with suppress(OSError):
                    # The override in SSLSocket would disable TLS under the other thread.
                    socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def close(self) -> None:
        self.is_closed = True
        self._close_idle()


class _AsyncConnection(asyncio.Protocol):
    transport: asyncio.Transport

    def __init__(self) -> None:
        self.reader = Reader()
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

    def eof_received(self) -> None:
        self.data_received(b"")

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
        self._abortable: set[_AsyncConnection] = set()
        self._is_aborted = False
        self.is_closed = False

    def calls(self) -> asyncio.Semaphore:
        """Returns the limit on the calls in progress."""
        self._enter_loop()
        return self._calls

    def _enter_loop(self) -> asyncio.AbstractEventLoop:
        loop = asyncio.get_running_loop()
        if loop is not self._loop:
            # Connections do not outlive their loop, as after a second asyncio.run.
            self._loop, self._idle, self._abortable = loop, defaultdict(list), set()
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
            if not attempt.outlasts_close:
                self._abortable.add(connection)
                if self._is_aborted:
                    return NoResponse(ConnectionAbortedError(), was_sent=False)
            connection.transport.write(attempt.data)
            result = await waiter
        finally:
            timer.cancel()
            self._abortable.discard(connection)
            is_complete = waiter.done() and not waiter.cancelled()
            if is_complete and connection.reader.is_reusable and not self.is_closed:
                self._idle[address].append(connection)
            else:
                connection.transport.abort()
        if isinstance(result, Response):
            if result.status == UNAUTHENTICATED:
                self._close_idle()
        elif isinstance(result.cause, TimeoutError) and not attempt.expects_timeout:
            for idle in self._idle.pop(address, []):
                idle.transport.abort()
        return result

    async def race(self, race: Race) -> Response | NoResponse:
        tasks = [asyncio.create_task(self.send(each)) for each in race.attempts]
        pending = set(tasks)
        try:
            while pending:
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                for task in done:
                    if isinstance(task.result(), Response):
                        race.winner = tasks.index(task)
                        return task.result()
            return tasks[0].result()
        finally:
            for task in pending:
                task.cancel()

    def _reuse(self, address: Address) -> _AsyncConnection | None:
        idle = self._idle[address]
        while idle:
            connection = idle.pop()
            if connection.reader.is_fresh():
                return connection
            connection.transport.abort()
        return None

    def abort(self) -> None:
        """Ends the current and future attempts that do not outlast the client."""
        self._enter_loop()
        self._is_aborted = True
        for connection in self._abortable:
            connection.fail(ConnectionAbortedError())

    def close(self) -> None:
        self.is_closed = True
        self._close_idle()

    def _close_idle(self) -> None:
        if self._loop is not None and not self._loop.is_closed():
            for connections in self._idle.values():
                for connection in connections:
                    connection.transport.abort()
        self._idle.clear()
