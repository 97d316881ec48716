"""Kills a broker, a Connect worker and each node in turn, while the example connectors run.

Usage: kafka_test.py KAFKA_JARS CONNECTOR_JAR
"""

import http.client
import json
import os
import random
import shutil
import socket
import sys
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

import gamutdb
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from testbed import HOME, Testbed, expect, free_ports, kill, step, wait_for

PARTITIONS = 4
TOMBSTONE = "tombstone"


class Kafka:
    def __init__(self, testbed, jars, connector):
        self.testbed = testbed
        java = f"{os.environ['GAMUT_JAVA21_HOME']}/bin/java"
        self.java = [
            java,
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            f"{jars}/*",
        ]
        self.port = free_ports(3)
        self.servers = f"127.0.0.1:{self.port}"
        self.restarted_tasks = 0
        self.credentials = testbed.directory / "etl"
        testbed.gamut("user", "create", "etl", "--write", "*", "--save", self.credentials)
        (testbed.directory / "plugins").mkdir()
        shutil.copy(connector, testbed.directory / "plugins")
        self.configure()
        for name in ("controller", "broker"):
            tool = ["kafka.tools.StorageTool", "format", "-t", "A" * 21 + "g", "-c"]
            expect(
                testbed.start(name, [*self.java, *tool, self.file(name)]).wait(), 0, "formatting"
            )
        testbed.start("controller", [*self.java, "kafka.Kafka", self.file("controller")])

    def file(self, name):
        return self.testbed.directory / f"{name}.properties"

    def configure(self):
        directory, controller = self.testbed.directory, f"127.0.0.1:{self.port + 1}"
        shared = f"""
            controller.quorum.voters=2@{controller}
            controller.listener.names=CONTROLLER
            broker.session.timeout.ms=4000
            broker.heartbeat.interval.ms=1000"""
        self.file("controller").write_text(f"""{shared}
            process.roles=controller
            node.id=2
            listeners=CONTROLLER://{controller}
            log.dirs={directory}/controller
            """)
        self.file("broker").write_text(f"""{shared}
            process.roles=broker
            node.id=1
            listeners=PLAINTEXT://{self.servers}
            log.dirs={directory}/broker
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.min.isr=1
            transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
            group.initial.rebalance.delay.ms=0
            """)
        topics = "".join(
            f"{each}.storage.topic=connect-{each}\n{each}.storage.replication.factor=1\n"
            for each in ("config", "offset", "status")
        )
        self.file("worker").write_text(f"""
            bootstrap.servers={self.servers}
            group.id=connect
            listeners=http://127.0.0.1:{self.port + 2}
            plugin.path={directory}/plugins
            plugin.discovery=service_load
            exactly.once.source.support=enabled
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            offset.storage.partitions=1
            status.storage.partitions=1
            scheduled.rebalance.max.delay.ms=0
            consumer.session.timeout.ms=10000
            producer.transaction.timeout.ms=15000
            {topics}""")

    def start_broker(self):
        self.broker = self.testbed.start("broker", [*self.java, "kafka.Kafka", self.file("broker")])

        def is_listening():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0

        wait_for("the broker", is_listening)

    def start_worker(self):
        main = "org.apache.kafka.connect.cli.ConnectDistributed"
        self.worker = self.testbed.start("worker", [*self.java, main, self.file("worker")])
        wait_for("the worker", lambda: self.rest("GET", "/health")[0] == 200)

    def rest(self, method, path, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.port + 2, timeout=100)
        try:
            connection.request(
                method, path, body and json.dumps(body), {"Content-Type": "application/json"}
            )
            response = connection.getresponse()
            return response.status, response.read().decode()
        except OSError as error:
            return None, str(error)
        finally:
            connection.close()

    def deploy(self, name, **changes):
        config = json.loads((HOME / "examples" / "kafka" / f"{name}.json").read_text())
        config["gamut.addresses"] = ",".join(self.testbed.native)
        config["gamut.credentials"] = str(self.credentials)
        return self.rest("PUT", f"/connectors/{name}/config", config | changes)

    def running(self, name):
        """Counts the connector and its tasks."""
        return self.rest("GET", f"/connectors/{name}/status")[1].count('"RUNNING"')

    def restart_failed_tasks(self):
        """Kafka Connect fails a task whose transaction a broker outage has interrupted."""
        status, body = self.rest("GET", "/connectors?expand=status")
        for name, connector in json.loads(body).items() if status == 200 else []:
            for task in connector["status"]["tasks"]:
                if task["state"] == "FAILED":
                    assert "dev.gamut" not in task["trace"], task["trace"]
                    self.restarted_tasks += 1
                    self.rest("POST", f"/connectors/{name}/tasks/{task['id']}/restart")


