"""Runs the HTTP clients behind each feature of `HttpProxy`. Run it with local_node.py."""

import os
import unittest
from uuid import uuid4

import gamutdb

from client_test import CLIENTS
from driver import Driver, key
from http_proxy import FAULTS, TRANSFORMATIONS, HttpProxy
from scripted import ScriptedCluster

ADDRESS = os.environ["GAMUT_ADDRESS"]
SEED = int(os.environ.get("SEED", 1))


class ProxyTest(unittest.TestCase):
    def test_each_feature_and_random_combinations_preserve_all_results(self):
        self.db = self.enterContext(gamutdb.connect(ADDRESS, timeout=60))
        host = self.enterContext(ScriptedCluster())
        features = TRANSFORMATIONS + FAULTS
        cases = [([each], 1) for each in features]
        cases += [(["close-delimited", "truncated"], 1), (["chunked", "field-whitespace"], 1)]
        cases += [(TRANSFORMATIONS, 0.5), (features, 0.2)] * 2
        for client in CLIENTS:
            with (
                HttpProxy(ADDRESS, SEED, tls=host.tls()) as proxy,
                Driver(host, client, [proxy.address]) as driver,
            ):
                for proxy.features, proxy.rate in cases:
                    with self.subTest(client, features=proxy.features, seed=SEED):
                        proxy.retries = 0
                        self.check(driver)
                        if set(proxy.features).isdisjoint(FAULTS):
                            self.assertEqual(proxy.retries, 0, "a retry hides a misread response")
                self.assertEqual(set(proxy.used), set(features))

    def check(self, d):
        name = uuid4().hex
        item = {"table": "scratch", "key": key(f"{name}/../%7e ü", "..")}
        self.assertIsNone(d.ok("get", **item))
        d.ok("put", **item, value={"count": 1}, ifAbsent=True)
        self.assertEqual(d.ok("take", **item), 0)
        d.rejected("condition_not_met", "take", **item)
        self.assertEqual(d.ok("get", **item)["values"], [{"value": {"count": 0}}])
        for data in ("", "H4sJDQoNCgn/"):
            d.ok("put", **item, bytes=data)
            self.assertEqual(d.ok("get", **item)["values"], [{"bytes": data}])
        self.assertEqual(d.ok("scan", table="scratch", prefix=name), [item["key"]])
        self.assertEqual(d.ok("putMany", table="scratch", keys=[key(name)], value=[1]), ["ok"])
        # The commit depends on the version in the ETag of the read.
        d.ok("txn", table="scratch", ops=[["append", name, 2]])
        self.assertEqual(self.db.table("scratch").get(name).value, [1, 2])
        self.assertEqual(len(d.ok("changes", table="letters", start="start", count=3)), 3)
        lock = f"{name}/~ ü"
        d.ok("unlock", token=d.ok("lock", name=lock, leaseMs=60_000, waitMs=0))
        with self.db.lock(lock, wait=0) as released:
            self.assertTrue(released.is_held)


if __name__ == "__main__":
    unittest.main()
