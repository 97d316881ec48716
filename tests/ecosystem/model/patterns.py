"""Expected results. A pattern is plain data, or a class here if the node has a choice."""

import time
from dataclasses import dataclass
from itertools import islice

from .documents import canonical, loads

UNREPORTED = "unreported"


class Mismatch(Exception):
    pass


def require(condition, expected, actual):
    if not condition:
        raise Mismatch(f"expected {expected!r:.700}\n    got {actual!r:.700}")


class Bindings:
    """The values that the node chose during one sequence."""

    def __init__(self):
        self.values = {}
        self.started = time.time()

    def resolve(self, argument):
        match argument:
            case Symbol():
                return self.values[argument]
            case bytes():
                return argument.hex()
            case dict():
                return {name: self.resolve(each) for name, each in argument.items()}
            case list() | tuple():
                return [self.resolve(each) for each in argument]
        return argument

    def match(self, expected, actual):
        """Raises Mismatch unless `actual` fits. It may have fields that `expected` does not."""
        if actual == UNREPORTED:
            return
        match expected:
            case Pattern():
                expected.match(self, actual)
            case dict():
                is_complete = isinstance(actual, dict) and expected.keys() <= actual.keys()
                require(is_complete, expected, actual)
                for name, each in expected.items():
                    self._match_part(name, each, actual[name])
            case list() | tuple():
                require(isinstance(actual, list) and len(actual) == len(expected), expected, actual)
                for i, each in enumerate(expected):
                    self._match_part(i, each, actual[i])
            case _:
                require(self.resolve(expected) == actual, expected, actual)

    def _match_part(self, name, expected, actual):
        try:
            self.match(expected, actual)
        except Mismatch as error:
            raise Mismatch(f"{name}: {error}") from None


class Pattern:
    def match(self, bindings, actual):
        raise NotImplementedError


@dataclass(eq=False)
class Symbol(Pattern):
    """An opaque string that is the same wherever it occurs. Later calls can pass it."""

    kind: str

    def match(self, bindings, actual):
        require(isinstance(actual, str) and actual, self, actual)
        require(bindings.values.setdefault(self, actual) == actual, bindings.values[self], actual)


@dataclass(eq=False)
class FencingToken(Symbol):
    previous: "FencingToken | None"
    rank: int

    def __repr__(self):
        return f"FencingToken({self.rank})"

    def match(self, bindings, actual):
        super().match(bindings, actual)
        previous = int(bindings.values.get(self.previous, 0))
        require(int(actual) > previous, f"a token above {previous}", actual)


@dataclass
class OneOf(Pattern):
    choices: tuple

    def match(self, bindings, actual):
        require(actual in self.choices, self, actual)


@dataclass
class Json(Pattern):
    """JSON text with this value, in any notation."""

    value: object

    def match(self, bindings, actual):
        is_equal = isinstance(actual, str) and canonical(loads(actual)) == canonical(self.value)
        require(is_equal, self, actual)


@dataclass
class Time(Pattern):
    """A time during the sequence, plus an offset."""

    offset_ms: int = 0

    def match(self, bindings, actual):
        require(isinstance(actual, int | float), self, actual)
        seconds = (actual - self.offset_ms) / 1000
        require(bindings.started - 2 <= seconds <= time.time() + 2, self, actual)


@dataclass
class AnyOrder(Pattern):
    elements: list

    def match(self, bindings, actual):
        require(isinstance(actual, list) and len(actual) == len(self.elements), self, actual)
        remaining = list(actual)
        for expected in self.elements:
            for candidate in remaining:
                saved = dict(bindings.values)
                try:
                    bindings.match(expected, candidate)
                except Mismatch:
                    bindings.values = saved
                else:
                    remaining.remove(candidate)
                    break
            else:
                require(False, expected, remaining)


@dataclass
class Rows(Pattern):
    """Groups of rows in order. Within a group, only the rows of one key have a defined order.

    With a `limit`, the result ends after so many rows, which may be any of their group.
    """

    groups: list
    limit: int | None = None

    @property
    def rows(self):
        return [row for group in self.groups for row in group]

    def match(self, bindings, actual):
        keys = [bindings.resolve(row["key"]) for row in self.rows]
        found = [row["key"] for row in actual]
        require(len(found) == len(keys[: self.limit]), keys[: self.limit], found)
        rows = iter(actual)
        for group in self.groups:
            taken = list(islice(rows, len(group)))
            if len(taken) < len(group):
                chosen = [row["key"] for row in taken]
                group = [row for row in group if bindings.resolve(row["key"]) in chosen]
            pair = [sorted(each, key=lambda row: row["key"]) for each in (group, taken)]
            wanted, got = ([bindings.resolve(row["key"]) for row in each] for each in pair)
            require(wanted == got, keys, found)
            bindings.match(*pair)


@dataclass
class Pages(Pattern):
    rows: Rows
    limit: int

    def match(self, bindings, actual):
        sizes = [len(page) for page in actual]
        require(max(sizes, default=0) <= self.limit, f"pages of at most {self.limit}", sizes)
        bindings.match(self.rows, [row for page in actual for row in page])
