"""The iterators of scans, queries and change feeds.

A native generator ends when an exception passes through it, so after a timeout or an interruption
it would appear to be complete. These iterators continue with the next element instead.
"""

import asyncio
import sys
from collections import deque
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterator
from contextlib import contextmanager
from math import inf
from threading import Lock
from time import monotonic
from typing import Any, NoReturn

from ._retry import Cluster
from ._steps import Operation

# The time for which an asyncio iterator delivers elements before it lets timeouts and tasks run.
_SLICE_SECONDS = 0.001

type ReadPage[T] = Callable[[str | None], Operation[tuple[list[T], str | None]]]
"""Returns the elements at a token, which is None at first, and the next token if there is one."""


class Cursor[T]:
    """The position of an iteration, and the elements that it has fetched but not delivered."""

    def __init__(self, cluster: Cluster, read: ReadPage[T]):
        self.elements: deque[T] = deque()
        self._cluster = cluster
        self._read = read
        self._token: str | None = None
        self._has_more = True
        self._fetching = Lock()

    def needs_page(self) -> bool:
        if self.elements or self._has_more:
            self._cluster.check_open()
        return self._has_more and not self.elements

    @contextmanager
    def fetch(self) -> Iterator[Operation[None]]:
        """Provides the operation that fetches the next page, to one caller at a time."""
        if self._fetching.locked():
            raise RuntimeError("another thread or task is already waiting for this iterator")
        with self._fetching:
            yield self._fetch()

    def _fetch(self) -> Operation[None]:
        if self.needs_page():
            page, token = yield from self._read(self._token)
            if self._has_more:
                self.elements, self._token, self._has_more = deque(page), token, token is not None

    def remaining(self) -> Operation[list[T]]:
        """Fetches all remaining pages, and returns their elements."""
        found: list[T] = []
        while self.needs_page():
            yield from self._fetch()
            found += self.elements
            self.elements.clear()
        return found

    def end(self, error: BaseException | type[BaseException]) -> NoReturn:
        self.elements, self._has_more = deque(), False
        raise error


class BlockingIterator[T](Generator[T]):
    def __init__(self, cursor: Cursor[T], run: Callable[[Operation[None]], None]):
        self._cursor = cursor
        self._run = run

    def send(self, value: None) -> T:
        while self._cursor.needs_page():
            with self._cursor.fetch() as operation:
                self._run(operation)
        if not self._cursor.elements:
            raise StopIteration
        return self._cursor.elements.popleft()

    def throw(self, kind: Any, error: Any = None, traceback: Any = None) -> T:
        self._cursor.end(error or kind)


def _is_cancelled() -> bool:
    """Returns whether the current task may be cancelled when it next suspends."""
    task = asyncio.current_task()
    if task is None or task.cancelling():
        return True
    # An AnyIO scope does not cancel its task while the task is running.
    deadline = getattr(sys.modules.get("anyio"), "current_effective_deadline", None)
    return deadline is not None and deadline() <= task.get_loop().time()


class AsyncioIterator[T](AsyncGenerator[T]):
    def __init__(self, cursor: Cursor[T], run: Callable[[Operation[None]], Awaitable[None]]):
        self._cursor = cursor
        self._run = run
        self._suspend_at = -inf

    async def asend(self, value: None) -> T:
        # Suspending for every element would make each one wait for all other tasks.
        if monotonic() >= self._suspend_at or _is_cancelled():
            await asyncio.sleep(0)
            self._suspend_at = monotonic() + _SLICE_SECONDS
        while self._cursor.needs_page():
            with self._cursor.fetch() as operation:
                await self._run(operation)
        if not self._cursor.elements:
            raise StopAsyncIteration
        return self._cursor.elements.popleft()

    async def athrow(self, kind: Any, error: Any = None, traceback: Any = None) -> T:
        self._cursor.end(error or kind)
