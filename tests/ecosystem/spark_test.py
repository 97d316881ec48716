"""Runs PySpark on a standalone master with two workers. Usage: spark_test.py CONNECTOR_JAR"""

import json
import os
import random
import runpy
import shutil
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from decimal import Decimal
from functools import partial
from pathlib import Path

import gamutdb
import pyspark
from pyspark.sql import SparkSession
from pyspark.sql import functions as F

from testbed import HOME, Testbed, expect, free_ports, kill, step, wait_for

ACCOUNTS = 10_000
TOTAL = 2 * ACCOUNTS * Decimal("100.10")
EXAMPLE = runpy.run_path(str(HOME / "examples" / "spark" / "balances.py"))
JAVA_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"

# Each field has its type in `gamut sql` and in Spark.
DOCUMENTS = {
    "a": {
        "id": 2**63 - 1,
        "total": Decimal("0.10"),
        "day": "10-11-12",
        "mixed": 4.5,
        "Total": True,
    },
    "b": {"total": Decimal("12.345"), "mixed": "unrated", "to": {"zip": 1}, "huge": 10**50 + 1},
    ("b", "s"): {"tags": [1, None], "to": {"zip": 2}},
}
TYPES = {
    "_key": ("VARCHAR", "string"),
    "_sort": ("VARCHAR", "string"),
    "id": ("BIGINT", "bigint"),
    "total": ("DECIMAL(22,3)", "decimal(22,3)"),
    "day": ("VARCHAR", "string"),
    "mixed": ("JSON", "string"),
    "Total_1": ("BOOLEAN", "boolean"),
    "to": ("STRUCT(zip BIGINT)", "struct<zip:bigint>"),
    "huge": ("JSON", "string"),
    "tags": ("BIGINT[]", "array<bigint>"),
}


def start_spark(testbed, jar):
    home = Path(pyspark.__file__).parent
    os.environ.update(
        JAVA_HOME=os.environ["GAMUT_JAVA21_HOME"],
        SPARK_HOME=str(home),
        SPARK_LOCAL_IP="127.0.0.1",
        SPARK_LOCAL_DIRS=str(testbed.directory),
        SPARK_DAEMON_JAVA_OPTS=f"{JAVA_OPTIONS} -Dspark.master.rest.enabled=false",
        PYSPARK_PYTHON=sys.executable,
    )
    port = free_ports(1)
    master = f"spark://127.0.0.1:{port}"
    run, local = home / "bin" / "spark-class", ["--host", "127.0.0.1", "--webui-port", 0]
    testbed.start("master", [run, "org.apache.spark.deploy.master.Master", *local, "--port", port])
    wait_for("the master", lambda: "ALIVE" in (testbed.directory / "master.log").read_text())
    worker = [run, "org.apache.spark.deploy.worker.Worker", *local, "--cores", 1, "--memory", "1g"]
    workers = [
        testbed.start(name, [*worker, "--work-dir", testbed.directory / name, master])
        for name in ("worker1", "worker2")
    ]
    settings = {
        "spark.jars": jar,
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.log.level": "OFF",
        "spark.serializer": "org.apache.spark.serializer.KryoSerializer",
        "spark.driver.extraJavaOptions": JAVA_OPTIONS,
        "spark.executor.extraJavaOptions": JAVA_OPTIONS,
        "spark.scheduler.minRegisteredResourcesRatio": "1",
        "spark.cores.max": "2",
        "spark.sql.shuffle.partitions": "2",
        "spark.sql.warehouse.dir": str(testbed.directory / "warehouse"),
    }
    return SparkSession.builder.master(master).config(map=settings).getOrCreate(), workers


def expect_failure(text, action):
    try:
        action()
    except Exception as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"expected a failure with {text!r}")


