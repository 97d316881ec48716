"""The conformance suite. Arguments select clients; `--overhead` measures them instead."""

import os
import shutil
import statistics
import subprocess
import sys
from contextlib import ExitStack, suppress
from pathlib import Path

import gamutdb

from driver import CLIENTS, Driver
from proxy import Proxy
from scenarios import Scenarios
from testbed import HOME, Testbed, expect, step
from workload import Workload


def create_credentials(testbed):
    directory = testbed.directory
    testbed.gamut("user", "create", "reader", "--read", "*", "--save", directory / "reader")
    for name in ("wrong-token", "wrong-ca"):
        shutil.copytree(testbed.credentials, directory / name)
    token = (testbed.credentials / "token").read_text().strip()
    (directory / "wrong-token" / "token").write_text(token[:-8] + "AAAAAAAA")
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout key -out ca.crt"
    subprocess.run(request.split(), cwd=directory / "wrong-ca", check=True, capture_output=True)


def detect_injected_bug(testbed, db, proxy):
    """A client that numbers each attempt as a new write must fail the suite."""
    scenarios = Scenarios(testbed, db, "python-renumbering", proxy)
    with scenarios.driver() as scenarios.d:
        try:
            scenarios.check_lost_responses()
        except AssertionError as error:
            assert "increments after lost responses" in str(error), error
            return
    raise AssertionError("the injected bug was not detected")


def replace_expired_client_id(db):
    """The HTTP clients recognize an expired ID by the wording of the node's error."""
    table = db.create_table("expired", partitions=2)
    items = {f"k{i}": i for i in range(16)}

    def transact():
        db.transaction(lambda tx: [tx.put(table, *each) for each in items.items()])

    for write in (lambda: table.put("k", 1), lambda: table.put_many(items), transact):
        table.put_many(items)
        expired = db._cluster._id
        expired.text = expired.text.split("-")[0] + "-10000"
        with suppress(gamutdb.GamutError):
            write()
        table.put("k", 2)
        assert db._cluster._id is not expired


def run_examples(testbed):
    installed = Path(os.environ["GAMUT_DRIVERS"])
    for command in (
        [sys.executable, HOME / "examples" / "python" / "stock.py"],
        ["node", installed / "node" / "stock.js"],
        [installed / "go-example" / "stock"],
    ):
        arguments = [",".join(testbed.http), testbed.credentials]
        output = subprocess.check_output([*command, *arguments], text=True, timeout=60)
        expect(output, "ann bought a tv\nsold out for bob\n", str(command))


def check(testbed, db, clients):
    run_examples(testbed)
    replace_expired_client_id(db)
    create_credentials(testbed)
    http, native = Proxy(testbed.http), Proxy(testbed.native)
    proxies = {client: native if client == "java" else http for client in clients}
    failed = []
    for client, proxy in proxies.items():
        step(f"scenarios: {client}")
        failed += Scenarios(testbed, db, client, proxy).run()
    expect(failed, [], "failed scenarios")
    step("injected bug")
    detect_injected_bug(testbed, db, http)
    with ExitStack() as stack:
        drivers = [stack.enter_context(Driver(testbed, c, p.addresses)) for c, p in proxies.items()]
        Workload(testbed, db, drivers, [http, native]).run()


def measure(testbed, db, clients):
    """Compares sequential calls with the same HTTP requests from the language's usual library."""
    db.create_table("bench", partitions=1).put("k", {"text": "x" * 245})
    for client in clients:
        addresses = testbed.native if client == "java" else testbed.http[:1]
        with Driver(testbed, client, addresses) as driver:
            for method, count in (("GET", 400), ("PUT", 100)):
                plain, own = [], []
                for _ in range(30):
                    for times, address in ((plain, testbed.http[0]), (own, "")):
                        seconds = driver.ok("bench", method=method, count=count, plain=address)
                        times.append(1e6 * seconds / count)
                # The first rounds warm up the compilers.
                ratios = [b / a for a, b in zip(plain[10:], own[10:], strict=True)]
                low, median, high = (f"{q - 1:+.0%}" for q in statistics.quantiles(ratios))
                medians = [f"{statistics.median(times[10:]):.0f} µs" for times in (plain, own)]
                figures = f"plain {medians[0]}, client {medians[1]}, {median} ({low} to {high})"
                step(f"{client} {method}: {figures}")


def main(arguments):
    clients = [each for each in arguments if each != "--overhead"] or CLIENTS
    with (
        Testbed() as testbed,
        gamutdb.connect(*testbed.http, credentials=testbed.credentials, decimals=True) as db,
    ):
        (measure if "--overhead" in arguments else check)(testbed, db, clients)


if __name__ == "__main__":
    main(sys.argv[1:])
