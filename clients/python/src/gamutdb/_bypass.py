"""Detects calls inside a transaction's function that do not belong to the transaction."""

import inspect
import logging
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from types import FrameType

from ._errors import RejectedError
from ._retry import Cluster

_LOG = logging.getLogger("gamutdb")


@dataclass(slots=True)
class _Run:
    cluster: Cluster
    body: object
    is_active: bool = True
    """A task inherits its context, and can outlive the function that has created it."""


_runs: ContextVar[tuple[_Run, ...]] = ContextVar("gamutdb_transactions", default=())
_reported: dict[tuple[str, str], object] = {}


@contextmanager
def running(cluster: Cluster, body: object) -> Iterator[None]:
    """Marks the current thread or task, and the tasks that it creates, as running `body`."""
    run = _Run(cluster, body)
    token = _runs.set((run, *(each for each in _runs.get() if each.is_active)))
    try:
        yield
    finally:
        run.is_active = False
        with suppress(ValueError):  # An abandoned coroutine is closed in another context.
            _runs.reset(token)


def check(cluster: Cluster) -> None:
    """Reports the current call if the function of one of this client's transactions makes it."""
    for run in _runs.get():
        if run.is_active and run.cluster is cluster:
            return _report(run)


def _report(run: _Run) -> None:
    method, frame = "", inspect.currentframe()
    while frame and _package(frame) == __package__:
        method, frame = frame.f_code.co_qualname, frame.f_back
    if frame and _package(frame) != "asyncio":
        site = f"at {frame.f_code.co_filename}:{frame.f_lineno}"
    elif code := getattr(run.body, "__code__", None):  # The call is a task, as in `gather`.
        site = f"in a task of the function at {code.co_filename}:{code.co_firstlineno}"
    else:
        site = "in a task"
    message = (
        f"{method} {site} is called inside a transaction's function, but is not part of the"
        " transaction; use the transaction's methods, or move the call out of the function"
    )
    if run.cluster.config.strict_transactions:
        raise RejectedError(message, "invalid_request")
    # Of several threads, only one stores its own object.
    if _reported.setdefault((method, site), first := object()) is first:
        _LOG.warning("%s", message)


def _package(frame: FrameType) -> object:
    return frame.f_globals.get("__package__")