class Checks:
    def __init__(self, testbed, db, spark):
        self.testbed, self.db, self.spark = testbed, db, spark
        self.options = {
            "addresses": ",".join(testbed.native),
            "credentials": str(testbed.credentials),
        }

    def reader(self):
        return self.spark.read.format("gamut").options(**self.options)

    def write(self, frame, table, **options):
        frame.write.format("gamut").options(**self.options, **options).mode("append").save(table)

    def types(self):
        self.db.create_table("typed", partitions=2).put_many(DOCUMENTS)
        described = self.testbed.gamut("sql", "--output", "json", "describe typed").stdout
        in_sql = {
            row["column_name"]: row["column_type"]
            for row in map(json.loads, described.splitlines())
        }
        frame = self.reader().load("typed")
        expect({name: (in_sql[name], kind) for name, kind in frame.dtypes}, TYPES, "the types")
        copy = self.db.create_table("copy", partitions=2, strategy="leaderless")
        ordered = frame.select("_key", "mixed", "huge")
        for _ in range(2):
            self.write(frame, "copy", jsonColumns="mixed,huge")
        expect_failure("columns mixed,huge;", lambda: self.write(ordered, "copy"))
        expect_failure("columns huge;", lambda: self.write(frame, "copy", jsonColumns="mixed"))
        expect_failure("not a string", lambda: self.write(frame, "copy", jsonColumns="mixd"))
        unique = frame.dropDuplicates(["_key", "_sort"])
        expect_failure("columns mixed,huge;", lambda: self.write(unique, "copy"))
        nested = unique.select("_key", F.array(F.struct("mixed")).alias("all"))
        expect_failure("columns all.mixed;", lambda: self.write(nested, "copy"))
        self.write(unique, "copy", jsonColumns="mixed,huge")
        expect({i.key: i.value for i in copy.scan()}, DOCUMENTS, "documents written twice")
        expect(self.reader().load("copy").count(), 3, "rows of a leaderless table")
        expect_failure(
            "does not fit", self.reader().schema("total decimal(5,2)").load("typed").collect
        )
        expect_failure(
            "unknown option", lambda: self.reader().option("adresses", "x").load("typed")
        )
        expect_failure("no column _key", lambda: self.write(self.spark.range(1), "copy"))
        self.db.create_table("empty", partitions=1)
        expect(self.reader().load("empty").collect(), [], "an empty table")

    def keys(self):
        self.db.create_table("binary", partitions=1)
        row = "select X'FFFE' as _key, X'FF' as _sort, 'john' as customer, 'east' as region"
        self.write(self.spark.sql(row), "binary")
        frame = self.reader().load("binary")
        self.write(frame, "binary")
        for flag in ("_key_is_base64", "_sort_is_base64"):
            without = frame.drop(flag)
            expect_failure(f"select {flag} too", partial(self.write, without, "binary"))
        self.db.create_table("blobs", partitions=1).put("a", b"\xff")
        blobs = self.reader().load("blobs").select("_key", "value")
        expect_failure("select _value_is_base64 too", lambda: self.write(blobs, "blobs"))
        expect(self.reader().load("binary").count(), 1, "rows with a rewritten binary key")
        by_customer = self.db.create_table("by-customer", partitions=1)
        self.write(frame, "by-customer", keyColumn="customer", sortColumn="region")
        expect([item.key for item in by_customer.scan()], [("john", "east")], "the new key")
        expect_failure(
            "drop _key_is_base64",
            lambda: self.write(frame.withColumnRenamed("_key", "id"), "binary", keyColumn="id"),
        )
        expect_failure(
            "drop _sort_is_base64",
            lambda: self.write(frame.withColumnRenamed("_sort", "at"), "binary", sortColumn="at"),
        )

    def absent_sort_keys(self) -> None:
        table = self.db.create_table("unsorted", partitions=1)
        columns = ("'a' as _key", "if(id = 0, null, '') as _sort", "id")
        frame = self.spark.range(0, 2, 1, 1).selectExpr(*columns)
        expect_failure("both null and empty", partial(self.write, frame, "unsorted"))
        for row in (0, 1):
            self.write(frame.where(f"id = {row}"), "unsorted")
            expect([item.value for item in table.scan()], [{"id": row}], "the item")
        self.write(frame.selectExpr("string(id) as _key", "_sort"), "unsorted")
        expect(sorted(item.key for item in table.scan()), ["0", "1", "a"], "distinct keys")
        for tasks in (1, 2):
            apart = self.spark.range(0, 1001, 1, tasks)
            apart = apart.selectExpr("string(id % 1000) as _key", columns[1])
            expect_failure("both null and empty", partial(self.write, apart, "unsorted"))

    def times(self) -> None:
        table = self.db.create_table("times", partitions=1)
        frame = self.spark.range(4).selectExpr(
            "string(id) as _key",
            "timestamp_micros(array(0, 500000, 500001, 1000000)[int(id)]) as at",
        )
        frame = frame.selectExpr("*", "cast(at as timestamp_ntz) as local")
        self.write(frame.selectExpr("*", "map(at, at) as by_time"), "times")
        stored = {item.key: item.value for item in table.scan()}
        for field in ("at", "local"):
            values = [stored[key][field] for key in "0123"]
            expect(values, sorted(set(values)), f"the order of {field}")
        epoch = {"1970-01-01T00:00:00Z": "1970-01-01T00:00:00.000000000Z"}
        expect(stored["0"]["by_time"], epoch, "a map of timestamps")
        loaded = self.reader().schema(frame.schema).load("times")
        expect(sorted(loaded.collect()), frame.collect(), "the times that were written")

    def inserts(self):
        table = self.db.create_table("inserted", partitions=1)
        table.put("a", {"n": 1})
        options = ", ".join(f"{name} '{value}'" for name, value in self.options.items())
        source = f"using gamut options (table 'inserted', {options})"
        self.spark.sql(f"create temporary view inferred {source}")
        expect_failure(
            "were inferred", lambda: self.spark.sql("insert into inferred values ('b', 2.75)")
        )
        self.spark.sql(f"create temporary view declared (_key string, n decimal(9, 2)) {source}")
        self.spark.sql("insert into declared values ('b', 2.75)")
        twice = self.spark.sql("select 'c' as _key, 1 as n, 2 as n")
        expect_failure("several columns", lambda: self.write(twice, "inserted"))
        expected = {"a": {"n": 1}, "b": {"n": Decimal("2.75")}}
        expect({item.key: item.value for item in table.scan()}, expected, "inserted items")

    def names(self):
        self.db.create_table("cased", partitions=1).put("a", {"größe": 1, "GRÖßE": 2})
        frame = self.reader().load("cased")
        expect(tuple(frame.select("größe", "GRÖßE_1").first()), (1, 2), "names in two cases")

    def pushdown(self):
        self.db.create_table("ranged", partition_by="range", split_at=["3", "6"])
        self.write(self.spark.range(100).withColumn("n", F.col("id")), "ranged", keyColumn="id")
        frame = self.reader().schema("_key string, n bigint, id bigint").load("ranged")
        for condition, count, partitions in (
            ("_key = '42'", 1, 1),
            ("_key in ('1', '11', '99', 'none')", 3, 2),
            ("_key like '7%'", 11, 1),
            ("_key > '3' and _key <= '5'", 22, 1),
            ("_key = '42' or n < 2", 3, 3),
        ):
            found = frame.where(condition).select("n")
            actual = (len(found.collect()), found.rdd.getNumPartitions())
            expect(actual, (count, partitions), f"rows and tasks of {condition}")
        plan = frame.select("n")._jdf.queryExecution().optimizedPlan().toString()
        assert "id#" not in plan, plan

    def expiry(self):
        frame = self.reader().option("snapshotIdleSeconds", 1).load("typed")
        time.sleep(3)
        expect_failure("call load() again", frame.count)
        named = self.reader().options(snapshot="idle", snapshotIdleSeconds=1).schema("_key string")
        frame = named.load("typed")
        time.sleep(3)
        expect_failure("call load() again", frame.count)
        expect_failure("use a new name", lambda: named.load("typed"))

    def slow_iteration(self) -> None:
        self.db.create_table("iterated", partition_by="range", split_at=list("1234567"))
        self.write(self.spark.range(8), "iterated", keyColumn="id")
        frame = self.reader().option("snapshotIdleSeconds", 4).schema("id bigint").load("iterated")
        found = []
        for row in frame.toLocalIterator():
            found.append(row.id)
            time.sleep(1.5)
        expect(found, list(range(8)), "the rows of an iteration that outlasts the idle limit")

    @contextmanager
    def transfers(self):
        is_done = threading.Event()

        def transfer(tx):
            cents = Decimal(random.randrange(-500, 500)) / 100
            for table, amount in (("checking", cents), ("savings", -cents)):
                tx.change(
                    table, str(random.randrange(ACCOUNTS)), gamutdb.Change().add("balance", amount)
                )

        def run():
            count = 0
            while not is_done.wait(0.005):
                self.db.transaction(transfer)
                count += 1
            return count

        with ThreadPoolExecutor(2) as pool:
            threads = [pool.submit(run) for _ in range(2)]
            try:
                yield
            finally:
                is_done.set()
            count = sum(thread.result() for thread in threads)
        assert count > 100, count
        step(f"the sums were exact during {count} transfers")

    def balances(self, workers):
        accounts = self.spark.range(ACCOUNTS).selectExpr("string(id) as _key", "100.10 as balance")
        for table in ("checking", "savings"):
            self.db.create_table(table, partitions=4)
            self.write(accounts, table)
        with self.transfers():
            for _ in range(3):
                expect(
                    EXAMPLE["total"](EXAMPLE["load_accounts"](self.spark, **self.options)),
                    TOTAL,
                    "the sum",
                )
            # Without a shared snapshot, the same check must fail.
            sums = (
                EXAMPLE["total"](
                    self.reader().load("checking").unionByName(self.reader().load("savings"))
                )
                for _ in range(5)
            )
            assert any(each != TOTAL for each in sums)
            expect(self.sum_while_killing(workers[0]), TOTAL, "the sum after the loss of a worker")

    def new_token(self):
        saved = self.testbed.directory / "etl"
        self.testbed.gamut("user", "create", "etl", "--read", "typed", "--save", saved)
        reader = self.reader().option("credentials", str(saved))
        expect(reader.load("typed").count(), 3, "rows")
        self.testbed.gamut("user", "alter", "etl", "--new-token", "--save", saved)
        expect(reader.load("typed").count(), 3, "rows with the new token")

    def rebuilt_cluster(self):
        self.testbed.gamut("table", "create", "fresh", "--partitions", 1)
        expect(self.reader().option("snapshot", "daily").load("fresh").count(), 0, "rows")
        self.testbed.gamut("down", "--wipe")
        port = self.testbed.native[0].split(":")[1]
        self.testbed.gamut("up", "--secure", "--port", port)
        shutil.rmtree(self.testbed.credentials)
        self.testbed.gamut(
            "user", "create", "app", "--admin", "*", "--save", self.testbed.credentials
        )
        self.testbed.gamut("table", "create", "fresh", "--partitions", 1)
        self.write(self.spark.range(5), "fresh", keyColumn="id")
        expect(self.reader().load("fresh").count(), 5, "rows in the rebuilt cluster")
        named = self.reader().option("snapshot", "daily").load("fresh")
        expect(named.count(), 5, "rows in a snapshot with the name of one of the lost cluster")

    def sum_while_killing(self, worker):
        accounts = EXAMPLE["load_accounts"](self.spark, **self.options)
        slow = accounts.where("java_method('java.lang.Thread', 'sleep', 1L) is not null")
        tracker = self.spark.sparkContext.statusTracker()

        def running():
            stages = map(tracker.getStageInfo, tracker.getActiveStageIds())
            return [
                each
                for each in stages
                if each and each.numActiveTasks == 2 and each.numCompletedTasks
            ]

        with ThreadPoolExecutor(1) as pool:
            total = pool.submit(EXAMPLE["total"], slow)
            stage = wait_for("tasks on both workers", lambda: total.done() or running(), 60)
            assert not total.done(), total.result()
            step("kill a worker")
            kill(worker)
            result = total.result(240)
        log = self.testbed.directory / "master.log"
        assert "Telling app of lost executor" in log.read_text()
        # The output of the lost executor's tasks was computed again.
        after = tracker.getStageInfo(stage[0].stageId)
        assert (
            after.numFailedTasks
            or after.numCompletedTasks > after.numTasks
            or after.currentAttemptId
        ), after
        return result


def main():
    with Testbed() as testbed:
        db = gamutdb.connect(
            *testbed.http, credentials=testbed.credentials, timeout=60, decimals=True
        )
        step("start Spark")
        spark, workers = start_spark(testbed, str(Path(sys.argv[1]).resolve()))
        try:
            checks = Checks(testbed, db, spark)
            for check in (
                checks.types,
                checks.keys,
                checks.absent_sort_keys,
                checks.times,
                checks.inserts,
                checks.names,
                checks.pushdown,
                checks.expiry,
                checks.slow_iteration,
                checks.new_token,
            ):
                step(check.__name__)
                check()
            checks.balances(workers)
            step("rebuild the cluster")
            checks.rebuilt_cluster()
        finally:
            spark.stop()


if __name__ == "__main__":
    main()
