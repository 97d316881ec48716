"""The saved positions of a consumer, in the format that all clients and `gamut status` read.

The table `consumers` has, under the consumer's name, the position of each partition with the sort
key `TABLE/NUMBER`. An online migration replaces a table by a new generation with a higher ID and
other partitions. A partition that was read to its end has a position in the next generation, and
`TABLE/table` identifies the generation that the consumer reads.

A position is `start`, `now`, or this in URL-safe Base64, with integers in LEB128:

    crc32c u32 LE · format u8 = 1 · table ID · count · (partition ID difference · length · bytes)…
"""

import re
from base64 import urlsafe_b64decode, urlsafe_b64encode
from contextlib import suppress
from dataclasses import dataclass
from io import BytesIO

from . import _catalog
from ._errors import ChangesGoneError, ConditionError, RejectedError
from ._retry import Cluster
from ._steps import Operation
from ._tables import TableOperations
from ._values import Fence, Item, WriteOptions

_TABLE = "consumers"
_GENERATION = "table"
_FORMAT = b"\x01"
_NO_PARTITION = 2**31 - 1


def _crc32c(data: bytes) -> bytes:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return (crc ^ 0xFFFFFFFF).to_bytes(4, "little")


def _integer(data: BytesIO) -> int:
    number = shift = 0
    while byte := data.read(1):
        number |= (byte[0] & 0x7F) << shift
        if byte[0] < 0x80:
            return number
        shift += 7
    raise ValueError('invalid position; specify "start", "now" or the position of a change')


def _body(position: str) -> BytesIO:
    data = urlsafe_b64decode(position + "==")
    return BytesIO(data[5:] if data[4:5] == _FORMAT else b"")


def generation_of(position: str) -> int:
    """Returns the ID of the table of a position, or 0 for `start` and `now`."""
    return 0 if position in ("start", "now") else _integer(_body(position))


def _partition_ids(position: str) -> set[int]:
    if not generation_of(position):
        return set()
    data, ids = _body(position), [0]
    _integer(data)
    for _ in range(_integer(data)):
        ids.append(ids[-1] + _integer(data))
        data.read(_integer(data))
    return set(ids) - {0}


def start_of(generation: int) -> str:
    """Returns the position before the oldest retained change of a generation."""
    body = bytearray(_FORMAT)
    while generation >= 0x80:
        body.append(generation & 0x7F | 0x80)
        generation >>= 7
    body += bytes([generation, 0])
    return urlsafe_b64encode(_crc32c(bytes(body)) + body).decode().rstrip("=")


@dataclass(frozen=True, slots=True)
class Stage:
    """The generation of a table that a consumer reads."""

    generation: int
    partition_count: int
    """0 for a range-partitioned table before its first items."""
    start: str
    """The position for partitions without a saved one."""

    def is_over(self, position: str) -> bool:
        return generation_of(position) > self.generation