class Topic:
    """Reads the committed records of a topic."""

    def __init__(self, kafka, name, partitions=1):
        settings = {"bootstrap.servers": kafka.servers, "group.id": "test", "log_level": 0}
        self.consumer = Consumer(
            settings | {"isolation.level": "read_committed", "enable.auto.commit": False}
        )
        self.name, self.partitions, self.records = name, partitions, []
        wait_for(f"topic {name}", lambda: name in self.consumer.list_topics(timeout=30).topics)
        self.consumer.assign([TopicPartition(name, i, 0) for i in range(partitions)])

    def count(self):
        while batch := self.consumer.consume(10000, 0.2):
            self.records += [each for each in batch if not each.error()]
            if len(batch) < 10000:
                break
        return len(self.records)


class Writers:
    """Each thread owns some keys, and records its acknowledged writes in order."""

    def __init__(self, table):
        self.table = table
        self.expected = defaultdict(list)
        self.is_done = threading.Event()

    def count(self):
        return sum(len(values) for values in list(self.expected.values()))

    def load(self):
        for first in range(0, 2000, 500):
            items = {f"k{i}": {"n": 0} for i in range(first, first + 500)}
            assert all(isinstance(each, str) for each in self.table.put_many(items))
            self.expected.update({key: [value] for key, value in items.items()})

    def run(self, thread):
        while not self.is_done.wait(0.03):
            key = f"k{4 * random.randrange(50) + thread}"
            values = self.expected[key]
            if values[-1] != TOMBSTONE and random.random() < 0.1:
                self.table.delete(key)
                values += [None, TOMBSTONE]
            else:
                self.table.put(key, {"n": len(values)})
                values.append({"n": len(values)})


def history(records):
    found = defaultdict(list)
    for record in records:
        event = record.value() and json.loads(record.value())
        after = event and event["after"] and json.loads(event["after"]["value"])
        found[json.loads(record.key())["key"]].append(after if event else TOMBSTONE)
    return found


def inject_faults(testbed, kafka, catch_up):
    step("kill the broker")
    kill(kafka.broker)
    # A sole broker that restarts before it is fenced can leave a transaction hanging.
    time.sleep(6)
    kafka.start_broker()
    catch_up()
    step("kill the worker")
    kill(kafka.worker)
    kafka.start_worker()
    catch_up()
    for node in ("n1", "n2", "n3"):
        step(f"kill {node}")
        testbed.gamut("kill", node)
        catch_up()
        testbed.gamut("start", node)
    step("rotate the token")
    rotated = testbed.directory / "rotated"
    testbed.gamut("user", "alter", "etl", "--new-token", "--save", rotated)
    time.sleep(5)
    (rotated / "token").replace(kafka.credentials / "token")
    catch_up()
    step("migrate the table")
    testbed.gamut("table", "alter", "orders", "--partitions", 3, "--partition-by", "range")
    catch_up()


