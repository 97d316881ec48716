"""Runs all clients at once through lost responses and node failures, and checks their histories."""

import itertools
import random
import threading
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor

from testbed import expect, step

TYPES = {"ok": "ok", "rejected": "fail", "unknown": "info"}
PAUSE_SECONDS = 0.05


class Workload:
    def __init__(self, testbed, db, drivers, proxies):
        self.testbed, self.db, self.drivers, self.proxies = testbed, db, drivers, proxies
        self.histories = defaultdict(list)
        self.outcomes = Counter()
        self.numbers = itertools.count(1)
        self.is_done = threading.Event()
        self.lock = threading.Lock()
        for name in ("registers", "lists", "sessions", "fenced"):
            db.create_table(name, partitions=2)
        db.create_table("counters", partitions=2, changes="1h")
        db.create_table("likes", partitions=2, strategy="leaderless", conflict="counter")

    def run(self):
        kinds = [self.register, self.transaction, self.session, self.mutex, self.counters]
        with ThreadPoolExecutor(len(kinds) * len(self.drivers)) as pool:
            workers = [pool.submit(self.repeat, kind, d) for kind in kinds for d in self.drivers]
            feeds = {
                d: d.submit("changes", table="counters", start="start", until=-1)
                for d in self.drivers
            }
            try:
                self.faults()
            finally:
                self.is_done.set()
            for worker in workers:
                worker.result()
        self.verify(feeds)

    def faults(self):
        for proxy in self.proxies:
            proxy.drop_rate = 0.01
        for node in ("n1", "n2", "n3"):
            time.sleep(4)
            step(f"kill {node}")
            self.testbed.gamut("kill", node)
            time.sleep(3)
            self.testbed.gamut("start", node)
        step("pause n1")
        self.testbed.gamut("pause", "n1")
        time.sleep(6)
        self.testbed.gamut("resume", "n1")
        time.sleep(3)
        for proxy in self.proxies:
            proxy.drop_rate = 0

    def repeat(self, kind, driver):
        state = {"process": next(self.numbers)}
        while not self.is_done.wait(PAUSE_SECONDS):
            kind(driver, state)

    def record(self, history, driver, state, event, op, result=None, **arguments):
        """Runs an operation between its two events in a history."""
        event = {"process": state["process"], **event}
        self.histories[history].append({**event, "type": "invoke"})
        response = driver.call(op, **arguments)
        if response["outcome"] == "ok" and result:
            event["value"] = result(response.get("result"))
        if response["outcome"] == "rejected":
            event["error"] = response["code"]
        self.histories[history].append({**event, "type": TYPES[response["outcome"]]})
        self.count(history, driver, response)
        if response["outcome"] == "unknown":
            state.clear()
            state["process"] = next(self.numbers)
        return response

    def count(self, kind, driver, response):
        with self.lock:
            self.outcomes[kind, driver.client, response["outcome"]] += 1

    def access(self, table, driver, state, **arguments):
        key = f"k{random.randrange(3)}"
        arguments.update(table=table, key=key)
        if random.random() < 0.5:
            event = {"f": "get", "key": key}
            return self.record(table, driver, state, event, "get", only_value, **arguments)
        value = next(self.numbers)
        event = {"f": "put", "key": key, "value": value}
        return self.record(table, driver, state, event, "put", value=value, **arguments)

    def register(self, driver, state):
        self.access("registers", driver, state)

    def session(self, driver, state):
        response = self.access("sessions", driver, state, session=state.get("session", ""))
        if response["outcome"] == "ok":
            state["session"] = response["session"]

    def transaction(self, driver, state):
        ops = [
            ["append", key, next(self.numbers)] if random.random() < 0.6 else ["r", key, None]
            for key in random.sample("abcdefgh", 2)
        ]
        event = {"f": "txn", "value": ops}
        self.record("lists", driver, state, event, "txn", list, table="lists", ops=ops)

    def mutex(self, driver, state):
        lock = {"name": "jobs", "leaseMs": 30000, "waitMs": 5000}
        held = self.record(
            "locks", driver, state, {"f": "acquire", "key": "jobs"}, "lock", int, **lock
        )
        if held["outcome"] != "ok":
            return
        token = held["result"]
        event = {"f": "write", "key": "jobs", "value": token}
        write = {"table": "fenced", "key": "k", "value": token, "fence": token}
        if self.record("locks", driver, state, event, "put", **write)["outcome"] == "unknown":
            driver.call("unlock", token=token)
        else:
            self.record(
                "locks", driver, state, {"f": "release", "key": "jobs"}, "unlock", token=token
            )

    def counters(self, driver, _):
        for table in ("counters", "likes"):
            self.count(table, driver, driver.call("increment", table=table, key=driver.client))

    def verify(self, feeds):
        for driver in self.drivers:
            for kind in (*self.histories, "counters", "likes"):
                assert self.outcomes[kind, driver.client, "ok"] >= 10, (kind, self.outcomes)
            for table in ("counters", "likes"):
                least, unknown = (self.outcomes[table, driver.client, o] for o in ("ok", "unknown"))
                total = self.db.table(table).get(driver.client).value
                assert least <= total <= least + unknown, (
                    driver.client,
                    table,
                    least,
                    unknown,
                    total,
                )
        counters = self.db.table("counters")
        totals = sum(item.value for item in counters.scan())
        for item in list(counters.scan()):
            counters.put(item.key, -1)
        for driver, feed in feeds.items():
            seen = defaultdict(list)
            for change in feed.result(120)["result"][:-1]:
                seen[change["key"][0]].append(change["values"][1])
            for values in seen.values():
                expect(values, list(range(1, len(values) + 1)), f"the feed of {driver.client}")
            assert sum(map(len, seen.values())) > totals / 2, f"{driver.client} stopped following"
        check = self.testbed.check_history
        check("registers", self.histories["registers"], "--model", "kv")
        check("sessions", self.histories["sessions"], "--model", "kv", "--level", "session")
        check("lists", self.histories["lists"], "--model", "list-append")
        check("locks", self.histories["locks"], "--model", "mutex")
        totals = Counter()
        for (_, _, outcome), count in self.outcomes.items():
            totals[outcome] += count
        dropped = sum(proxy.dropped for proxy in self.proxies)
        step(f"no violations: {dict(totals)}, {dropped} responses dropped")


def only_value(item):
    return item and item["values"][0]["value"]
