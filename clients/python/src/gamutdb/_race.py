"""Concurrent requests to several nodes."""

import asyncio
import threading
from dataclasses import dataclass
from queue import SimpleQueue

from ._http import AsyncPool, Attempt, NoResponse, Pool
from ._responses import Response


@dataclass(slots=True)
class Race:
    """Attempts whose result is the earliest response, or else the failure of the first attempt."""

    attempts: list[Attempt]
    winner: int = 0
    """The index of the attempt that gave the result."""

    def run(self, pool: Pool) -> Response | NoResponse:
        results: SimpleQueue[tuple[int, Response | NoResponse]] = SimpleQueue()

        def send(index: int) -> None:
            try:
                results.put((index, pool.send(self.attempts[index])))
            except Exception as error:
                results.put((index, NoResponse(error, was_sent=False)))

        for index in range(len(self.attempts)):
            threading.Thread(target=send, args=(index,), daemon=True).start()
        failures = {}
        for _ in self.attempts:
            index, result = results.get()
            if isinstance(result, Response):
                self.winner = index
                return result
            failures[index] = result
        return failures[0]

    async def run_async(self, pool: AsyncPool) -> Response | NoResponse:
        tasks = [asyncio.create_task(pool.send(each)) for each in self.attempts]
        pending = set(tasks)
        try:
            while pending:
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                for task in done:
                    if isinstance(task.result(), Response):
                        self.winner = tasks.index(task)
                        return task.result()
            return tasks[0].result()
        finally:
            for task in pending:
                task.cancel()
