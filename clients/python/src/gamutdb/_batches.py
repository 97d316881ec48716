"""Batches of any size, which are sent as requests within the limits of a node."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from ._errors import (
    GamutError,
    RejectedError,
    UnknownOutcomeError,
    after_lost_attempt,
    from_json,
    is_retryable,
)
from ._responses import Response
from ._retry import Cluster, Request, Session
from ._steps import Operation

_COUNT_MAX = 1000
# Half of the limit for a body, so that several requests fit in a node's memory for them.
_SIZE_MAX = 4 << 20


def _chunks(entries: list[bytes]) -> Iterator[list[bytes]]:
    chunk: list[bytes] = []
    size = 0
    for entry in entries:
        if chunk and (len(chunk) == _COUNT_MAX or size + len(entry) > _SIZE_MAX):
            yield chunk
            chunk, size = [], 0
        chunk.append(entry)
        size += len(entry)
    if chunk:
        yield chunk


@dataclass(frozen=True, slots=True)
class Batch:
    """A batch route. The result for each entry is a JSON object or a `GamutError`."""

    cluster: Cluster
    session: Session | None
    target: str

    def read(self, keys: list[bytes]) -> Operation[list[Any]]:
        def send(request: Request, _: int) -> Operation[Response]:
            return self.cluster.send(request)

        results = yield from self._send_all(b"keys", keys, send)
        # A response has a size limit, so the remaining values take further requests.
        pending = len(keys)
        while 0 < len(left := [i for i, r in enumerate(results) if _is_over_limit(r)]) < pending:
            pending = len(left)
            try:
                more = yield from self._send_all(b"keys", [keys[i] for i in left], send)
            except GamutError as error:
                more = [error] * pending
            for i, result in zip(left, more, strict=True):
                results[i] = result
        return results

    def write(self, items: list[bytes]) -> Operation[list[Any]]:
        return self._send_all(b"items", items, self.cluster.write)

    def _send_all(
        self, name: bytes, entries: list[bytes], send: Callable[[Request, int], Operation[Response]]
    ) -> Operation[list[Any]]:
        self.cluster.check_open()
        results: list[Any] = []
        for chunk in _chunks(entries):
            request = Request("POST", self.target, body=b'{"%s":[%s]}' % (name, b",".join(chunk)))
            try:
                results += yield from self._send(request, len(chunk), send)
            except GamutError as error:
                if not results:
                    raise
                results += [error] * len(chunk)
                unsent = RejectedError(f"not sent after a failure: {error}", "unavailable")
                return results + [unsent] * (len(entries) - len(results))
        return results

    def _send(
        self, request: Request, count: int, send: Callable[[Request, int], Operation[Response]]
    ) -> Operation[list[Any]]:
        """Repeats a request until each item has a conclusive result, and keeps the first."""
        settled: dict[int, Any] = {}

        def check(response: Response, is_lost: bool) -> GamutError | None:
            again = None
            for i, result in enumerate(self.cluster.loads(response.body)["results"]):
                error = None if result["outcome"] == "done" else from_json(result)
                if error is None:
                    settled.setdefault(i, result)
                elif not is_retryable(error):
                    settled.setdefault(i, after_lost_attempt(error) if is_lost else error)
                elif i not in settled and not isinstance(again, UnknownOutcomeError):
                    again = error
            return again

        request.session, request.check = self.session, check
        try:
            yield from send(request, count)
        except GamutError as error:
            if not settled:
                raise
            return [settled.get(i, error) for i in range(count)]
        return [settled[i] for i in range(count)]


def _is_over_limit(result: Any) -> bool:
    return isinstance(result, GamutError) and result.code == "limit_exceeded"
