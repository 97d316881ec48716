"""Generates a sequence of calls from a seed, each with the response that the model expects."""

import importlib
import pkgutil
from dataclasses import dataclass
from random import Random

from . import inputs, scenarios
from .database import OPERATIONS, Database, outcome

TIMEOUT_MS = 60_000
HTTP_CLIENTS = ("python", "asyncio", "typescript", "go")
CLIENTS = (*HTTP_CLIENTS, "java")
TABLES = {
    "ranges": {"partitionBy": "range", "splitAt": ["b", "n"], "changes": "1d"},
    "hashed": {"partitions": 2, "ttl": "5h", "changes": "1d"},
    "leader": {"strategy": "single-leader", "acknowledge": "sync", "partitions": 1},
    "local": {"strategy": "local", "partitions": 1},
    "latest": {"strategy": "leaderless", "conflict": "last-writer-wins", "partitions": 2},
    "siblings": {"strategy": "leaderless", "partitions": 2},
    "counters": {"strategy": "leaderless", "conflict": "counter", "partitions": 1},
}
ORDERED = ("ranges", "hashed", "leader", "local")
WITH_VALUES = (*ORDERED, "latest", "siblings")
INDEXED = ("ranges", "hashed", "siblings")
INDEXES = {"by-n": ["n"], "by-kind": ["kind", "n"], "by-tag": ["tags"], "by-city": ["address.city"]}
SCENARIOS = []


def scenario(times=1, only=()):
    """Registers a function that each sequence runs so many times, in random order.

    A scenario that is `only` for some interfaces runs after those that all interfaces share.
    """

    def register(function):
        SCENARIOS.extend([(function, only)] * times)
        return function

    return register


@dataclass
class Step:
    call: dict
    expected: dict
    is_observer: bool


class Generator:
    def __init__(self, seed, interface, is_secure):
        self.random = Random(seed)
        self.interface = interface
        self.prefix = f"{interface}-{seed}-"
        self.is_secure = is_secure
        self.db = Database()
        self.steps = []
        self.sessions = []
        self.partitions = [b"a", *self.random.sample(inputs.KEYS, 9)]
        self.sorts = [b"", b"", b"", *self.random.sample(inputs.KEYS, 3)]
        self._versions = {}

    def call(self, op, *, is_observer=False, session=None, complete=None, **arguments):
        """Appends a call without its None arguments. Returns the pattern of a successful result."""
        expected = outcome(OPERATIONS[op], self.db, **given(**arguments))
        seed = self.random.getrandbits(31)
        call = given(op=op, seed=seed, session=session, complete=complete, **arguments)
        self.steps.append(Step(call, expected, is_observer))
        return expected.get("ok")

    def observe(self, op, **arguments):
        """Appends a call of a second client, which always uses HTTP."""
        return self.call(op, is_observer=True, complete=True, **arguments)

    def connect(self, timeout_ms=TIMEOUT_MS, **options):
        self.call("connect", timeout_ms=timeout_ms, **options)
        self.sessions = []

    def maybe(self, *choices, chance=0.3):
        return self.random.choice(choices) if choices and self.random.random() < chance else None

    def table(self, *kinds):
        return self.prefix + self.random.choice(kinds or WITH_VALUES)

    def key(self, table):
        return self.maybe(*self.db.tables[table].items, chance=0.6) or self.new_key()

    def new_key(self):
        return self.random.choice(self.partitions), self.random.choice(self.sorts)

    def value(self):
        return inputs.value(self.random)

    def ttl(self):
        return self.maybe(*inputs.TTLS)

    def level(self):
        levels = ["linearizable", "causal", "session", "eventual", "atomic", "regular"]
        return self.maybe(*levels, "bounded=1ms")

    def session(self):
        return self.maybe(*self.sessions)

    def condition(self, table, key):
        """Returns the options of a condition, which need not be satisfied."""
        kind = self.maybe("if_absent", "if_present", "if_version", chance=0.5)
        if not kind or self.db.tables[table].conflict == "siblings":
            return {}
        if kind != "if_version":
            return {kind: self.random.random() < 0.85}
        versions = self._versions.setdefault((table, key), [])
        if item := self.call("get", table=table, key=key, complete=True):
            versions.append(item["siblings"][0]["version"])
        return given(if_version=self.maybe(*versions[-2:], chance=1))


def given(**arguments):
    return {name: each for name, each in arguments.items() if each is not None}


def generate(seed, interface, is_secure):
    for module in pkgutil.iter_modules(scenarios.__path__):
        importlib.import_module(f"{scenarios.__name__}.{module.name}")
    g = Generator(seed, interface, is_secure)
    g.connect()
    for kind, options in TABLES.items():
        g.call("create_table", table=g.table(kind), options=options, exist_ok=g.maybe(True))
        for index, fields in INDEXES.items() if kind in INDEXED else ():
            g.call("create_index", table=g.table(kind), index=index, fields=fields)
        for _ in range(3) if kind in INDEXED else ():
            keys = dict.fromkeys(g.new_key() for _ in range(8))
            items = [{"key": key, "value": g.value()} for key in keys]
            g.call("put_many", table=g.table(kind), items=items)
    shared = [function for function, only in SCENARIOS if not only]
    specific = [function for function, only in SCENARIOS if interface in only]
    for functions in (shared, specific):
        for function in g.random.sample(functions, len(functions)):
            function(g)
    for table in list(g.db.tables):
        g.observe("scan", table=table)
        g.call("drop_table", table=table)
    return g.steps
