"""The lease of a distributed lock."""

import asyncio
import os
import secrets
import socket
import threading
from base64 import urlsafe_b64encode
from collections.abc import Iterator
from contextlib import suppress
from math import inf
from time import monotonic
from urllib.parse import quote

from . import _json
from ._errors import GamutError, LockLostError, RejectedError, UnavailableError
from ._retry import Cluster, Request
from ._steps import Operation

# A renewal guarantees the lock for this part of the lease, from when it was sent.
_GUARANTEED = 7 / 8
# Nodes limit the wait of one request. Each attempt extends it.
_WAIT_MAX = 240
_LEASE_MIN = 0.5
# A failover restarts every lease, so a release must outlast the outage that failed it.
_RELEASE_RETRY_SECONDS = 300
_RELEASE_PAUSE_SECONDS = 0.5

Schedule = Iterator[tuple[float, Operation[None]]]
"""Operations for a background thread or task, each with the seconds to wait before it."""


def _try_release(cluster: Cluster, request: Request) -> Operation[bool]:
    """Returns False if the release failed and a retry may succeed."""
    try:
        yield from cluster.send(request)
    except GamutError as error:
        return not isinstance(error, UnavailableError)
    return True


class Leases:
    """The leases of a client and its sessions. Thread-safe."""

    def __init__(self, cluster: Cluster):
        self.cluster = cluster
        self.active: set[Lease] = set()
        """The locks that are held or awaited."""
        self._failed_releases: dict[str, float] = {}
        """The target of each lock release that is being retried, and its deadline."""
        self._releaser = object()
        """Identifies the operation that retries them."""

    def revoke_all(self, deadline: float) -> list[Operation[None]]:
        """Returns an operation for each lock that signals its loss and releases it."""
        return [lease._revoke(deadline) for lease in self.active.copy()]

    def retry_release(self, target: str) -> Operation[None]:
        """Records a failed release, and returns the operation that retries all of them."""
        self._failed_releases[target] = monotonic() + _RELEASE_RETRY_SECONDS
        return self._retry_releases()

    def _retry_releases(self) -> Operation[None]:
        """Retries the failed releases one at a time, until a later call replaces this one."""
        self._releaser = releaser = object()
        for target, deadline in self._failed_releases.copy().items():
            while monotonic() < deadline:
                if self._releaser is not releaser:
                    return
                if (yield from _try_release(self.cluster, Request("DELETE", target))):
                    break
                yield _RELEASE_PAUSE_SECONDS
            self._failed_releases.pop(target, None)


