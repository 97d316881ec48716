"""Tests of the Python, TypeScript and Go clients against scripted nodes. They need no cluster."""

import asyncio
import json
import multiprocessing
import threading
import time
import traceback
import unittest
from email.utils import formatdate
from functools import wraps
from itertools import pairwise
from urllib.parse import parse_qs, urlsplit

import gamutdb

from driver import Driver, key
from scripted import Call, ScriptedCluster, error
from testbed import wait_for

CLIENTS = ["python", "python-async", "typescript", "go"]
ITEM = {"table": "t", "key": "k"}
BATCH = {"table": "t", "keys": [key(str(i)) for i in range(1000)], "value": 1}


def each_client(*, without=None):
    """Runs a test for each client, with a new cluster."""

    def decorate(test):
        @wraps(test)
        def run(self):
            for self.client in (each for each in CLIENTS if each != without):
                with self.subTest(self.client), ScriptedCluster() as self.cluster:
                    test(self)

        return run

    return decorate


class SharedTest(unittest.TestCase):
    def driver(self, *addresses, timeout_ms=60_000):
        addresses = addresses or [self.cluster.node()]
        driver = Driver(self.cluster, self.client, addresses, timeout_ms=timeout_ms)
        return self.cluster.enter_context(driver)

    def calls(self, part):
        return [call for call in self.cluster.calls if part in call.path]

    def hold(self, part):
        """Delays the responses to paths that contain `part`, until the returned event is set."""
        gate, others = self.cluster.gate(), self.cluster.script

        def script(call):
            if part in call.path:
                gate.wait()
            return others(call)

        self.cluster.script = script
        return gate

    @each_client(without="python")
    def test_calls_beyond_the_limit_wait_but_locks_do_not(self):
        def arrived():
            return len({call.path for call in self.calls("/items/")})

        d, gate = self.driver(), self.hold("/items/")
        reads = [d.submit("get", table="t", key=f"k{i}") for i in range(160)]
        wait_for("the first calls", lambda: arrived() >= 128, 30)
        d.ok("lock", name="report", leaseMs=600_000, waitMs=0)
        time.sleep(0.5)
        self.assertEqual(arrived(), 128)
        gate.set()
        self.assertEqual({each.result(60)["outcome"] for each in reads}, {"ok"})

    @each_client()
    def test_the_client_id_is_renewed_behind_a_stuck_write(self):
        d, gate = self.driver(), self.hold("/items/")
        stuck = d.submit("put", **ITEM, value=1)
        wait_for("the write", lambda: self.calls("/items/"), 30)
        for _ in range(24):
            d.ok("putMany", **BATCH)
        gate.set()
        self.assertEqual(stuck.result(60)["outcome"], "ok")
        self.assertEqual({call.operation for call in self.calls("/items/")}, {("1-1", 1)})
        clients = [call.operation[0] for call in self.calls("/batch/")]
        self.assertEqual((clients[15], clients[-1]), ("1-1", "2-1"))
        self.assertEqual(len(self.calls("/clients")), 2)

    @each_client()
    def test_rotated_credentials_are_read_after_a_rejection(self):
        d = self.driver()
        d.ok("put", **ITEM, value=1)
        # A connection stays bound to the client certificate with which it was opened.
        old = {call.connection for call in self.cluster.calls}

        def authenticate(call):
            is_valid = call.headers["Authorization"] == "Bearer second"
            if not is_valid or call.connection in old:
                return error(401, "unauthenticated", "the token is unknown")

        self.cluster.script = authenticate
        (self.cluster.credentials / "token").write_text("second")
        d.ok("put", **ITEM, value=2)
        (self.cluster.credentials / "token").write_text("third")
        old.update(call.connection for call in self.cluster.calls)
        self.cluster.calls.clear()
        d.rejected("unauthenticated", "put", **ITEM, value=3)
        self.assertEqual(len(self.cluster.calls), 5)

    @each_client()
    def test_a_token_that_is_saved_a_moment_after_its_rotation_is_used(self):
        def authenticate(call):
            if len(self.cluster.calls) == 3:
                (self.cluster.credentials / "token").write_text("second")
            if call.headers["Authorization"] != "Bearer second":
                return error(401, "unauthenticated", "the token is unknown")

        self.cluster.script = authenticate
        self.driver().ok("put", **ITEM, value=1)

    def respond(self, part, *responses):
        """Answers the next calls whose paths contain `part` with the responses."""
        left = list(responses)
        self.cluster.script = lambda call: left.pop(0) if left and part in call.path else None

    @each_client()
    def test_a_failed_call_does_not_send_the_next_one_to_a_frozen_node(self):
        frozen, healthy, gate = self.cluster.node(), self.cluster.node(), self.cluster.gate()
        overloaded = (*error(429, "overloaded", "too many requests"), ("Retry-After", "600"))
        self.respond("/items/", error(503, "unavailable", "no leader"), overloaded)
        others = self.cluster.script

        def script(call):
            if frozen.endswith(f":{call.port}") and call.path != "/livez":
                gate.wait()
            return others(call)

        self.cluster.script = script
        d = self.driver(frozen, healthy)
        self.assertEqual(d.submit("put", **ITEM, value=1).result(60)["outcome"], "unknown")
        self.cluster.calls.clear()
        d.ok("put", **ITEM, value=2)
        self.assertEqual(f"127.0.0.1:{self.cluster.calls[0].port}", healthy)

    @each_client()
    def test_a_write_is_not_sent_to_a_node_that_froze_while_the_client_was_idle(self) -> None:
        d, gate = self.driver(self.cluster.node(), self.cluster.node()), self.cluster.gate()
        d.ok("put", **ITEM, value=1)
        self.assertEqual(self.calls("/livez"), [])
        frozen = self.cluster.calls[-1].port

        def script(call: Call) -> None:
            if call.port == frozen:
                gate.wait()

        self.cluster.script = script
        time.sleep(5.1)
        d.ok("put", **ITEM, value=2)
        ages = [call.headers["Gamut-Attempt-Age-Millis"] for call in self.calls("/items/")]
        self.assertEqual(ages, ["0", "0"])

    @each_client()
    def test_many_frozen_nodes_cost_one_attempt_timeout(self) -> None:
        nodes, gate = [self.cluster.node() for _ in range(6)], self.cluster.gate()

        def freeze_all_but_the_last_in_turn(call: Call) -> None:
            first = nodes.index(f"127.0.0.1:{self.cluster.calls[0].port}")
            if f"127.0.0.1:{call.port}" != nodes[first - 1]:
                gate.wait()

        self.cluster.script = freeze_all_but_the_last_in_turn
        self.driver(*nodes, timeout_ms=10_000).ok("put", **ITEM, value=1)
        self.assertEqual((len(self.calls("/clients")), len(self.calls("/items/"))), (2, 1))

    @each_client()
    def test_a_write_keeps_its_site_token_until_it_is_rejected(self):
        def tokens():
            return [call.headers["Gamut-Site-Token"] for call in self.calls("/items/")]

        d, busy = self.driver(), error(503, "unavailable", "the node is recovering")
        self.respond("/clients", (200, {"client": "1-1"}, ("Gamut-Site-Token", "a")))
        d.ok("put", **ITEM, value=1)
        lost, rejected = error(504, "unknown_outcome", "lost"), (*busy, ("Gamut-Site-Token", "b"))
        self.respond("/items/", lost, busy, rejected, rejected)
        d.ok("put", **ITEM, value=2)
        time.sleep(1.1)
        d.ok("put", **ITEM, value=3)
        self.assertEqual(tokens(), ["a", "a", "a", "a", None, None, "b"])

    @each_client()
    def test_a_proxy_may_replace_the_rejection_of_a_site_token(self):
        def script(call):
            if "/clients" in call.path:
                return 200, {"client": "1-1"}, ("Gamut-Site-Token", "stale")
            if call.headers["Gamut-Site-Token"]:
                return 503, {"message": "Service Unavailable"}

        self.cluster.script = script
        self.driver(timeout_ms=5_000).ok("put", **ITEM, value=1)

    @each_client()
    def test_a_write_returns_to_its_site_after_a_broken_connection(self):
        def script(call):
            header = ("Gamut-Site-Token", str(call.port))
            if "/clients" in call.path:
                return 200, {"client": "1-1"}, header
            if len(self.calls("/items/")) == 1:
                raise OSError("the connection breaks")
            if call.headers["Gamut-Site-Token"] != header[1]:
                return *error(503, "unavailable", "another site"), header

        self.cluster.script = script
        self.driver(self.cluster.node(), self.cluster.node()).ok("put", **ITEM, value=1)
        tokens = [call.headers["Gamut-Site-Token"] for call in self.calls("/items/")]
        self.assertEqual(tokens, [str(self.cluster.calls[0].port)] * 3)

    @each_client()
    def test_a_retry_has_an_age_only_if_an_earlier_attempt_may_have_been_applied(self):
        def have_age(part):
            return [call.headers["Gamut-Attempt-Age-Millis"] != "0" for call in self.calls(part)]

        d, busy = self.driver(), error(503, "unavailable", "the partition has no leader")
        self.respond("/items/", busy, busy, error(504, "unknown_outcome", "timed out"), busy)
        d.ok("put", **ITEM, value=1)
        self.assertEqual(have_age("/items/"), [False, False, False, True, True])
        self.respond("/batch/", (200, {"results": [{"outcome": "done", "version": "v"}, busy[1]]}))
        d.ok("putMany", table="t", keys=[key("a"), key("b")], value=1)
        self.assertEqual(have_age("/batch/"), [False, True])

    @each_client()
    def test_an_unknown_outcome_does_not_advise_repeating_the_write(self):
        reused = error(409, "operation_id_reused", "not applied; use a new number")
        self.respond("/items/", error(504, "unknown_outcome", "timed out"), reused)
        response = self.driver().call("put", **ITEM, value=1)
        self.assertEqual(response["outcome"], "unknown")
        self.assertNotIn("new number", response["message"])

    @each_client()
    def test_a_function_that_fails_runs_again_only_if_its_reads_have_changed(self):
        def audit(values, *validations):
            reads = ((300, {"siblings": [{"document": n, "version": "v"}]}) for n in values)
            self.respond("/transactions", *validations)
            others = self.cluster.script
            self.cluster.script = lambda c: next(reads) if "/items/" in c.path else others(c)
            return d.ok("audit", table="t", keys=[key("a"), key("b")])

        d = self.driver()
        self.assertTrue(audit([0, 0, 100, 0], error(412, "condition_not_met", "it has changed")))
        self.assertFalse(audit([0, 0, 100, 0]))
        self.assertFalse(audit([0, 0, 100, 0], error(403, "forbidden", "no privilege")))

    @each_client()
    def test_a_read_only_transaction_commits_without_an_operation_id(self):
        self.respond("/transactions", error(504, "unknown_outcome", "timed out"))
        item, others = {"siblings": [{"document": 50, "version": "v"}]}, self.cluster.script
        self.cluster.script = lambda call: (300, item) if "/items/" in call.path else others(call)
        self.assertTrue(self.driver().ok("audit", table="t", keys=[key("a"), key("b")]))
        have_id = ["Gamut-Operation-Id" in call.headers for call in self.calls("/transactions")]
        self.assertEqual(have_id, [False, False])

    @each_client()
    def test_a_session_records_the_reads_of_a_transaction_that_fails(self):
        item = {"siblings": [{"document": 1, "version": "v"}]}
        self.respond("/items/", (300, item, ("Gamut-Session", "after")))
        response = self.driver().call("audit", table="t", keys=[key("a")], session="before")
        self.assertEqual((response["result"], response["session"]), (False, "after"))

    @each_client()
    def test_an_attempt_gets_more_time_if_the_nodes_are_distant(self):
        self.respond("/clients", (200, {"client": "1-1"}, ("Gamut-Round-Trip-Millis", "800")))
        d = self.driver(timeout_ms=None)
        d.ok("put", **ITEM, value=1)
        d.call("get", **ITEM)
        budgets = [call.headers["Gamut-Timeout-Millis"] for call in self.calls("/items/")]
        self.assertEqual(budgets, ["18000", "6000"])

    @each_client()
    def test_only_the_default_timeout_grows_with_the_distance(self):
        late = (*error(503, "unavailable", "timed out"), ("Gamut-Round-Trip-Millis", "2000"))
        for timeout_ms in (None, 10_000):
            self.respond("/items/", late)
            self.driver(timeout_ms=timeout_ms).call("get", **ITEM)
            budget = int(self.calls("/items/")[-1].headers["Gamut-Timeout-Millis"])
            self.assertEqual(budget > 10_000, timeout_ms is None)

    @each_client()
    def test_a_wait_for_a_lock_leaves_a_frozen_node_with_the_same_claim(self):
        d, gate = self.driver(self.cluster.node(), self.cluster.node()), self.cluster.gate()

        def freeze(call):
            if call.port == self.cluster.calls[0].port:
                gate.wait()

        self.cluster.script = freeze
        locked = d.submit("lock", name="free", leaseMs=10_000, waitMs=200_000)
        self.assertEqual(locked.result(60)["outcome"], "ok")
        first, second = [json.loads(c.body) for c in self.cluster.calls if c.method == "POST"]
        self.assertEqual(first["claim"], second["claim"])
        # A node releases the claim when the wait of a request ends.
        self.assertGreater(second["waitMillis"], 130_000)

    @each_client()
    def test_each_attempt_extends_a_long_wait_for_a_lock(self):
        d, failures = self.driver(), [error(503, "unavailable", "no leader")] * 3
        self.cluster.script = lambda _: failures.pop() if failures else None
        d.ok("lock", name="busy", leaseMs=600_000, waitMs=3_600_000)
        bodies = [json.loads(call.body) for call in self.calls("/busy")]
        self.assertEqual(bodies, [bodies[0] | {"waitMillis": 240_000}] * 4)

    @each_client()
    def test_claims_are_withdrawn_after_the_outage_that_failed_their_waits(self):
        d, withdrawn = self.driver(timeout_ms=1000), set()
        self.cluster.script = lambda _: error(503, "unavailable", "no leader")
        for name in ("first", "second"):
            d.rejected("unavailable", "lock", name=name, leaseMs=600_000, waitMs=1000)
        posts = [call for call in self.cluster.calls if call.method == "POST"]
        claims = {("DELETE", f"{call.path}/{json.loads(call.body)['claim']}") for call in posts}
        self.assertEqual(len(claims), 2)
        self.cluster.script = lambda call: withdrawn.add((call.method, call.path))
        wait_for("the withdrawals", lambda: claims <= withdrawn, 30)

    @each_client()
    def test_a_failed_release_is_retried_until_the_client_is_closed(self):
        def requests_during(seconds):
            self.cluster.calls.clear()
            time.sleep(seconds)
            return self.cluster.calls

        d = self.driver()
        token = d.ok("lock", name="held", leaseMs=600_000, waitMs=0)
        # The delay exceeds the timeout, so each release fails after one attempt.
        self.cluster.script = lambda _: (*error(429, "overloaded", "busy"), ("Retry-After", "600"))
        d.ok("unlock", token=token)
        wait_for("two retries", lambda: len(self.calls("/held/")) >= 3, 30)
        d.ok("close")
        wait_for("the last retry", lambda: not requests_during(2), 30)

    @each_client()
    def test_a_waiting_claim_is_renewed_while_its_node_is_frozen(self):
        d, gate = self.driver(self.cluster.node(), self.cluster.node()), self.cluster.gate()
        arrivals = []

        def freeze(call):
            is_frozen = call.port == self.cluster.calls[0].port
            if call.method == "POST" or not is_frozen:
                arrivals.append(time.monotonic())
            if len(arrivals) == 3:
                gate.set()
            if is_frozen:
                gate.wait(4)
            return error(409, "lock_held", "held by another")

        self.cluster.script = freeze
        d.rejected("lock_held", "lock", name="busy", leaseMs=3000, waitMs=1500)
        self.assertLess(max(later - earlier for earlier, later in pairwise(arrivals)), 3)
        self.cluster.calls.clear()
        time.sleep(1)
        self.assertEqual(self.cluster.calls, [], "renewed after the wait")

    @each_client()
    def test_a_long_wait_for_changes_is_split_so_that_a_frozen_node_is_noticed(self):
        self.assertEqual(self.driver().ok("awaitChanges", table="t", waitMs=12_000), "p")
        queries = [parse_qs(urlsplit(call.path).query) for call in self.cluster.calls]
        self.assertEqual(
            [(*each["from"], *each["waitMillis"]) for each in queries],
            [("start", "5000"), ("p", "5000"), ("p", "2000")],
        )

    @each_client()
    def test_certificates_end_a_call_only_if_no_node_has_a_trusted_one(self):
        self.cluster.node()
        untrusted = [self.cluster.node("other"), self.cluster.node("other")]
        self.driver(*untrusted).rejected("untrusted_certificate", "get", **ITEM)
        d = self.driver(untrusted[0], self.cluster.stopped_node(), timeout_ms=1000)
        d.rejected("unavailable", "get", **ITEM)

    @each_client(without="python")
    def test_a_cancelled_call_leaves_a_frozen_node(self):
        d, gate = self.driver(self.cluster.node(), self.cluster.node()), self.cluster.gate()
        self.assertTrue(d.ok("poll", table="t", waitMs=30_000))
        frozen = self.cluster.calls[-1].port

        def freeze(call):
            if call.port == frozen:
                gate.wait()

        self.cluster.script = freeze
        self.assertFalse(d.ok("poll", table="t", waitMs=300))
        self.cluster.calls.clear()
        self.assertTrue(d.ok("poll", table="t", waitMs=30_000))
        self.assertNotEqual(self.cluster.calls[0].port, frozen)

    def overfill_the_client_id(self):
        """Starts more batches than one ID has room for, while batches and new IDs are delayed."""
        d = self.driver()
        d.ok("put", **ITEM, value=1)
        batches, grants = self.hold("/batch/"), self.hold("/clients")
        writes = [d.submit("putMany", **BATCH) for _ in range(40)]
        wait_for("a full client ID", lambda: len(self.batches()) >= 33, 30)
        time.sleep(0.5)
        self.assertEqual(len(self.batches()), 33)
        return writes, batches, grants

    def batches(self):
        return {call.operation for call in self.calls("/batch/")}

    @each_client()
    def test_writes_beyond_the_room_of_a_client_id_wait_for_the_next(self):
        writes, batches, grants = self.overfill_the_client_id()
        grants.set()
        wait_for("the other batches", lambda: len(self.batches()) == 40, 30)
        batches.set()
        self.assertEqual({code for each in writes for code in each.result(60)["result"]}, {"ok"})

    @each_client()
    def test_without_a_new_client_id_writes_continue_when_earlier_ones_finish(self):
        writes, batches, _ = self.overfill_the_client_id()
        batches.set()
        self.assertEqual({code for each in writes for code in each.result(60)["result"]}, {"ok"})

    @each_client()
    def test_a_retry_reports_the_writes_that_have_finished_since_its_first_attempt(self):
        def is_reported():
            return self.calls("/second")[-1].headers["Gamut-Lowest-Unfinished"] == "2"

        busy = error(503, "unavailable", "the partition has no leader")
        self.cluster.script = lambda call: busy if "/second" in call.path else None
        d, gate = self.driver(), self.hold("/first")
        for name in ("first", "second"):
            d.submit("put", table="t", key=name, value=1)
            wait_for("the write", lambda name=name: self.calls(name), 30)
        self.assertFalse(is_reported())
        gate.set()
        wait_for("a retry with the new number", is_reported, 10)

    @each_client()
    def test_a_write_without_a_client_id_reports_what_is_missing(self):
        self.cluster.script = lambda _: error(503, "unavailable", "the partition has no leader")
        response = self.driver(timeout_ms=500).call("put", **ITEM, value=1)
        self.assertEqual((response["outcome"], response["code"]), ("rejected", "unavailable"))
        self.assertIn("client ID, and no node granted one", response["message"])
        self.assertRegex(response["message"], "not sent: (the partition has no leader|no response)")

    @each_client()
    def test_a_feed_without_a_position_reports_an_unreachable_cluster(self):
        self.cluster.tls()
        d = self.driver(self.cluster.stopped_node(), timeout_ms=100)
        response = d.submit("changes", table="t", start="start", count=1).result(30)
        self.assertEqual(response["code"], "unavailable")

    @each_client()
    def test_retry_after_can_be_a_date_and_can_come_from_a_proxy(self):
        d = self.driver()
        d.ok("get", **ITEM)
        for status in (429, 503):
            start = time.time()
            self.respond(
                "/items/", (status, b"", ("Retry-After", formatdate(start + 2, usegmt=True)))
            )
            d.ok("get", **ITEM)
            self.assertGreater(time.time() - start, 0.5)

    @each_client()
    def test_one_timeout_discards_all_connections_that_have_gone_silent(self):
        d, gate = self.driver(timeout_ms=10_000), self.hold("/items/")
        reads = [d.submit("get", **ITEM) for _ in range(8)]
        wait_for("the connections", lambda: len(self.cluster.calls) >= 8, 30)
        gate.set()
        self.assertEqual({each.result(30)["outcome"] for each in reads}, {"ok"})
        silent, never = {call.connection for call in self.cluster.calls}, self.cluster.gate()

        def mute(call):
            if call.connection in silent:
                never.wait()

        self.cluster.script = mute
        d.ok("get", **ITEM)

    @each_client()
    def test_a_new_connection_does_not_resume_a_session_from_before_a_rotation(self):
        self.cluster.script = lambda _: (200, {}, ("Connection", "close"))
        d, directory = self.driver(), self.cluster.credentials
        d.ok("get", **ITEM)
        self.cluster.tls("other")
        (directory / "other.crt").replace(directory / "ca.crt")
        d.rejected("untrusted_certificate", "get", **ITEM)

    @each_client()
    def test_a_ca_file_that_becomes_empty_does_not_replace_the_trusted_ca(self):
        self.cluster.script = lambda _: (200, {}, ("Connection", "close"))
        d = self.driver()
        d.ok("get", **ITEM)
        (self.cluster.credentials / "ca.crt").write_text("")
        d.ok("get", **ITEM)

    @each_client()
    def test_a_client_id_that_nodes_consider_expired_is_replaced(self):
        def expire(call):
            if "/items/" in call.path and call.operation[0] == "1-1":
                reason = "the outcome is unknown: its client id has expired"
                return error(504, "unknown_outcome", reason)

        self.cluster.script = expire
        d = self.driver(timeout_ms=5000)
        self.assertEqual(d.call("put", **ITEM, value=1)["outcome"], "unknown")
        d.ok("put", **ITEM, value=2)
        self.assertEqual([call.operation[0] for call in self.calls("/items/")], ["1-1", "2-1"])

    @each_client()
    def test_close_releases_held_and_awaited_locks_and_signals_their_loss(self):
        def released():
            calls = [call for call in self.cluster.calls if call.method == "DELETE"]
            return {call.path.split("/")[3] for call in calls}

        d, gate = self.driver(), self.cluster.gate()
        token = d.ok("lock", name="held", leaseMs=600_000, waitMs=0)

        def queue(call):
            if call.path.endswith("/awaited"):
                gate.wait()

        self.cluster.script = queue
        awaited = d.submit("lock", name="awaited", leaseMs=600_000, waitMs=60_000)
        wait_for("the request", lambda: self.calls("/awaited"), 30)
        d.ok("close")
        self.assertEqual(released(), {"held", "awaited"})
        self.assertEqual([d.ok(op, token=token) for op in ("isHeld", "isLost")], [False, True])
        gate.set()
        self.assertEqual(awaited.result(30)["outcome"], "rejected")
        self.cluster.calls.clear()
        self.assertNotEqual(d.call("unlock", token=token)["outcome"], "rejected")
        self.assertEqual(d.call("get", **ITEM)["outcome"], "rejected")
        self.assertEqual(self.cluster.calls, [])


class PythonTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(ScriptedCluster())
        self.address = self.cluster.node()
        self.db = self.enterContext(self.connect(gamutdb.connect))

    def connect(self, connect, **options):
        return connect(self.address, credentials=self.cluster.credentials, **options)

    def test_a_drop_or_alteration_is_not_retried_after_a_lost_response(self) -> None:
        lost, table = error(504, "unknown_outcome", "timed out"), self.db.table("t")
        for change in (
            lambda: self.db.drop_table("t"),
            lambda: self.db.drop_table("t", missing_ok=True),
            lambda: self.db.alter_table("t", ttl="1s"),
            lambda: table.drop_index("i"),
            lambda: table.drop_index("i", missing_ok=True),
        ):
            self.cluster.calls.clear()
            self.cluster.script = lambda _: lost if len(self.cluster.calls) == 1 else None
            self.assertRaises(gamutdb.UnknownOutcomeError, change)
            self.assertEqual(sum(call.method != "GET" for call in self.cluster.calls), 1)
        missing = error(404, "no_such_table", "table t does not exist")
        self.cluster.script = lambda call: missing if call.method == "GET" else lost
        self.db.drop_table("t", missing_ok=True)

    def test_a_transaction_rejects_an_item_with_siblings(self) -> None:
        siblings = [{"document": 1}, {"document": 2}]
        item = {"key": "k", "outcome": "done", "found": True, "siblings": siblings}
        self.cluster.script = lambda _: (200, {"items": [item], "results": [item], "token": None})
        for read in (lambda tx: tx.get_many("t", ["k"]), lambda tx: tx.scan("t")):
            with self.assertRaisesRegex(gamutdb.RejectedError, "does not support transactions"):
                self.db.transaction(read)

    def test_a_filter_or_position_that_nodes_would_ignore_is_rejected(self):
        table = self.db.table("t")
        scans = [{"sort_prefix": "2025"}, {"prefix": "a", "sort_prefix": "2025"}, {"end": ""}]
        scans += [{"prefix": None}, {"start": None}, {"within": "a", "sort_prefix": None}]
        queries = [{}, {"equal": []}, {"start": ()}, {"start": 1, "end": None}]
        iterators = [table.changes(None), table.changes("")]
        iterators += [table.scan(**each) for each in scans]
        iterators += [table.query("by-n", **each) for each in queries]
        self.cluster.script = lambda _: error(404, "no_such_table", "the request was sent")
        for each in iterators:
            self.assertRaises(ValueError, next, each)
        self.assertRaises(gamutdb.RejectedError, next, table.query("by-n", equal=0))

    def test_a_rewritten_item_precedes_puts_but_not_field_changes(self):
        item, others = {"siblings": [{"document": 1, "version": "v"}]}, self.cluster.script
        self.cluster.script = lambda call: (300, item) if "/items/" in call.path else others(call)

        def committed_tables(first_write):
            def body(tx):
                tx.get("stock", "k")
                first_write(tx)
                tx.put("stock", "k", 2)

            self.db.transaction(body)
            return [each["table"] for each in json.loads(self.cluster.calls[-1].body)["items"]]

        self.assertEqual(committed_tables(lambda tx: tx.put("t", "k", 1)), ["stock", "t"])
        add = gamutdb.Change().add("n", 1)
        self.assertEqual(committed_tables(lambda tx: tx.change("t", "k", add)), ["t", "stock"])

    def test_an_empty_ca_file_is_rejected(self):
        (self.cluster.credentials / "ca.crt").write_text("")
        self.assertRaisesRegex(ValueError, "no PEM certificate", self.connect, gamutdb.connect)

    def test_local_variables_in_a_traceback_do_not_contain_the_token(self):
        self.cluster.script = lambda _: error(403, "forbidden", "no privilege")
        for call in (
            lambda: self.connect(gamutdb.connect, token="s3cret").table("t").put("k", 1),
            lambda: self.connect(gamutdb.connect, token="s3cret", timeout=0),
        ):
            try:
                self.fail(call())
            except (gamutdb.GamutError, ValueError) as failure:
                report = traceback.TracebackException.from_exception(failure, capture_locals=True)
            frames = [each.locals for each in report.stack if each.filename != __file__]
            self.assertNotIn("s3cret", str(frames))

    def test_a_generator_is_rejected_unless_it_is_only_the_result_of_a_transaction(self):
        def generator(tx):
            yield tx.put("t", "k", 1)

        async def async_generator(tx):
            yield tx.put("t", "k", 1)

        for body in (generator, async_generator, lambda tx: (tx.put("t", k, 1) for k in "ab")):
            self.assertRaises(TypeError, self.db.transaction, body)
        self.assertEqual(list(self.db.transaction(lambda _: (k for k in "ab"))), ["a", "b"])

    def test_one_key_is_not_a_batch_of_its_characters(self):
        self.assertRaises(TypeError, self.db.table("t").get_many, "abc")

    def test_a_feed_with_a_position_logs_an_outage_and_returns_keys_as_bytes(self):
        change = {"key": "a", "sortBase64": "gA==", "after": {"document": 1}, "version": "v"}
        change |= {"time": "2026-01-01T00:00:00Z", "position": "q"}
        responses = [
            (429, b"", ("Retry-After", 600)),
            (200, {"changes": [change], "position": "q"}),
        ]
        self.cluster.script = lambda _: responses.pop(0)
        with self.assertLogs("gamutdb", "WARNING"):
            event = next(self.db.table("t").changes("p"))
        self.assertEqual([event.key_bytes, event.after.key_bytes], [(b"a", b"\x80")] * 2)

    def test_a_bound_of_none_is_rejected(self):
        self.assertRaises(ValueError, gamutdb.Change().add, "count", -1, at_least=None)
        self.assertRaises(ValueError, self.db.table("t").increment, "k", at_most=None)

    def test_an_attempt_to_renew_a_lock_does_not_outlast_its_lease(self):
        renewal = self.db.lock("report", lease=1)._extend(0.05)
        self.assertLessEqual(next(renewal).timeout, 0.051)

    def test_a_forked_child_can_use_a_busy_session_and_leaves_locks_to_its_parent(self):
        gate, table = self.cluster.gate(), self.db.session().table("t")

        def delay(call):
            if "/slow" in call.path:
                gate.wait()

        self.cluster.script = delay
        reader = threading.Thread(target=table.get, args=["slow"])
        reader.start()
        wait_for("the read", lambda: self.cluster.calls, 30)
        with self.db.lock("report", lease=600):
            child = multiprocessing.get_context("fork").Process(
                target=lambda: (table.get("k"), self.db.close())
            )
            child.start()
            child.join(10)
            child.kill()
            self.assertNotIn("DELETE", [call.method for call in self.cluster.calls])
        gate.set()
        reader.join()
        self.assertEqual(child.exitcode, 0)

    def test_an_asyncio_session_can_be_used_in_a_second_event_loop(self):
        table = self.connect(gamutdb.connect_async).session().table("t")

        async def read_twice():
            await asyncio.gather(table.get("a"), table.get("b"))

        for _ in range(2):
            asyncio.run(read_twice())

    def test_a_number_that_decimal_cannot_represent_is_readable_but_not_writable(self):
        document = b'{"large":1e9999999999999999999,"small":1e-9999999999999999999,"n":1}'
        page = b'{"items":[{"key":"k","document":%s}],"token":null}' % document
        self.cluster.script = lambda _: (200, page)
        for decimals in (False, True):
            table = self.enterContext(self.connect(gamutdb.connect, decimals=decimals)).table("t")
            [item] = table.scan()
            self.assertEqual(list(map(str, item.value.values())), ["NaN", "NaN", "1"])
            self.assertRaises(ValueError, table.put, "k", item.value)


if __name__ == "__main__":
    unittest.main()
