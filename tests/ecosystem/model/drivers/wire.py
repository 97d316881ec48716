"""What an application without a client library does itself, over both HTTP and gRPC."""

import json
import sys
import time
import traceback
from itertools import chain, islice
from math import ceil
from pathlib import Path
from random import Random

from testbed import wait_for

from ..database import outcome
from ..documents import Rejected, reject_if

RANGE_PARTS = ("scan", "query", "delete_range")
CONDITIONS = ("if_absent", "if_present", "if_version")
BOUNDS = ("prefix", "start", "end", "within", "sort_prefix", "sort_start", "sort_end")
random = Random()


class Unsupported(Exception):
    pass


def coin():
    return random.random() < 0.5


def count_limit():
    return random.choice([None, 7])


class WireDriver:
    """A subclass adds a method for each operation, and `open`, `commit`, `acquire` and so on.

    Its `read_range` and `read_index` yield the rows of each page or, with `is_count`, its count.
    """

    def __init__(self):
        self.claims, self.sessions, self.headers = {}, {}, {}
        self.session = self.operation_id = None

    def serve(self):
        for call in map(json.loads, sys.stdin):
            random.seed(call.pop("seed"))
            self.session, self.is_complete = call.pop("session", None), call.pop("complete", False)
            try:
                response = self.respond(**call)
            except Unsupported:
                response = {"unsupported": True}
            except Exception:
                response = {"failure": traceback.format_exc()}
            print(json.dumps(response, default=float), flush=True)

    def respond(self, op, **arguments):
        def attempt():
            response = outcome(getattr(self, op), **arguments)
            return response.get("error") != "overloaded" and response

        return wait_for("the end of an overload", attempt)

    def connect(self, http, timeout_ms, credentials=None, token=None, is_reachable=True, **_):
        for name in list(self.claims):
            self.unlock(name)
        self.timeout_ms, self.is_reachable = timeout_ms, is_reachable
        self.headers = {"gamut-priority": "interactive"}
        if credentials:
            token = token or Path(credentials, "token").read_text().strip()
            self.headers["authorization"] = f"Bearer {token}"
        self.open(http, credentials and Path(credentials, "ca.crt"))

    def request_headers(self):
        session = {"gamut-session": self.sessions[self.session]} if self.session else {}
        return self.headers | session

    def advance_session(self, token):
        if self.session and token:
            self.sessions[self.session] = token

    def open_session(self, name, resume=None):
        self.sessions[name] = self.sessions[resume] if resume else "new"

    def with_headers(self, headers, call):
        saved, self.headers = self.headers, self.headers | headers
        try:
            return self.respond(**call)
        finally:
            self.headers = saved

    def with_priority(self, priority, call):
        return self.with_headers({"gamut-priority": priority}, call)

    def with_operation_id(self, calls, lifetime_ms=None):
        client, sequence = self.grant_client(lifetime_ms), random.choice([1, 2, 2**40])
        key = random.choice(["{}.{}", '"{}.{}"']).format(client, sequence)
        responses, started, is_key = [], time.monotonic(), coin()
        for call in calls:
            age_ms = ceil((time.monotonic() - started) * 1000) if responses else 0
            headers = {"gamut-attempt-age-millis": str(age_ms)}
            if is_key := not is_key:
                headers["idempotency-key"] = key
            else:
                self.operation_id = client, sequence
            try:
                responses.append(self.with_headers(headers, call))
            finally:
                self.operation_id = None
        return responses

    def create_table(self, table, options, exist_ok=False):
        try:
            self.create(table, options)
        except Rejected as error:
            if not (exist_ok and error.response["error"] == "table_exists"):
                raise

    def create_synchronous_index(self, table, index, exist_ok=False, wait=True, **definition):
        """Waits either in the request that creates the index, or afterwards."""
        wait_ms = random.choice([None, 0, 50]) if wait else 0
        try:
            self.start_index(table, index, wait_ms=wait_ms, **definition)
        except Rejected as error:
            code = error.response["error"]
            if code == "index_exists" and exist_ok:
                wanted = {"name": index, "unique": False, "synchronous": True} | definition
                if not any(wanted.items() <= it.items() for it in self.list_indexes(table)):
                    raise
            elif code != "duplicate_value":
                raise
        if wait:
            self.await_index(table, index)

    def await_index(self, table, index):
        def final_state():
            state = self.index_state(table, index, wait_ms=random.choice([None, 500]))
            return state != "building" and (state,)

        reject_if(wait_for(f"the index {index}", final_state) == ("conflicts",), "index_conflicts")

    def index_duplicates(self, table, index):
        whole, paged = (
            list(chain.from_iterable(self.duplicate_pages(table, index, limit)))
            for limit in (None, 1)
        )
        assert paged == whole, (paged, whole)
        return whole

    def scan(self, limit=None, **options):
        return list(islice(chain.from_iterable(self.read_range(limit=limit, **options)), limit))

    def scan_pages(self, **options):
        return list(self.read_range(**{"limit": 100} | options))

    def count(self, **options):
        return int(sum(self.read_range(is_count=True, limit=count_limit(), **options)))

    def query(self, limit=None, **options):
        return list(islice(chain.from_iterable(self.read_index(limit=limit, **options)), limit))

    def query_pages(self, **options):
        return list(self.read_index(**{"limit": 100} | options))

    def query_count(self, **options):
        return int(sum(self.read_index(is_count=True, limit=count_limit(), **options)))

    def transaction(self, steps, abort=False):
        """Commits the last write of each key, on the condition that what was read is unchanged."""
        reads, writes, conditions = [], {}, {}
        for step in steps:
            slot = step["table"], tuple(step["key"])
            if step["op"] != "get":
                writes[slot] = {name: step[name] for name in step if name not in CONDITIONS}
                if condition := {name: step[name] for name in CONDITIONS if step.get(name)}:
                    conditions[slot] = condition
            elif slot in writes:
                reads.append(writes[slot].get("value"))
            else:
                item = self.get(*slot)
                read = item and item["siblings"][0]
                reads.append(read and read["value"])
                conditions[slot] = {"if_version": read["version"]} if read else {"if_absent": True}
        reject_if(abort, "aborted")
        checks = {slot: {"op": "check", "table": slot[0], "key": slot[1]} for slot in conditions}
        self.commit([part | conditions.get(slot, {}) for slot, part in (checks | writes).items()])
        return reads

    def lock(self, name, **options):
        claim = random.randbytes(8).hex() + f"{time.time_ns():016x}" if coin() else None
        held = self.acquire(name, claim=claim, **options)
        if claim:
            assert self.acquire(name, claim=claim, **options) == held and held[0] == claim
        self.claims[name], token = held
        return str(token)

    def renew_lock(self, name):
        return str(self.renew(name, self.claims.get(name, "1" * 32)))

    def unlock(self, name):
        self.release(name, self.claims.pop(name))

    def semaphore_fill(self, name, permits, attempts):
        options = {"name": name, "permits": permits, "lease_ms": 600_000}
        responses = [self.respond("acquire", **options) for _ in range(attempts)]
        for response in responses:
            if "ok" in response:
                self.release(name, response["ok"][0])
            else:
                reject_if(response["error"] != "lock_held", response["error"])
        return ["ok" in response for response in responses]