class Lease:
    """A claim to a lock. A background task renews it until it is released or lost."""

    lost: threading.Event | asyncio.Event

    def __init__(self, leases: Leases, name: str, lease: float, wait: float, owner: str | None):
        self.name = name
        self._leases = leases
        self._cluster = leases.cluster
        self._lease = lease
        self._wait = wait
        self._owner = owner or f"{socket.gethostname()}/{os.getpid()}"
        self._encoded_name = name if isinstance(name, bytes) else str.encode(name)
        self._pid = os.getpid()
        self._claim = ""
        self._token: int | None = None
        self._valid_until = 0.0
        self._is_wanted = True

    @property
    def token(self) -> int:
        """The fencing token, which is higher than that of every earlier holder."""
        if self._token is None:
            raise RuntimeError(f"lock {self.name} has not been acquired")
        return self._token

    @property
    def is_held(self) -> bool:
        """Whether the lease is still certain. Use `fenced_by` to protect writes."""
        is_ours = self._pid == os.getpid() and not self._cluster.is_closed
        return is_ours and monotonic() < self._valid_until

    def _check_unused(self) -> None:
        if self._claim:
            raise RuntimeError("a lock object can be acquired once; call lock() again")

    def _target(self, suffix: str = "") -> str:
        # Proxies remove dot segments from a path, and nodes reject "..".
        if self._encoded_name == b"." or b".." in self._encoded_name.split(b"/"):
            encoded = urlsafe_b64encode(self._encoded_name).decode()
            return f"/v1/locks/{encoded}{suffix}?encoding=base64url"
        return f"/v1/locks/{quote(self._encoded_name, safe='')}{suffix}"

    def _acquire(self) -> Operation[None]:
        """Waits for the lock. After any exception, the caller must run `_release`."""
        self._cluster.check_open()
        self._leases.active.add(self)
        wait_until = monotonic() + self._wait
        while True:
            self._claim = secrets.token_hex(16)
            try:
                if (yield from self._request(wait_until)):
                    return
            except GamutError as error:
                is_waiting = error.code == "lock_held" and monotonic() + 0.01 < wait_until
                if error.code != "claim_gone" and not is_waiting:
                    if error.code == "lock_held" and self._wait <= 0:  # It was never queued.
                        self._leases.active.discard(self)
                    raise
                if is_waiting:  # A node keeps a claim whose request was repeated.
                    yield from self._delete_claim()
            if monotonic() > wait_until + self._cluster.timeout:
                raise UnavailableError(f"the lease of lock {self.name} expired", "unavailable")

    def _request(self, wait_until: float) -> Operation[bool]:
        claim = {"claim": self._claim, "owner": self._owner, "leaseMillis": int(self._lease * 1000)}
        sent_at = 0.0

        def prepare(request: Request) -> None:
            nonlocal sent_at
            if not self._is_wanted:
                raise UnavailableError(f"stopped waiting for lock {self.name}", "unavailable")
            sent_at = monotonic()
            wait = max(0, int(min(wait_until - sent_at, _WAIT_MAX) * 1000))
            request.body = _json.dumps({**claim, "waitMillis": wait})

        request = Request("POST", self._target(), wait_until=wait_until, prepare=prepare)
        request.probe = lambda: self._extend(self._cluster.timeout)
        held = _json.loads((yield from self._cluster.send(request)).body)
        self._token = held["fencingToken"]
        # The response may have been delayed, so its validity counts from the request.
        self._valid_until = sent_at + held["validMillis"] / 1000
        if self._valid_until - monotonic() < self._lease / 2:
            self._valid_until = yield from self._extend(self._lease * _GUARANTEED)
        return self.is_held

    def _stop_waiting(self) -> Operation[None]:
        """Makes a concurrent `_acquire` fail. Repeat it in case it overtakes that request."""
        self._is_wanted = False
        if self._claim:
            request = Request("DELETE", self._target("/" + self._claim), timeout=1)
            yield from _try_release(self._cluster, request)

    def _waiting_renewals(self) -> Schedule:
        """The renewals to run while `_acquire` waits."""
        while self._wait > 0:
            yield max(self._lease, _LEASE_MIN) / 4, self._renew_waiting()

    def _renew_waiting(self) -> Operation[None]:
        """Keeps the claim in the queue, in case the node that waits for it is frozen."""
        with suppress(GamutError):  # A claim that still waits is renewed, with `lock_held`.
            yield from self._extend(self._lease)

    def _extend(self, timeout: float) -> Operation[float]:
        request = Request("PUT", self._target("/" + self._claim), timeout=timeout, is_strict=True)
        request.attempt_timeout = min(self._lease / 8, self._cluster.config.attempt_timeout)
        sent_at = 0.0

        def prepare(_: Request) -> None:
            nonlocal sent_at
            sent_at = monotonic()

        request.prepare = prepare
        yield from self._cluster.send(request)
        return sent_at + self._lease * _GUARANTEED

    def _renewals(self) -> Schedule:
        """The renewals of an acquired lock. They end when it is lost or released."""
        while self.is_held:
            yield max(0, self._valid_until - monotonic() - self._lease * 5 / 8), self._renew()

    def _renew(self) -> Operation[None]:
        valid_until = 0.0
        if self.is_held:
            with suppress(RejectedError):
                valid_until = yield from self._extend(self._valid_until - monotonic())
        # A lock that was reported as lost stays lost.
        self._valid_until = valid_until if self.is_held else 0

    def _release(self, deadline: float = inf) -> Operation[None]:
        self._valid_until = 0
        if self not in self._leases.active or not self._claim:
            return
        yield from self._delete_claim(deadline)
        self._leases.active.discard(self)

    def _release_again_if_cancelled(self, error: BaseException) -> None:
        """Schedules a second release, unless `error` is the outcome of the request for the lock."""
        if not isinstance(error, GamutError):
            self._run_in_background(self._release_again())

    def _release_again(self) -> Operation[None]:
        """Repeats a release that may have overtaken the cancelled request for the lock."""
        yield min(self._lease, self._cluster.config.attempt_timeout)
        if self._claim:
            yield from self._delete_claim()

    def _delete_claim(self, deadline: float = inf) -> Operation[None]:
        request = Request("DELETE", self._target("/" + self._claim), is_release=True)
        remaining = max(0.001, deadline - monotonic())
        request.timeout = min(self._lease, self._cluster.timeout, remaining)
        if not (yield from _try_release(self._cluster, request)) and not self._cluster.is_closed:
            self._run_in_background(self._leases.retry_release(request.target))

    def _run_in_background(self, operation: Operation[None]) -> None:
        raise NotImplementedError

    def _revoke(self, deadline: float) -> Operation[None]:
        """Signals the loss of the lock and then releases it, because the client is closed."""
        if self._pid == os.getpid():
            self.lost.set()
            yield from self._release(deadline)

    def _report_loss(self, was_held: bool, error: type[BaseException] | None) -> None:
        """Fails if the lock was lost in its block, unless the block has raised its own error."""
        if was_held or error is not None:
            return
        cause = "was released by close()" if self._cluster.is_closed else "ended"
        message = f"the lease of lock {self.name} {cause}, so another client may have held it"
        raise LockLostError(message, "claim_gone")
