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
