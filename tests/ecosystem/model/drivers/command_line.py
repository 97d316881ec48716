"""The driver for the command line. The arguments are the command that starts CommandRunner."""

import json
import re
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile

from ..documents import Rejected, dumps, loads
from . import http_values as to
from .wire import BOUNDS, Unsupported, WireDriver, coin, random

COUNTED = ("get", "put", "update", "delete", "scan", "count", "query", "index create")
NOT_COUNTED = {
    *("--data", "--server", "--site", "--help", "--version", "--output", "--quiet"),
    *("--raw", "--base64", "--explain", "--if-value"),
}
EXIT_CODES = {"invalid_request": 2, "limit_exceeded": 2, "unavailable": 4}
# The errors that a command reports without the code of a node's response.
MESSAGES = {
    "condition failed": "condition_not_met",
    "item .* not found in table": "not_found",
    r"table \S+ does not exist": "no_such_table",
    r"the index \S+ of table \S+ is not ready": "index_conflicts",
    r"table .* does not support this consistency level": "level_not_offered",
}
RANGE_OPTIONS = {
    "prefix": "prefix",
    "start": "from",
    "end": "to",
    "within": "key",
    "sort_start": "sort_from",
    "sort_end": "sort_to",
}
NO_LIMIT = 1_000_000


def flags(**options):
    """Converts options to arguments. A list repeats its option."""
    return [
        "--" + name.replace("_", "-") + ("" if each is True else f"={each}")
        for name, value in options.items()
        for each in (value if isinstance(value, list) else [value])
        if each is not None and each is not False
    ]


def table_flags(options):
    return flags(
        **{
            re.sub("([A-Z])", r"_\1", name).lower(): ",".join(it) if isinstance(it, list) else it
            for name, it in options.items()
        }
    )


def text(part):
    if to.text(part) is None:
        raise Unsupported
    return to.text(part)


def key_range(**bounds):
    """A command has no prefix of sort keys, and rejects a range that is certain to be empty."""
    pairs = [(bounds.get(f"{it}start"), bounds.get(f"{it}end")) for it in ("", "sort_")]
    if "sort_prefix" in bounds or any(start and end and start >= end for start, end in pairs):
        raise Unsupported
    return {RANGE_OPTIONS[name]: text(each) for name, each in bounds.items()}


def selection(descending=False, where=None, select=None, level=None):
    paths = select and [it if isinstance(it, str) else dumps(it) for it in select]
    options = {"descending": descending, "where": to.filter_text(where), "select": paths}
    return options | {"level": level, "skip_missing": coin()}


def field_name(path):
    return path if isinstance(path, str) else "." + dumps(path)


def step_flags(op, field, amount=None, value=None, **bounds):
    return flags(**{op: "=".join(filter(None, [field_name(field), amount, value]))}, **bounds)


def index_value(json_text):
    if json_text and json_text.startswith(("null", "{", "[")):
        raise Unsupported  # It would be a string.
    return loads(json_text) if json_text in ('"x"', '"y"') and coin() else json_text


def quorum_of(table):
    return 1 if table.endswith("siblings") else None


def exact(body):
    """Removes the readable form of each binary key."""
    return {name: each for name, each in body.items() if f"{name}Base64" not in body}


def item_of(body, key=None):
    body = exact(body)
    if body.get("expires") == "never":
        del body["expires"]
    return to.item_of(key or to.key_of(body), body)


def error_of(outcome, body):
    message = body["error"]
    known = (code for pattern, code in MESSAGES.items() if re.match(pattern, message, re.DOTALL))
    code = outcome.get("code") or next(known, None)
    code = code or {2: "invalid_request", 4: "unavailable"}.get(outcome["exit"], message)
    assert outcome["exit"] == EXIT_CODES.get(code, 1), outcome
    version = re.search(r"the item has version (\S+)", message)
    details = {"current_version": version and version[1], "key": to.key_of(exact(body))}
    details |= {"cause": body.get("cause"), "table": body.get("table")}
    if "index" in body:
        existing = {k[8].lower() + k[9:]: it for k, it in body.items() if k.startswith("existing")}
        details |= {"index": body["index"], "existing_key": to.key_of(exact(existing))}
        code = "duplicate_value"
    return Rejected(code, message=message, **details)


