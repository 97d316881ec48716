"""Failover and exactly-once retries."""

import logging
import os
import random
import ssl
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from math import inf
from time import monotonic, time
from typing import Any
from urllib.parse import parse_qs

from httptools import HttpParserError

from . import _json, _sites
from ._config import Address, Config
from ._errors import (
    GamutError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
    after_lost_attempt,
    from_json,
    is_client_id_expired,
    is_retryable,
)
from ._nodes import Nodes, Round
from ._responses import Response
from ._steps import Attempt, NoResponse, Operation, Race
from ._values import plain

_LOG = logging.getLogger("gamutdb")
_CLIENT_ID_SECONDS = 3600
# Partitions keep every outcome after the lowest unfinished write, so a stuck write ends the ID.
_SPREAD_RENEWED = 16_384
# Further writes wait for the next ID. This is half of what a partition keeps for one client.
_SPREAD_MAX = 32_768
_POLL_SECONDS = 0.005
_ROUND_TRIPS_PER_GET = 5
# A commit with ranges or index rows prepares several times, all within one attempt.
_ROUND_TRIPS_PER_ATTEMPT = 20
_ROUND_TRIPS_PER_CALL = 20
_NO_CLIENT_ID = "writes need a client ID, and no node granted one"
_UNTRANSFORMED = "Accept-Encoding: identity\r\nCache-Control: no-transform\r\n"
# A pause between attempts notices within this time that the client was closed.
_PAUSE_SLICE_SECONDS = 0.5
# The time for a node's own timeout response to arrive.
_GRACE_SECONDS = 0.25
# A node that has not responded for this long when its caller gives up may be frozen.
_SLOW_SECONDS = 0.05
# A node that delays its response on purpose cannot be told from a frozen one, so no attempt waits
# much longer than this.
SILENCE_SECONDS = 5
# A node releases a claim at the end of its wait, which must not coincide with the next attempt.
_LAST_WAIT_SECONDS = SILENCE_SECONDS + 2
# A replaced token is invalid a moment before its file is written.
_RELOAD_PAUSES = (0, 0.25, 0.5, 0.75)


@dataclass(slots=True)
class Session:
    token: str


@dataclass(slots=True)
class Request:
    method: str
    target: str
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""
    session: Session | None = None
    is_write: bool = False
    is_repeatable: bool = True
    """Whether a write is sent again after an attempt that may have been applied."""
    tolerated: str | None = None
    """An error code that the caller treats as success, also after a lost response."""
    starts_job: bool = False
    """Whether status 202 is a success. For any other request, only a proxy returns it."""
    is_release: bool = False
    """Whether the request releases a lock, which a closed client still does."""
    timeout: float | None = None
    attempt_timeout: float | None = None
    wait_until: float = 0
    """The time until which the node may deliberately delay its response."""
    probe: Callable[[], Operation[object]] | None = None
    """Finds a responsive node, after a wait was interrupted because its node may be frozen."""
    is_strict: bool = False
    """Whether the call ends at its timeout, without waiting for a node's own timeout response."""
    prepare: Callable[[Request], None] | None = None
    """Updates the request before each attempt."""
    check: Callable[[Response, bool], GamutError | None] | None = None
    """Finds failures in a successful response, given whether an earlier response was lost."""


class _ClientId:
    """A client ID, and the numbers of its writes that may still be retried."""

    def __init__(self, text: str, requested_at: float):
        self.text = text
        self.pid = os.getpid()
        # Unlike the monotonic clock, the wall clock advances while the machine is suspended.
        self._renew_at = requested_at + _CLIENT_ID_SECONDS / 2
        self.usable_until = requested_at + _CLIENT_ID_SECONDS * 0.9
        self._renewed_at = -inf
        self._lock = threading.Lock()
        self._next = 1
        self._unfinished: dict[int, None] = {}

    def _spread(self) -> int:
        return self._next - next(iter(self._unfinished), self._next)

    def starts_renewal(self) -> bool:
        """Returns whether the caller must request the next ID."""
        with self._lock:
            spread = self._spread()
            is_due = spread > _SPREAD_RENEWED or time() > self._renew_at
            if not is_due or monotonic() < self._renewed_at + (30 if spread < _SPREAD_MAX else 1):
                return False
            self._renewed_at = monotonic()
            return True

    def begin(self, count: int) -> int | None:
        """Returns the first of `count` new numbers, or None if the ID has no room for them."""
        with self._lock:
            if self._spread() >= _SPREAD_MAX:
                return None
            first = self._next
            self._next += count
            self._unfinished[first] = None
            return first

    def lowest_unfinished(self) -> int:
        with self._lock:
            return next(iter(self._unfinished))

    def finish(self, first: int) -> None:
        with self._lock:
            del self._unfinished[first]


