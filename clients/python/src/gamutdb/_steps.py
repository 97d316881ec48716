"""The interface between operations and I/O.

An operation is a generator without I/O, which the blocking and the asyncio client both run. It
yields an `Attempt` or a `Race` to send requests, or a number of seconds to sleep.
"""

from collections.abc import Generator
from dataclasses import dataclass

from ._config import Address
from ._responses import Response


@dataclass(slots=True)
class Attempt:
    address: Address
    data: memoryview
    """Unlike bytes, a view does not reveal the token in tracebacks with local variables."""
    timeout: float
    outlasts_close: bool
    """Whether the attempt continues when the client is closed, because its outcome matters."""
    expects_timeout: bool
    """Otherwise, a timeout suggests that the idle connections to the address are dead too."""


@dataclass(slots=True)
class Race:
    """Attempts whose result is the earliest response, or else the failure of the first attempt."""

    attempts: list[Attempt]
    winner: int = 0
    """The index of the attempt that gave the result."""


@dataclass(slots=True)
class NoResponse:
    cause: Exception
    was_sent: bool


Step = Attempt | Race | float
type Operation[T] = Generator[Step, Response | NoResponse | None, T]
