"""Keys and values that are easy to encode wrongly."""

from decimal import Decimal

from .documents import dumps

TEXT_KEYS = [
    *("a", "ab", "b", "m", "ma", "z", "Z", "0", "007", "1.0", "true", "null", "user:1", "a.b"),
    *(".", "..", "a/b", "/", "a/../b", "a b", " a", "a+b", "%41", "100%", "a?b=c&d", "a#b", "a;b"),
    *("a\n", "\0", "a\0b", "\\", '"', "[1]", "YQ", "__proto__", "compare-and-set", "~"),
    *("\u00e9", "e\u0301", "\ufeffa", "\ufffd", "\uffff", "\U0001f600", "\u65e5\u672c", "k" * 2000),
]
BINARY_KEYS = [b"\xff", b"\xff\xff", b"a\xff", b"\xc3", b"\xed\xa0\x80", b"\xfb\xef\xbe"]
KEYS = [
    *(text.encode() for text in TEXT_KEYS),
    *BINARY_KEYS,
    *(number.to_bytes(8) for number in (127, 128, 50_089)),
]
AMOUNTS = ["0", "1", "-1", "7", "0.1", "-2.5", "9007199254740993", "0.1234567890123456789"]
NUMBERS = [*AMOUNTS, "15", "1.0", "1e2", "1e-7", "-9223372036854775809", "1e21", "1e400", "-0.0"]
STRINGS = [
    *("", "x", "y", "X", "15", "true", "null", "[15]", "[", '"x"', "a b+c&d=%41", "a,b"),
    *(
        "2026-03-01T00:00:00.000Z",
        "2026-03-01T00:00:00.500000000Z",
        "\u00e9",
        "\uffff",
        "\U0001f600",
        "\0",
        "\\",
        "<\u2028>",
    ),
]
BYTES = [
    b"",
    b"text",
    b'{"n": 1}',
    b"null",
    b"\0",
    b"\xff\xfe",
    b"\xef\xbb\xbfa",
    b"\x1f\x8b" * 999,
]
LOCK_NAMES = [
    "job",
    "a/b",
    "a b",
    "a:1",
    "a+b",
    "%41",
    "a?b#c",
    "\u00e9\U0001f600",
    "a;b",
    "n" * 200,
]
OPERATORS = ["eq", "ne", "lt", "lte", "gt", "gte", "in", "notIn", "exists"]
DOTTED_PATHS = ["n", "kind", "count", "tags", "address.city", "lines.count", "lines.note", "acl.0"]
SEGMENT_PATHS = [
    *(["kind"], ["tags"], ["tags", 1], ["acl", "a@b.c"], ["acl", "0"], ["acl", 0], ["acl", ""]),
    *(["lines", 0], ["lines", 0, "count"], ["lines", 1, "count"], ["lines", 1, "note"]),
    *(["lines", "count"], ["absent", "n"], [0, "count"]),
]
TTLS = [3_600_000, 5_400_500, 86_400_000 * 400, "never"]


def scalar(random):
    match random.randrange(9):
        case 0:
            return random.choice([False, True])
        case 1 | 2 | 3 | 4:
            return Decimal(random.choice(NUMBERS))
    return random.choice(STRINGS)


def json_value(random, depth=2):
    size = range(random.randrange(3))
    match random.randrange(6) if depth else None:
        case 0:
            return None
        case 1:
            return [json_value(random, depth - 1) for _ in size]
        case 2:
            names = [*STRINGS, "__proto__", "toJSON", "document", "siblings"]
            return {random.choice(names): json_value(random, depth - 1) for _ in size}
    return scalar(random)


def document(random):
    fields = {
        "n": scalar(random),
        "kind": random.choice("xy"),
        "count": Decimal(random.choice(AMOUNTS)),
        "tags": [scalar(random) for _ in range(random.randrange(4))],
        "address": {"city": random.choice(STRINGS)},
        "other": json_value(random),
    }
    return {name: each for name, each in fields.items() if random.random() < 0.85}


def value(random):
    match random.randrange(6):
        case 0:
            return {"bytes": random.choice(BYTES)}
        case 1:
            return {"json": dumps(json_value(random))}
    return {"json": dumps(document(random))}


def nested_document(random):
    """Returns a document with arrays of objects, and names that a dotted path cannot address."""
    lines = [
        {"count": Decimal(random.randrange(4)), "note": random.choice([None, "x", ["y"]])}
        for _ in range(random.randrange(4))
    ]
    if random.random() < 0.3:
        lines.insert(random.randrange(3), random.choice([None, {}, Decimal(1), [{"count": "x"}]]))
    acl = {name: random.choice("xy") for name in random.sample(["a@b.c", "0", "", "\u00e9"], 2)}
    return document(random) | {"lines": lines, "acl": acl}


def nested_value(random):
    match random.randrange(10):
        case 0:
            return value(random)
        case 1:
            return {"json": dumps(nested_document(random)["lines"])}
    return {"json": dumps(nested_document(random))}


def path(random):
    return random.choice(random.choice([DOTTED_PATHS, SEGMENT_PATHS]))


def operand(random):
    likely = ["x", "y", Decimal(1), Decimal("2.0")]
    return random.choice(likely) if random.random() < 0.7 else scalar(random)


def comparison(random, op):
    operands = [operand(random) for _ in range(3)]
    match op:
        case "exists":
            chosen = random.random() < 0.6
        case "eq" | "ne":
            chosen = random.choice([*operands, None])
        case "in" | "notIn":
            chosen = random.sample([*operands, None], random.randrange(4))
        case _:
            chosen = next((each for each in operands if not isinstance(each, bool)), "")
    return {"field": path(random), "op": op, "value": dumps(chosen)}


def comparisons(random):
    return [comparison(random, op) for op in random.sample(OPERATORS, random.choice([1, 1, 2]))]


def path_step(random, op, field):
    match op:
        case "add":
            return {"op": op, "field": field, "amount": random.choice(AMOUNTS), **bounds(random)}
        case "remove":
            return {"op": op, "field": field}
    return {"op": op, "field": field, "value": dumps(json_value(random, depth=1))}


def bounds(random):
    limits = {"at_least": ["0", "-1", "0.05"], "at_most": ["0", "8", "9007199254740993"]}
    chosen = {name: random.choice(each) for name, each in limits.items() if random.random() < 0.3}
    return {"at_most": "0"} if list(chosen.values()) == ["0.05", "0"] else chosen


def change_steps(random):
    amount = {"amount": random.choice(AMOUNTS), **bounds(random)}
    steps = [
        {"op": "add", "field": random.choice(["count", "count", "stats.\u00e9", "kind"]), **amount},
        {"op": "set", "field": "other", "value": dumps(json_value(random))},
        {
            "op": "set",
            "field": random.choice(["n", "address.city"]),
            "value": dumps(scalar(random)),
        },
        {"op": "append", "field": "tags", "value": dumps(scalar(random))},
        {"op": "remove", "field": random.choice(["n", "tags", "address.city", "missing"])},
    ]
    return random.sample(steps, random.randint(1, 3))