def backoff(failures: int) -> float:
    return random.uniform(0.5, 1) * min(0.5, 0.005 * 2.0 ** min(failures, 10))


class Cluster:
    """The state that the operations of one client share. Thread-safe."""

    def __init__(self, config: Config):
        self.config = config
        self.loads = _json.decoder(config.fractions, config.integers)
        """Decodes JSON that contains the application's values."""
        self._nodes = Nodes(len(config.addresses))
        self._site = _sites.Site()
        self._id: _ClientId | None = None
        self._granting_until = 0.0
        self._round_trip = 0.0
        self.is_closed = False

    @property
    def timeout(self) -> float:
        """The seconds for a call. The default grows with the distance between the nodes."""
        count = _ROUND_TRIPS_PER_CALL if self.config.has_default_timeout else 0
        return self.config.timeout + count * self._round_trip

    def check_open(self, is_lost: bool = False) -> None:
        """Fails if the client is closed. `is_lost` is whether a write may have been applied."""
        if self.is_closed:
            raise _final(RejectedError("the client is closed", "unavailable"), is_lost)

    def write(self, request: Request, count: int = 1) -> Operation[Response]:
        """Sends a write of `count` items with an operation ID, so that it is applied once."""
        start = monotonic()
        client, first = yield from self._number(count, start + (request.timeout or self.timeout))

        def prepare(request: Request) -> None:
            request.headers["Gamut-Lowest-Unfinished"] = str(client.lowest_unfinished())

        request.headers["Gamut-Operation-Id"] = f"{client.text}.{first}"
        self._site.confine(request.headers)
        request.prepare = prepare
        request.is_write = True
        try:
            return (yield from self.send(request, start))
        except GamutError as error:
            if is_client_id_expired(error):
                client.usable_until = 0  # A clock has jumped.
            raise
        finally:
            client.finish(first)

    def _number(self, count: int, deadline: float) -> Operation[tuple[_ClientId, int]]:
        """Waits for a client ID with room, and returns it with the first of `count` numbers."""
        while True:
            self.check_open()
            client, now = self._id, monotonic()
            if client is None or client.pid != os.getpid() or time() >= client.usable_until:
                if now < min(self._granting_until, deadline):
                    yield _POLL_SECONDS
                    continue
                self._granting_until = now + 1
                yield from self._grant(deadline - now)
            elif client.starts_renewal():
                # Leaderless tables remain writable with the current ID.
                with suppress(UnavailableError):
                    yield from self._grant((deadline - now) / 10)
            elif first := client.begin(count):
                return client, first
            elif now < deadline:
                yield _POLL_SECONDS
            else:
                message = "not sent: too many writes are unfinished, and no new client ID arrived"
                raise UnavailableError(message, "unavailable")

    def _grant(self, timeout: float) -> Operation[None]:
        requested_at = time()
        request = Request("POST", f"/v1/clients?lifetimeMillis={_CLIENT_ID_SECONDS * 1000}")
        request.timeout = max(0.001, timeout)
        try:
            response = yield from self.send(request)
        except UnavailableError as error:
            message = f"not sent: {error} ({_NO_CLIENT_ID})"
            raise UnavailableError(message, error.code, error.details) from None
        except GeneratorExit:
            self._granting_until = 0  # Other writes must not wait for a cancelled request.
            raise
        self._id = _ClientId(_json.loads(response.body)["client"], requested_at)
        self._granting_until = 0

    def send(self, request: Request, start: float | None = None) -> Operation[Response]:
        """Sends a request to one node after another until it has a conclusive response."""
        addresses = self.config.addresses
        now = monotonic()
        start = max(start or now, request.wait_until)
        deadline = max(now + 0.001, start + (request.timeout or self.timeout))
        limit = request.attempt_timeout or self.config.attempt_timeout
        node, failures, is_lost = self._nodes.preferred, 0, False
        untrusted: set[int] = set()
        tried = Round(len(addresses))
        reload_pauses = list(_RELOAD_PAUSES) if self.config.credentials is not None else []
        # When the first attempt was sent that may have been applied, also in part.
        effective_at: float | None = None
        # The node of that attempt, if its connection broke. It may still accept the site token.
        origin: int | None = None
        outlasts_close = request.is_write or request.is_release
        round_trips = _ROUND_TRIPS_PER_GET if request.method == "GET" else _ROUND_TRIPS_PER_ATTEMPT
        while True:
            if not request.is_release:
                self.check_open(is_lost)
            distance = 0 if request.attempt_timeout else round_trips * self._round_trip
            budget = min(limit + distance, deadline - now)
            age = 0 if effective_at is None else max(1e-6, now - effective_at)
            may_be_frozen = self._nodes.may_be_frozen(node)
            targets = tried.candidates(node) if may_be_frozen else [node]
            is_ping = len(targets) > 1 or (may_be_frozen and request.is_write and not is_lost)
            sent = Request("GET", "/livez") if is_ping else request
            wait = max(0, request.wait_until - now)
            probe = request.probe if wait > _LAST_WAIT_SECONDS else None
            timeout = SILENCE_SECONDS if probe else wait + budget + _GRACE_SECONDS
            if request.is_strict:
                timeout = min(timeout, max(0.001, deadline - now))
            attempts = []
            for each in targets:
                address = addresses[each]
                data = self._encode(sent, address, budget, age)
                attempts.append(Attempt(address, data, timeout, outlasts_close, bool(probe)))
            race = Race(attempts) if len(attempts) > 1 else None
            try:
                result = yield race or attempts[0]
            except GeneratorExit:  # The call was cancelled or interrupted.
                if monotonic() - now >= wait + _SLOW_SECONDS and self._nodes.preferred == node:
                    self._nodes.leave(node, is_silent=True)
                raise
            assert result is not None
            if isinstance(result, Response):
                if race:
                    node = self._nodes.preferred = targets[race.winner]
                self._nodes.responded(node)
                is_misplaced = not is_ping and self._site.record(request.headers, result)
                if is_misplaced and origin is not None:
                    node, origin = origin, None
                elif is_misplaced:
                    del request.headers[_sites.HEADER]
                if is_ping or is_misplaced:
                    if (now := monotonic()) >= deadline:
                        raise _final(UnavailableError("timed out", "unavailable"), is_lost)
                    continue
            elif is_ping:
                result.was_sent = False
            if not outlasts_close:
                self.check_open()
            error = self._failure(request, addresses[node], result, is_lost)
            if error is None:
                assert isinstance(result, Response)
                return result
            if error.code == request.tolerated:
                raise error
            deadline = max(deadline, start + (request.timeout or self.timeout))
            is_timeout = isinstance(result, NoResponse) and monotonic() - now >= timeout * 0.9
            if probe and is_timeout:
                with suppress(GamutError):
                    yield from probe()
                node, now = self._nodes.preferred, monotonic()
                if now >= deadline:
                    raise _final(error, is_lost)
                continue
            is_lost |= request.is_write and isinstance(error, UnknownOutcomeError)
            if is_lost and not request.is_repeatable:
                self._nodes.leave(node, is_silent=isinstance(result, NoResponse))
                raise error
            is_partial = isinstance(result, Response) and result.status == 200
            if effective_at is None and (is_lost or is_partial):
                effective_at = now
                origin = node if isinstance(result, NoResponse) and not is_timeout else None
            failures += 1
            tried.failed(targets, is_timeout)
            pause = 0.0 if failures < len(addresses) else backoff(failures)
            if isinstance(result, NoResponse):
                if isinstance(result.cause, ssl.SSLCertVerificationError):
                    untrusted.add(node)
            elif result.status == 429:
                pause += result.retry_after() * random.uniform(0.5, 1)
            elif result.status == 503 and pause and not error.details:
                # A proxy's estimate of an outage must leave time for another attempt.
                pause += min(result.retry_after(), (deadline - monotonic()) / 2)
            if len(untrusted) == len(addresses):
                error = RejectedError(f"{error}; check ca.crt", "untrusted_certificate")
            is_expired = request.is_write and is_client_id_expired(error)
            is_retried = is_retryable(error) and not is_expired
            if error.code == "unauthenticated" and reload_pauses:
                is_retried, pause = True, reload_pauses.pop(0)
            if is_retried:
                authority = addresses[node].authority
                _LOG.debug("a %s request to %s failed: %s", request.method, authority, error.code)
                node = self._nodes.leave(node, is_silent=isinstance(result, NoResponse))
            if not is_retried or monotonic() + pause >= deadline:
                raise _final(error, is_lost)
            if monotonic() - now >= wait + budget * 0.9:
                limit *= 2
            while pause > _PAUSE_SLICE_SECONDS and not self.is_closed:
                yield _PAUSE_SLICE_SECONDS
                pause -= _PAUSE_SLICE_SECONDS
            yield min(pause, _PAUSE_SLICE_SECONDS)
            if error.code == "unauthenticated":
                self.config.reload()
            now = monotonic()
            if now >= deadline:
                raise _final(error, is_lost)

    def _encode(self, request: Request, address: Address, budget: float, age: float) -> memoryview:
        if request.prepare:
            request.prepare(request)
        headers = request.headers
        headers["Host"] = address.authority
        headers["Gamut-Timeout-Millis"] = str(max(1, int(budget * 1000)))
        if "Gamut-Operation-Id" in headers:
            headers["Gamut-Attempt-Age-Millis"] = str(int(age * 1000) + (age > 0))
        if request.session:
            headers["Gamut-Session"] = plain(request.session.token)
        if request.method != "GET":
            headers["Content-Length"] = str(len(request.body))
        if not "".join(headers.values()).isprintable():
            raise ValueError("a token, version or context contains a control character")
        lines = "".join([f"{name}: {value}\r\n" for name, value in headers.items()])
        head = f"{request.method} {request.target} HTTP/1.1\r\n{lines}{_UNTRANSFORMED}"
        return memoryview(f"{head}{self.config.authorization()}\r\n".encode() + request.body)

    def _failure(
        self, request: Request, address: Address, result: Response | NoResponse, is_lost: bool
    ) -> GamutError | None:
        if isinstance(result, NoResponse):
            cause = str(result.cause) or type(result.cause).__name__
            message = f"no response from {address.authority}: {cause}"
            if isinstance(result.cause, HttpParserError):
                message += "; check that it is a node's HTTP port"
            if result.was_sent:
                return UnknownOutcomeError(message, "unknown_outcome")
            return UnavailableError(message, "unavailable")
        if (millis := result.headers.get("gamut-round-trip-millis", "")).isdecimal():
            self._round_trip = int(millis) / 1000
        if request.session and "gamut-session" in result.headers:
            request.session.token = result.headers["gamut-session"]
        if result.status in (200, 300) or (result.status == 202 and request.starts_job):
            if result.media_type == "text/html":
                message = f"{address.authority} returned a web page; check the address and proxy"
                return UnknownOutcomeError(message, "unknown_outcome")
            if ignored := _ignored_parameters(request, result):
                message = f"{address.authority} does not support {ignored}; upgrade the node"
                return RejectedError(message, "invalid_request")
            return request.check(result, is_lost) if request.check else None
        return self._error(address, result)

    def _error(self, address: Address, response: Response) -> GamutError:
        try:
            body: Any = _json.loads(response.body)
            if body["outcome"] in ("refused", "unknown"):
                return from_json(body)
        except ValueError, KeyError, TypeError:
            pass  # The response is from a proxy or another program.
        message = f"{address.authority} returned HTTP status {response.status}"
        if response.status >= 500 or response.status in (408, 421, 429):
            return UnknownOutcomeError(message, "unknown_outcome")
        return RejectedError(f"{message}; check that it is a node's HTTP port", "invalid_request")


def _ignored_parameters(request: Request, response: Response) -> str:
    """Lists the parameters that the node has ignored, except those that a proxy has added."""
    header = response.headers.get("gamut-ignored-parameters", "")
    if not header or header.endswith("..."):  # A truncated list may omit any parameter.
        return header
    sent = parse_qs(request.target.partition("?")[2], keep_blank_values=True)
    return ", ".join(name for name in header.replace(",", " ").split() if name in sent)


def _final(error: GamutError, is_lost: bool) -> GamutError:
    if is_lost:
        return after_lost_attempt(error)
    if isinstance(error, UnknownOutcomeError):
        return UnavailableError(str(error), "unavailable")
    return error
