"""The behavior that every client must have, checked one feature at a time."""

import base64
import shutil
import signal
import time
import traceback
from decimal import Decimal

from driver import Driver, key
from testbed import expect, wait_for

TIMEOUT_MS = 4000
KEYS = [
    key("."),
    key(".."),
    key("a/b?c#d%41 +;&="),
    key("ü😀\n"),
    key(b"\xff\0", b"\0\xfe"),
    key("k", "a b"),
]


class Scenarios:
    def __init__(self, testbed, db, client, proxy):
        self.testbed, self.db, self.client, self.proxy = testbed, db, client, proxy

    def driver(self, **options):
        return Driver(
            self.testbed, self.client, self.proxy.addresses, timeout_ms=TIMEOUT_MS, **options
        )

    def run(self):
        """Returns the names of the failed scenarios."""
        failed = []
        with self.driver() as self.d:
            for name in filter(lambda name: name.startswith("check_"), vars(Scenarios)):
                try:
                    getattr(self, name)()
                except Exception:
                    traceback.print_exc()
                    failed.append(f"{self.client}: {name}")
                    self.proxy.reset()
                    self.d.process.send_signal(signal.SIGCONT)
        return failed

    def table(self, purpose, **options):
        return self.db.create_table(f"{self.client}-{purpose}", partitions=2, **options)

    def check_keys_and_values(self):
        table = self.table("values")
        for each in KEYS:
            document = {"key": each, "text": 'ü"\\<\n', "list": [1.5, None, True]}
            self.d.ok("put", table=table.name, key=each, value=document)
            expect(table.get(tuple(map(bytes.fromhex, each))).value, document, "the stored value")
            expect(
                self.d.ok("get", table=table.name, key=each)["values"], [{"value": document}], "get"
            )
        expect(sorted(self.d.ok("scan", table=table.name, prefix="")), sorted(KEYS), "scanned keys")
        for data in (b"", b"\0\xff", b"text"):
            encoded = base64.b64encode(data).decode()
            self.d.ok("put", table=table.name, key="bytes", bytes=encoded)
            expect(
                self.d.ok("get", table=table.name, key="bytes")["values"],
                [{"bytes": encoded}],
                "bytes",
            )
        self.d.ok("delete", table=table.name, key="bytes")
        expect(self.d.ok("get", table=table.name, key="bytes"), None, "a deleted item")
        exact = {
            "id": 2**64 + 1,
            "rate": Decimal("0.12345678901234567890123"),
            "price": Decimal("19.99"),
        }
        table.put("exact", exact)
        self.d.ok("rewrite", table=table.name, key="exact")
        expect(table.get("exact").value, exact, "numbers after a read and a write")
        self.d.ok("put", table=table.name, key="ttl", value=1, ttlMs=3_600_000)
        assert 3500 < table.get("ttl").expires.timestamp() - time.time() < 3700

    def check_rejections(self):
        item = {"table": self.table("conditions").name, "key": "tv"}
        first = self.d.ok("put", **item, value={"count": 1}, ifAbsent=True)
        self.d.rejected("condition_not_met", "put", **item, value={}, ifAbsent=True)
        self.d.ok("put", **item, value={"count": 1}, ifVersion=first)
        self.d.rejected("condition_not_met", "put", **item, value={}, ifVersion=first)
        expect(self.d.ok("take", **item), 0, "the count")
        self.d.rejected("condition_not_met", "take", **item)
        self.d.rejected("no_such_table", "get", table="missing", key="tv")
        self.d.rejected("limit_exceeded", "put", **item, value="x" * (1 << 20))

    def check_batches_and_paging(self):
        table = self.table("pages")
        self.testbed.gamut("index", "create", table.name, "by-n", "--field", "n")
        table.put("k1", {"n": 1})
        for first in range(0, 2400, 400):
            keys = [key(f"k{i}") for i in range(first, first + 400)]
            expected = ["condition_not_met" if each == key("k1") else "ok" for each in keys]
            expect(
                self.d.ok("putMany", table=table.name, keys=keys, value={"n": 1}),
                expected,
                "a batch",
            )
        expect(
            self.d.ok("getMany", table=table.name, keys=[key("k7"), key("none")]),
            [True, False],
            "found",
        )
        everything = sorted(key(f"k{i}") for i in range(2400))
        expect(sorted(self.d.ok("scan", table=table.name, prefix="")), everything, "a scan")
        expect(len(self.d.ok("scan", table=table.name, prefix="k239")), 11, "a prefix scan")
        expect(
            sorted(self.d.ok("query", table=table.name, index="by-n", equal=1)),
            everything,
            "a query",
        )

    def check_siblings(self):
        item = {"table": self.table("siblings", strategy="leaderless").name, "key": "cart"}
        for article in ("apples", "pears"):
            self.d.ok("put", **item, value=[article])
        expect(len(self.d.ok("get", **item)["values"]), 2, "siblings")
        self.d.rejected("siblings", "rewrite", **item)
        self.d.ok("merge", **item)
        expect(
            self.d.ok("get", **item)["values"], [{"value": ["apples", "pears"]}], "the merged value"
        )

    def check_transactions(self):
        table = self.table("orders")
        ops = [["append", "a", 1], ["r", "a", None], ["append", "a", 2], ["r", "b", None]]
        result = self.d.ok("txn", table=table.name, ops=ops)
        expect((result[1][2], result[3][2], table.get("a").value), ([1], [], [1, 2]), "own writes")
        table.put("tv", {"count": 3})
        orders = [self.d.submit("buy", table=table.name, key="tv", order=f"o{i}") for i in range(6)]
        codes = sorted(each.result(60).get("code") or "ok" for each in orders)
        expect(codes, ["condition_not_met"] * 3 + ["ok"] * 3, "concurrent orders")
        expect(len(list(table.scan(prefix="o"))), 3, "stored orders")

    def check_stale_reads(self):
        """A condition that fails only because another item was stale runs the function again."""
        for number, reads_order in enumerate((False, True)):
            table = self.db.create_table(f"{self.client}-numbered{number}", partitions=1)
            table.put("next", 1)
            order = {"table": table.name, "key": "next", "readsOrder": reads_order}
            self.d.ok("number", **order)
            expect(table.get("next").value, 3, "the next number after a race for number 1")
            table.put("next", 2)
            self.d.rejected("condition_not_met", "number", **order)

    def check_values_are_copied(self):
        table = self.table("copied")
        table.put("k", {})
        self.d.ok("setAndModify", table=table.name, key="k")
        expect(table.get("k").value, {"list": [1]}, "a value that was modified before the commit")

    def check_change_feed(self):
        table = self.table("feed", changes="1h")
        table.put("k", 1)
        table.put("k", 2)
        table.delete("k")
        first, *rest = self.d.ok("changes", table=table.name, start="start", count=3)
        expect(
            [each["values"] for each in (first, *rest)], [[None, 1], [1, 2], [2, None]], "changes"
        )
        resumed = self.d.ok("changes", table=table.name, start=first["position"], count=2)
        expect([each["values"] for each in resumed], [[1, 2], [2, None]], "resumed changes")

    def check_session(self):
        item = {"table": self.table("session").name, "key": "k"}
        response = self.d.call("put", **item, value=1, session="")
        assert len(response["session"]) > len("new"), response
        expect(
            self.d.ok("get", **item, session=response["session"])["values"],
            [{"value": 1}],
            "own write",
        )

    def check_locks(self):
        item = {"table": self.table("fenced").name, "key": "report"}
        name = self.client
        token = self.d.ok("lock", name=name, leaseMs=2000, waitMs=0)
        self.d.ok("put", **item, value=1, fence=token)
        self.d.rejected("lock_held", "lock", name=name, leaseMs=2000, waitMs=3000)
        expect(self.d.ok("isHeld", token=token), True, "a renewed lock")
        self.d.process.send_signal(signal.SIGSTOP)
        with self.db.lock(name) as successor:
            self.db.table(item["table"]).put("report", 2, fenced_by=successor)
            self.d.process.send_signal(signal.SIGCONT)
            expect(self.d.ok("isHeld", token=token), False, "a lock after a pause")
            self.d.rejected("fenced", "put", **item, value=3, fence=token)
            wait_for("the loss to be reported", lambda: self.d.ok("isLost", token=token), 10)
            self.d.call("unlock", token=token)
            waiting = self.d.submit("lock", name=name, leaseMs=2000, waitMs=20000)
            time.sleep(2.5)
        token = waiting.result(30)["result"]
        assert token > successor.token
        expect(self.d.ok("isHeld", token=token), True, "a lock after a wait")
        self.d.ok("unlock", token=token)
        with self.db.lock(name, wait=0):
            pass

    def check_lost_responses(self):
        for options in ({}, {"strategy": "leaderless", "conflict": "counter"}):
            table = self.table(f"once{len(options)}", **options)
            dropped = self.proxy.dropped
            for _ in range(5):
                self.d.ok("increment", table=table.name, key="n")
                self.proxy.drop_next = True
                self.d.ok("increment", table=table.name, key="n")
            expect(self.proxy.dropped - dropped, 5, "dropped responses")
            expect(table.get("n").value, 10, "increments after lost responses")
        table = self.db.table(f"{self.client}-once0")
        self.proxy.drop_next = True
        self.d.ok("put", table=table.name, key="new", value=1, ifAbsent=True)
        self.proxy.drop_next = True
        expect(
            self.d.ok("putMany", table=table.name, keys=[key("x"), key("y")], value=1),
            ["ok"] * 2,
            "a batch",
        )

    def check_three_outcomes(self):
        table = self.table("outcomes")
        item = {"table": table.name, "key": "n"}
        self.d.ok("increment", **item)
        self.proxy.is_swallowing = True
        unknown = self.d.submit("increment", **item)
        wait_for("the write", lambda: table.get("n").value == 2, 10)
        # The later attempts are certainly not executed, which says nothing about the first.
        self.proxy.reset(refuse=True)
        expect(unknown.result(30)["outcome"], "unknown", "a write without a response")
        self.d.rejected("unavailable", "increment", **item)
        self.proxy.reset()
        wait_for("a connection", lambda: self.d.call("get", **item)["outcome"] == "ok", 30)
        expect(table.get("n").value, 2, "the counter")

    def check_credentials(self):
        item = {"table": f"{self.client}-outcomes", "key": "n"}
        with self.driver(credentials=self.testbed.directory / "reader") as reader:
            reader.ok("get", **item)
            reader.rejected("forbidden", "increment", **item)
        for name in ("wrong-token", "wrong-ca"):
            with self.driver(credentials=self.testbed.directory / name) as stranger:
                expect(stranger.call("increment", **item)["outcome"], "rejected", name)
        rotated = self.testbed.directory / f"{self.client}-rotated"
        shutil.copytree(self.testbed.directory / "wrong-ca", rotated)
        with self.driver(credentials=rotated) as driver:
            expect(driver.call("get", **item)["outcome"], "rejected", "before a rotation")
            shutil.copy(self.testbed.credentials / "ca.crt", rotated)
            wait_for("the new authority", lambda: driver.call("get", **item)["outcome"] == "ok", 30)