class Positions:
    """The saved positions of one consumer in one table."""

    def __init__(self, cluster: Cluster, consumer: str, table: str):
        self.feed = TableOperations(cluster, table, None)
        self._cluster = cluster
        self._saved = TableOperations(cluster, _TABLE, None)
        self._consumer = consumer
        self._prefix = table + "/"

    def open(self) -> Operation[None]:
        return _catalog.create_table(self._cluster, _TABLE, True, {})

    def _get(self, name: int | str) -> Operation[Item | None]:
        return self._saved.get((self._consumer, f"{self._prefix}{name}"), None)

    def _put(self, name: int | str, position: str, options: WriteOptions) -> Operation[object]:
        key = (self._consumer, f"{self._prefix}{name}")
        return self._saved.put(key, position.encode(), options)

    def _all(self) -> Operation[dict[str, str]]:
        found, token = {}, None
        while True:
            page = yield from self._saved.scan_page(
                1000, token, {"within": self._consumer, "sort_prefix": self._prefix}
            )
            for item in page.items:
                found[item.key_bytes[1].decode().removeprefix(self._prefix)] = item.value.decode()
            if (token := page.token) is None:
                return found

    def _generation_at(self, position: str) -> Operation[int]:
        while not generation_of(position):
            try:
                page = yield from self.feed.read_changes(position, 0, 0)
            except ChangesGoneError:  # The first partition of a replaced generation is empty.
                page = yield from self.feed.read_changes(position, 0, None)
            position = page.position
        return generation_of(position)

    def _partition_count(self, generation: int) -> Operation[int]:
        """A table's description omits replaced generations, but this error covers them."""
        try:
            yield from self.feed.read_changes(start_of(generation), 0, _NO_PARTITION)
        except RejectedError as error:
            if count := re.search(f"no partition {_NO_PARTITION}: it has ([0-9]+)", str(error)):
                return int(count[1])
            raise
        return 0

    def stage(self, start: str) -> Operation[Stage]:
        """Finds the generation to continue in. `start` applies if no position is saved."""
        saved = yield from self._all()
        if _GENERATION in saved:
            generation, is_first = generation_of(saved[_GENERATION]), False
        else:
            resumed = min(filter(None, map(generation_of, saved.values())), default=0)
            first = 0 if resumed and start == "start" else (yield from self._generation_at(start))
            generation = resumed or first
            is_first = generation == first and start != "start"
        count = yield from self._partition_count(generation)
        return Stage(generation, count, start if is_first else start_of(generation))

    def saved(self, stage: Stage, partition: int) -> Operation[str | None]:
        """Returns the saved position of a partition, unless it is of an earlier generation."""
        item = yield from self._get(partition)
        position = item.value.decode() if item else None
        return None if position and 0 < generation_of(position) < stage.generation else position

    def save(self, stage: Stage, partition: int, position: str, lock: Fence) -> Operation[None]:
        if stage.is_over(position):
            yield from self._advance(stage.generation)
        yield from self._put(partition, position, {"fenced_by": lock})

    def _advance(self, generation: int) -> Operation[None]:
        """Records which generation is read, unless a later one is."""
        while True:
            noted = yield from self._get(_GENERATION)
            if noted and generation_of(noted.value.decode()) >= generation:
                return
            unchanged: WriteOptions = (
                {"if_version": noted.version} if noted else {"if_absent": True}
            )
            with suppress(ConditionError):
                yield from self._put(_GENERATION, start_of(generation), unchanged)
                return

    def is_over(self, stage: Stage) -> Operation[bool]:
        """Returns whether the consumer's processes have together read a generation to its end."""
        noted = yield from self._get(_GENERATION)
        generation = generation_of(noted.value.decode()) if noted else 0
        if generation != stage.generation:
            return generation > stage.generation
        saved = yield from self._all()
        later = min(generation_of(saved.get(str(i), "start")) for i in range(stage.partition_count))
        if later > generation:
            yield from self._advance(later)
        return later > generation

    def restart(self, position: str) -> Operation[None]:
        yield from self.open()
        generation, partitions = yield from self._divide(position)
        covered = _partition_ids(position)
        before = yield from self._all()
        outdated = [
            name
            for name, each in before.items()
            if not covered or 0 < generation_of(each) < generation
        ]
        # Until the last write, an interrupted restart repeats changes instead of skipping them.
        if outdated or not covered or _GENERATION in before:
            yield from self._put(_GENERATION, start_of(generation), {})
        for name in outdated:
            if name != _GENERATION:
                yield from self._saved.delete((self._consumer, self._prefix + name), {})
        for i, each in partitions.items():
            yield from self._put(i, each, {})

    def _divide(self, position: str) -> Operation[tuple[int, dict[int, str]]]:
        """Returns the generation of a position, and what to save for each partition it covers."""
        covered = _partition_ids(position)
        while True:
            generation = yield from self._generation_at(position)
            found: dict[int, str] = {}
            for i in range((yield from self._partition_count(generation))):
                if position == "now":  # If saved, it would skip the changes before the next run.
                    found[i] = (yield from self.feed.read_changes(position, 0, i)).position
                elif not covered or covered & (yield from self._ids_of(generation, i)):
                    found[i] = position
            # Otherwise a migration has just replaced the table.
            if all(generation_of(each) in (0, generation) for each in found.values()):
                return generation, found

    def _ids_of(self, generation: int, partition: int) -> Operation[set[int]]:
        """Returns the ID of a partition, or nothing if it was replaced and has no changes."""
        try:
            page = yield from self.feed.read_changes(start_of(generation), 0, partition)
        except ChangesGoneError:
            return set()
        return _partition_ids(page.position)