def check(testbed, db, kafka):
    writers = Writers(db.create_table("orders", partitions=PARTITIONS, changes="1h"))
    copy = db.create_table("orders-copy", partitions=2)
    db.create_table("carts", partitions=1, strategy="leaderless", changes="1h")
    writers.load()
    step("start Kafka")
    kafka.start_broker()
    kafka.start_worker()
    admin = AdminClient({"bootstrap.servers": kafka.servers})
    queue = NewTopic("gamut-dead-letters", 1, config={"max.message.bytes": "16777216"})
    admin.create_topics([queue])[queue.topic].result()
    expect(kafka.deploy("source", tables="carts")[0], 400, "exactly-once for a leaderless table")
    # The sink must not create the source's topic, which would then have the default size limit.
    status, body = kafka.deploy("sink")
    expect(status, 201, body)
    wait_for("the sink's tasks", lambda: kafka.running("sink") == 3)
    status, body = kafka.deploy("source")
    expect(status, 201, body)
    progress = Topic(kafka, "gamut-connect-progress", 4)
    wait_for("the snapshot", lambda: progress.count() == 2 * PARTITIONS)
    topic = Topic(kafka, "gamut.orders", 4)

    def catch_up():
        time.sleep(1)
        count = writers.count()
        wait_for("the source", lambda: kafka.restart_failed_tasks() or topic.count() >= count)

    with ThreadPoolExecutor(4) as pool:
        threads = [pool.submit(writers.run, i) for i in range(4)]
        try:
            catch_up()
            inject_faults(testbed, kafka, catch_up)
        finally:
            writers.is_done.set()
        for thread in threads:
            thread.result()
    catch_up()
    time.sleep(3)
    expect(topic.count(), writers.count(), "the number of committed records")
    for key, values in history(topic.records).items():
        expect(values, writers.expected[key], f"the records of {key}")
    step(f"{topic.count()} records match; {kafka.restarted_tasks} task restarts")

    producer = Producer({"bootstrap.servers": kafka.servers, "message.max.bytes": 16 << 20})
    producer.produce("gamut.orders", json.dumps({"no": "event" * 300_000}), b'"bad"')
    producer.flush(30)
    final = {key: values[-1] for key, values in writers.expected.items() if values[-1] != TOMBSTONE}
    wait_for(
        "the sink",
        lambda: kafka.restart_failed_tasks() or {i.key: i.value for i in copy.scan()} == final,
    )
    dead_letters = Topic(kafka, "gamut-dead-letters")
    wait_for("the dead letter", dead_letters.count)
    expect([record.key() for record in dead_letters.records], [b'"bad"'], "dead letters")
    step("the sink has copied the table")
    check_unique_index(db, kafka, producer, dead_letters)
    check_large_items_and_reset(kafka, writers.table, topic)


def check_unique_index(db, kafka, producer, dead_letters):
    table = db.create_table("seats", partitions=1)
    table.create_index("by-seat", ["seat"], unique=True)
    for key, seat in (("a", 1), ("a", 2), ("b", 1), ("c", 1)):
        producer.produce("seats", json.dumps({"seat": seat}), key)
    producer.flush(30)
    strings = "org.apache.kafka.connect.storage.StringConverter"
    changes = {"key.converter": strings, "value.converter": strings, "value.format": "json"}
    expect(kafka.deploy("sink", topics="seats", table="seats", **changes)[0], 200, "reconfiguring")
    wait_for("the duplicate", lambda: dead_letters.count() >= 2)
    expect(kafka.rest("PUT", "/connectors/sink/stop")[0], 204, "stopping")
    wait_for("the reset", lambda: kafka.rest("DELETE", "/connectors/sink/offsets")[0] == 200)
    expect(kafka.rest("PUT", "/connectors/sink/resume")[0], 202, "resuming")
    wait_for("the redelivered duplicate", lambda: dead_letters.count() >= 3)
    expect({record.key() for record in dead_letters.records[1:]}, {b"c"}, "dead letters")
    expect({item.key: item.value["seat"] for item in table.scan()}, {"a": 2, "b": 1}, "seats")
    step("only the real duplicate was rejected in a redelivery")


def check_large_items_and_reset(kafka, table, topic):
    count = topic.count()
    for letter in "ab":
        table.put("large", letter * 1_000_000)
    wait_for("the events of a large item", lambda: topic.count() == count + 2)
    expect(kafka.rest("PUT", "/connectors/source/stop")[0], 204, "stopping")
    wait_for("the reset", lambda: kafka.rest("DELETE", "/connectors/source/offsets")[0] == 200)
    expect(kafka.rest("PUT", "/connectors/source/resume")[0], 202, "resuming")
    count += 2 + len(list(table.scan()))
    wait_for("a new snapshot", lambda: topic.count() == count)
    step("resetting the offsets has started a new snapshot")


def main():
    with Testbed() as testbed:
        db = gamutdb.connect(*testbed.http, credentials=testbed.credentials, timeout=120)
        check(testbed, db, Kafka(testbed, *sys.argv[1:]))


if __name__ == "__main__":
    main()