@contextmanager
def file_with(data):
    with NamedTemporaryFile() as file:
        file.write(data)
        file.flush()
        yield file.name


class CommandLineDriver(WireDriver):
    def __init__(self):
        super().__init__()
        self.runner = subprocess.Popen(sys.argv[1:], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.declared, self.passed = set(COUNTED), set()

    def respond(self, op, **arguments):
        if not hasattr(self, op) or op in ("lock", "unlock"):
            raise Unsupported
        return super().respond(op, **arguments)

    def unused(self):
        return sorted(self.declared - self.passed)

    def connect(self, native, timeout_ms, credentials, user=None, **_):
        directory = Path(credentials).with_name(user) if user else credentials
        options = {"server": native, "timeout": timeout_ms / 1000, "credentials": directory}
        self.connection = flags(**options, priority="interactive", output="json")

    def run(self, command, *operands, more=(), **options):
        """Returns the lines of the output. Retains a resume token, and the lines after an error."""
        passed = [*self.connection, *flags(**options), *more]
        arguments = [*command.split(), *passed, "--", *operands]
        self.runner.stdin.write(json.dumps(arguments).encode() + b"\n")
        self.runner.stdin.flush()
        outcome = json.loads(self.runner.stdout.readline())
        if command in COUNTED:
            self.declared |= {f"{command} {it}" for it in {*outcome["options"]} - NOT_COUNTED}
            self.passed |= {command, *(f"{command} {it.split('=')[0]}" for it in passed)}
        self.lines, self.token = [loads(it) for it in outcome["out"].split("\n") if it], None
        for line in outcome["err"].split("\n"):
            report = json.loads(line) if line.startswith("{") else {}
            if line.startswith("session "):
                self.advance_session(line.removeprefix("session "))
            if "error" in report:
                raise error_of(outcome, report)
            self.token = report.get("resume", self.token)
        assert outcome["exit"] == 0, outcome
        return self.lines

    def run_in_session(self, *arguments, **options):
        return self.run(*arguments, session=self.sessions.get(self.session), **options)

    def create(self, table, options):
        assert self.run("table create", table, more=table_flags(options))[0]["name"] == table

    def alter_table(self, table, options):
        self.run("table alter", table, more=table_flags(options))

    def table_definition(self, table):
        return self.run("table show", table)[0]

    def list_tables(self, prefix):
        return [it for it in self.run("table list")[0]["tables"] if it["name"].startswith(prefix)]

    def drop_table(self, table):
        self.run("table drop", table)

    def create_index(self, table, index, fields):
        self.run("index create", table, index, field=fields, scope=random.choice([None, "local"]))

    def create_global_index(self, table, index, fields):
        self.run("index create", table, index, field=fields, scope="global")

    def list_indexes(self, table):
        return [
            {"name": it["index"], "fields": it["fields"], "scope": it.get("scope", "local")}
            | {name: it.get(name, False) for name in ("unique", "synchronous")}
            for it in self.run("index list", table)[0]["indexes"]
        ]

    def create_synchronous_index(self, table, index, fields, unique=False, wait=True, **_):
        kind = {"unique": unique, "synchronous": not unique or coin()}
        self.run("index create", table, index, field=fields, wait=None if wait else 0, **kind)

    def await_index(self, table, index):
        found = self.find_index(table, index)
        self.create_synchronous_index(table, index, found["fields"], found["unique"])

    def find_index(self, table, index):
        found = [it for it in self.list_indexes(table) if it["name"] == index]
        if not found:
            raise Rejected("no_such_index")
        return found[0]

    def index_duplicates(self, table, index):
        self.find_index(table, index)
        return [
            {
                "values": list(map(dumps, it["values"])),
                "keys": [to.key_of(exact(key)) for key in it["keys"]],
            }
            for it in self.run("index list", table, duplicates=True)
            if it["index"] == index
        ]

    def drop_index(self, table, index):
        self.run("index drop", table, index)

    def read_keys(self, table, keys, **options):
        """One command reads keys of one table that have the same sort key."""
        sorts = {sort for _, sort in keys}
        if len(sorts) != 1:
            raise Unsupported
        partitions, sort = [text(it) for it, _ in keys], text(*sorts) or None
        try:
            self.run_in_session("get", table, *partitions, sort=sort, **options)
        except Rejected as error:
            if error.response["error"] != "not_found":
                raise
        found = {tuple(it["key"]): it for it in map(item_of, self.lines)}
        return [found.get(tuple(key)) for key in keys]

    def get(self, table, key, level=None):
        quorum = None if level else quorum_of(table)
        return self.read_keys(table, [key], level=level, receipt=coin(), read_quorum=quorum)[0]

    def read_all(self, items):
        tables = {it["table"] for it in items}
        if len(tables) != 1:
            raise Unsupported
        return self.read_keys(*tables, [it["key"] for it in items], consistent=True)

    def write(self, command, table, key, *value, ttl=None, fenced_by=None, **options):
        options |= {"ttl": to.duration(ttl), "fenced_by": to.fence(fenced_by)}
        options |= {"if_fields": to.filter_text(options.get("if_fields"))}
        options |= {"receipt": coin(), "write_quorum": quorum_of(table)}
        sort = text(key[1]) or None
        [body] = self.run_in_session(command, table, text(key[0]), *value, sort=sort, **options)
        return body | ({"item": item_of(body["item"], key)} if body.get("item") else {})

    def put(self, table, key, value, **options):
        data = value["json"].encode() if "json" in value else bytes.fromhex(value["bytes"])
        options |= {"document": "json" in value, "text": "bytes" in value}
        with file_with(data) as name:
            operand = value["json"] if "json" in value and coin() else f"@{name}"
            body = self.write("put", table, key, operand, **options)
        return body if "returning" in options else body["version"]

    def delete(self, table, key, **options):
        body = self.write("delete", table, key, **options)
        return body if "returning" in options else body["version"]

    def change(self, table, key, steps, initial=None, **options):
        more = [each for step in steps for each in step_flags(**step)]
        body = self.write("update", table, key, more=more, create=initial, **options)
        numbers = {name: dumps(each) for name, each in body["numbers"].items()}
        added = [step["field"] for step in steps if step["op"] == "add"]
        sums = [numbers[field_name(it)] for it in added]
        return body | {"numbers": numbers, "sums": sums}

    def increment(self, table, key, amount="1", **bounds):
        more = step_flags("add", "", amount, **bounds)
        return dumps(self.write("update", table, key, more=more)["number"])

    def commit(self, parts):
        with file_with(dumps({"items": [to.entry(**it) for it in parts]}).encode()) as name:
            return self.run("transaction", name)[0]["version"]

    def pages(self, command, *operands, limit=None, **options):
        token = None
        while True:
            lines = self.run(command, *operands, limit=limit or NO_LIMIT, resume=token, **options)
            token = self.token
            yield list(map(item_of, lines))
            if not token:
                return

    def scan_options(self, **options):
        bounds = {name: options.pop(name) for name in BOUNDS if name in options}
        return key_range(**bounds) | selection(**options)

    def read_range(self, table, limit=None, **options):
        return self.pages(
            "scan", table, limit=limit, receipt=coin(), **self.scan_options(**options)
        )

    def count(self, table, **options):
        return int(self.run("count", table, **self.scan_options(**options))[0]["items"])

    def query_arguments(self, table, index, equal=(), start=None, end=None, **options):
        bounds = {"from": index_value(start), "to": index_value(end)}
        return ["query", table, index, *map(index_value, equal)], bounds | selection(**options)

    def read_index(self, limit=None, **query):
        operands, options = self.query_arguments(**query)
        return self.pages(*operands, limit=limit, **options)

    def query_count(self, **query):
        operands, options = self.query_arguments(**query)
        return int(self.run(*operands, count=True, **options)[0]["items"])

    def resume_other_scan(self, table, first, second):
        self.run("scan", table, limit=1, **self.scan_options(**first))
        self.run("scan", table, resume=self.token, **self.scan_options(**second))

    def delete_range(self, table, all=False, where=None, token=None, **bounds):
        options = key_range(**bounds) | {"where": to.filter_text(where), "resume": token}
        [body] = self.run_in_session("delete", table, range=True, all=all, **options)
        return int(body["deleted"])


CommandLineDriver().serve()
